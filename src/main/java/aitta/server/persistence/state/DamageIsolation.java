package aitta.server.persistence.state;

import aitta.server.persistence.state.StoreFiles.SortedFile;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns corrupt files into {@link Holes} and keeps every readable row. One object serves one pass
 * over the tables, on one thread.
 *
 * <p>The SST files only supply the keys. Each value comes from an ordinary lookup, which fails
 * rather than return a version that an unreadable one may have replaced.
 */
final class DamageIsolation {
  private static final Logger LOG = LoggerFactory.getLogger(DamageIsolation.class);

  private final StateStore store;
  private final Compactor compactor;
  private final Map<String, Boolean> intactFiles = new HashMap<>();

  DamageIsolation(StateStore store) {
    this.store = store;
    this.compactor = store.compactor();
  }

  /** Verifies all files and rows of a table. */
  boolean isIntact(TableId table) {
    return areIntact(() -> filesOf(table)) && isReadable(table);
  }

  boolean areHeadFilesIntact() {
    return areIntact(compactor::headFiles);
  }

  /** A compaction may delete a file before it is read, so a corrupt one must still be live. */
  private boolean areIntact(Supplier<List<SortedFile>> live) {
    boolean wereIntact = live.get().stream().allMatch(this::isIntact);
    return wereIntact || live.get().stream().allMatch(this::isIntact);
  }

  /**
   * Records a table's holes while it stays in use. If an SST file is corrupt, this method writes
   * all readable rows again and then deletes the table's old files. No step changes a readable row,
   * so a crash at any point is harmless.
   *
   * @return false if the table's head is lost, or only a {@link #copy} can remove the damage.
   *     RocksDB cannot forget a missing blob file, or delete a file that is in level 0 or holds
   *     other tables too.
   */
  boolean repair(TableId table) {
    store.requireRoom(compactor.files().bytesOf(table));
    try {
      compactor.setAutomatic(false);
      compactReadableFiles(table);
      List<SortedFile> files = filesOf(table);
      boolean rewrites = !files.stream().allMatch(this::isIntact);
      boolean areDeletable =
          files.stream()
              .allMatch(file -> file.level() == 0 ? isIntact(file) : file.holdsOnly(table));
      if (rewrites && !areDeletable
          || compactor.blobFiles().containsValue(0L)
          || !store.restoreHead(table, store)) {
        return false;
      }
      salvage(table, store, rewrites);
      store.flush();
      if (rewrites) {
        store.deleteCompactedFiles(table);
      }
      return filesOf(table).stream().allMatch(this::isIntact);
    } finally {
      compactor.setAutomatic(store.compacts());
    }
  }

  /**
   * Replaces the corrupt files that the store can still read, because it has the damaged part in
   * memory. For example, a file with a corrupt footer would lose all its rows once it is closed.
   */
  private void compactReadableFiles(TableId table) {
    for (SortedFile file : filesOf(table)) {
      List<TableId> held = store.tables().stream().filter(file::mayHold).toList();
      if (store.compacts()
          && held.contains(table)
          && !isIntact(file)
          && filesOf(table).stream().anyMatch(live -> live.name().equals(file.name()))
          && held.stream().allMatch(this::isReadable)) {
        // A failed compaction stops all writes, so the heads are saved first.
        held.forEach(one -> store.restoreHead(one, store));
        store.flush();
        compactor.compact(file.keys());
      }
    }
  }

  /** Returns the tables that have a readable key in an SST file. */
  Set<TableId> tablesInFiles() {
    Set<TableId> found = new HashSet<>();
    for (SortedFile file : compactor.files().files()) {
      if (file.holdsOnly(file.table())) {
        found.add(file.table());
      } else {
        new SortedFileKeys(store.directory(), file)
            .visit(new byte[0], Holes.END, key -> found.add(RowKeys.table(key)), (from, to) -> {});
      }
    }
    return found;
  }

  /** Copies all tables into an empty store. Nothing else may use either store, then or later. */
  void copy(StateStore target) {
    store.flush();
    for (TableId table : store.tables()) {
      if (!target.restoreHead(table, store)) {
        target.loseHead(table, List.of());
      }
      salvage(table, target, true);
    }
  }

  /**
   * Adds to a {@link #copy} the older rows behind the files of level 0 that cannot be opened, each
   * of which hides most of the store. These rows may be outdated, so their tables lose their heads.
   * Hints are left out, because they would be delivered regardless.
   *
   * @param scratch a new directory, which the caller deletes
   */
  void copyHiddenRows(StateStore target, Path scratch) throws IOException {
    Predicate<SortedFile> opens = file -> new SortedFileKeys(store.directory(), file).opens();
    List<SortedFile> recent = compactor.flushedFiles().stream().dropWhile(opens).toList();
    List<SortedFile> lost = recent.stream().filter(opens.negate()).toList();
    if (lost.isEmpty()) {
      return;
    }
    StateStore.link(store.directory(), scratch);
    for (SortedFile file : recent) {
      Files.deleteIfExists(Path.of(scratch + file.name()));
    }
    try (StateStore earlier =
        StateStore.open(scratch, StateSettings.defaults(), StateStore.Mode.EARLIER)) {
      Set<TableId> tables = new HashSet<>(earlier.tables());
      tables.retainAll(target.tables());
      for (TableId table : tables) {
        if (table.kind() != TableId.HINTS && lost.stream().anyMatch(file -> file.mayHold(table))) {
          copyHiddenRows(table, earlier, target);
        }
      }
    } catch (CorruptionException e) {
      LOG.error("Cannot read the older rows behind a corrupt file: {}", e.getMessage());
    }
  }

  private void copyHiddenRows(TableId table, StateStore earlier, StateStore target) {
    // The table must not claim a collection that its older rows have missed.
    List<byte[]> reverted =
        table.kind() == TableId.RANGE ? List.of(TableMark.COLLECTION_ROW) : List.of();
    target.loseHead(table, reverted.stream().map(RowChange::delete).toList());
    reverted.forEach(row -> target.salvage(table, row, earlier, true));
    new DamageIsolation(earlier)
        .visit(
            table,
            row -> {
              if (!store.isReadable(RowKeys.of(table, RowKeys.ROW, row))) {
                target.salvage(table, row, earlier, true);
              }
            },
            gap -> {});
  }

  /** Durably writes a table's values of at least {@code minBytes} bytes to new files. */
  void rewriteValues(TableId table, long minBytes) {
    try (RowScan rows = store.scanReadable(table, new byte[0], null)) {
      boolean hasWritten = false;
      while (rows.next()) {
        if (rows.value().length >= minBytes) {
          store.salvage(table, rows.row(), store, true);
          hasWritten = true;
        }
      }
      if (hasWritten) {
        store.flush();
      }
    }
  }

  private void salvage(TableId table, StateStore target, boolean rewrites) {
    visit(
        table,
        row -> target.salvage(table, row, store, rewrites),
        gap -> target.addHole(table, gap));
  }

  /** Visits the names of the rows outside of the head, and the spans that are unreadable. */
  private void visit(TableId table, Consumer<byte[]> onRow, Consumer<Holes.Span> onGap) {
    for (SortedFile file : filesOf(table)) {
      new SortedFileKeys(store.directory(), file)
          .visit(
              RowKeys.section(table, RowKeys.ROW),
              RowKeys.end(table),
              key -> {
                byte[] row = RowKeys.rowAt(table, key);
                if (!TableMark.isHeadRow(row)) {
                  onRow.accept(row);
                }
              },
              (from, to) ->
                  onGap.accept(
                      new Holes.Span(RowKeys.rowAt(table, from), RowKeys.rowAt(table, to))));
    }
  }

  private boolean isReadable(TableId table) {
    try (RowScan rows = store.scanReadable(table, new byte[0], null)) {
      while (rows.next()) {
        rows.value();
      }
      return store.isReadable(RowKeys.section(table, RowKeys.MARK));
    } catch (StorageException e) {
      if (e instanceof CorruptionException || RocksErrors.isReadError(e.getCause())) {
        return false;
      }
      throw e;
    }
  }

  private List<SortedFile> filesOf(TableId table) {
    return compactor.files().files().stream().filter(file -> file.mayHold(table)).toList();
  }

  private boolean isIntact(SortedFile file) {
    return intactFiles.computeIfAbsent(
        file.name(), name -> new SortedFileKeys(store.directory(), file).isIntact());
  }
}
