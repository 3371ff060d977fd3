package aitta.core.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes values into a byte array. Not thread-safe.
 *
 * <p>Small fields are collected in a buffer that each thread reuses. A large array bypasses that
 * buffer. It is copied only once, into the result, and not at all if the result is a {@link Rope}.
 * The caller must therefore not modify an array after writing it.
 */
public final class Output {
  /** The length from which an array counts as large. */
  static final int LARGE_BYTES = 512;

  private static final int MAX_KEPT_BYTES = 64 << 10;
  private static final ThreadLocal<byte[]> KEPT = new ThreadLocal<>();
  private static final byte[] NO_BUFFER = new byte[0];

  /** A slice of a large array, which follows the first {@code offset} bytes of the buffer. */
  private record Large(int offset, Rope.Slice slice) {}

  private byte[] bytes;
  private int size;
  private List<Large> large = List.of();
  private int largeBytes;
  private byte[] result = NO_BUFFER; // The last result, which must never be reused as a buffer.

  /**
   * Creates an empty output.
   *
   * @param expectedBytes the initial size of the buffer, which need not include large arrays
   */
  public Output(int expectedBytes) {
    int wanted = Math.min(expectedBytes, MAX_KEPT_BYTES);
    byte[] kept = KEPT.get();
    if (kept != null && kept.length >= wanted) {
      KEPT.set(null); // Take the buffer, so that a nested Output allocates its own.
      bytes = kept;
    } else {
      bytes = new byte[Math.max(16, wanted)];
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
    return putRaw(value, 0, value.length);
  }

  private Output putRaw(byte[] array, int from, int length) {
    if (length < LARGE_BYTES) {
      ensure(length);
      System.arraycopy(array, from, bytes, size, length);
      size += length;
    } else {
      large = large.isEmpty() ? new ArrayList<>(2) : large;
      large.add(new Large(size, new Rope.Slice(array, from, length)));
      largeBytes = Math.addExact(largeBytes, length);
    }
    return this;
  }

  /** Writes the same field as {@link #putBytes}. */
  public Output putRope(Rope value) {
    putVarint(value.size());
    for (int i = 0; i < value.slices().size(); i++) {
      Rope.Slice slice = value.slices().get(i);
      putRaw(slice.array(), slice.from(), slice.length());
    }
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
    return Math.addExact(size, largeBytes);
  }

  /** Returns the bytes written so far. The caller may continue to write afterwards. */
  public byte[] toBytes() {
    byte[] written;
    if (large.isEmpty()) {
      written = Arrays.copyOf(bytes, size);
    } else {
      written = new byte[size()];
      copyTo(ByteBuffer.wrap(written));
    }
    continueIn(written);
    return written;
  }

  /**
   * Returns the bytes written so far without copying the large arrays, and leaves this output
   * empty.
   */
  public Rope toRope() {
    byte[] small = Arrays.copyOf(bytes, size);
    if (large.isEmpty()) {
      continueIn(NO_BUFFER);
      return Rope.of(small);
    }
    int total = size();
    Rope.Slice[] slices = new Rope.Slice[2 * large.size() + 1];
    int count = 0;
    int done = 0;
    for (Large next : large) {
      slices[count++] = new Rope.Slice(small, done, next.offset() - done);
      slices[count++] = next.slice();
      done = next.offset();
    }
    slices[count] = new Rope.Slice(small, done, size - done);
    continueIn(NO_BUFFER);
    return new Rope(List.of(slices), total);
  }

  /**
   * Moves the bytes written so far into {@code target}, and leaves this output empty.
   *
   * @throws java.nio.BufferOverflowException if they do not fit
   */
  public void drainTo(ByteBuffer target) {
    copyTo(target);
    continueIn(NO_BUFFER);
  }

  private void copyTo(ByteBuffer target) {
    int done = 0;
    for (Large next : large) {
      Rope.Slice slice = next.slice();
      target.put(bytes, done, next.offset() - done);
      target.put(slice.array(), slice.from(), slice.length());
      done = next.offset();
    }
    target.put(bytes, done, size - done);
  }

  /** Returns the buffer to the thread. A further write continues in a copy of {@code content}. */
  private void continueIn(byte[] content) {
    if (bytes != result && bytes.length <= MAX_KEPT_BYTES) {
      KEPT.set(bytes);
    }
    bytes = content;
    result = content;
    size = content.length;
    large = List.of();
    largeBytes = 0;
  }

  private void ensure(int more) {
    if (bytes.length - size < more) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, Math.addExact(size, more)));
    }
  }
}
