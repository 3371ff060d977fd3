package aitta.server.replica;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import aitta.server.storage.RowStore;
import aitta.server.storage.TableId;

/**
 * Count of the stored fields of an object; {@link BucketSizes} writes it together with them.
 *
 * @param parts number of all parts, deleted ones included
 * @param live number of fields that are neither deleted nor replaced with the object
 * @param bytes size of their values
 * @param end their rounded expiry, ms since 1970; 0 for never
 */
public record PartCount(long parts, long live, long bytes, long end) {
  /** Reads the count of an object; all 0 if it has no parts. */
  public static PartCount of(Key object, TableId table, RowStore store) {
    byte[] row = store.get(table, RowNames.partCount(object));
    if (row == null) {
      return new PartCount(0, 0, 0, 0);
    }
    Input in = new Input(row).optional();
    return new PartCount(in.getVarint(), in.getVarint(), in.getVarint(), in.getVarint());
  }

  byte[] encode() {
    Output out = new Output(24).putVarint(parts);
    return live == 0
        ? out.toBytes()
        : out.putVarint(live).putVarint(bytes).putVarint(end).toBytes();
  }

  /** Whether there are parts, and all of them only wait to be collected. */
  public boolean isAllDead() {
    return parts > 0 && live == 0;
  }
}
