package aitta.core.codec;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes values into a byte array that grows as needed. Not thread-safe.
 *
 * <p>To save allocations, each thread caches one buffer for reuse, and only {@link #toBytes}
 * allocates an array of the exact length.
 */
public final class Output {
  private static final int MAX_KEPT_BYTES = 64 << 10;
  private static final ThreadLocal<byte[]> KEPT = new ThreadLocal<>();

  private byte[] bytes;
  private int size;

  public Output(int expectedBytes) {
    byte[] kept = KEPT.get();
    if (kept != null && kept.length >= expectedBytes) {
      KEPT.set(null); // Take the buffer, so that a nested Output allocates its own.
      bytes = kept;
    } else {
      bytes = new byte[Math.max(16, expectedBytes)];
    }
  }

  public Output putByte(int value) {
    ensure(1);
    bytes[size++] = (byte) value;
    return this;
  }

  /** Writes eight bytes, most significant first. */
  public Output putLong(long value) {
    ensure(8);
    for (int shift = 56; shift >= 0; shift -= 8) {
      bytes[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  /** Writes {@code value} as an unsigned varint of one to ten bytes. */
  public Output putVarint(long value) {
    ensure(10);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      bytes[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[size++] = (byte) rest;
    return this;
  }

  public Output putRaw(byte[] value) {
    ensure(value.length);
    System.arraycopy(value, 0, bytes, size, value.length);
    size += value.length;
    return this;
  }

  /** Writes the length as a varint, then the bytes. */
  public Output putBytes(byte[] value) {
    return putVarint(value.length).putRaw(value);
  }

  /** Writes the length in bytes as a varint, then the text in UTF-8. */
  public Output putString(String value) {
    return putBytes(value.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Terminates a record that is followed by other data. The terminator is a length of zero, which
   * lets later versions add length-prefixed fields here without breaking older readers.
   */
  public Output endRecord() {
    return putVarint(0);
  }

  public int size() {
    return size;
  }

  /** Returns the bytes written so far. */
  public byte[] toBytes() {
    if (size == bytes.length) {
      return bytes;
    }
    byte[] written = Arrays.copyOf(bytes, size);
    if (bytes.length <= MAX_KEPT_BYTES) {
      KEPT.set(bytes);
    }
    bytes = written;
    return written;
  }

  private void ensure(int more) {
    if (bytes.length - size < more) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, Math.addExact(size, more)));
    }
  }
}
