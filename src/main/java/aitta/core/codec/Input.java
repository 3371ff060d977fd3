package aitta.core.codec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Decodes the bytes that {@link Output} wrote. Not thread-safe.
 *
 * <p>Reading corrupt bytes throws a {@link MalformedException}. A length that exceeds the remaining
 * input is rejected before any memory is allocated for it. Trailing bytes are ignored, because a
 * later version may have appended fields.
 */
public final class Input {
  private final byte[] bytes;
  private final int end;
  private int position;
  private boolean restIsOptional;

  public Input(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  /** Creates an input that reads a rope. A rope of several slices is copied first. */
  public Input(Rope rope) {
    Rope.Slice all = rope.toSlice();
    this.bytes = all.array();
    this.position = all.from();
    this.end = all.from() + all.length();
  }

  /**
   * Creates an input that reads a slice of an array.
   *
   * @throws IndexOutOfBoundsException if the slice is not within the array
   */
  public Input(byte[] bytes, int from, int length) {
    this.bytes = bytes;
    this.position = Objects.checkFromIndexSize(from, length, bytes.length);
    this.end = from + length;
  }

  /**
   * Reads the format version byte and checks that it is the expected one.
   *
   * @param known the only format version that this build reads
   * @param what the name of the content, for the error message
   * @throws MalformedException if the byte has another value
   */
  public Input expectFormat(int known, String what) {
    int format = getByte();
    if (format != known) {
      throw new MalformedException(
          "unsupported format " + format + " of " + what + "; this version reads format " + known);
    }
    return this;
  }

  /**
   * Marks all remaining fields as optional, so that records written by earlier versions stay
   * readable. From now on, a field that is missing at the end of the input reads as 0 or empty.
   */
  public Input optional() {
    restIsOptional = true;
    return this;
  }

  private boolean isMissing() {
    return restIsOptional && position == end;
  }

  public int getByte() {
    if (position == end) {
      return missing();
    }
    return bytes[position++] & 0xff;
  }

  private int missing() {
    if (!restIsOptional) {
      need(1);
    }
    return 0;
  }

  public long getLong() {
    if (isMissing()) {
      return 0;
    }
    need(8);
    long value = 0;
    for (int i = 0; i < 8; i++) {
      value = value << 8 | bytes[position++] & 0xff;
    }
    return value;
  }

  /** Reads a varint of at most ten bytes. Only the shortest encoding of a number is accepted. */
  public long getVarint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int b = getByte();
      value |= (long) (b & 0x7f) << shift;
      if (b == 0 && shift > 0 || b > 1 && shift == 63) {
        break;
      }
      if (b < 0x80) {
        return value;
      }
    }
    throw new MalformedException(
        "invalid varint: it exceeds 64 bits or is not in its shortest encoding");
  }

  /**
   * Reads the element count of a collection whose elements take at least {@code eachBytes} bytes
   * each.
   *
   * @throws MalformedException if the remaining input is too short for that many elements
   */
  public int getCount(int eachBytes) {
    long count = getVarint();
    if (count < 0 || count > remaining() / Math.max(1, eachBytes)) {
      throw new MalformedException(
          "a count of %s elements does not fit into the remaining %s bytes"
              .formatted(Long.toUnsignedString(count), remaining()));
    }
    return (int) count;
  }

  /** Reads a {@linkplain #getCount count}, and then that many elements. */
  public <T> List<T> getList(int eachBytes, Supplier<T> readElement) {
    int count = getCount(eachBytes);
    List<T> elements = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      elements.add(readElement.get());
    }
    return elements;
  }

  public byte[] getBytes() {
    return getRaw(getCount(1));
  }

  /**
   * Reads the same field as {@link #getBytes}, but returns a view of the input instead of a copy.
   */
  public Rope getRope() {
    int length = getCount(1);
    position += length;
    return Rope.of(bytes, position - length, length);
  }

  public byte[] getRaw(int length) {
    need(length);
    byte[] value = Arrays.copyOfRange(bytes, position, position + length);
    position += length;
    return value;
  }

  public String getString() {
    int length = getCount(1);
    String value = new String(bytes, position, length, StandardCharsets.UTF_8);
    position += length;
    return value;
  }

  /**
   * Reads the record terminator that {@link Output#endRecord} wrote, and skips any fields that a
   * later version has added to the record.
   */
  public void endRecord() {
    int added = getCount(1);
    position += added;
  }

  public int remaining() {
    return end - position;
  }

  private void need(int length) {
    if (length < 0 || end - position < length) {
      throw new MalformedException(
          "truncated input: expected %s bytes at offset %s, but the input ends at %s"
              .formatted(length, position, end));
    }
  }
}
