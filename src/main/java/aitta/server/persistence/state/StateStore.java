package aitta.server.persistence.state;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.support.io.NativeLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Stores a node's state as tables of binary rows, in one RocksDB instance without a write-ahead
 * log.
 *
 * <p>Rows written by {@link #apply} are readable immediately, and durable after {@link #flush}. A
 * crash may roll a table back to its state after an earlier event; {@link #mark} returns the
 * sequence number of that event. Each table has one writer; any thread may read. All calls block.
 * Arrays are shared, not copied.
 *
 * <p>Every method may throw {@link aitta.server.persistence.state.table.StoreClosedException}, or
 * another {@link StorageException} if the disk fails.
 */
public final class StateStore implements RowStore, AutoCloseable {
  private final Path directory;
  private final StateSettings settings;
  private final RocksOptions rocksOptions;
  private final RocksDB rocks;
  private final ColumnFamilyHandle family;
  private final ReadOptions now = new ReadOptions();
  private final WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);
  private final FlushOptions waiting =
      new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
  private final RowReader reader;
  private final BatchWriter writer;
  private final StoreErrors errors;
  private final NativeGuard guard;
  private final Compactor compactor;
  private final boolean compacts;
  private final SharedFlush sharedFlush = new SharedFlush(this::flushGuarded);
  private final Map<TableId, TableState> tables = new ConcurrentHashMap<>();
  private final Set<TableId> droppedUnflushed = ConcurrentHashMap.newKeySet();
  private final Set<TableScan> scans = ConcurrentHashMap.newKeySet();

  private StateStore(
      Path directory,
      StateSettings settings,
      RocksOptions rocksOptions,
      RocksDB rocks,
      boolean compacts) {
    this.directory = directory;
    this.settings = settings;
    this.rocksOptions = rocksOptions;
    this.rocks = rocks;
    family = rocks.getDefaultColumnFamily();
    reader = new RowReader(rocks, family);
    errors = new StoreErrors(rocks);
    writer =
        new BatchWriter(
            rocks, family, withoutWal, errors, new AtomicLong(), settings.memtableBytes() / 3);
    guard = new NativeGuard("the state in " + directory);
    compactor =
        new Compactor(directory, rocks, rocksOptions.statistics(), guard, errors, tables.keySet());
    this.compacts = compacts;
  }

  /**
   * Opens the store in {@code directory}, creating it if necessary.
   *
   * @throws StorageException if another process or store has the directory open
   * @throws CorruptionException if a file is missing or corrupt. Corruption inside an SST file is
   *     detected only when that part is read.
   * @throws aitta.server.persistence.state.table.DiskFullException if the disk has no space even
   *     for a few small files
   */
  public static StateStore open(Path directory, StateSettings settings) {
    return open(directory, settings, Set.of());
  }

  /**
   * Opens the store and drops corrupt tables before compaction starts, because compaction would
   * fail on them again.
   *
   * @param without the corrupt tables, as reported by {@link CorruptionException#tables} of a
   *     failed write
   */
  public static StateStore open(Path directory, StateSettings settings, Set<TableId> without) {
    return open(directory, settings, without, true);
  }

  /**
   * Opens a writable copy of a closed store in a new directory. The copy has symbolic links to the
   * immutable data files and is never compacted, so it needs space only for its own writes.
   */
  public static StateStore openLinkedCopy(Path original, Path copy) throws IOException {
    Files.createDirectories(copy);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(original, Files::isRegularFile)) {
      for (Path file : files) {
        String name = file.getFileName().toString();
        if (name.endsWith(".sst") || name.endsWith(".blob")) {
          Files.createSymbolicLink(copy.resolve(name), file.toAbsolutePath());
        } else {
          try (InputStream content = Files.newInputStream(file)) {
            Files.copy(content, copy.resolve(name)); // The copy must not inherit a read-only mode.
          }
        }
      }
    }
    return open(copy, StateSettings.defaults(), Set.of(), false);
  }

  /**
   * Opens the store, optionally with compaction disabled.
   *
   * @param compacts false to disable compaction, so that a corrupt file cannot stop writes
   */
  static StateStore open(
      Path directory, StateSettings settings, Set<TableId> without, boolean compacts) {
    StoreDirectory.prepare(directory);
    NativeLibrary.loadForStore(directory);
    RocksOptions rocksOptions = new RocksOptions(settings);
    rocksOptions.options().setDisableAutoCompactions(!compacts || !without.isEmpty());
    StateStore store;
    try {
      RocksDB rocks = RocksDB.open(rocksOptions.options(), directory.toString());
      store = new StateStore(directory, settings, rocksOptions, rocks, compacts);
    } catch (RocksDBException e) {
      rocksOptions.close();
      throw RocksErrors.ofOpen(e, directory);
    }
    try {
      store.initialize(without);
      return store;
    } catch (RocksDBException e) {
      store.free();
      throw RocksErrors.ofOpen(e, directory);
    } catch (RuntimeException e) {
      store.free();
      throw e;
    }
  }

  @Override
  public byte[] get(TableId table, byte[] row) {
    RowChange.checkRow(row);
    long stamp = guard.enter();
    try {
      TableState state = tables.get(table);
      RowChange held = state == null ? null : state.buffered().find(row);
      return held != null ? held.value() : reader.get(now, table, row);
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "reading a row of " + table, Set.of(table));
    } finally {
      guard.leave(stamp);
    }
  }

  /** Opens a scan over a snapshot of the table's current rows. */
  @Override
  public TableScan scan(TableId table, byte[] fromInclusive, byte[] toExclusive) {
    long stamp = guard.enter();
    try {
      TableState state = tables.getOrDefault(table, new TableState(null));
      // The lock makes the write buffer and the RocksDB snapshot consistent with each other.
      synchronized (state) {
        return new TableScan(table, fromInclusive, toExclusive, state, guard, scans, rocks);
      }
    } finally {
      guard.leave(stamp);
    }
  }

  /**
   * Atomically applies an event's row changes and stores the event's sequence number in the table's
   * {@link TableMark}. Both are durable after the next {@link #flush}.
   *
   * <p>This call blocks while RocksDB's flushes or compactions are falling behind.
   *
   * @param seqNr the event's sequence number, which must be higher than all earlier ones; 0 for the
   *     initial rows of a new table
   * @param changes the changes in order; the last change of a row wins
   * @param note the encoded in-memory state of the table's actor; see {@link TableMark#note}
   * @throws IllegalArgumentException if {@code seqNr} was already applied
   * @throws IllegalStateException if the table was dropped
   * @throws aitta.server.persistence.state.table.DiskFullException if the disk is full; nothing was
   *     applied, and a retry succeeds a few seconds after space is freed
   * @throws CorruptionException if compaction found corruption; the store must then be reopened
   */
  @Override
  public void apply(TableId table, long seqNr, List<RowChange> changes, byte[] note) {
    TableMark mark = new TableMark(seqNr, note);
    long stamp = guard.enter();
    try {
      TableState state = stateForWriting(table);
      synchronized (state) {
        state.check(table, seqNr);
        writer.apply(table, state, changes, mark, tables.size());
      }
    } catch (RocksDBException e) {
      throw errors.of(e, "writing to " + table, tables.keySet());
    } finally {
      guard.leave(stamp);
    }
  }

  /**
   * Returns the table's last applied sequence number and its actor's state. Returns empty if no
   * event was applied or the table was dropped.
   */
  @Override
  public Optional<TableMark> mark(TableId table) {
    long stamp = guard.enter();
    try {
      TableState known = tables.get(table);
      return known != null ? known.mark() : storedMark(table);
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "reading the metadata of " + table, Set.of(table));
    } finally {
      guard.leave(stamp);
    }
  }

  /**
   * Returns the {@link TableMark} (the last applied sequence number) of every table. Tables whose
   * metadata was unreadable when the store was opened are omitted; {@link #mark} throws for those
   * tables.
   */
  public SortedMap<TableId, TableMark> marks() {
    guard.leave(guard.enter());
    SortedMap<TableId, TableMark> marks = new TreeMap<>();
    tables.forEach((table, state) -> state.mark().ifPresent(mark -> marks.put(table, mark)));
    return marks;
  }

  /** Returns the tables that have been written to and not dropped. */
  public Set<TableId> tables() {
    return new TreeSet<>(marks().keySet());
  }

  /**
   * Returns the sequence number up to which the table is known to be on disk, or 0. Later events
   * may be on disk too, because RocksDB also flushes automatically.
   */
  public long flushedSeqNr(TableId table) {
    guard.leave(guard.enter());
    TableState known = tables.get(table);
    return known == null ? 0 : known.flushedSeqNr();
  }

  /**
   * Makes everything that was applied before this call durable. Concurrent callers share a flush,
   * which takes tens of milliseconds or more.
   *
   * @throws aitta.server.persistence.state.table.DiskFullException if the disk is full
   * @throws CorruptionException if compaction found corruption; see {@link #apply}
   */
  @Override
  public void flush() {
    sharedFlush.run();
  }

  /**
   * Deletes all rows of a table and its {@link TableMark}. The deletion is durable after the next
   * {@link #flush}, which also frees the table's files.
   *
   * <p>After a crash before that flush, the table may reappear, whole or in part, and must be
   * dropped again. A dropped table accepts no more writes; a range that returns to this node gets a
   * new table.
   */
  @Override
  public void drop(TableId table) {
    long stamp = guard.enter();
    try {
      TableState state = tables.computeIfAbsent(table, any -> new TableState(null));
      synchronized (state) {
        writer.drop(table, state);
      }
      droppedUnflushed.add(table);
    } catch (RocksDBException e) {
      throw errors.of(e, "dropping " + table, tables.keySet());
    } finally {
      guard.leave(stamp);
    }
  }

  /**
   * Returns the corruption that stopped all writes, if any. The store must then be reopened without
   * the corrupt tables.
   */
  public Optional<CorruptionException> damage() {
    return errors.damage();
  }

  /**
   * Returns the reason why the last write or flush failed, or empty if it succeeded. After some
   * disk errors, and sometimes after the disk was full, writes keep failing until the store is
   * reopened.
   */
  public Optional<StorageException> failure() {
    return errors.last();
  }

  /**
   * Flushes the store and creates a checkpoint of it, which consists of hard links. The caller must
   * pass the result to {@link TemporaryCheckpoints#delete}; after a crash, the next start does.
   *
   * @return the directory of the checkpoint
   * @throws aitta.server.persistence.state.table.DiskFullException if the disk is full
   */
  public Path checkpoint() {
    Path target = TemporaryCheckpoints.newPath(directory);
    flush();
    long stamp = guard.enter();
    try {
      CheckpointReader.createCheckpoint(rocks, target);
      return target;
    } finally {
      guard.leave(stamp);
    }
  }

  /** Returns the free space on the store's disk. The call takes a few microseconds. */
  public DiskSpace diskSpace() {
    return StoreDirectory.space(directory, settings.reserveBytes());
  }

  Path directory() {
    return directory;
  }

  /** Returns false if the store was opened with compaction disabled. */
  boolean compacts() {
    return compacts;
  }

  Compactor compactor() {
    return compactor;
  }

  public StateStatistics statistics() {
    long stamp = guard.enter();
    try {
      return StateStatistics.read(rocks, rocksOptions);
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "reading statistics", Set.of());
    } finally {
      guard.leave(stamp);
    }
  }

  /**
   * Flushes, so that the next start has nothing to replay, and closes the store and its scans. A
   * second call does nothing.
   *
   * @throws StorageException if the flush failed; the store is closed anyway, and unflushed events
   *     are replayed at the next start
   */
  @Override
  public void close() {
    List<StorageException> failures = new ArrayList<>();
    compactor.cancel();
    guard.close(
        () -> {
          try {
            flushUnguarded();
          } catch (RocksDBException e) {
            failures.add(errors.of(e, "flushing before close", tables.keySet()));
          } finally {
            free();
          }
        });
    for (StorageException failure : failures) {
      throw failure;
    }
  }

  /**
   * Drops again the tables that were dropped earlier but still have an SST file, because corruption
   * prevented its deletion. These tables are recognized by their missing {@link TableMark}.
   */
  void dropLeftovers() {
    for (TableId table : LiveFiles.firstTables(rocks)) {
      try {
        if (mark(table).isEmpty()) {
          drop(table);
        }
      } catch (CorruptionException e) {
        // The table's metadata is unreadable, so the table may still be in use. Keep it.
      }
    }
  }

  private void initialize(Set<TableId> without) throws RocksDBException {
    TemporaryCheckpoints.deleteLeftovers(directory);
    if (!without.isEmpty()) {
      without.forEach(this::drop);
      flushUnguarded();
      rocks.enableAutoCompaction(List.of(family));
    }
    MarkLoader.load(rocks)
        .forEach((table, mark) -> tables.putIfAbsent(table, new TableState(mark)));
  }

  private TableState stateForWriting(TableId table) throws RocksDBException {
    TableState known = tables.get(table);
    if (known != null) {
      return known;
    }
    TableState found = new TableState(storedMark(table).orElse(null));
    TableState raced = tables.putIfAbsent(table, found);
    return raced == null ? found : raced;
  }

  private Optional<TableMark> storedMark(TableId table) throws RocksDBException {
    return Optional.ofNullable(reader.mark(now, table))
        .map(stored -> MarkLoader.parse(table, stored));
  }

  private void flushGuarded() {
    long stamp = guard.enter();
    try {
      flushUnguarded();
      errors.succeeded();
    } catch (RocksDBException e) {
      throw errors.of(e, "flushing", tables.keySet());
    } finally {
      guard.leave(stamp);
    }
  }

  private void flushUnguarded() throws RocksDBException {
    Map<TableState, Long> covered = new HashMap<>();
    for (Map.Entry<TableId, TableState> table : tables.entrySet()) {
      TableState state = table.getValue();
      synchronized (state) {
        writer.writeBuffered(table.getKey(), state);
        covered.put(state, state.seqNr());
      }
    }
    List<TableId> dropped = List.copyOf(droppedUnflushed);
    rocks.flush(waiting);
    covered.forEach(TableState::flushed);
    for (TableId table : dropped) {
      rocks.deleteFilesInRanges(family, List.of(RowKeys.start(table), RowKeys.end(table)), false);
      droppedUnflushed.remove(table);
    }
  }

  /**
   * Frees the native objects. Scans are closed before the database that they read, and the database
   * is closed before its options.
   */
  private void free() {
    scans.forEach(TableScan::free);
    scans.clear();
    now.close();
    waiting.close();
    withoutWal.close();
    compactor.free();
    rocks.close();
    rocksOptions.close();
  }
}
