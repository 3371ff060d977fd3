package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.feed.FeedPosition;
import aitta.core.model.Key;
import aitta.server.eventual.replica.RangeReplica.State;
import aitta.server.eventual.replica.table.KeyChecksum;
import aitta.server.eventual.replica.table.KeyIndex;
import aitta.server.eventual.replica.table.LostKeys;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.ReplicaTable;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.StoredSiblings;
import aitta.server.persistence.EventSourcedTable;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a damaged table consistent again, in place and without changing a readable key. It records
 * the table's {@link Holes} as {@link LostKeys}, and derives the indexes from the remaining keys.
 * Ordinary anti-entropy then fetches the others.
 *
 * <p>The replica must be stopped. After an exception or a crash, a new instance starts over. The
 * methods block on disk I/O. Not thread-safe.
 */
final class TableRepair {
  static final int BATCH_ROWS = 1024;
  static final int BATCH_BYTES = 4 << 20;

  private enum Pass {
    NAME_LOST_KEYS,
    DELETE_INDEXES,
    INDEX_KEYS,
    DONE
  }

  private final TableId id;
  private final RowStore store;
  private final EventSourcedTable<State> rows;
  private final ReplicaTable table;
  private final Holes holes;
  private final long seqNr;
  private final List<LostKeys.Named> named = new ArrayList<>();
  private final boolean isIndexIntact;

  private State state = State.EMPTY;
  private LostKeys lost;
  private RangeStatistics statistics = RangeStatistics.NONE;
  private Pass pass = Pass.NAME_LOST_KEYS;
  private byte @Nullable [] resumeAt;
  private long keysRead;

  /** Returns whether the last of the tables has holes, or its repair was interrupted. */
  static boolean isNeeded(List<TableId> tables, ReplicaSetup setup) {
    TableId id = tables.get(tables.size() - 1);
    RowStore store = setup.store();
    try {
      LostKeys lost = LostKeys.ofRow(store.get(id, RowNames.LOST_KEYS));
      return !store.holes(id).isEmpty()
          || (lost == null ? isPartialCopy(tables, setup) : !lost.isIndexed());
    } catch (MalformedException e) {
      return true;
    }
  }

  /**
   * Returns whether release 1.1.0 was still copying a damaged table into the last table of a sole
   * owner, which counted as caught up meanwhile. The rest is merged like any outdated table.
   */
  private static boolean isPartialCopy(List<TableId> tables, ReplicaSetup setup) {
    TableId id = tables.get(tables.size() - 1);
    return setup.ownership().replicaSets().apply(id.range()).n() == 1
        && !stateOf(id, setup).isEmpty()
        && tables.subList(0, tables.size() - 1).stream()
            .anyMatch(old -> stateOf(old, setup).collections() >= stateOf(id, setup).collections());
  }

  private static State stateOf(TableId id, ReplicaSetup setup) {
    try {
      return RangeReplicaSerializer.decodeState(
          setup.store().mark(id).orElse(TableMark.NONE).note());
    } catch (MalformedException e) {
      return State.EMPTY;
    }
  }

  /**
   * Prepares the repair of the last of a range's tables.
   *
   * @param lastMissingEvent the end of a gap in the journal that the next replay must skip, or 0
   */
  TableRepair(List<TableId> tables, long lastMissingEvent, ReplicaSetup setup) {
    id = tables.get(tables.size() - 1);
    store = setup.store();
    rows = new EventSourcedTable<>(id, store, RangeReplicaSerializer::encodeState);
    table = new ReplicaTable(rows, setup.ranges(), new RowCache(0).ofReplica(id.range()));
    holes = store.holes(id);
    if (store.isIsolating(id)) {
      throw new StorageException("the files of " + id + " are still being verified", null);
    }
    seqNr = Math.max(rows.mark().seqNr(), lastMissingEvent);
    boolean isHeadIntact = !store.hasLostHead(id);
    try {
      state = RangeReplicaSerializer.decodeState(rows.mark().note());
    } catch (MalformedException e) {
      isHeadIntact = false;
    }
    isHeadIntact &= table.deleteMalformedHeadRows();
    if (!isHeadIntact || lastMissingEvent > 0 || isPartialCopy(tables, setup)) {
      rows.stage(LostKeys.ANY.toRow());
      rows.repair(seqNr, state);
    }
    LostKeys earlier = table.lost();
    lost = earlier == null ? LostKeys.NONE : earlier;
    byte[] index = RowNames.leafIndexRow();
    isIndexIntact =
        (earlier == null || earlier.isIndexed()) && !holes.overlaps(index, RowNames.endOf(index));
    state = state.withCollectionsUpTo(table.lastCollection().number());
    if (holes.overlaps(RowNames.collection(1), RowNames.collection(state.collections() + 1))) {
      table.dropCollections(state.keptFrom(), state.keptFrom() == 0 ? -1 : state.collections());
      state = state.withKeptFrom(0);
    }
  }

  /** Repairs one batch of rows, and returns whether the repair is complete. */
  boolean step() {
    switch (pass) {
      case NAME_LOST_KEYS -> nameLostKeys();
      case DELETE_INDEXES -> deleteIndexes();
      default -> indexKeys();
    }
    return pass == Pass.DONE;
  }

  private void nameLostKeys() {
    byte[] index = RowNames.leafIndexRow();
    boolean canName = isIndexIntact && lost.named().size() + named.size() <= Holes.MAX_SPANS;
    try (RowScan keys = store.scanReadable(id, RowNames.FIRST_KEY, null)) {
      BiConsumer<byte[], byte[]> nameIfLost =
          (listed, hash) -> {
            byte[] row = RowNames.keyRowOfLeafIndexRow(listed);
            if (holes.contains(row) && keys.get(row) == null) {
              named.add(new LostKeys.Named(Holes.Span.of(row), KeyIndex.listedHash(hash)));
            }
          };
      if (canName && visitBatch(index, RowNames.endOf(index), nameIfLost)) {
        return;
      }
    }
    lost =
        canName
            ? lost.plus(named, Holes.NONE)
            : lost.plus(List.of(), holes.within(RowNames.FIRST_KEY, Holes.END));
    rows.stage(lost.toRow());
    rows.repair(seqNr, state);
    holes.spans().forEach(span -> store.fill(id, span, List.of()));
    resumeAt = null;
    pass = Pass.DELETE_INDEXES;
  }

  private void deleteIndexes() {
    BiConsumer<byte[], byte[]> delete =
        (row, value) -> {
          if (RowNames.isIndex(row)) {
            rows.stage(RowChange.delete(row));
          }
        };
    if (!visitBatch(new byte[0], RowNames.FIRST_KEY, delete)) {
      pass = Pass.INDEX_KEYS;
    }
    rows.repair(seqNr, state);
  }

  private void indexKeys() {
    Map<Key, StoredSiblings> batch = new LinkedHashMap<>();
    if (visitBatch(RowNames.FIRST_KEY, null, (row, value) -> readKey(row, value, batch))) {
      statistics = statistics.plus(table.index(batch));
    } else {
      KeyChecksum remaining = table.checksum(state.checksum(), List.of());
      rows.stage(lost.indexed(state.checksum().plus(-remaining.sum())).toRow());
      state = state.withKeys(statistics, remaining);
      pass = Pass.DONE;
    }
    rows.repair(seqNr, state);
  }

  private void readKey(byte[] row, byte[] value, Map<Key, StoredSiblings> batch) {
    try {
      StoredSiblings stored = StoredSiblings.decode(value);
      keysRead++;
      // A table that has lost its mark may hold change numbers that later events will use again.
      if (seqNr == 0
          || stored.change() == 0
          || stored.change() >= FeedPosition.firstNumberAfter(seqNr)) {
        stored = new StoredSiblings(stored.siblings(), keysRead);
        rows.stage(RowChange.put(row, stored.encode()));
      }
      batch.put(RowNames.keyOf(row), stored);
    } catch (MalformedException e) {
      lost = lost.plus(List.of(), Holes.NONE.with(Holes.Span.of(row)));
      rows.stage(lost.toRow());
      rows.stage(RowChange.delete(row));
    }
  }

  /** Visits the next rows of the current pass. Returns false if none was left. */
  private boolean visitBatch(byte[] from, byte @Nullable [] to, BiConsumer<byte[], byte[]> visit) {
    byte[] start = resumeAt == null ? from : resumeAt;
    try (RowScan scan = store.scan(id, start, to)) {
      resumeAt = null;
      long bytes = 0;
      for (int count = 0; count < BATCH_ROWS && bytes < BATCH_BYTES && scan.next(); count++) {
        byte[] value = scan.value();
        bytes += value.length;
        resumeAt = Holes.Span.of(scan.row()).to();
        visit.accept(scan.row(), value);
      }
    }
    return resumeAt != null;
  }
}
