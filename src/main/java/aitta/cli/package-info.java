/**
 * The command line: one class per subcommand, registered in {@link aitta.cli.AittaCommand}.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A subcommand returns its exit code; only {@code main} exits. The codes are in {@link
 *       aitta.cli.option.ExitCodes}.
 *   <li>An error that the user can fix is reported in one line; a stack trace indicates a bug.
 *   <li>Subcommands that only act as clients load no server class.
 * </ul>
 */
package aitta.cli;
