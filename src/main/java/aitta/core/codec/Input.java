package aitta.core.codec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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
  private static final byte[] NO_BYTES = new byte[0];

  // The unread part of the current slice.
  private byte[] bytes;
  private int position;
  private int end;

  private List<Rope.Slice> slices = List.of();
  private int nextSlice;
  private int laterBytes; // in the slices from nextSlice on
  private boolean restIsOptional;

  public Input(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  /** Creates an input that reads a rope, without joining its slices. */
  public Input(Rope rope) {
    this(NO_BYTES);
    this.slices = rope.slices();
    this.laterBytes = rope.size();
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
    return restIsOptional && remaining() == 0;
  }

  public int getByte() {
    if (position == end) {
      if (isMissing()) {
        return 0;
      }
      need(1);
      contiguous(1);
    }
    return bytes[position++] & 0xff;
  }

  public long getLong() {
    if (isMissing()) {
      return 0;
    }
    need(8);
    long value = 0;
    for (int i = 0; i < 8; i++) {
      value = value << 8 | getByte();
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
   * The view keeps the input's arrays in memory.
   */
  public Rope getRope() {
    int left = getCount(1);
    if (contiguous(left) == left) {
      position += left;
      return Rope.of(bytes, position - left, left);
    }
    List<Rope.Slice> parts = new ArrayList<>();
    for (int length; left > 0; left -= length, position += length) {
      length = contiguous(left);
      parts.add(new Rope.Slice(bytes, position, length));
    }
    return new Rope(parts);
  }

  public byte[] getRaw(int length) {
    need(length);
    byte[] value = new byte[length];
    for (int done = 0, part; done < length; done += part, position += part) {
      part = contiguous(length - done);
      System.arraycopy(bytes, position, value, done, part);
    }
    return value;
  }

  public String getString() {
    int length = getCount(1);
    if (contiguous(length) < length) {
      return new String(getRaw(length), StandardCharsets.UTF_8);
    }
    position += length;
    return new String(bytes, position - length, length, StandardCharsets.UTF_8);
  }

  /**
   * Reads the record terminator that {@link Output#endRecord} wrote, and skips any fields that a
   * later version has added to the record.
   */
  public void endRecord() {
    int added = getCount(1);
    for (int length; added > 0; added -= length, position += length) {
      length = contiguous(added);
    }
  }

  public int remaining() {
    return end - position + laterBytes;
  }

  /**
   * Returns how many of the next {@code length} bytes, which must exist, are in the current slice.
   * Moves past exhausted slices first.
   */
  private int contiguous(int length) {
    while (position == end && length > 0) {
      Rope.Slice next = slices.get(nextSlice++);
      bytes = next.array();
      position = next.from();
      end = position + next.length();
      laterBytes -= next.length();
    }
    return Math.min(length, end - position);
  }

  private void need(int length) {
    if (length < 0 || remaining() < length) {
      throw new MalformedException(
          "truncated input: expected %s more bytes, but only %s remain"
              .formatted(length, remaining()));
    }
  }
}
