package aitta.server.persistence.state;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.persistence.state.table.TableRows;
import aitta.server.support.io.NativeLibrary;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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
  private final Map<TableId, TableState> tables = new TreeMap<>();
  private StorageException listingFailure; // Null if all tables were found.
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
    CheckpointReader opened;
    try {
      RocksDB rocks = RocksDB.openReadOnly(rocksOptions.options(), directory.toString());
      opened = new CheckpointReader(directory, rocksOptions, rocks);
    } catch (RocksDBException e) {
      rocksOptions.close();
      throw RocksErrors.ofOpen(e, directory);
    }
    try {
      opened.loadTables(directory);
      return opened;
    } catch (RocksDBException | CorruptionException e) {
      opened.close();
      throw RocksErrors.damaged(directory, null, e.getMessage(), e);
    }
  }

  private void loadTables(Path directory) throws RocksDBException {
    try {
      MarkLoader.load(rocks, tables);
    } catch (RocksDBException e) {
      listingFailure = RocksErrors.of(e, "looking for the tables", Set.of());
      for (TableId table : new TableCatalog(directory).tables().orElse(Set.of())) {
        tables.put(table, reader.state(options, table).orElseGet(TableState::withLostMark));
      }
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
    guard.leave(guard.enter());
    SortedMap<TableId, TableMark> marks = new TreeMap<>();
    tables.forEach((table, state) -> state.mark().ifPresent(mark -> marks.put(table, mark)));
    return marks;
  }

  /** Throws if {@link #marks} omits a table that is corrupt and has not been replaced. */
  public void verifyMarks() {
    if (listingFailure != null) {
      throw listingFailure;
    }
    tables.keySet().stream()
        .filter(table -> !tables.containsKey(table.next()))
        .forEach(table -> tables.get(table).requireMark(table));
  }

  @Override
  public Holes holes(TableId table) {
    return tables.containsKey(table) ? tables.get(table).holes() : Holes.NONE;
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
      byte[] value = reader.get(options, table, row);
      if (value == null && holes(table).contains(row)) {
        throw Holes.failure(table);
      }
      return value;
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "reading a row of " + table, Set.of(table));
    } finally {
      guard.leave(stamp);
    }
  }

  @Override
  public TableScan scan(TableId table, byte[] fromInclusive, byte[] toExclusive) {
    return scan(table, fromInclusive, toExclusive, holes(table));
  }

  @Override
  public TableScan scanReadable(TableId table, byte[] fromInclusive, byte[] toExclusive) {
    return scan(table, fromInclusive, toExclusive, Holes.NONE);
  }

  private TableScan scan(TableId table, byte[] from, byte[] to, Holes holes) {
    long stamp = guard.enter();
    try {
      return new TableScan(
          table,
          from,
          to,
          new TableState(null),
          holes,
          new StoreErrors(rocks),
          guard,
          scans,
          rocks);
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
