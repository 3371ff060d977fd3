package aitta.server.frontend.redis.protocol;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes replies in version 2 or 3 of the Redis protocol (RESP). Large values are passed on as they
 * are, not copied. For one thread.
 */
public final class RespWriter {
  private static final byte[] END = {'\r', '\n'};
  private static final int LEAST = 256;

  /** Bytes that are gathered before they are passed on; values of this size are not copied. */
  private static final int CHUNK = 16 << 10;

  private byte[] bytes = new byte[LEAST];
  private int size;
  private List<byte[]> full = new ArrayList<>(); // before them
  private int fullSize;
  private boolean isThird;

  /** Chooses the version for what is written from now on. */
  public void version(int protocol) {
    isThird = protocol == 3;
  }

  public int version() {
    return isThird ? 3 : 2;
  }

  /** Number of bytes that have not been taken. */
  public int size() {
    return fullSize + size;
  }

  /** Takes what was written, in pieces. */
  public List<byte[]> take() {
    pass();
    List<byte[]> taken = full;
    full = new ArrayList<>();
    fullSize = 0;
    return taken;
  }

  /** Takes what was written, as one. */
  public byte[] takeAll() {
    byte[] all = new byte[size()];
    int at = 0;
    for (byte[] piece : take()) {
      System.arraycopy(piece, 0, all, at, piece.length);
      at += piece.length;
    }
    return all;
  }

  private void pass() {
    if (size > 0) {
      boolean isFull = size == bytes.length;
      add(isFull ? bytes : Arrays.copyOf(bytes, size));
      bytes = isFull || bytes.length > CHUNK / 4 ? new byte[LEAST] : bytes;
      size = 0;
    }
  }

  private void add(byte[] piece) {
    full.add(piece);
    fullSize += piece.length;
  }

  /** Writes what is a reply already. */
  public void encoded(byte[] reply) {
    put(reply);
  }

  public void simple(String text) {
    line('+', text.replace('\r', ' ').replace('\n', ' '));
  }

  /**
   * Writes an error.
   *
   * @param text begins with a word for programs, such as {@code ERR}
   */
  public void error(String text) {
    line('-', text.replace('\r', ' ').replace('\n', ' '));
  }

  public void integer(long number) {
    line(':', Long.toString(number));
  }

  /** Writes bytes; null for nothing. */
  public void bulk(byte[] value) {
    if (value == null) {
      nil();
      return;
    }
    line('$', Integer.toString(value.length));
    put(value);
    put(END);
  }

  public void bulk(String text) {
    bulk(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes text for people. */
  public void verbatim(String text) {
    if (isThird) {
      byte[] value = ("txt:" + text).getBytes(StandardCharsets.UTF_8);
      line('=', Integer.toString(value.length));
      put(value);
      put(END);
    } else {
      bulk(text);
    }
  }

  /** Writes a number that may have a fraction. */
  public void decimal(String number) {
    if (isThird) {
      line(',', number);
    } else {
      bulk(number);
    }
  }

  public void nil() {
    if (isThird) {
      line('_', "");
    } else {
      line('$', "-1");
    }
  }

  /** Writes nothing in place of an array. */
  public void noArray() {
    line(isThird ? '_' : '*', isThird ? "" : "-1");
  }

  /** Begins an array; its elements follow. */
  public void array(int count) {
    line('*', Integer.toString(count));
  }

  /** Begins an array that is no reply to a command; its elements follow. */
  public void push(int count) {
    line(isThird ? '>' : '*', Integer.toString(count));
  }

  /** Begins a set; its elements follow. */
  public void set(int count) {
    line(isThird ? '~' : '*', Integer.toString(count));
  }

  /** Begins a map; so many names follow, each with its value. */
  public void map(int count) {
    line(isThird ? '%' : '*', Integer.toString(isThird ? count : 2 * count));
  }

  private void line(char type, String text) {
    put(new byte[] {(byte) type});
    put(text.getBytes(StandardCharsets.UTF_8));
    put(END);
  }

  private void put(byte[] more) {
    if (more.length >= CHUNK) {
      pass();
      add(more);
      return;
    }
    if (size + more.length > CHUNK) {
      pass();
      bytes = new byte[CHUNK]; // as more of the same reply may follow
    } else if (more.length > bytes.length - size) {
      bytes = Arrays.copyOf(bytes, Math.min(CHUNK, Math.max(size + more.length, 2 * bytes.length)));
    }
    System.arraycopy(more, 0, bytes, size, more.length);
    size += more.length;
  }
}
