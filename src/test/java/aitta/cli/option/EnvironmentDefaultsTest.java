package aitta.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.cli.AittaCommand;
import aitta.cli.output.Console;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

class EnvironmentDefaultsTest {
  @ParameterizedTest
  @CsvSource({
    "status,--url,AITTA_URL",
    "load,--url,AITTA_URL",
    "status,--token,AITTA_TOKEN",
    "status,--ca,AITTA_TLS_CA"
  })
  void quotedVariableIsRefusedOnlyIfItIsUsed(String command, String option, String variable) {
    Map<String, String> quoted = Map.of(variable, "\"hidden\"");
    assertThatThrownBy(() -> parse(quoted, command))
        .isInstanceOf(ParameterException.class)
        .hasMessageStartingWith(variable)
        .hasMessageContaining("quotes")
        .hasMessageNotContaining("hidden");
    assertThat(valueOf(option, parse(quoted, command, option, "given"))).contains("given");
    assertThat(valueOf("--help", parse(quoted, command, "--help"))).isEqualTo("true");
  }

  @ParameterizedTest
  @CsvSource({"--url,AITTA_URL,[a]", "--token,AITTA_TOKEN,a", "--ca,AITTA_TLS_CA,a"})
  void lineEndingIsNotPartOfTheValue(String option, String variable, String expected) {
    assertThat(valueOf(option, parse(Map.of(variable, "a\r\n"), "status"))).isEqualTo(expected);
  }

  private static CommandSpec parse(Map<String, String> environment, String... words) {
    return AittaCommand.commandLine(Console.ofProcess(), words)
        .setDefaultValueProvider(new EnvironmentDefaults(environment))
        .parseArgs(words)
        .subcommand()
        .commandSpec();
  }

  private static String valueOf(String option, CommandSpec command) {
    return command.findOption(option).getValue().toString();
  }
}
