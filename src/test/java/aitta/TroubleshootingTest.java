package aitta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the metrics, alerts, log lines and subcommands in troubleshooting.md exist. */
class TroubleshootingTest {
  private static final Path BOOK = Path.of("src", "site", "markdown");
  private static final List<String> FAULTS =
      List.of(
          "a node is dead",
          "disk full",
          "disk slow",
          "network cut",
          "one key is hot",
          "siblings pile up",
          "a clock is wrong",
          "certificate expired",
          "handoff stuck",
          "file damaged");

  private final List<String> rows = rows();

  private static List<String> rows() {
    return read(BOOK.resolve("troubleshooting.md"))
        .lines()
        .dropWhile(line -> !line.startsWith("| symptom |"))
        .takeWhile(line -> !line.isBlank())
        .skip(2)
        .toList();
  }

  private Set<String> named(String pattern) {
    Set<String> found = new TreeSet<>();
    for (String row : rows) {
      Pattern.compile(pattern)
          .matcher(row)
          .results()
          .map((MatchResult result) -> result.group(1))
          .forEach(found::add);
    }
    return found;
  }

  @Test
  void everyFaultHasARowWithSymptomsAndRemedy() {
    assertThat(rows.stream().map(row -> row.split(" \\| ")[0].substring(2))).containsAll(FAULTS);
    assertThat(rows)
        .allSatisfy(row -> {
          String[] cells = row.split(" \\| ");
          assertThat(cells).hasSize(3);
          assertThat(cells[1]).hasSizeGreaterThan(40);
          assertThat(cells[2]).hasSizeGreaterThan(40);
        });
  }

  @Test
  void everyMentionedMetricIsDocumented() {
    String metrics = read(BOOK.resolve("metrics.md"));
    assertThat(named("`(aitta_[a-z0-9_]+)`")).hasSizeGreaterThan(10);
    assertThat(named("`(aitta_[a-z0-9_]+)`"))
        .allSatisfy(name -> assertThat(metrics).contains("| `" + name + "` |"));
  }

  @Test
  void everyMentionedAlertHasAnAlertingRule() {
    String rules = read(Path.of("docker", "monitoring", "alerts.yml"));
    assertThat(named("`(Aitta[A-Za-z]+)`")).hasSizeGreaterThan(8);
    assertThat(named("`(Aitta[A-Za-z]+)`"))
        .allSatisfy(name -> assertThat(rules).contains("- alert: " + name + "\n"));
  }

  /** Joins concatenated string literals first, because long messages are split in the source. */
  @Test
  void everyQuotedLogMessageExistsInTheSource() throws IOException {
    StringBuilder source = new StringBuilder();
    try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
      files.filter(Files::isRegularFile).forEach(file -> source.append(read(file)));
    }
    String joined = source.toString().replaceAll("\"\\s*\\+\\s*\"", "");
    assertThat(named("\"([^\"]+)\"")).hasSizeGreaterThan(4);
    assertThat(named("\"([^\"]+)\"")).allSatisfy(line -> assertThat(joined).contains(line));
  }

  @Test
  void everyMentionedSubcommandExists() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("src", "main", "java", "aitta", "cli"))) {
      StringBuilder sources = new StringBuilder();
      files.filter(Files::isRegularFile).forEach(file -> sources.append(read(file)));
      assertThat(named("`aitta ([a-z]+)")).isNotEmpty();
      assertThat(named("`aitta ([a-z]+)"))
          .allSatisfy(subcommand -> assertThat(sources).contains("name = \"" + subcommand + "\""));
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
