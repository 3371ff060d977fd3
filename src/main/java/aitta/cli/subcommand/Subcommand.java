package aitta.cli.subcommand;

import aitta.cli.output.Console;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base class of subcommands. It provides the standard streams and usage errors. */
public abstract class Subcommand implements Callable<Integer> {
  /** The root command, which owns the standard streams. */
  public interface Root {
    Console console();
  }

  @Spec public CommandSpec spec;

  public final Console console() {
    return ((Root) spec.root().userObject()).console();
  }

  /** Creates the exception for a usage error, which results in exit code 2. */
  public final ParameterException usageError(@Nullable String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /** Prints the old and the new value of a setting to standard error, if they differ. */
  public final void printChange(String setting, Object before, Object after) {
    if (!before.equals(after)) {
      console().err().println(setting + ": " + before + " -> " + after);
    }
  }
}
