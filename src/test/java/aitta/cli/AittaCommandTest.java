package aitta.cli;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.output.Console;
import aitta.cluster.FreeTestPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Isolated // Picocli returns to System.out if another class replaces that stream meanwhile.
class AittaCommandTest {
  @TempDir Path folder;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @ValueSource(strings = {"--help", "node --help", "cluster --help", "--version", "node -V"})
  void helpGoesToStandardOutput(String line) {
    assertThat(execute(line.split(" "))).isZero();
    assertThat(out.toString()).isNotBlank();
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void helpShowsPublicOptionsAndHidesInternalOnes() {
    execute("--help");
    assertThat(out.toString()).contains("  node  ", "  cluster  ", "  0  ", "  1  ", "  2  ");
    execute("node", "--help");
    assertThat(out.toString()).contains("--config").doesNotContain("die-with-parent");
  }

  @Test
  void helpListsEachSubcommandOnceWithAOneLineSummary() {
    execute("--help");
    assertThat(out.toString())
        .containsSubsequence(
            "Read and write keys:", "  get ", "Operate a cluster:", "  repair ", "Exit codes:");
    for (String name : CommandLineRun.commandLine(Console.ofProcess()).getSubcommands().keySet()) {
      assertThat(out.toString().lines().filter(line -> line.startsWith("  " + name + " ")))
          .singleElement()
          .asString()
          .matches(" +[a-z-]+ +[A-Z].*\\.");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "fly",
        "node --fly",
        "cluster --nodes 0",
        "cluster --nodes 10",
        "cluster --nodes many",
        "cluster --heap 5",
        "cluster --regions eu",
        "cluster --regions 2",
        "cluster --regions eu=5,us=5",
        "cluster --regions eu=1 --nodes 1",
        "cluster --http-port 0",
        "cluster --port 65535",
        "cluster --port 8081",
      })
  void usageErrorExitsWithCodeTwoAndOneLineReason(String line) {
    assertThat(execute(line.split(" "))).isEqualTo(2);
    assertThat(err.toString().lines()).hasSize(2);
    assertThat(err.toString()).startsWith("aitta: ").contains("For usage, run: aitta");
  }

  @ParameterizedTest
  @CsvSource({"gte b k, get", "list b --limt 3, --limit", "bucket lst, list"})
  void errorForAMisspelledSubcommandOrOptionSuggestsTheClosestName(String line, String meant) {
    assertThat(execute(line.split(" "))).isEqualTo(2);
    assertThat(err.toString())
        .contains("is not a known subcommand, option or argument; did you mean " + meant + "?");
  }

  @ParameterizedTest
  @CsvSource({
    "set b k v, put",
    "SET k v, put",
    "GET k, get",
    "del b k, delete",
    "version, --version",
    "help, --help",
    "snapshot save f, backup",
    "snapshot restore f, restore",
    "member remove n1, remove",
    "member add n4, node",
    "member list, status",
    "bucket delete b, delete-keys and then reset",
    "bucket ls, list",
    "bucket export b, aitta export",
    "cluster info, aitta status",
    "node list, aitta status",
    "node decommission n1, aitta leave"
  })
  void errorForTheWordOfAnotherToolSuggestsTheCommandThatMeansTheSame(String line, String meant) {
    assertThat(execute(line.split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains("; did you mean " + meant + "?");
  }

  @Test
  void surplusArgumentIsNotTakenForACommand() {
    assertThat(execute("locate", "b", "k", "status")).isEqualTo(2);
    assertThat(err.toString()).doesNotContain("did you mean");
  }

  @Test
  void everySynonymIsUnknownAndLeadsToACommandThatExists() {
    List<String> commands =
        subcommands(CommandLineRun.commandLine(Console.ofProcess())).stream()
            .map(words -> String.join(" ", words))
            .toList();
    assertThat(commands).doesNotContainAnyElementsOf(Suggestions.SYNONYMS.keySet());
    assertThat(Suggestions.SYNONYMS.values())
        .filteredOn(meant -> !meant.startsWith("--"))
        .map(meant -> meant.replace(" and then reset", ""))
        .isSubsetOf(commands);
  }

  @Test
  void unknownArgumentIsReportedBeforeMissingArguments() {
    List<String> unreported = new ArrayList<>();
    for (List<String> subcommand : subcommands(CommandLineRun.commandLine(Console.ofProcess()))) {
      for (List<String> between : List.of(List.<String>of(), List.of("b"), List.of("b", "k"))) {
        List<String> line = new ArrayList<>(subcommand);
        line.addAll(between);
        line.add("--nonsense=1");
        err.getBuffer().setLength(0);
        int code = execute(line.toArray(String[]::new));
        if (code != 2 || !err.toString().matches("(?s).*'(b|k|--nonsense=1)' is not .*")) {
          unreported.add(line + " " + code + " " + err);
        }
      }
    }
    assertThat(unreported).isEmpty();
  }

  private static List<List<String>> subcommands(CommandLine command) {
    if (command.getSubcommands().isEmpty()) {
      return List.of(List.of(command.getCommandSpec().qualifiedName().split(" ")));
    }
    return command.getSubcommands().values().stream()
        .flatMap(subcommand -> subcommands(subcommand).stream())
        .map(words -> words.get(0).equals("aitta") ? words.subList(1, words.size()) : words)
        .toList();
  }

  @Test
  void missingSubcommandIsAUsageError() {
    assertThat(execute()).isEqualTo(2);
    assertThat(err.toString()).contains("cluster --nodes 3");
  }

  @Test
  void exitsWithCodeTwoAndNamesTheSettingIfASettingIsInvalid() throws IOException {
    Path file = Files.writeString(folder.resolve("node.conf"), "aitta.ring.replicas = 99");
    assertThat(execute("node", "--config", file.toString())).isEqualTo(2);
    assertThat(err.toString())
        .startsWith("aitta: aitta.ring.replicas = 99 (")
        .endsWith("must be from 1 to 16" + System.lineSeparator());
  }

  @Test
  void exitsWithCodeOneAndNamesThePortFlagIfThePortIsInUse() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      int other = FreeTestPorts.free();
      String data = folder.resolve("cluster").toString();
      assertThat(
              execute("cluster --nodes 1 --http-port " + port + " --port " + other, "--data", data))
          .isEqualTo(1);
      assertThat(err.toString())
          .startsWith("aitta: port " + port + " (for HTTP of n1) cannot be used")
          .contains("--http-port");
      assertThat(Path.of(data)).doesNotExist();
    }
  }

  private int execute(String line, String flag, String value) {
    String[] words = line.split(" ");
    String[] all = Arrays.copyOf(words, words.length + 2);
    all[words.length] = flag;
    all[words.length + 1] = value;
    return execute(all);
  }

  private int execute(String... args) {
    CommandLine command = CommandLineRun.commandLine(Console.ofProcess(), args);
    command.setOut(new PrintWriter(out, true));
    command.setErr(new PrintWriter(err, true));
    return command.execute(args);
  }
}
