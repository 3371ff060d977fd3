package aitta.server.persistence.state;

import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.persistence.state.table.TableRows;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Provides read-only access to a checkpoint of a {@link StateStore}. All calls block.
 *
 * <p>Every method may throw {@link aitta.server.persistence.state.table.CorruptionException}.
 */
public final class CheckpointReader implements TableRows, AutoCloseable {
  private static final long CACHE_BYTES = 8L << 20;
  private static final int MAX_OPEN_FILES = 64;

  private final StateStore store;

  private CheckpointReader(StateStore store) {
    this.store = store;
  }

  /**
   * Opens a checkpoint without writing to its directory.
   *
   * @throws aitta.server.persistence.state.table.CorruptionException if a file is missing or
   *     corrupt. Corruption inside an SST file is detected only when that part is read.
   */
  public static CheckpointReader open(Path directory) {
    return new CheckpointReader(StateStore.open(directory, settings(), StateStore.Mode.READ_ONLY));
  }

  /** Returns settings with small caches, because each row is read only once. */
  private static StateSettings settings() {
    StateSettings usual = StateSettings.defaults();
    return new StateSettings(
        usual.memtableBytes(),
        CACHE_BYTES,
        usual.maxBackgroundJobs(),
        MAX_OPEN_FILES,
        usual.blobThresholdBytes(),
        usual.reserveBytes(),
        usual.filesPerTable());
  }

  /** Returns the {@link TableMark} of every table in the checkpoint. */
  public SortedMap<TableId, TableMark> marks() {
    return store.marks();
  }

  /** Throws if {@link #marks} omits a table that is corrupt and has not been replaced. */
  public void verifyMarks() {
    if (store.listingFailure().isPresent()) {
      throw store.listingFailure().get();
    }
    Set<TableId> tables = store.tables();
    for (TableId table : tables) {
      if (store.hasLostHead(table) && !tables.contains(table.next())) {
        throw Holes.failure(table);
      }
    }
  }

  @Override
  public Holes holes(TableId table) {
    return store.holes(table);
  }

  /**
   * Returns the {@link TableMark} of the newest table of each range. Older tables are no longer in
   * use.
   *
   * @param kind {@link TableId#RANGE} or {@link TableId#RAFT_LOG}
   */
  public SortedMap<TableId, TableMark> newest(byte kind) {
    SortedMap<TableId, TableMark> marks = marks();
    Map<Integer, TableId> newest = new HashMap<>();
    marks.keySet().stream()
        .filter(table -> table.kind() == kind)
        .forEach(table -> newest.put(table.range(), table));
    marks.keySet().retainAll(newest.values());
    return marks;
  }

  @Override
  public byte @Nullable [] get(TableId table, byte[] row) {
    return store.get(table, row);
  }

  @Override
  public TableScan scan(TableId table, byte[] fromInclusive, byte @Nullable [] toExclusive) {
    return store.scan(table, fromInclusive, toExclusive);
  }

  @Override
  public TableScan scanReadable(
      TableId table, byte[] fromInclusive, byte @Nullable [] toExclusive) {
    return store.scanReadable(table, fromInclusive, toExclusive);
  }

  /** Closes the checkpoint and its scans. A second call does nothing. */
  @Override
  public void close() {
    store.close();
  }
}
