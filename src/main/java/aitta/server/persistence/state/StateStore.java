package aitta.server.persistence.state;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.support.io.NativeLibrary;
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
 * Stores the state of a node: tables of rows of bytes, in one RocksDB without a write-ahead log.
 *
 * <p>Rows from {@link #apply} can be read at once, and are on disk after {@link #flush}. A crash
 * may take a table back to an earlier batch, and its {@link #mark} always says which. Each table
 * has one writer; any thread may read. All calls block; arrays are shared, not copied.
 *
 * <p>Every method may throw {@link aitta.server.persistence.state.table.StoreClosedException}, and
 * another {@link StorageException} when the disk fails it.
 */
public final class StateStore implements RowStore, AutoCloseable {
  private final Path directory;
  private final StateSettings settings;
  private final RocksOptions rocksOptions;
  private final RocksDB rocks;
  private final ColumnFamilyHandle family;
  private final ReadOptions now = new ReadOptions();
  private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);
  private final FlushOptions waiting =
      new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
  private final RowReader reader;
  private final BatchWriter writer;
  private final WriteErrors errors;
  private final NativeGuard guard;
  private final SharedFlush sharedFlush = new SharedFlush(this::flushInside);
  private final Map<TableId, TableState> tables = new ConcurrentHashMap<>();
  private final Set<TableId> droppedUnflushed = ConcurrentHashMap.newKeySet();
  private final Set<TableScan> scans = ConcurrentHashMap.newKeySet();

  private StateStore(
      Path directory, StateSettings settings, RocksOptions rocksOptions, RocksDB rocks) {
    this.directory = directory;
    this.settings = settings;
    this.rocksOptions = rocksOptions;
    this.rocks = rocks;
    family = rocks.getDefaultColumnFamily();
    reader = new RowReader(rocks, family);
    errors = new WriteErrors(rocks);
    writer = new BatchWriter(rocks, family, withoutLog, errors, new AtomicLong());
    guard = new NativeGuard("the state in " + directory);
  }

  /**
   * Opens the store in {@code directory}; creates it if missing.
   *
   * @throws StorageException if another process or store has it open
   * @throws CorruptionException if a file is missing or damaged. Damage within a table file is
   *     found when it is read.
   * @throws aitta.server.persistence.state.table.DiskFullException if there is no room for a few
   *     small files
   */
  public static StateStore open(Path directory, StateSettings settings) {
    return open(directory, settings, Set.of());
  }

  /**
   * Opens the store and drops damaged tables before compaction begins, which would fail on them
   * again.
   *
   * @param without the damaged tables: {@link CorruptionException#tables} of a failed write
   */
  public static StateStore open(Path directory, StateSettings settings, Set<TableId> without) {
    return open(directory, settings, without, true);
  }

  /**
   * @param compacts false to leave all files as they are, so that a damaged one stops no writes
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
      store = new StateStore(directory, settings, rocksOptions, rocks);
    } catch (RocksDBException e) {
      rocksOptions.close();
      throw RocksErrors.ofOpen(e, directory);
    }
    try {
      store.begin(without);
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
    long pass = guard.enter();
    try {
      TableState state = tables.get(table);
      RowChange held = state == null ? null : state.held().find(row);
      return held != null ? held.value() : reader.get(now, table, row);
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "reading a row of " + table, Set.of(table));
    } finally {
      guard.leave(pass);
    }
  }

  /** Scans the rows as they are now. */
  @Override
  public TableScan scan(TableId table, byte[] fromInclusive, byte[] toExclusive) {
    long pass = guard.enter();
    try {
      TableState state = tables.getOrDefault(table, new TableState(null));
      synchronized (state) { // so that the held rows and RocksDB's are of one moment
        return new TableScan(table, fromInclusive, toExclusive, state, guard, scans, rocks);
      }
    } finally {
      guard.leave(pass);
    }
  }

  /**
   * Writes rows and the table's mark, all or nothing. They are on disk after the next {@link
   * #flush}.
   *
   * <p>Blocks while flush and compaction are behind.
   *
   * @param seqNr sequence number of the event with these changes; higher than all before. 0 for
   *     rows that a new table has before its first event
   * @param changes in order; a later change of a row wins
   * @param note see {@link TableMark#note}
   * @throws IllegalArgumentException if {@code seqNr} was applied before
   * @throws IllegalStateException if the table was dropped
   * @throws aitta.server.persistence.state.table.DiskFullException if RocksDB takes no rows, as the
   *     disk is full; nothing was applied, and the call works again some seconds after there is
   *     room
   * @throws CorruptionException if compaction found damage: the store must be opened again
   */
  @Override
  public void apply(TableId table, long seqNr, List<RowChange> changes, byte[] note) {
    TableMark mark = new TableMark(seqNr, note);
    long pass = guard.enter();
    try {
      TableState state = stateForWriting(table);
      synchronized (state) {
        state.check(table, seqNr);
        writer.apply(table, state, changes, mark, tables.size());
      }
    } catch (RocksDBException e) {
      throw errors.of(e, "writing to " + table, tables.keySet());
    } finally {
      guard.leave(pass);
    }
  }

  /**
   * Mark of the last event applied to the table; empty if there was none, or the table was dropped.
   */
  @Override
  public Optional<TableMark> mark(TableId table) {
    long pass = guard.enter();
    try {
      TableState known = tables.get(table);
      return known != null ? known.mark() : storedMark(table);
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "reading the mark of " + table, Set.of(table));
    } finally {
      guard.leave(pass);
    }
  }

  /**
   * Marks of all tables, in order. Leaves out tables whose mark was unreadable when the store was
   * opened; {@link #mark} throws for them.
   */
  public SortedMap<TableId, TableMark> marks() {
    guard.leave(guard.enter());
    SortedMap<TableId, TableMark> marks = new TreeMap<>();
    tables.forEach((table, state) -> state.mark().ifPresent(mark -> marks.put(table, mark)));
    return marks;
  }

  /** Tables that have a mark. */
  public Set<TableId> tables() {
    return new TreeSet<>(marks().keySet());
  }

  /**
   * Sequence number up to which the table is surely on disk; 0 if none is. More may be, since
   * RocksDB also flushes by itself.
   */
  public long flushedSeqNr(TableId table) {
    guard.leave(guard.enter());
    TableState known = tables.get(table);
    return known == null ? 0 : known.flushedSeqNr();
  }

  /**
   * Forces everything applied before this call to disk. Concurrent callers share a flush. Takes
   * tens of milliseconds or more.
   *
   * @throws aitta.server.persistence.state.table.DiskFullException if there is no room
   * @throws CorruptionException if compaction found damage, see {@link #apply}
   */
  @Override
  public void flush() {
    sharedFlush.run();
  }

  /**
   * Deletes all rows of a table and its mark. The deletion is on disk after the next {@link
   * #flush}, which also frees the table's files.
   *
   * <p>After an earlier crash the table may be back, whole or in part, and must be dropped again. A
   * dropped table takes no more writes; a range that returns to this node gets a new table.
   */
  @Override
  public void drop(TableId table) {
    long pass = guard.enter();
    try {
      TableState state = tables.computeIfAbsent(table, any -> new TableState(null));
      synchronized (state) {
        writer.drop(table, state);
      }
      droppedUnflushed.add(table);
    } catch (RocksDBException e) {
      throw errors.of(e, "dropping " + table, tables.keySet());
    } finally {
      guard.leave(pass);
    }
  }

  /**
   * Damage that stopped all writes, if any. The store must be opened again without the damaged
   * tables.
   */
  public Optional<CorruptionException> damage() {
    return errors.damage();
  }

  /**
   * Reason why the last write or flush failed; empty after a success. After some disk errors, and
   * sometimes after a full disk, writes fail until the store is opened again.
   */
  public Optional<StorageException> failure() {
    return errors.last();
  }

  /**
   * Flushes and writes a copy of the store to the new folder {@code target}. On the same disk it
   * consists of hard links; on another, files are copied until done or the store is closed. A
   * failure may leave a part of the folder.
   *
   * @param meanwhile called before each piece that is copied; ends the copy by throwing
   * @throws aitta.server.persistence.state.table.DiskFullException if there is no room
   */
  public void checkpoint(Path target, Runnable meanwhile) {
    if (CopiedCheckpoint.isNeeded(directory, target)) {
      copy(target, meanwhile);
    } else {
      link(target);
    }
  }

  /** Copies the store to another disk. */
  void copy(Path target, Runnable meanwhile) {
    CopiedCheckpoint.make(
        directory,
        target,
        this::link,
        () -> {
          meanwhile.run();
          guard.leave(guard.enter());
        });
  }

  private void link(Path target) {
    flush();
    long pass = guard.enter();
    try {
      SavedState.make(rocks, target);
    } finally {
      guard.leave(pass);
    }
  }

  /** Free space on the store's disk. Takes a few microseconds. */
  public DiskSpace diskSpace() {
    return StoreDirectory.space(directory, settings.reserveBytes());
  }

  public StateStatistics statistics() {
    long pass = guard.enter();
    try {
      return StateStatistics.read(rocks, rocksOptions);
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "reading statistics", Set.of());
    } finally {
      guard.leave(pass);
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
    guard.close(
        () -> {
          try {
            flushAlone();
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

  /** Drops again the tables that have a file but no mark: damage has kept it from being freed. */
  void dropLeftovers() {
    for (TableId table : LiveFiles.firstTables(rocks)) {
      try {
        if (mark(table).isEmpty()) {
          drop(table);
        }
      } catch (CorruptionException e) {
        // It may be in use, so it stays.
      }
    }
  }

  private void begin(Set<TableId> without) throws RocksDBException {
    CopiedCheckpoint.deleteLeftoverLinks(directory);
    if (!without.isEmpty()) {
      without.forEach(this::drop);
      flushAlone();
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

  private void flushInside() {
    long pass = guard.enter();
    try {
      flushAlone();
      errors.succeeded();
    } catch (RocksDBException e) {
      throw errors.of(e, "flushing", tables.keySet());
    } finally {
      guard.leave(pass);
    }
  }

  private void flushAlone() throws RocksDBException {
    Map<TableState, Long> covered = new HashMap<>();
    for (Map.Entry<TableId, TableState> table : tables.entrySet()) {
      TableState state = table.getValue();
      synchronized (state) {
        writer.writeHeld(table.getKey(), state);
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

  /** Frees native objects: scans, then options, then the database, since each uses the next. */
  private void free() {
    scans.forEach(TableScan::free);
    scans.clear();
    now.close();
    waiting.close();
    withoutLog.close();
    rocks.close();
    rocksOptions.close();
  }
}
