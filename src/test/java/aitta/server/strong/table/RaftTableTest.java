package aitta.server.strong.table;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.raft.Write;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Rows.Row;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.replica.SnapshotReceiver;
import aitta.server.strong.replica.TableEvents;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftTableTest {
  private static final TableId TABLE = TableId.log(1);
  private static final byte[] ROW = {0, 'S', 'o', 'k'};

  @TempDir Path directory;

  /** Else a leader whose clock is behind would show again what has ended, after its restart. */
  @Test
  void timeOfTheLastEntryIsKeptWhenTheEntryIsDropped() {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      RaftTable rows = new RaftTable(TABLE, store);
      rows.read(TableMark.NONE);
      Position at = new Position(1, 1, 1);
      byte[] large = new byte[64 << 10]; // small ones are dropped together
      Entry entry =
          new Entry(at, new Change(new EntryEffects(5_000, List.of(new Row(ROW, large)))));
      HardState state = HardState.fresh();

      apply(
          store,
          1,
          rows.event(new Write(1, state, Position.START, 0, List.of(entry)), Map.of(), 0, 0));
      assertThat(rows.lastMillis()).isZero();
      apply(store, 2, rows.event(new Write(2, state, at, 1, List.of()), Map.of(), 0, 1));

      assertThat(rows.read(store.mark(TABLE).orElseThrow()).entries()).isEmpty();
      assertThat(store.get(TABLE, ROW)).isEqualTo(large);
      assertThat(rows.lastMillis()).isEqualTo(5_000);
    }
  }

  /** Else the table would begin behind what is applied, and could never be read again. */
  @Test
  void aWriteFromBeforeAnOlderCopyDropsNothingOfIt() {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      RaftTable rows = new RaftTable(TABLE, store);
      rows.read(TableMark.NONE);
      Position older = new Position(1, 1, 7);
      apply(store, 1, rows.event(null, List.of(), older, 7));
      Write stale = new Write(1, HardState.fresh(), new Position(1, 1, 100), 100, List.of());
      apply(store, 2, rows.event(stale, Map.of(), 7, 7));
      assertThat(rows.read(store.mark(TABLE).orElseThrow()).base()).isEqualTo(older);
    }
  }

  /** One event for all of them could be more than the journal takes. */
  @Test
  void rowsThatACopyLacksAreDeletedInSeveralEvents() {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      List<RowChange> old = new ArrayList<>();
      for (int i = 0; i < 10_000; i++) {
        old.add(RowChange.put(ByteBuffer.allocate(1_000).put(ROW).putInt(i).array(), new byte[1]));
      }
      store.apply(TABLE, 1, old, new byte[0]);
      RaftTable rows = new RaftTable(TABLE, store);
      rows.read(TableMark.NONE);
      TableEvents events = new TableEvents(TABLE, store, rows, 0);
      Position at = new Position(1, 1, 7);
      SnapshotReceiver.Part nothing =
          new SnapshotReceiver.Part(at, new byte[0], new SnapshotChunk(at, List.of(), new byte[0]));

      for (int seqNr = 2; seqNr <= 4; seqNr++) {
        assertThat(events.applied()).isZero();
        apply(store, seqNr, events.next(0, nothing, Map.of()));
        assertThat(events.written().part()).isEqualTo(seqNr == 4 ? nothing : null);
      }
      assertThat(events.applied()).isEqualTo(7);
      assertThat(old).allSatisfy(row -> assertThat(store.get(TABLE, row.row())).isNull());
    }
  }

  @Test
  void onlyAFirstOwnerWithoutTableOrLossKnowsThatItsLogIsUnused() {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      RaftTables tables = new RaftTables(store, TableId::log);
      LostRaftLogs lost = new LostRaftLogs(List.of(2), 1, (ranges, loss) -> {}, TableId::next);
      new WrittenRaftLog(store, 1).append(objects -> {});
      assertThat(tables.isUnused(0, 1, lost)).isTrue();
      assertThat(tables.isUnused(0, 2, lost)).isFalse();
      assertThat(tables.isUnused(1, 1, lost)).isFalse();
      assertThat(tables.isUnused(2, 1, lost)).isFalse();
    }
  }

  private static void apply(StateStore store, long seqNr, RowsChanged event) {
    store.apply(
        TABLE, seqNr, RaftTable.changesOf(event, TABLE, store, index -> null), event.note());
  }
}
