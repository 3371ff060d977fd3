package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Writes HTTP/1.1 GET and PUT requests for the load generator. */
final class HttpRequestWriter implements RequestWriter {
  private final byte[] readBefore;
  private final byte[] readAfter;
  private final byte[] writeBefore;
  private final byte[] writeAfter;

  /**
   * Precomputes the constant parts of the requests.
   *
   * @param readQuery the query string of reads, including the question mark, or empty
   * @param writeQuery the query string of writes, in the same form
   * @param token the access token, or empty to send none
   */
  HttpRequestWriter(
      URI url, String bucket, String readQuery, String writeQuery, String token, int valueBytes) {
    String path = " /v1/buckets/" + bucket + "/keys/key";
    String host = " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n";
    String authorization = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
    readBefore = ascii("GET" + path);
    readAfter = ascii(readQuery + host + authorization + "\r\n");
    writeBefore = ascii("PUT" + path);
    writeAfter =
        ascii(writeQuery + host + authorization + "Content-Length: " + valueBytes + "\r\n\r\n");
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public int maxRequestBytes(int valueBytes) {
    return Math.max(readBefore.length + readAfter.length, writeBefore.length + writeAfter.length)
        + DIGITS
        + valueBytes;
  }

  @Override
  public void write(ByteBuffer out, LoadOperation operation, TestValues values) {
    out.put(operation.read ? readBefore : writeBefore);
    RequestWriter.putDigits(out, operation.key);
    out.put(operation.read ? readAfter : writeAfter);
    if (!operation.read) {
      values.put(out, operation.key, operation.number);
    }
  }
}
