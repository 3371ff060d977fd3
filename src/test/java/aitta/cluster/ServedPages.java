package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Crawls all console and documentation pages that a node serves, starting at the console. */
public final class ServedPages {
  private static final String CONSOLE = "/";
  private static final String BOOK = "/docs/";
  private static final Path SOURCES = Path.of("src", "site", "markdown");
  private static final Map<String, String> IMAGE_TYPES =
      Map.of("png", "image/png", "svg", "image/svg+xml");
  private static final Pattern LINK = Pattern.compile("(?:href|src)=\"([^\"]*)\"");

  private final Map<String, String> texts = new TreeMap<>(); // The key is the page's path.

  private ServedPages() {}

  public static ServedPages from(TestClient client) {
    ServedPages found = new ServedPages();
    Deque<String> open = new ArrayDeque<>(List.of(CONSOLE));
    while (!open.isEmpty()) {
      String path = open.pop();
      if (!found.texts.containsKey(path)) {
        Reply response = client.get(path).expect(200);
        String imageType = IMAGE_TYPES.get(path.substring(path.lastIndexOf('.') + 1));
        if (imageType != null) {
          assertThat(response.requireHeader("Content-Type")).as(path).isEqualTo(imageType);
          assertThat(response.requireHeader("Content-Security-Policy")).contains("img-src 'self'");
        }
        String text = path.endsWith(".png") ? "" : response.text();
        found.texts.put(path, text);
        links(path, text).map(URI::getPath).forEach(open::add);
      }
    }
    return found;
  }

  /** Returns the page's links that stay on the same node. */
  private static Stream<URI> links(String path, String text) {
    return LINK.matcher(text)
        .results()
        .map(link -> URI.create(path).resolve(link.group(1)))
        .filter(link -> link.getHost() == null);
  }

  public void assertAllPagesAndAnchorsExist() throws IOException {
    try (Stream<Path> sources = Files.list(SOURCES)) {
      assertThat(sources.map(file -> BOOK + file.getFileName().toString().replace(".md", ".html")))
          .isNotEmpty()
          .allSatisfy(path -> assertThat(texts).containsKey(path));
    }
    assertThat(texts).containsKeys(BOOK + "console.png", BOOK + "node.svg");
    texts.forEach((path, text) -> {
      assertThat(links(path, text).filter(link -> !hasAnchor(link))).as(path).isEmpty();
      if (path.startsWith(BOOK) && text.startsWith("<!doctype html>")) {
        assertThat(links(path, text)).as(path).contains(URI.create(CONSOLE));
      }
    });
  }

  /**
   * Returns whether the link's anchor exists. Console fragments are routes, so they are not
   * checked.
   */
  private boolean hasAnchor(URI link) {
    return link.getFragment() == null
        || link.getPath().equals(CONSOLE)
        || texts.get(link.getPath()).contains("id=\"" + link.getFragment() + "\"");
  }
}
