package aitta.server.frontend.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.http.RawConnection;
import aitta.server.frontend.http.TestHttpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests of the console's page and files, as a browser requests them. */
class ConsoleRoutesTest {
  private static final Path FOLDER = Path.of("src/main/resources/aitta/console");
  private static final Pattern NAMED =
      Pattern.compile("(?:from '\\./|import\\('\\./|=\"/console/)([a-z-]+\\.[a-z]+)['\"]");

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @Test
  void contentSecurityPolicyAllowsOnlySameOriginScriptsAndConnections() throws IOException {
    RawConnection.Response page = http.send("GET /");
    assertThat(page.status()).isEqualTo(200);
    assertThat(page.header("content-type")).isEqualToIgnoringCase("text/html; charset=utf-8");
    assertThat(page.header("x-content-type-options")).isEqualTo("nosniff");
    assertThat(page.header("referrer-policy")).isEqualTo("no-referrer");
    String policy = page.header("content-security-policy");
    assertThat(policy)
        .contains("default-src 'none'", "script-src 'self';", "connect-src 'self';")
        .contains("frame-ancestors 'none'", "require-trusted-types-for 'script'")
        .doesNotContain("unsafe", "http:", "https:");
    assertThat(page.text()).startsWith("<!doctype html>").doesNotContain("<style", " style=");
    assertThat(page.text()).doesNotContainPattern("<script(?! src=\"/console/)");
  }

  /** Returns the names of the console's files other than its page. */
  private static List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !name.equals("index.html"))
          .toList();
    }
  }

  @Test
  void servesEveryConsoleFileWithTheCorrectHeaders() throws IOException {
    for (String name : files()) {
      RawConnection.Response response = http.send("GET /console/" + name);
      assertThat(response.status()).as(name).isEqualTo(200);
      assertThat(response.body()).isEqualTo(Files.readAllBytes(FOLDER.resolve(name)));
      String type =
          name.endsWith(".js") ? "text/javascript" : name.endsWith(".css") ? "text/css" : "image/";
      assertThat(response.header("content-type")).startsWith(type);
      assertThat(response.header("content-security-policy")).isNotBlank();
      assertThat(response.header("x-content-type-options")).isEqualTo("nosniff");
    }
  }

  @Test
  void webConsoleHasNoUnusedFilesAndNoReferencesToMissingFiles() throws IOException {
    StringBuilder all = new StringBuilder(Files.readString(FOLDER.resolve("index.html")));
    for (String name : files()) {
      all.append(Files.readString(FOLDER.resolve(name)));
    }
    List<String> named =
        NAMED.matcher(all).results().map((MatchResult m) -> m.group(1)).distinct().toList();
    assertThat(named).containsExactlyInAnyOrderElementsOf(files());
    assertThat(all.toString()).doesNotContain("innerHTML", "eval(", "document.write");
  }

  @Test
  void conditionalGetOfAnUnchangedConsoleFileReturns304() throws IOException {
    for (String path : List.of("/", "/console/main.js")) {
      RawConnection.Response first = http.send("GET " + path);
      String etag = first.header("etag");
      assertThat(etag).matches("\"[0-9a-f]{24}\"");
      assertThat(first.header("cache-control")).isEqualTo("no-cache");
      RawConnection.Response again = http.send("GET " + path, "If-None-Match: W/" + etag);
      assertThat(again.status()).isEqualTo(304);
      assertThat(again.header("etag")).isEqualTo(etag);
      assertThat(again.body()).isEmpty();
      assertThat(http.send("GET " + path, "If-None-Match: \"other\"").status()).isEqualTo(200);
      RawConnection.Response head = http.send("HEAD " + path);
      assertThat(head.header("etag")).isEqualTo(etag);
    }
  }

  @Test
  void redirectsDocsPathWithoutTrailingSlash() throws IOException {
    RawConnection.Response response = http.send("GET /docs");
    assertThat(response.status()).isEqualTo(308);
    assertThat(response.header("location")).isEqualTo("/docs/");
  }

  @Test
  void servesTheConsoleBeforeTheNodeIsReady() throws IOException {
    http.backend.notReady = "this node waits for 2 more members";
    assertThat(http.send("GET /").status()).isEqualTo(200);
    assertThat(http.send("GET /console/main.js").status()).isEqualTo(200);
    assertThat(http.backend.requests).isEmpty();
  }

  @Test
  void requestsForUnknownFilesOrWithPathTraversalReturn404() throws IOException {
    for (String path :
        List.of(
            "/console",
            "/console/",
            "/console/index.html",
            "/console/none.js",
            "/console/..",
            "/docs/none.html",
            "/docs/..%2Fconsole%2Fmain.js",
            "/console/..%2Fhttp%2Fopenapi.json",
            "/console/%2e%2e/http/openapi.json",
            "/console/../console/main.js",
            "/console/main%2Ejs",
            "/index.html")) {
      RawConnection.Response response = http.send("GET " + path);
      assertThat(response.status()).as(path).isEqualTo(404);
      assertThat(response.text()).contains("/problems/not-found");
    }
    assertThat(http.send("POST /").status()).isEqualTo(405);
    assertThat(http.send("DELETE /console/main.js").status()).isEqualTo(405);
  }
}
