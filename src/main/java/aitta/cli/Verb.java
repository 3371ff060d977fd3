package aitta.cli;

import aitta.cli.output.Console;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Base of all verbs: their streams, and how they refuse wrong usage. */
abstract class Verb implements Callable<Integer> {
  @Spec CommandSpec spec;

  final Console console() {
    return ((AittaCommand) spec.root().userObject()).console();
  }

  /** Makes an exception for wrong usage. */
  final ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
