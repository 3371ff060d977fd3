package aitta.server.frontend.http.cluster;

import aitta.core.codec.Hashes;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.EntityTags;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Serves the web console ({@code /} and {@code /console/}) and the documentation ({@code /docs/}).
 * These static files contain no stored data, so they need no access token and are served before the
 * node is ready. The console fetches data through the API like any other client.
 *
 * <p>The content security policy allows only these scripts and connections only to this node, so a
 * stored value shown in the console can never execute. Trusted Types prevent text from accidentally
 * being interpreted as markup.
 */
public final class ConsoleHandlers {
  private static final String PAGE = "index.html";

  /**
   * The console's files other than index.html. They are enumerated here because a directory in a
   * jar cannot be listed.
   */
  static final List<String> FILES =
      List.of(
          "activity.js",
          "api.js",
          "backups.js",
          "base.css",
          "cluster.css",
          "conflicts.js",
          "data.css",
          "departure.js",
          "dom.js",
          "editor.js",
          "feed.js",
          "fields.js",
          "format.js",
          "health.js",
          "history.js",
          "icon.svg",
          "keys.js",
          "leaders.js",
          "main.js",
          "names.js",
          "nodes.js",
          "objects.js",
          "pages.js",
          "palette.js",
          "plot.js",
          "polled.js",
          "prometheus.js",
          "properties.js",
          "ranges.js",
          "repair.js",
          "replicas.js",
          "replication.js",
          "ring.js",
          "rove.js",
          "sequences.js",
          "siblings.js",
          "sign-in.js",
          "stop-check.js",
          "store.js",
          "theme.js",
          "value.js",
          "view-backups.js",
          "view-buckets.js",
          "view-cluster.js",
          "view-keys.js",
          "view-object.js",
          "view-traffic.js");

  private static final List<HttpHeader> HEADERS =
      List.of(
          // Browsers revalidate on each use and get a 304 while the file is unchanged.
          Responses.NO_CACHE,
          RawHeader.create("X-Content-Type-Options", "nosniff"),
          RawHeader.create("Referrer-Policy", "no-referrer"),
          RawHeader.create("Cross-Origin-Opener-Policy", "same-origin"),
          RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"),
          RawHeader.create(
              "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
                  + " img-src 'self' blob: data:; base-uri 'none'; form-action 'none';"
                  + " frame-ancestors 'none'; require-trusted-types-for 'script';"
                  + " trusted-types 'none'"));

  /** A cache of the files that have been requested. Loading them lazily keeps startup fast. */
  private final Map<String, ConsoleFile> read = new ConcurrentHashMap<>();

  private final Set<String> documentation = Set.copyOf(documentationFiles());

  /**
   * Returns the names of the documentation files that the Maven build rendered. The list is empty
   * in a build without Maven.
   */
  private static List<String> documentationFiles() {
    try (InputStream names = ConsoleHandlers.class.getResourceAsStream("/aitta/docs/files")) {
      return names == null
          ? List.of()
          : new String(names.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public CompletionStage<HttpResponse> page(ApiCall call) throws Refusal {
    return CompletableFuture.completedFuture(answer(call, read("console/" + PAGE)));
  }

  /** Serves a static file of the console, or responds with 404. */
  public CompletionStage<HttpResponse> file(ApiCall call, String name) throws Refusal {
    return CompletableFuture.completedFuture(
        answer(call, FILES.contains(name) ? read("console/" + name) : null));
  }

  /**
   * Redirects {@code /docs} to {@code /docs/}, so that the pages' relative links resolve correctly.
   */
  public CompletionStage<HttpResponse> toDocumentation(ApiCall call) {
    List<HttpHeader> headers = new ArrayList<>(HEADERS);
    headers.add(RawHeader.create("Location", "/docs/"));
    return CompletableFuture.completedFuture(Responses.empty(308, headers));
  }

  /** Serves a documentation page. An empty name selects the index page. */
  public CompletionStage<HttpResponse> documentation(ApiCall call, String name) throws Refusal {
    String page = name.isEmpty() ? PAGE : name;
    return CompletableFuture.completedFuture(
        answer(call, documentation.contains(page) ? read("docs/" + page) : null));
  }

  private ConsoleFile read(String name) {
    return read.computeIfAbsent(name, ConsoleFile::read);
  }

  private static HttpResponse answer(ApiCall call, @Nullable ConsoleFile file) throws Refusal {
    if (file == null) {
      throw Problems.notFound("no resource exists at " + call.target().path());
    }
    List<HttpHeader> headers = new ArrayList<>(HEADERS);
    headers.add(Responses.etag(file.etag()));
    String known = call.ifNoneMatch();
    if (known != null && EntityTags.parse("If-None-Match", known).hasWeakly(file.etag())) {
      return Responses.empty(304, headers);
    }
    return Responses.response(200, headers, HttpEntities.create(file.type(), file.bytes()));
  }

  /**
   * One file of the console or the documentation, read from the jar.
   *
   * @param etag an unquoted digest of the content, so all nodes of the same build return the same
   *     ETag
   */
  record ConsoleFile(ContentType type, ByteString bytes, String etag) {
    private static final int ETAG_BYTES = 12;

    /**
     * Loads a file from the classpath.
     *
     * @param name the resource path relative to {@code /aitta}
     */
    static ConsoleFile read(String name) {
      try (InputStream in = ConsoleFile.class.getResourceAsStream("/aitta/" + name)) {
        if (in == null) {
          throw new IllegalStateException(
              name + " cannot be read from the jar; the build is incomplete");
        }
        byte[] bytes = in.readAllBytes();
        String etag = HexFormat.of().formatHex(Hashes.sha256(bytes), 0, ETAG_BYTES);
        return new ConsoleFile(typeOf(name), ByteString.fromArrayUnsafe(bytes), etag);
      } catch (IOException e) {
        throw new UncheckedIOException(
            name + " cannot be read from the jar; the build is incomplete", e);
      }
    }

    private static ContentType typeOf(String name) {
      return ContentTypes.parse(
          switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "html" -> "text/html; charset=utf-8";
            case "css" -> "text/css; charset=utf-8";
            case "js" -> "text/javascript; charset=utf-8";
            case "svg" -> "image/svg+xml";
            case "png" -> "image/png";
            case "json" -> "application/json";
            default -> throw new IllegalStateException("no media type is known for " + name);
          });
    }
  }
}
