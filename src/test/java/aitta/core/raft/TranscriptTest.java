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
 * Plays the stories in {@code src/test/resources/aitta/core/log}. Lines at the margin are what
 * happens, indented ones what the owners do about it. {@code -Daitta.transcripts=write} writes the
 * latter anew.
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
  void goesAsWritten(String name) throws IOException {
    Path file = FOLDER.resolve(name);
    String expected = Files.readString(file);
    Story story = new Story();
    StringBuilder actual = new StringBuilder();
    for (String line : expected.lines().toList()) {
      if (!line.startsWith(" ")) {
        actual.append(line).append('\n');
        if (!line.isEmpty() && !line.startsWith("#")) {
          story.play(line).forEach(done -> actual.append("  ").append(done).append('\n'));
        }
      }
    }
    if ("write".equals(System.getProperty("aitta.transcripts"))) {
      Files.writeString(file, actual);
    }
    assertThat(actual.toString()).isEqualTo(expected);
  }
}
