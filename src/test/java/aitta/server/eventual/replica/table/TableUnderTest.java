package aitta.server.eventual.replica.table;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.eventual.replica.ReplicaUnderTest;
import aitta.server.persistence.EventSourcedTable;
import aitta.server.persistence.state.table.RowStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A replica's table that a test feeds with events, as the replica's event handler does. */
final class TableUnderTest {
  private final EventSourcedTable<RangeStatistics> rows;
  private final ReplicaTable table;
  private RangeStatistics statistics = RangeStatistics.NONE;

  TableUnderTest(RowStore store, int ranges) {
    rows = new EventSourcedTable<>(ReplicaUnderTest.TABLE, store, RangeStatistics::encode);
    table = new ReplicaTable(rows, ranges, new RowCache(0).ofReplica(0));
    restart();
  }

  /** Restarts from the last commit, which loses an uncommitted event. */
  void restart() {
    rows.reset();
    table.reset();
    statistics =
        rows.store()
            .mark(rows.id())
            .map(rows.snapshotAdapter(RangeStatistics::decode, RangeStatistics.NONE)::fromJournal)
            .orElse(RangeStatistics.NONE);
    rows.finishReplay(rows.seqNr());
  }

  Siblings read(Key key) {
    return table.readBeforeWrite(key);
  }

  TableUnderTest store(Map<Key, Siblings> keys) {
    List<KeySiblings> event = new ArrayList<>();
    keys.forEach((key, siblings) -> event.add(new KeySiblings(key, siblings)));
    return handle(() -> table.storeVersions(event));
  }

  TableUnderTest collect(Collection<Key> keys) {
    List<DeadKey> dead = keys.stream().map(key -> new DeadKey(key, read(key).digest())).toList();
    return handle(() -> table.collectTombstones(new TombstoneCollection(1, 1, dead)));
  }

  private TableUnderTest handle(Supplier<RangeStatistics> event) {
    statistics =
        rows.<Supplier<RangeStatistics>>wrap(
                (sum, growth) -> sum.plus(growth.get()), rows::seqNr, skipped -> {})
            .apply(statistics, event);
    return this;
  }

  /** Commits the last event, and returns the statistics of the range. */
  RangeStatistics commit() {
    rows.commit(statistics);
    table.committed();
    return statistics;
  }
}
