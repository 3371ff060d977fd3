package aitta.server.eventual.replica.table;

import aitta.server.cluster.peer.ColdFormat;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The owners' decision to garbage-collect a list of deleted or expired keys. Each owner keeps the
 * last decisions that it applied, so that a lagging owner can fetch them.
 *
 * @param number the sequence number of the decision within its range, starting at 1
 */
public record TombstoneCollection(long number, long proposal, List<DeadKey> keys) {
  static final TombstoneCollection NONE = new TombstoneCollection(0, 0, List.of());

  public TombstoneCollection {
    keys = List.copyOf(keys);
  }

  public byte[] encode() {
    return ColdFormat.RECORDS.encode(this, TombstoneCollection.class);
  }

  /** Decodes a stored round of tombstone garbage collection. A null row yields {@link #NONE}. */
  public static TombstoneCollection decode(byte @Nullable [] row) {
    return row == null ? NONE : ColdFormat.RECORDS.decode(row, TombstoneCollection.class);
  }

  /** Reads round {@code number} from a table, or the last round if the table has not kept it. */
  static TombstoneCollection read(UnaryOperator<byte[]> rows, long number) {
    byte[] kept = rows.apply(RowNames.collection(number));
    return decode(kept != null ? kept : rows.apply(RowNames.COLLECTION));
  }
}
