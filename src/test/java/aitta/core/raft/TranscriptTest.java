package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays the transcripts in {@code src/test/resources/aitta/core/raft}. Unindented lines are
 * commands, and indented lines are the expected reactions of the replicas. Run with {@code
 * -Daitta.transcripts=write} to regenerate the expected lines.
 */
class TranscriptTest {
  private static final Path FOLDER = Path.of("src/test/resources/aitta/core/raft");

  static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("names")
  void raftReplicasProduceTheExpectedOutputForEachScriptedScenario(String name) throws IOException {
    Path file = FOLDER.resolve(name);
    String expected = Files.readString(file);
    TranscriptInterpreter interpreter = new TranscriptInterpreter();
    StringBuilder actual = new StringBuilder();
    for (String line : expected.lines().toList()) {
      if (!line.startsWith(" ")) {
        actual.append(line).append('\n');
        if (!line.isEmpty() && !line.startsWith("#")) {
          interpreter.play(line).forEach(done -> actual.append("  ").append(done).append('\n'));
        }
      }
    }
    if ("write".equals(System.getProperty("aitta.transcripts"))) {
      Files.writeString(file, actual);
    }
    assertThat(actual.toString()).isEqualTo(expected);
  }
}
