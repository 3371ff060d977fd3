package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import org.jspecify.annotations.Nullable;

/**
 * The number and total size of a bucket's objects in one range.
 *
 * @param bytes the size of all values and fields, including the field names
 * @param expiring the number of objects that have a TTL
 */
public record BucketSize(long keys, long bytes, long expiring) {
  static final BucketSize NONE = new BucketSize(0, 0, 0);

  /** Decodes a bucket's size row. A null row stands for an empty bucket. */
  public static BucketSize decode(byte @Nullable [] row) {
    if (row == null) {
      return NONE;
    }
    Input in = new Input(row);
    return new BucketSize(in.getVarint(), in.getVarint(), in.getVarint());
  }

  byte[] encode() {
    return new Output(16).putVarint(keys).putVarint(bytes).putVarint(expiring).toBytes();
  }
}
