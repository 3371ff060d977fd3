package aitta.core.strong;

import java.nio.ByteBuffer;

/**
 * The id of a stream entry. Both components are unsigned.
 *
 * @param millis a timestamp in epoch milliseconds
 * @param sequence distinguishes entries with the same timestamp
 */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
  /** Sorts before the id of every entry. */
  public static final StreamId ZERO = new StreamId(0, 0);

  public static final StreamId MAX = new StreamId(-1, -1);

  /** The size of an encoded id. */
  static final int BYTES = 2 * Long.BYTES;

  public static StreamId of(byte[] bytes) {
    return readFrom(ByteBuffer.wrap(bytes));
  }

  static StreamId readFrom(ByteBuffer in) {
    return new StreamId(in.getLong(), in.getLong());
  }

  /** Encodes the id so that unsigned byte order matches id order. */
  public byte[] bytes() {
    return ByteBuffer.allocate(BYTES).putLong(millis).putLong(sequence).array();
  }

  /** Returns the next higher id. {@link #MAX} wraps around to {@link #ZERO}. */
  public StreamId next() {
    return sequence == -1 ? new StreamId(millis + 1, 0) : new StreamId(millis, sequence + 1);
  }

  /** Returns the next lower id. {@link #ZERO} wraps around to {@link #MAX}. */
  public StreamId previous() {
    return sequence == 0 ? new StreamId(millis - 1, -1) : new StreamId(millis, sequence - 1);
  }

  @Override
  public int compareTo(StreamId other) {
    int order = Long.compareUnsigned(millis, other.millis);
    return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
