package aitta.cli;

import aitta.cli.output.Console;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base class of subcommands. It provides the standard streams and usage errors. */
abstract class Subcommand implements Callable<Integer> {
  @Spec CommandSpec spec;

  final Console console() {
    return ((AittaCommand) spec.root().userObject()).console();
  }

  /** Creates the exception for a usage error, which results in exit code 2. */
  final ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /** Prints the old and the new value of a setting to standard error, if they differ. */
  final void printChange(String setting, Object before, Object after) {
    if (!before.equals(after)) {
      console().err().println(setting + ": " + before + " -> " + after);
    }
  }
}
