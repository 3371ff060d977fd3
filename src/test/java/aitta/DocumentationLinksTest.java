package aitta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the links of the documentation work in the repository and in the served pages. */
class DocumentationLinksTest {
  private static final Path PAGES = Path.of("src", "site", "markdown");

  /** A relative link. Its anchor is empty if it points to a whole file. */
  private record Link(Path page, Path file, String anchor) {
    static Link parse(Path page, String destination) {
      String[] parts = destination.split("#", 2);
      Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
      return new Link(page, file, parts.length > 1 ? parts[1] : "");
    }
  }

  @Test
  void everyLinkedFileExists() throws IOException {
    assertThat(links())
        .isNotEmpty()
        .filteredOn(link -> !Files.isRegularFile(link.file()))
        .isEmpty();
  }

  @Test
  void everyLinkedAnchorExists() throws IOException {
    assertThat(links())
        .filteredOn(link -> !link.anchor().isEmpty())
        .isNotEmpty()
        .filteredOn(link -> anchors(link.file()).noneMatch(link.anchor()::equals))
        .isEmpty();
  }

  /** The build renders every linked file, and fails if one is missing. */
  @Test
  void imageBuildReceivesEveryLinkedSource() throws IOException {
    List<String> excluded = matches(Path.of(".dockerignore"), "(?m)^(src/.*)").toList();
    assertThat(links())
        .filteredOn(link -> excluded.stream().anyMatch(link.file()::startsWith))
        .isEmpty();
  }

  @Test
  void menuHasTheGroupsAndPagesOfTheIndex() {
    List<String> index =
        matches(PAGES.resolve("index.md"), "(?m)^(?:## |\\| \\[)([^\\]\n]+)").toList();
    assertThat(matches(PAGES.resolveSibling("site.xml"), "<(?:menu|item) name=\"([^\"]+)"))
        .containsExactlyElementsOf(
            Stream.concat(Stream.of("Aitta", "Contents", "Introduction"), index.stream()).toList());
  }

  private static List<Link> links() throws IOException {
    try (Stream<Path> pages = Files.list(PAGES)) {
      return Stream.concat(Stream.of(Path.of("README.md")), pages)
          .flatMap(page -> matches(page, "\\]\\(([^):\\s]+)\\)").map(to -> Link.parse(page, to)))
          .toList();
    }
  }

  private static Stream<String> anchors(Path page) {
    Stream<String> headings =
        matches(page, "(?m)^#+ (.*)")
            .map(text -> text.toLowerCase(Locale.ROOT).replace(' ', '-').replaceAll("[^\\w-]", ""));
    return Stream.concat(headings, matches(page, "<a id=\"([^\"]+)\""));
  }

  /** Returns the first group of each match in a file. */
  private static Stream<String> matches(Path file, String regex) {
    try {
      return Pattern.compile(regex)
          .matcher(Files.readString(file))
          .results()
          .map(match -> match.group(1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
