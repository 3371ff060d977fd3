package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.StoreFiles.SortedFile;
import aitta.server.persistence.state.StoreFiles.Span;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class StoreFilesTest {
  private final StoreFiles files =
      new StoreFiles(
          List.of(
              file("wide", 5, 1, 50, 1),
              file("a", 6, 2, 9, 10),
              file("b", 6, 10, 19, 10),
              file("c", 6, 20, 29, 10),
              file("d", 6, 60, 69, 10),
              file("e", 6, 70, 79, 10)));

  private static SortedFile file(String name, int level, int first, int last, long bytes) {
    Span keys = new Span(new byte[] {(byte) first}, new byte[] {(byte) last});
    return new SortedFile(name, level, keys, bytes, 1, 0);
  }

  private List<String> spans(Predicate<String> wanted, long maxBytes) {
    return files.spans(file -> wanted.test(file.name()), maxBytes).stream()
        .map(span -> span.first()[0] + "-" + span.last()[0])
        .toList();
  }

  @Test
  void wideFileIsCoveredInBoundedSteps() {
    assertThat(spans("wide"::equals, 10)).containsExactly("1-10", "10-20", "20-50");
  }

  @Test
  void nearFilesShareAStepAndDistantOnesDoNot() {
    assertThat(spans(List.of("a", "e")::contains, 100)).containsExactly("2-79");
    assertThat(spans(List.of("a", "e")::contains, 20)).containsExactly("2-9", "70-79");
    assertThat(spans(name -> false, 20)).isEmpty();
  }
}
