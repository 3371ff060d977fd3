package aitta.server.eventual.replica.table;

import aitta.server.cluster.peer.ColdFormat;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.util.List;

/**
 * Decision to collect the tombstones of dead keys. Owners that have applied it keep it for those
 * that have not.
 *
 * @param number counts the decisions of a range, from 1 on
 */
public record TombstoneCollection(long number, long proposal, List<DeadKey> keys) {
  static final TombstoneCollection NONE = new TombstoneCollection(0, 0, List.of());

  public TombstoneCollection {
    keys = List.copyOf(keys);
  }

  public byte[] encode() {
    return ColdFormat.RECORDS.encode(this, TombstoneCollection.class);
  }

  /** Decodes a collection; {@link #NONE} for null. */
  public static TombstoneCollection decode(byte[] row) {
    return row == null ? NONE : ColdFormat.RECORDS.decode(row, TombstoneCollection.class);
  }
}
