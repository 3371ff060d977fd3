package aitta.server.persistence.state;

import aitta.core.codec.MalformedException;
import aitta.server.persistence.state.directory.StoreDirectory;
import aitta.server.persistence.state.directory.TemporaryCheckpoints;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.Holes;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
  private static final Logger LOG = LoggerFactory.getLogger(StateStore.class);

  /** How a store is opened. */
  enum Mode {
    NORMAL,
    /** Without compaction, so that a corrupt file cannot stop writes. */
    UNCOMPACTED,
    /** Without compaction, and even if SST files are truncated or missing. */
    RESCUE,
    /** Without changing any file, and without the copy of the heads. */
    READ_ONLY,
    /** Like {@link #READ_ONLY}, but at the newest state whose files exist. */
    EARLIER;

    boolean isReadOnly() {
      return this == READ_ONLY || this == EARLIER;
    }
  }

  private interface Update {
    void run(TableState state) throws RocksDBException;
  }

  private final Path directory;
  private final StateSettings settings;
  private final RocksOptions rocksOptions;
  private final RocksDB rocks;
  // A write may race with the removal of a corrupt copy of the heads.
  private final WriteOptions withoutWal =
      new WriteOptions().setDisableWAL(true).setIgnoreMissingColumnFamilies(true);
  private final FlushOptions waiting =
      new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
  private final TableHeads heads;
  private final BatchWriter writer;
  private final StoreErrors errors;
  private final NativeGuard guard;
  private final Compactor compactor;
  private final Mode mode;
  private final AtomicLong damageFound = new AtomicLong();
  private final SharedFlush sharedFlush = new SharedFlush(this::flushGuarded);
  private final Map<TableId, TableState> tables = new ConcurrentHashMap<>();
  private final Set<TableId> droppedUnflushed = ConcurrentHashMap.newKeySet();
  private final Set<TableId> withSuspectBlobs = ConcurrentHashMap.newKeySet();
  private final Set<Map.Entry<String, TableId>> reportedBlobs = ConcurrentHashMap.newKeySet();
  private final Set<TableScan> scans = ConcurrentHashMap.newKeySet();
  private Optional<StorageException> listingFailure = Optional.empty();

  private StateStore(Path directory, StateSettings settings, RocksOptions rocksOptions, Mode mode)
      throws RocksDBException {
    this.directory = directory;
    this.settings = settings;
    this.rocksOptions = rocksOptions;
    this.mode = mode;
    List<ColumnFamilyHandle> families = new ArrayList<>();
    rocks = rocksOptions.open(directory.toString(), mode, families);
    heads = new TableHeads(rocks, withoutWal, families.size() > 1 ? families.get(1) : null);
    errors = new StoreErrors(rocks);
    writer =
        new BatchWriter(
            rocks, heads, withoutWal, errors, new AtomicLong(), settings.memtableBytes() / 3);
    guard = new NativeGuard("the state in " + directory);
    compactor =
        new Compactor(directory, rocks, rocksOptions.statistics(), guard, errors, tables.keySet());
  }

  /**
   * Opens the store in {@code directory}, creating it if necessary.
   *
   * @throws StorageException if another process or store has the directory open, or if RocksDB
   *     cannot use its path
   * @throws CorruptionException if a file is missing or corrupt. Corruption inside an SST file is
   *     detected only when that part is read.
   * @throws aitta.server.persistence.state.table.DiskFullException if the disk has no space even
   *     for a few small files
   */
  public static StateStore open(Path directory, StateSettings settings) {
    return open(directory, settings, Mode.NORMAL);
  }

  /**
   * Opens a writable copy of a closed store in a new directory. The copy has symbolic links to the
   * immutable data files and is never compacted, so it needs space only for its own writes.
   */
  public static StateStore openLinkedCopy(Path original, Path copy) throws IOException {
    link(original, copy);
    return open(copy, StateSettings.defaults(), Mode.UNCOMPACTED);
  }

  static void link(Path original, Path copy) throws IOException {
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
  }

  static StateStore open(Path directory, StateSettings settings, Mode mode) {
    StoreDirectory.requireSupportedPath(directory.toString());
    if (mode.isReadOnly()) {
      NativeLibrary.ROCKSDB.load();
    } else {
      StoreDirectory.prepare(directory);
      NativeLibrary.loadForStore(directory);
    }
    RocksOptions rocksOptions = new RocksOptions(settings);
    StateStore store;
    try {
      store = new StateStore(directory, settings, rocksOptions, mode);
    } catch (RocksDBException e) {
      rocksOptions.close();
      throw RocksErrors.ofOpen(e, directory);
    }
    try {
      store.initialize();
      return store;
    } catch (RocksDBException e) {
      store.free();
      throw RocksErrors.ofOpen(e, directory);
    } catch (IllegalArgumentException | MalformedException e) {
      store.free();
      throw StoreDirectory.damaged(
          directory, null, "cannot decode a table's mark: " + e.getMessage(), e);
    } catch (RuntimeException e) {
      store.free();
      throw e;
    }
  }

  @Override
  public byte @Nullable [] get(TableId table, byte[] row) {
    RowChange.checkRow(row);
    long stamp = guard.enter();
    try {
      TableState state = tables.get(table);
      Holes before = state == null ? Holes.NONE : state.holes();
      RowChange held = state == null ? null : state.buffered().find(row);
      byte[] value = held != null ? held.value() : rocks.get(RowKeys.of(table, RowKeys.ROW, row));
      // A hole may have been filled or added during the lookup.
      if (value == null && state != null && (before.contains(row) || state.holes().contains(row))) {
        throw Holes.failure(table);
      }
      return value;
    } catch (RocksDBException e) {
      throw errors.ofRead(e, "reading a row of", table);
    } finally {
      guard.leave(stamp);
    }
  }

  /** Opens a scan over a snapshot of the table's current rows. */
  @Override
  public TableScan scan(TableId table, byte[] fromInclusive, byte @Nullable [] toExclusive) {
    return scan(table, fromInclusive, toExclusive, TableState::holes);
  }

  @Override
  public TableScan scanReadable(
      TableId table, byte[] fromInclusive, byte @Nullable [] toExclusive) {
    return scan(table, fromInclusive, toExclusive, state -> Holes.NONE);
  }

  private TableScan scan(
      TableId table, byte[] from, byte @Nullable [] to, Function<TableState, Holes> holes) {
    long stamp = guard.enter();
    try {
      TableState state = tables.getOrDefault(table, new TableState(null));
      // The lock makes the write buffer and the RocksDB snapshot consistent with each other.
      synchronized (state) {
        return new TableScan(
            table, from, to, state, holes.apply(state), errors, guard, scans, rocks);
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
    write(table, new TableMark(seqNr, note), changes, seqNr);
  }

  @Override
  public void repair(TableId table, TableMark mark, List<RowChange> changes) {
    write(table, mark, changes, mark.seqNr() + 1);
  }

  /** Writes to a table that has not reached event {@code seqNr} yet. */
  private void write(TableId table, TableMark mark, List<RowChange> changes, long seqNr) {
    long stamp = guard.enter();
    try {
      TableState state = tables.computeIfAbsent(table, any -> new TableState(null));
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
    guard.leave(guard.enter());
    return Optional.ofNullable(tables.get(table)).flatMap(TableState::mark);
  }

  /** Returns the {@link TableMark} of every table that has not {@link #hasLostHead lost} it. */
  public SortedMap<TableId, TableMark> marks() {
    guard.leave(guard.enter());
    SortedMap<TableId, TableMark> marks = new TreeMap<>();
    tables.forEach((table, state) -> state.mark().ifPresent(mark -> marks.put(table, mark)));
    marks.keySet().removeIf(this::hasLostHead);
    return marks;
  }

  /** Returns the tables that have been written to and not dropped. */
  public Set<TableId> tables() {
    guard.leave(guard.enter());
    Set<TableId> existing = new TreeSet<>();
    tables.forEach((table, state) -> state.mark().ifPresent(mark -> existing.add(table)));
    return existing;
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

  /** Returns the corruption for which {@link StateRescue} must reopen the store, if any. */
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
    try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
      checkpoint.createCheckpoint(target.toString());
      return target;
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "making a checkpoint in " + target, Set.of());
    } finally {
      guard.leave(stamp);
    }
  }

  /** Returns the free space on the store's disk. The call takes a few microseconds. */
  @Override
  public DiskSpace diskSpace() {
    return StoreDirectory.space(directory, settings.reserveBytes());
  }

  Path directory() {
    return directory;
  }

  /** Returns false if the store was opened with compaction disabled. */
  public boolean compacts() {
    return mode == Mode.NORMAL;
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
    guard.close(() -> {
      try {
        if (!mode.isReadOnly()) {
          flushUnguarded();
        }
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

  // Corruption

  /**
   * Makes the store keep a copy of its {@link TableHeads}, unless it has one. Release 1.1.0 cannot
   * open the store afterwards. Call this again after {@link #isolateDamage}, on the same thread.
   */
  public void copyHeads() {
    if (compactor.call(() -> heads.completeCopy() != null) || diskSpace().full()) {
      return;
    }
    compactor.run(() -> heads.beginCopy(rocksOptions.heads()));
    for (TableId table : tables.keySet()) {
      if (!restoreHead(table, this)) {
        suspect(Set.of(table));
        return;
      }
    }
    compactor.run(heads::endCopy);
    flush();
  }

  @Override
  public Holes holes(TableId table) {
    TableState state = tables.get(table);
    return state == null ? Holes.NONE : state.holes();
  }

  /** Returns the holes of all tables that have any. */
  public SortedMap<TableId, Holes> holes() {
    SortedMap<TableId, Holes> all = new TreeMap<>();
    tables.forEach((table, state) -> all.put(table, state.holes()));
    all.values().removeIf(Holes::isEmpty);
    return all;
  }

  @Override
  public void fill(TableId table, Holes.Span span, List<RowChange> changes) {
    update(table, state -> writer.amend(table, state, changes, state.holes().without(span)));
  }

  /**
   * Reports corruption that was met outside of this object, for example in a checkpoint, to the
   * next {@link #isolateDamage}. The store's own reads report it automatically.
   *
   * @param suspects the tables that may be affected; an empty set stands for all tables
   */
  public void suspect(Set<TableId> suspects) {
    errors.suspects().addAll(suspects.isEmpty() ? tables() : suspects);
    if (suspects.isEmpty()) {
      compactor.files().files().forEach(file -> errors.suspects().add(file.table()));
    }
  }

  /** Suspects all tables if corruption or a read error of RocksDB has caused a failure. */
  public void suspectAfter(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      // A read in a known hole has no error of RocksDB as its cause.
      if (cause instanceof CorruptionException && cause.getCause() != null
          || RocksErrors.isReadError(cause)) {
        suspect(Set.of());
      }
    }
  }

  /**
   * Acts like {@link #suspect}, and has the tables' large values written again, because a damaged
   * blob file may be readable only as long as it is cached. Once is enough for each file and table.
   */
  public void suspectBlobs(String file, Set<TableId> suspects) {
    for (TableId table : suspects.isEmpty() ? tables() : suspects) {
      if (reportedBlobs.add(Map.entry(file, table))) {
        withSuspectBlobs.add(table);
      }
    }
    suspect(suspects);
  }

  @Override
  public boolean isIsolating(TableId table) {
    return damage().isEmpty() && errors.suspects().contains(table);
  }

  @Override
  public boolean isFailing(TableId table) {
    return damage().isPresent() || RowStore.super.isFailing(table);
  }

  /** Returns the tables that {@link #isolateDamage} has yet to verify. */
  public Set<TableId> suspects() {
    return Set.copyOf(errors.suspects());
  }

  /**
   * Verifies the tables in which corruption was reported, records their {@link Holes} and removes
   * their corrupt files. Where that is impossible in an open store, {@link #damage} says so. This
   * call reads whole tables. It must not run concurrently with itself or a {@link SpaceReclaimer}.
   *
   * @throws StorageException after all tables were tried, if one stays a suspect because a file
   *     cannot be opened or written
   */
  public void isolateDamage() {
    if (errors.suspects().isEmpty()) {
      return;
    }
    new FileVerifier(this).restoreBlobHeaders();
    DamageIsolation isolation = new DamageIsolation(this);
    StorageException failure = null;
    if (damage().isEmpty() && !isolation.areHeadFilesIntact()) {
      requireRoom(0);
      restoreHeads(); // The intact parts of the copy may still be needed.
      flush();
      compactor.run(heads::dropCopy);
      damageFound.incrementAndGet();
      LOG.error("Removed a corrupt copy of the tables' heads; check the disk for errors");
    }
    for (TableId table : new TreeSet<>(errors.suspects())) {
      try {
        if (damage().isEmpty()) {
          isolate(table, isolation);
        }
      } catch (StorageException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void isolate(TableId table, DamageIsolation isolation) {
    if (!isolation.isIntact(table)) {
      damageFound.incrementAndGet();
      if (!isolation.repair(table)) {
        errors.requireReopening(table);
        restoreHeads(); // The corrupt file may hold marks that are still in memory.
        return;
      }
      LOG.error(
          "Removed corrupt data from table {}, which now has {} holes; check the disk for errors",
          table,
          holes(table).spans().size());
    }
    if (withSuspectBlobs.contains(table)) {
      isolation.rewriteValues(table, settings.blobThresholdBytes());
      withSuspectBlobs.remove(table);
    }
    errors.suspects().remove(table);
  }

  /** Throws unless the disk can take this many bytes and then still a flush. */
  void requireRoom(long bytes) {
    long needed = bytes + settings.memtableBytes();
    if (directory.toFile().getUsableSpace() < needed) {
      throw new DiskFullException("the repair needs " + needed + " free bytes on the disk", null);
    }
  }

  /** Returns how many times a table was found corrupt, since the store was opened. */
  long damageFound() {
    return damageFound.get();
  }

  /** Returns the corruption because of which {@link #tables} may omit a table, if any. */
  Optional<StorageException> listingFailure() {
    return listingFailure;
  }

  /** Returns whether the lookup of a RocksDB key gets past all corrupt files. */
  boolean isReadable(byte[] key) {
    return compactor.call(() -> RocksErrors.canRead(() -> rocks.get(key)));
  }

  private void restoreHeads() {
    tables().forEach(table -> restoreHead(table, this));
  }

  /**
   * Writes a table's head again, as it is in {@code source}, which may be this store.
   *
   * @return false if a part is unreadable. A head can be given up only while the store is opened.
   */
  boolean restoreHead(TableId table, StateStore source) {
    tables.computeIfAbsent(table, source.tables::get);
    boolean isGivenUp = hasLostHead(table);
    AtomicBoolean isRestored = new AtomicBoolean(true);
    update(
        table,
        state -> {
          writer.writeBuffered(table, state);
          TableHeads.Rows rows = source.heads.rows(table);
          isRestored.set(rows.areAllReadable() || isGivenUp);
          if (isRestored.get()) {
            writer.amend(table, state, rows.changes(), state.holes());
          }
        });
    return isRestored.get();
  }

  /** Applies changes and gives up the table's head. Nothing else may be using the store. */
  void loseHead(TableId table, List<RowChange> changes) {
    tables.put(table, TableState.withLostHead());
    update(table, state -> writer.amend(table, state, changes, Holes.ALL));
  }

  @Override
  public void addHole(TableId table, Holes.Span span) {
    update(table, state -> writer.amend(table, state, List.of(), state.holes().with(span)));
  }

  /**
   * Looks a row up in {@code source}, which is this store or an unused one. An unreadable row
   * becomes a hole in this store, and a readable one is written to it if {@code rewrites} is true.
   */
  void salvage(TableId table, byte[] row, StateStore source, boolean rewrites) {
    update(
        table,
        state -> {
          writer.writeBuffered(table, state);
          byte[] value = null;
          try {
            value =
                RocksErrors.withRetry(() -> source.rocks.get(RowKeys.of(table, RowKeys.ROW, row)));
          } catch (RocksDBException e) {
            if (!RocksErrors.isUnreadable(e)) {
              throw e;
            }
            // Concurrent reads must see the hole before the row disappears.
            state.setHoles(state.holes().with(Holes.Span.of(row)));
            writer.amend(table, state, List.of(RowChange.delete(row)), state.holes());
          }
          if (value != null && rewrites) {
            requireRoom(value.length);
            rocks.put(withoutWal, RowKeys.of(table, RowKeys.ROW, row), value);
          }
        });
  }

  /** Deletes a table's files below level 0 without reading them, and fails its open scans. */
  void deleteCompactedFiles(TableId table) {
    update(table, state -> scans.forEach(scan -> scan.beforeDeletingFiles(table)));
    compactor.run(() -> deleteFiles(table));
  }

  private void deleteFiles(TableId table) throws RocksDBException {
    rocks.deleteFilesInRanges(
        rocks.getDefaultColumnFamily(), List.of(RowKeys.start(table), RowKeys.end(table)), false);
  }

  /** Runs an update under the table's lock, unless the table does not exist. */
  private void update(TableId table, Update update) {
    long stamp = guard.enter();
    try {
      TableState state = tables.computeIfAbsent(table, any -> new TableState(null));
      synchronized (state) {
        if (state.mark().isPresent()) {
          update.run(state);
        }
      }
    } catch (RocksDBException e) {
      throw errors.of(e, "repairing " + table, tables.keySet());
    } finally {
      guard.leave(stamp);
    }
  }

  private void initialize() throws RocksDBException {
    if (!mode.isReadOnly()) {
      TemporaryCheckpoints.deleteLeftovers(directory);
    }
    Set<TableId> doubtful = new HashSet<>();
    try {
      heads.load(rocks.getDefaultColumnFamily(), tables);
    } catch (RocksDBException e) {
      if (mode == Mode.NORMAL || !RocksErrors.isUnreadable(e)) {
        throw e;
      }
      if (!heads.loadCopy(tables)) {
        listingFailure = Optional.of(RocksErrors.of(e, "looking for the tables", Set.of()));
        doubtful.addAll(new DamageIsolation(this).tablesInFiles());
      }
      suspect(Set.of());
    }
    if (mode == Mode.RESCUE) {
      doubtful.addAll(tables.keySet());
    }
    for (TableId table : doubtful) {
      if (!RocksErrors.canRead(() -> loadMark(table))
          || tables.containsKey(table) && !heads.rows(table).areAllReadable()) {
        tables.put(table, TableState.withLostHead());
        suspect(Set.of(table));
      }
    }
  }

  private void loadMark(TableId table) throws RocksDBException {
    byte[] stored = heads.get(RowKeys.section(table, RowKeys.MARK));
    if (stored != null) {
      tables.put(table, TableState.decode(stored));
    }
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
    heads.flush(waiting);
    covered.forEach(TableState::flushed);
    for (TableId table : dropped) {
      deleteFiles(table);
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
    waiting.close();
    withoutWal.close();
    compactor.free();
    rocks.close();
    rocksOptions.close();
  }
}
