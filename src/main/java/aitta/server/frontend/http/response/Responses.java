package aitta.server.frontend.http.response;

import aitta.api.ProblemType;
import aitta.api.text.Json;
import aitta.core.version.ClientView;
import aitta.core.version.Version;
import aitta.server.cluster.request.NodeReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.DateTime;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Date;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.scaladsl.model.headers.CustomHeader;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.jspecify.annotations.Nullable;

/** Builds HTTP responses and their common headers. */
public final class Responses {
  public static final HttpHeader NO_CACHE = RawHeader.create("Cache-Control", "no-cache");
  static final HttpHeader VARY_ACCEPT = RawHeader.create("Vary", "Accept");
  private static final HttpHeader NO_SNIFF = RawHeader.create("X-Content-Type-Options", "nosniff");
  private static final HttpHeader SANDBOX = RawHeader.create("Content-Security-Policy", "sandbox");
  private static final ByteString LINE_END = ByteString.fromString("\n");
  private static final int HEADERS = 14;

  private Responses() {}

  /** Returns a new mutable list of the headers that every response under {@code /v1} has. */
  public static List<HttpHeader> headers() {
    List<HttpHeader> headers = new ArrayList<>(HEADERS);
    headers.add(NO_CACHE);
    headers.add(VARY_ACCEPT);
    return headers;
  }

  /** Returns the common {@link #headers()} plus the given header. */
  public static List<HttpHeader> headersWith(String name, String value) {
    List<HttpHeader> headers = headers();
    headers.add(RawHeader.create(name, value));
    return headers;
  }

  /**
   * Returns the headers of a response about a key: the common headers, Aitta-Context and
   * Aitta-Quorum.
   */
  public static List<HttpHeader> headers(String context, String quorum) {
    List<HttpHeader> headers = headersWith("Aitta-Context", context);
    headers.add(RawHeader.create("Aitta-Quorum", quorum));
    return headers;
  }

  public static HttpHeader etag(String etag) {
    return RawHeader.create("ETag", '"' + etag + '"');
  }

  /**
   * Builds a 200 response with the stored value of one version.
   *
   * @param headers the response headers; this method adds to the list
   * @param nowMillis the wall-clock time; Last-Modified is capped at this time
   */
  public static HttpResponse value(Version version, List<HttpHeader> headers, long nowMillis) {
    addLastModified(version, headers, nowMillis);
    headers.add(etag(version.etag()));
    headers.add(new StoredType(version.contentType()));
    if (!version.contentEncoding().isEmpty()) {
      headers.add(RawHeader.create("Content-Encoding", version.contentEncoding()));
    }
    if (version.expiresAtMillis() != 0) {
      headers.add(RawHeader.create("Aitta-Expires", HttpDates.header(version.expiresAtMillis())));
    }
    headers.add(NO_SNIFF);
    headers.add(SANDBOX);
    // Skipping the copy is safe, because stored values are never modified.
    ByteString bytes = ByteString.fromArrayUnsafe(version.value());
    return response(200, headers, HttpEntities.create(ContentTypes.NO_CONTENT_TYPE, bytes));
  }

  /** Builds a 304 (Not Modified) response with the given ETag. */
  public static HttpResponse notModified(String etag, List<HttpHeader> headers) {
    headers.add(etag(etag));
    return empty(304, headers);
  }

  /** Builds a 300 response that lists all siblings as JSON. */
  public static HttpResponse siblings(
      ClientView.Several several, List<HttpHeader> headers, long nowMillis) {
    headers.add(etag(several.etag()));
    return json(300, headers, SiblingsJson.of(several, nowMillis));
  }

  /** Builds a 300 response with a {@code multipart/mixed} body that has one part per sibling. */
  public static HttpResponse parts(
      ClientView.Several several, List<HttpHeader> headers, long nowMillis) {
    headers.add(etag(several.etag()));
    Multipart parts = Multipart.of(several, nowMillis);
    headers.add(new StoredType(parts.contentType()));
    return response(300, headers, HttpEntities.create(ContentTypes.NO_CONTENT_TYPE, parts.bytes()));
  }

  /**
   * Adds the Last-Modified and Date headers. Last-Modified must not be later than Date, and the
   * Date header that Pekko would add is cached and may lag by a second.
   */
  private static void addLastModified(Version version, List<HttpHeader> headers, long nowMillis) {
    headers.add(Date.create(DateTime.create(nowMillis)));
    long modified = Math.min(version.lastModifiedMillis(), nowMillis);
    headers.add(RawHeader.create("Last-Modified", HttpDates.header(modified)));
  }

  /** Builds a 200 response with a JSON body. */
  public static HttpResponse ok(Object document) {
    return json(200, headers(), document);
  }

  /** Returns the document, or 404 with the given detail if there is none. */
  public static HttpResponse found(@Nullable Object document, String otherwise) {
    return document == null ? Problems.response(ProblemType.NOT_FOUND, otherwise) : ok(document);
  }

  public static HttpResponse json(int status, List<HttpHeader> headers, Object document) {
    return response(
        status, headers, HttpEntities.create(ContentTypes.APPLICATION_JSON, line(document)));
  }

  /** Serializes a document as one line of JSON, terminated by a newline. */
  public static ByteString line(Object document) {
    return ByteString.fromArrayUnsafe(Json.bytes(document)).concat(LINE_END);
  }

  public static <T> HttpResponse of(NodeReply<T> reply, Function<T, HttpResponse> response) {
    if (reply instanceof NodeReply.NotReady<T> notReady) {
      return Problems.response(Problems.notReady(notReady.detail()));
    }
    return response.apply(((NodeReply.Given<T>) reply).value());
  }

  public static HttpResponse empty(int status) {
    return empty(status, headers());
  }

  public static HttpResponse empty(int status, List<HttpHeader> headers) {
    return response(status, headers, HttpEntities.EMPTY);
  }

  public static HttpResponse response(int status, List<HttpHeader> headers, ResponseEntity entity) {
    return HttpResponse.create()
        .withStatus(StatusCodes.get(status))
        .withHeaders(headers)
        .withEntity(entity);
  }

  /**
   * A {@code multipart/mixed} body (RFC 2046, section 5.1) in which each sibling is one part, with
   * its own headers and its exact stored bytes.
   *
   * <p>The boundary has 122 random bits, so a client cannot craft a value that contains it.
   */
  private record Multipart(String contentType, ByteString bytes) {

    static Multipart of(ClientView.Several several, long nowMillis) {
      String boundary = "aitta-" + UUID.randomUUID();
      ByteStringBuilder body = new ByteStringBuilder();
      for (Version version : several.versions()) {
        append(body, "--" + boundary + "\r\n" + head(version, nowMillis) + "\r\n");
        if (!version.deleted()) {
          // Skipping the copy is safe, because stored values are never modified.
          body.append(ByteString.fromArrayUnsafe(version.value()));
        }
        append(body, "\r\n");
      }
      append(body, "--" + boundary + "--\r\n");
      return new Multipart("multipart/mixed; boundary=" + boundary, body.result());
    }

    private static String head(Version version, long nowMillis) {
      StringBuilder head = new StringBuilder(200);
      header(head, "Content-Type", version.contentType());
      if (!version.contentEncoding().isEmpty()) {
        header(head, "Content-Encoding", version.contentEncoding());
      }
      header(head, "ETag", '"' + version.etag() + '"');
      long modified = Math.min(version.lastModifiedMillis(), nowMillis);
      header(head, "Last-Modified", HttpDates.header(modified));
      if (version.expiresAtMillis() != 0) {
        header(head, "Aitta-Expires", HttpDates.header(version.expiresAtMillis()));
      }
      if (version.deleted()) {
        header(head, "Aitta-Deleted", "true");
      }
      return head.toString();
    }

    private static void header(StringBuilder head, String name, String value) {
      head.append(name).append(": ").append(value).append("\r\n");
    }

    private static void append(ByteStringBuilder body, String text) {
      body.append(ByteString.fromArrayUnsafe(text.getBytes(StandardCharsets.ISO_8859_1)));
    }
  }

  /**
   * A Content-Type header that is sent exactly as it was stored. It has to be a custom header,
   * because Pekko normalizes the values of its built-in header types.
   */
  private static final class StoredType extends CustomHeader {
    private final String type;

    StoredType(String type) {
      this.type = type;
    }

    @Override
    public String name() {
      return "Content-Type";
    }

    @Override
    public String value() {
      return type;
    }

    @Override
    public boolean renderInRequests() {
      return false;
    }

    @Override
    public boolean renderInResponses() {
      return true;
    }
  }
}
