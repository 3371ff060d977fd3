package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.persistence.state.table.TableRows;
import aitta.server.support.io.NativeLibrary;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.Checkpoint;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Provides read-only access to a checkpoint of a {@link StateStore}. All calls block.
 *
 * <p>Every method may throw {@link aitta.server.persistence.state.table.CorruptionException}.
 */
public final class CheckpointReader implements TableRows, AutoCloseable {
  private static final long CACHE_BYTES = 8L << 20;
  private static final int MAX_OPEN_FILES = 64;

  private final RocksOptions rocksOptions;
  private final RocksDB rocks;
  private final RowReader reader;
  private final ReadOptions options = new ReadOptions();
  private final NativeGuard guard;
  private final Set<TableScan> scans = ConcurrentHashMap.newKeySet();

  private CheckpointReader(Path directory, RocksOptions rocksOptions, RocksDB rocks) {
    this.rocksOptions = rocksOptions;
    this.rocks = rocks;
    reader = new RowReader(rocks, rocks.getDefaultColumnFamily());
    guard = new NativeGuard("the saved state in " + directory);
  }

  /**
   * Opens a checkpoint without writing to its directory.
   *
   * @throws aitta.server.persistence.state.table.CorruptionException if a file is missing or
   *     corrupt. Corruption inside an SST file is detected only when that part is read.
   */
  public static CheckpointReader open(Path directory) {
    NativeLibrary.ROCKSDB.load();
    RocksOptions rocksOptions = new RocksOptions(settings());
    try {
      RocksDB rocks = RocksDB.openReadOnly(rocksOptions.options(), directory.toString());
      return new CheckpointReader(directory, rocksOptions, rocks);
    } catch (RocksDBException e) {
      rocksOptions.close();
      throw RocksErrors.ofOpen(e, directory);
    }
  }

  /**
   * Creates a checkpoint in {@code target}, using hard links if it is on the same disk.
   *
   * @throws aitta.server.persistence.state.table.DiskFullException if the disk is full
   */
  static void createCheckpoint(RocksDB rocks, Path target) {
    try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
      checkpoint.createCheckpoint(target.toString());
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "making a checkpoint in " + target, Set.of());
    }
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
    long stamp = guard.enter();
    try {
      return MarkLoader.load(rocks);
    } finally {
      guard.leave(stamp);
    }
  }

  /** Throws if {@link #marks} omits a table because it is corrupt. */
  public void verifyMarks() {
    long stamp = guard.enter();
    try {
      MarkLoader.load(
          rocks,
          (from, e) -> {
            throw RocksErrors.of(e, "looking for the tables from " + from, Set.of());
          });
    } finally {
      guard.leave(stamp);
    }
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
  public byte[] get(TableId table, byte[] row) {
    long stamp = guard.enter();
    try {
      return reader.get(options, table, row);
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "reading a row of " + table, Set.of(table));
    } finally {
      guard.leave(stamp);
    }
  }

  @Override
  public TableScan scan(TableId table, byte[] fromInclusive, byte[] toExclusive) {
    long stamp = guard.enter();
    try {
      return new TableScan(
          table, fromInclusive, toExclusive, new TableState(null), guard, scans, rocks);
    } finally {
      guard.leave(stamp);
    }
  }

  /**
   * Verifies the checksums of all SST files. Large values are stored in blob files, which are
   * checked only when they are read.
   */
  public void verify() {
    long stamp = guard.enter();
    try {
      rocks.verifyChecksum();
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "checking all table files", Set.of());
    } finally {
      guard.leave(stamp);
    }
  }

  /** Closes the checkpoint and its scans. A second call does nothing. */
  @Override
  public void close() {
    guard.close(
        () -> {
          scans.forEach(TableScan::free);
          scans.clear();
          options.close();
          rocks.close();
          rocksOptions.close();
        });
  }
}
