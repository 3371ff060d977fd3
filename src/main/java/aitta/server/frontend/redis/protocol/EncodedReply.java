package aitta.server.frontend.redis.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads a reply in version 2 of the protocol that a leader has written for this node. */
public final class EncodedReply {
  private final byte[] bytes;
  private int at;

  public EncodedReply(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Reads a line without its type. */
  public String line() {
    int start = at + 1;
    while (bytes[at] != '\r') {
      at++;
    }
    at += 2;
    return new String(bytes, start, at - 2 - start, StandardCharsets.UTF_8);
  }

  /** Reads an integer, or how many elements of an array follow. */
  public long number() {
    return Long.parseLong(line());
  }

  /** Reads bytes; null for nothing. */
  public byte[] bulk() {
    int length = (int) number();
    if (length < 0) {
      return null;
    }
    at += length + 2;
    return Arrays.copyOfRange(bytes, at - length - 2, at - 2);
  }

  /** Reads a whole reply, in either version of the protocol, and leaves it as it is. */
  public byte[] next() {
    int start = at;
    pass();
    return Arrays.copyOfRange(bytes, start, at);
  }

  private void pass() {
    char type = (char) bytes[at];
    String line = line();
    if ("$=!".indexOf(type) >= 0) {
      at += Math.max(-2, Integer.parseInt(line)) + 2; // there is nothing behind -1
      at -= line.equals("-1") ? 1 : 0;
    } else if ("*~>%".indexOf(type) >= 0) {
      for (int left = Integer.parseInt(line) * (type == '%' ? 2 : 1); left > 0; left--) {
        pass();
      }
    }
  }

  public boolean hasNext() {
    return at < bytes.length;
  }

  /** All that was not read, as it is. */
  public byte[] rest() {
    return Arrays.copyOfRange(bytes, at, bytes.length);
  }
}
