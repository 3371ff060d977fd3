package aitta.server.strong.table;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.raft.HardState;
import aitta.core.strong.BucketSize;
import aitta.core.strong.RangeListing;
import aitta.core.strong.SavedObjects;
import aitta.core.version.Siblings;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Reads the tables of a node's range logs beside their owners. Safe for use by many threads.
 *
 * @param tables names the table of a range: another one after damage
 * @param ledAtMillis times of the logs that this node leads, by range, as far as they are known
 */
public record RaftTables(
    RowStore store, IntFunction<TableId> tables, Map<Integer, Long> ledAtMillis) {
  public RaftTables(RowStore store, IntFunction<TableId> tables) {
    this(store, tables, Map.of());
  }

  /** Returns the same tables at the log times that their leaders have reported. */
  public RaftTables at(Map<Integer, Long> ledAtMillis) {
    return new RaftTables(store, tables, ledAtMillis);
  }

  /**
   * Time of a range's log, ms since 1970. Only its leader knows how much has passed since the last
   * entry, so for others it is that entry's.
   */
  public long millis(int range) {
    Long led = ledAtMillis.get(range);
    return led == null ? RaftTable.millisIn(store.get(of(range), RaftTable.MILLIS)) : led;
  }

  /** Table of a range, whether it has rows or not. */
  public TableId of(int range) {
    return tables.apply(range);
  }

  /** Finds an object as this node has it, perhaps older than the leader's; empty for none. */
  public Siblings find(int range, Key object) {
    try (StoredRows rows = new StoredRows(of(range), store)) {
      return SavedObjects.find(rows, object);
    }
  }

  /**
   * Whether a range has its objects here, or none: not while they are being copied from another
   * owner, or may be older than this node's promises.
   */
  public boolean isWhole(int range) {
    HardState state = new RaftTable(of(range), store).hardState();
    return state.table() == HardState.Table.WHOLE && !state.isLost();
  }

  /**
   * Whether this owner has acknowledged no entry of a range, and has forgotten none. Only the first
   * owners can say so: later ones may still have to fetch what those have decided.
   */
  public boolean isUnused(int range, int epoch, LostRaftLogs lost) {
    // In this order, as a loss is named until the table knows it.
    return epoch == 1 && !lost.has(range) && store.mark(of(range)).isEmpty();
  }

  /** Number and size of the objects of some ranges, without those that cannot be read now. */
  public BucketSize size(Collection<Integer> ranges) {
    byte[] from = RangeListing.SIZES.getBytes(StandardCharsets.ISO_8859_1);
    byte[] to = from.clone();
    to[to.length - 1]++;
    long keys = 0;
    long bytes = 0;
    long expiring = 0;
    for (int range : ranges) {
      try (RowScan scan = store.scan(of(range), from, to)) {
        while (scan.next()) {
          BucketSize bucket = BucketSize.decode(scan.value());
          keys += bucket.keys();
          bytes += bucket.bytes();
          expiring += bucket.expiring();
        }
      } catch (StorageException | MalformedException e) {
        // The status has to go out all the same; damage is for the log to deal with.
      }
    }
    return new BucketSize(keys, bytes, expiring);
  }
}
