package aitta.server.strong.table;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.raft.HardState;
import aitta.core.strong.BucketSize;
import aitta.core.strong.SavedObjects;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.LogTime;
import aitta.core.version.Siblings;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.Collection;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables of a node's Raft replicas directly, without involving the replica actors. This
 * class is thread-safe.
 *
 * @param tables returns the current table of a range
 * @param ledAtMillis the current log time of each range that this node leads, where known
 */
public record RaftTables(
    RowStore store, IntFunction<TableId> tables, Map<Integer, Long> ledAtMillis) {
  public RaftTables(RowStore store, IntFunction<TableId> tables) {
    this(store, tables, Map.of());
  }

  /**
   * Returns a view of the same tables that evaluates expiry at the given times.
   *
   * @param ledAtMillis the current time of each range's Raft log, as reported by its leader
   */
  public RaftTables at(Map<Integer, Long> ledAtMillis) {
    return new RaftTables(store, tables, ledAtMillis);
  }

  /**
   * Returns the time of a range's Raft log. Only the leader knows how much time has passed since
   * the last entry, so other replicas return that entry's timestamp.
   */
  public LogTime time(int range) {
    Long led = ledAtMillis.get(range);
    long millis = led == null ? RaftTable.millisIn(store.get(of(range), RaftTable.MILLIS)) : led;
    return new LogTime(
        millis, LogTime.decode(store.get(of(range), Layout.LOG_TIME)).offsetMillis());
  }

  /** Returns the id of the range's current table, even if that table has no rows. */
  public TableId of(int range) {
    return tables.apply(range);
  }

  /**
   * Returns the local copy of an object, which may be older than the leader's. The result is empty
   * if the object is absent.
   */
  public Siblings find(int range, Key object) {
    try (StoredRows rows = new StoredRows(of(range), store)) {
      return SavedObjects.find(rows, object);
    }
  }

  /**
   * Returns whether the local table holds a complete state of the range, which may be empty.
   * Returns false while a snapshot is being installed, or if the replica may have lost acknowledged
   * entries.
   */
  public boolean isWhole(int range) {
    return isWhole(new RaftTable(of(range), store).hardState());
  }

  private static boolean isWhole(HardState state) {
    return state.table() == HardState.Table.WHOLE && !state.isLost();
  }

  /**
   * Opens a scan, or returns null unless it shows a {@linkplain #isWhole(int) complete} state. The
   * scan itself must supply that answer, because the replica can begin to replace or discard its
   * rows at any moment.
   *
   * @throws StorageException if the table has been dropped or cannot be read
   */
  @Nullable RowScan scanIfWhole(int range, byte[] from, byte @Nullable [] to) {
    RowScan scan = store.scan(of(range), from, to);
    boolean isWhole = false;
    try {
      isWhole = isWhole(RaftTable.hardState(scan));
      scan.seek(from);
      return isWhole ? scan : null;
    } finally {
      if (!isWhole) {
        scan.close();
      }
    }
  }

  /**
   * Returns whether this replica has never acknowledged an entry of the range and has lost no data.
   * This can be true only for the range's first replica set (epoch 1), because later owners may
   * still have to fetch entries that earlier owners committed.
   */
  public boolean isUnused(int range, int epoch, LostRaftLogs lost) {
    // Check the set of lost ranges before the table. A range leaves that set only after its table
    // has recorded the loss, so this order cannot miss a loss.
    return epoch == 1 && !lost.has(range) && store.mark(of(range)).isEmpty();
  }

  /**
   * Returns the number and total size of the objects in the given ranges. Unreadable data is
   * skipped.
   */
  public BucketSize size(Collection<Integer> ranges) {
    long keys = 0;
    long bytes = 0;
    long expiring = 0;
    for (int range : ranges) {
      try (RowScan scan = store.scan(of(range), Layout.SIZES, Layout.prefixEnd(Layout.SIZES))) {
        while (scan.next()) {
          BucketSize bucket = BucketSize.decode(scan.value());
          keys += bucket.keys();
          bytes += bucket.bytes();
          expiring += bucket.expiring();
        }
      } catch (StorageException | MalformedException e) {
        // Skip the range, because the status report must not fail. The Raft replica handles the
        // corruption.
      }
    }
    return new BucketSize(keys, bytes, expiring);
  }
}
