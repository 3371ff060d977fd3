package aitta.server.frontend.http;

import aitta.testing.TestLimits;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A minimal HTTP client on a plain socket, which lets tests control and inspect the exact bytes on
 * the wire.
 */
public final class RawConnection implements AutoCloseable {
  /** A response as it was received, with header names in lower case. */
  public record Response(int status, List<Map.Entry<String, String>> headers, byte[] body) {
    /**
     * Returns the value of a header, or null if it is absent. Fails the test if the header is
     * repeated.
     */
    public String header(String name) {
      List<String> values = all(name);
      if (values.size() > 1) {
        throw new AssertionError(
            "header " + name + " was sent " + values.size() + " times: " + values);
      }
      return values.isEmpty() ? null : values.get(0);
    }

    List<String> all(String name) {
      return headers.stream()
          .filter(h -> h.getKey().equals(name))
          .map(Map.Entry::getValue)
          .toList();
    }

    public String text() {
      return new String(body, StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
      return status + " " + headers + " " + text();
    }
  }

  private final Socket socket;
  private final InputStream in;

  RawConnection(InetSocketAddress address) throws IOException {
    socket = new Socket();
    // Fix the size of the receive buffer. Otherwise the TCP window would grow until the operating
    // system buffered a whole large response, and tests could not simulate a slow client.
    socket.setReceiveBufferSize(64 * 1024);
    socket.connect(address, TestLimits.WAIT_MILLIS);
    socket.setSoTimeout(TestLimits.WAIT_MILLIS);
    in = new BufferedInputStream(socket.getInputStream());
  }

  public RawConnection send(String text) throws IOException {
    return send(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  public RawConnection send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    socket.getOutputStream().flush();
    return this;
  }

  /** Reads one response, including its body. Use {@link #readHead} for a HEAD request. */
  public Response read() throws IOException {
    return read(true);
  }

  /** Reads the response to a HEAD request, which has no body. */
  Response readHead() throws IOException {
    return read(false);
  }

  private Response read(boolean mayHaveBody) throws IOException {
    String statusLine = line();
    if (statusLine == null) {
      throw new IOException("the connection closed before a response arrived");
    }
    int status = Integer.parseInt(statusLine.substring(9, 12));
    List<Map.Entry<String, String>> headers = new ArrayList<>();
    int length = 0;
    for (String line = line(); line != null && !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      String name = line.substring(0, colon).toLowerCase(java.util.Locale.ROOT);
      String value = line.substring(colon + 1).trim();
      headers.add(Map.entry(name, value));
      if (name.equals("content-length")) {
        length = Integer.parseInt(value);
      }
    }
    byte[] body = mayHaveBody ? in.readNBytes(length) : new byte[0];
    return new Response(status, headers, body);
  }

  boolean hasInput() throws IOException {
    return in.available() > 0;
  }

  /** Reads until the connection is closed or reset. */
  String readToEnd() {
    StringBuilder text = new StringBuilder();
    try {
      for (int b = in.read(); b >= 0; b = in.read()) {
        text.append((char) b);
      }
    } catch (IOException reset) {
      text.append("<reset>");
    }
    return text.toString();
  }

  /** Reads one line, or returns null at the end of the input. */
  String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int b = in.read(); b >= 0; b = in.read()) {
      if (b == '\n') {
        return line.toString(StandardCharsets.ISO_8859_1).replace("\r", "");
      }
      line.write(b);
    }
    return line.size() == 0 ? null : line.toString(StandardCharsets.ISO_8859_1);
  }

  /** Returns whether the server closes the connection without sending more bytes. */
  public boolean isAtEnd() throws IOException {
    return in.read() < 0;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
