/**
 * The output of the command line: tables for people, JSON for programs and tab-separated text for
 * shell scripts. A subcommand builds a {@link aitta.cli.output.Report} that is independent of the
 * format.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Only results go to standard output; errors and progress go to standard error.
 *   <li>Listings are printed as they arrive, in constant memory.
 * </ul>
 */
package aitta.cli.output;
