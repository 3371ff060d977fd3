/**
 * The exit codes, and the options that several subcommands share, such as the cluster's address,
 * credentials and quorums.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Invalid options are reported before any request is sent.
 *   <li>An option has the same name and meaning in every subcommand.
 *   <li>Secrets can be passed in environment variables, which process listings do not show.
 * </ul>
 */
package aitta.cli.option;
