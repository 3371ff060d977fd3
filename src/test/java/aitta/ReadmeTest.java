package aitta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the shell commands and diagrams in the documentation without running anything. */
class ReadmeTest {
  private static final Path README = Path.of("README.md");

  @Test
  void lastCommandIsTheOneThatCiRuns() throws IOException {
    List<ShellBlock> blocks = ShellBlock.of(README);
    assertThat(blocks.get(blocks.size() - 1).commands()).isEqualTo("mvn -B verify\n");
    assertThat(Files.readAllLines(Path.of(".ci", "run")))
        .map(String::strip)
        .containsOnlyOnce(".ci/stranger mvn -B verify");
  }

  /** The content security policy of the served documentation blocks inline styles and scripts. */
  @Test
  void diagramsUseNoInlineStylesOrScripts() throws IOException {
    try (Stream<Path> images = Files.list(Path.of("src", "site", "images"))) {
      assertThat(images.filter(image -> image.toString().endsWith(".svg")))
          .isNotEmpty()
          .allSatisfy(
              svg -> assertThat(svg).content().doesNotContain("<style", " style=", "<script"));
    }
  }

  /**
   * Interactive zsh, the default on macOS, does not treat {@code #} as the start of a comment, and
   * does not split a variable into words.
   */
  @Test
  void blocksCanBePastedIntoAnyShell() throws IOException {
    try (Stream<Path> book = Files.list(Path.of("src", "site", "markdown"))) {
      for (Path page : Stream.concat(Stream.of(README), book.sorted()).toList()) {
        assertThat(ShellBlock.of(page).stream().flatMap(block -> block.commands().lines()))
            .as("%s", page)
            .noneMatch(line -> line.matches("(.*\\s)?#.*") || line.startsWith("$"));
      }
    }
  }
}
