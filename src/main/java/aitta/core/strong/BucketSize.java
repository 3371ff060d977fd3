package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;

/**
 * Number and size of a bucket's objects in a range, also a change of them.
 *
 * @param bytes of values, and of fields with their names
 * @param expiring number of objects that have a time to live
 */
public record BucketSize(long keys, long bytes, long expiring) {
  static final BucketSize NONE = new BucketSize(0, 0, 0);

  /** Reads the row of a bucket; null is an empty one. */
  public static BucketSize decode(byte[] row) {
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
