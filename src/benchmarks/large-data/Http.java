import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** The response to one HTTP request. The JDK's blocking client is used because it needs little CPU time. */
record Http(int status, String location, byte[] body) {
  private static final int TIMEOUT_MILLIS = 35_000;

  /** The token of the requests that name no other, or null if the nodes need none. */
  static volatile String token;

  static Http get(String url) throws IOException {
    return send(token, "GET", url, null);
  }

  static Http json(String method, String url, String document) throws IOException {
    return send(token, method, url, "application/json", document.getBytes(StandardCharsets.UTF_8));
  }

  static Http put(String url, byte[] value) throws IOException {
    return send(token, "PUT", url, value);
  }

  static Http delete(String url) throws IOException {
    return send(token, "DELETE", url, null);
  }

  /** Sends a request with the given token. The value is null if the request has no body. */
  static Http send(String token, String method, String url, byte[] value) throws IOException {
    return send(token, method, url, "application/octet-stream", value);
  }

  private static Http send(String token, String method, String url, String type, byte[] body) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    connection.setRequestMethod(method);
    connection.setRequestProperty("Accept", "*/*");
    if (token != null) {
      connection.setRequestProperty("Authorization", "Bearer " + token);
    }
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    if (body != null) {
      connection.setRequestProperty("Content-Type", type);
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body);
      }
    }
    int status = connection.getResponseCode();
    try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      byte[] received = in == null ? new byte[0] : in.readAllBytes();
      // A node that is killed can cut a body short, and the JDK's client does not report that.
      if (received.length < connection.getContentLengthLong()) {
        throw new EOFException("the response ended after " + received.length + " bytes");
      }
      return new Http(status, connection.getHeaderField("Location"), received);
    }
  }

  String text() {
    return new String(body, StandardCharsets.UTF_8);
  }

  /** Returns this response if its status is 2xx, and throws otherwise. */
  Http successful() throws IOException {
    if (status / 100 != 2) {
      throw new IOException("status " + status + ": " + text());
    }
    return this;
  }
}
