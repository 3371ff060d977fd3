package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Writes requests of HTTP/1.1. */
final class HttpRequestWriter implements RequestWriter {
  private final byte[] readBefore;
  private final byte[] readAfter;
  private final byte[] writeBefore;
  private final byte[] writeAfter;

  /**
   * @param readQuery empty, or beginning with a question mark, as is {@code writeQuery}
   * @param token empty for none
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
  public int longest(int valueBytes) {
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
