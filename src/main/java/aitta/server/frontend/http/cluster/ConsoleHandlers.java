package aitta.server.frontend.http.cluster;

import aitta.core.codec.Hashes;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.EntityTags;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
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
   * The names that are looked up in the jar. None has a separator or an escape, so none leaves its
   * folder.
   */
  private static final Pattern NAME = Pattern.compile("[\\w.-]{1,100}\\.(?:html|css|js|svg|png)");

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

  public CompletionStage<HttpResponse> page(ApiCall call) throws Refusal {
    return serve(call, "console/", PAGE);
  }

  /** Serves a static file of the console, or responds with 404. */
  public CompletionStage<HttpResponse> file(ApiCall call, String name) throws Refusal {
    return serve(call, "console/", name.equals(PAGE) ? "" : name); // The page is only at the root.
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
    return serve(call, "docs/", name.isEmpty() ? PAGE : name);
  }

  private CompletionStage<HttpResponse> serve(ApiCall call, String folder, String name)
      throws Refusal {
    ConsoleFile file =
        NAME.matcher(name).matches()
            ? read.computeIfAbsent(folder + name, ConsoleFile::read)
            : null;
    if (file == null) {
      throw Problems.notFound("no resource exists at " + call.target().path());
    }
    List<HttpHeader> headers = new ArrayList<>(HEADERS);
    headers.add(Responses.etag(file.etag()));
    String known = call.ifNoneMatch();
    if (known != null && EntityTags.parse("If-None-Match", known).hasWeakly(file.etag())) {
      return CompletableFuture.completedFuture(Responses.empty(304, headers));
    }
    return CompletableFuture.completedFuture(
        Responses.response(200, headers, HttpEntities.create(file.type(), file.bytes())));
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
     * Names are appended to this address of {@code /aitta/}, because a class loader would cache
     * each unknown name that a client sends.
     */
    private static final String ROOT =
        String.valueOf(ConsoleFile.class.getResource("/aitta/console/" + PAGE))
            .replaceFirst("console/[^/]*$", "");

    /**
     * Loads a file from the classpath, or returns null if there is none.
     *
     * @param name the resource path relative to {@code /aitta}
     */
    static @Nullable ConsoleFile read(String name) {
      try (InputStream in = URI.create(ROOT + name).toURL().openStream()) {
        byte[] bytes = in.readAllBytes();
        String etag = HexFormat.of().formatHex(Hashes.sha256(bytes), 0, ETAG_BYTES);
        return new ConsoleFile(typeOf(name), ByteString.fromArrayUnsafe(bytes), etag);
      } catch (FileNotFoundException e) {
        return null;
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
