package aitta.server.eventual.replica.table;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.version.Siblings;

/**
 * The number and total size of the keys in a range, or in one bucket within a range. The record is
 * also used for deltas.
 *
 * @param keys the number of keys that have at least one version other than a tombstone
 * @param bytes the total size of their values
 */
public record RangeStatistics(long keys, long bytes) {
  public static final RangeStatistics NONE = new RangeStatistics(0, 0);

  /** Returns the statistics after a key has changed from {@code before} to {@code after}. */
  public RangeStatistics changed(Siblings before, Siblings after) {
    return new RangeStatistics(
        keys + held(after) - held(before), bytes + after.valueBytes() - before.valueBytes());
  }

  public RangeStatistics plus(RangeStatistics other) {
    return new RangeStatistics(keys + other.keys, bytes + other.bytes);
  }

  byte[] encode() {
    return new Output(12).putVarint(keys).putVarint(bytes).toBytes();
  }

  public static RangeStatistics decode(byte[] row) {
    Input in = new Input(row).optional();
    return new RangeStatistics(in.getVarint(), in.getVarint());
  }

  private static int held(Siblings siblings) {
    return siblings.holdsValues() ? 1 : 0;
  }
}
