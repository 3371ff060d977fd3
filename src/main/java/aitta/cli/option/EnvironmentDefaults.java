package aitta.cli.option;

import aitta.api.text.EnvironmentValues;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Takes the values of omitted options from environment variables. */
public final class EnvironmentDefaults implements IDefaultValueProvider {
  private static final Map<String, String> VARIABLES =
      Map.of("--url", "AITTA_URL", "--token", "AITTA_TOKEN", "--ca", "AITTA_TLS_CA");

  private final Map<String, String> environment;

  public EnvironmentDefaults(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    String name =
        argument instanceof OptionSpec option ? VARIABLES.get(option.longestName()) : null;
    CommandLine command = argument.command().commandLine();
    if (name == null || command.isUsageHelpRequested() || !environment.containsKey(name)) {
      return null;
    }
    try {
      return EnvironmentValues.read(environment, name);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, name + ": " + e.getMessage(), e);
    }
  }
}
