package aitta.cli;

import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.Subcommand;
import java.io.IOException;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code aitta completion}: prints a script for shell completion. */
@Command(
    name = "completion",
    description = {
      "Print a tab completion script for bash and zsh.",
      "To enable completion, run:",
      "  alias aitta=/path/to/target/aitta",
      "  source <(aitta completion)"
    })
final class CompletionCommand extends Subcommand {

  @Override
  public Integer call() throws IOException {
    console().out().print(AutoComplete.bash("aitta", AittaCommand.commandLine(console())));
    console().strictOutput().flush();
    return ExitCodes.OK;
  }
}
