package aitta.server.frontend.redis.protocol;

import aitta.core.strong.row.Meter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes replies in RESP2 or RESP3, the two versions of the Redis protocol. Large values are
 * referenced rather than copied. Not thread-safe.
 */
public final class RespWriter {
  private static final byte[] END = {'\r', '\n'};
  private static final int LEAST = 256;

  /** The size of an output chunk in bytes. A value of at least this size becomes its own chunk. */
  private static final int CHUNK = 16 << 10;

  /** The maximum size of a leader's reply, which is sent between nodes as a single message. */
  private static final long MAX_REPLY_BYTES = 64L << 20;

  private final @Nullable Meter meter;
  private final long maxBytes;
  private long mark; // the discarding scope of the reply that is being written
  private boolean isDiscarding;
  private byte[] bytes = new byte[LEAST];
  private int size;
  // completed chunks, which precede the current buffer
  private List<byte[]> full = new ArrayList<>();
  private int fullSize;
  private boolean isResp3;

  /** Creates a writer without limits. */
  public RespWriter() {
    this(null, Long.MAX_VALUE);
  }

  /**
   * Creates a writer for a leader, which polls the meter and declares its output there.
   *
   * @param maxBytes the size above which writing fails with a {@link RedisError}
   */
  public RespWriter(@Nullable Meter meter, long maxBytes) {
    this.meter = meter;
    this.maxBytes = maxBytes;
  }

  /**
   * Runs a command and writes its reply. Afterwards, only the output and the changed rows count
   * against the meter, which this writer must have.
   */
  public void writeResultOf(Supplier<Reply> command) {
    long start = Objects.requireNonNull(meter).mark();
    long keptBesides = meter.kept() - fullSize;
    Reply reply = command.get();
    mark = meter.mark();
    isDiscarding = true;
    reply.writeTo(this);
    isDiscarding = false;
    meter.discardSince(start);
    meter.keepOnly(keptBesides + fullSize);
  }

  /** Sets the RESP version, 2 or 3, for all subsequent output. */
  public void version(int protocol) {
    isResp3 = protocol == 3;
  }

  public int version() {
    return isResp3 ? 3 : 2;
  }

  /** Returns the number of bytes written but not yet taken. */
  public int size() {
    return fullSize + size;
  }

  /** Removes the output and returns it as a list of chunks. */
  public List<byte[]> take() {
    pass();
    List<byte[]> taken = full;
    full = new ArrayList<>();
    if (meter != null) {
      meter.keep(-fullSize);
    }
    fullSize = 0;
    return taken;
  }

  /** Removes the output and returns it as a single array. */
  public byte[] takeAll() {
    if (meter != null) {
      meter.reserve(size());
    }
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
    if (meter != null) {
      checkSize();
      if (isDiscarding) {
        meter.discardSince(mark);
      }
      meter.keep(piece.length);
      meter.poll(piece.length);
    }
  }

  private void checkSize() {
    if (fullSize > maxBytes) {
      throw RedisError.noMemory(maxBytes);
    }
    if (fullSize > MAX_REPLY_BYTES) {
      throw new RedisError(
          "ERR a reply may have up to "
              + (MAX_REPLY_BYTES >> 20)
              + " MiB; request fewer elements at a time");
    }
  }

  /** Appends a reply that is already encoded. */
  public void encoded(byte[] reply) {
    put(reply);
  }

  public void simple(String text) {
    line('+', text.replace('\r', ' ').replace('\n', ' '));
  }

  /**
   * Writes an error reply.
   *
   * @param text starts with an error code, such as {@code ERR}
   */
  public void error(String text) {
    line('-', text.replace('\r', ' ').replace('\n', ' '));
  }

  public void integer(long number) {
    line(':', Long.toString(number));
  }

  /** Writes a bulk string, or a null reply if the value is null. */
  public void bulk(byte @Nullable [] value) {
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

  /** Writes human-readable text: a verbatim string in RESP3, a bulk string in RESP2. */
  public void verbatim(String text) {
    if (isResp3) {
      byte[] value = ("txt:" + text).getBytes(StandardCharsets.UTF_8);
      line('=', Integer.toString(value.length));
      put(value);
      put(END);
    } else {
      bulk(text);
    }
  }

  /** Writes a formatted floating-point number: a double in RESP3, a bulk string in RESP2. */
  public void decimal(String number) {
    if (isResp3) {
      line(',', number);
    } else {
      bulk(number);
    }
  }

  public void nil() {
    if (isResp3) {
      line('_', "");
    } else {
      line('$', "-1");
    }
  }

  /** Writes a null array, which RESP2 encodes differently from a null string. */
  public void noArray() {
    line(isResp3 ? '_' : '*', isResp3 ? "" : "-1");
  }

  /** Writes the header of an array. The caller must write {@code count} elements next. */
  public void array(int count) {
    line('*', Integer.toString(count));
  }

  /**
   * Writes the header of a push message, such as a Pub/Sub message, with {@code count} elements.
   */
  public void push(int count) {
    line(isResp3 ? '>' : '*', Integer.toString(count));
  }

  /** Writes the header of a set. The caller must write {@code count} elements next. */
  public void set(int count) {
    line(isResp3 ? '~' : '*', Integer.toString(count));
  }

  /** Writes the header of a map. The caller must write {@code count} key-value pairs next. */
  public void map(int count) {
    line(isResp3 ? '%' : '*', Integer.toString(isResp3 ? count : 2 * count));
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
      bytes = new byte[CHUNK]; // Allocate a full chunk, because this is a large reply.
    } else if (more.length > bytes.length - size) {
      bytes = Arrays.copyOf(bytes, Math.min(CHUNK, Math.max(size + more.length, 2 * bytes.length)));
    }
    System.arraycopy(more, 0, bytes, size, more.length);
    size += more.length;
  }
}
