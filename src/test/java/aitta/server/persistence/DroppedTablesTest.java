package aitta.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DroppedTablesTest {
  private static final TableId FIRST = TableId.inEpoch(3, 1);
  private static final TableId ELSEWHERE = TableId.inEpoch(4, 1);

  @TempDir Path directory;

  @Test
  void journalEventsAreScheduledForDeletionOnlyIfTheirTableWasDropped() {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      List<RowChange> changes = List.of(RowChange.put(new byte[] {1}, new byte[9]));
      store.apply(FIRST.next(), 1, changes, new byte[0]);
      store.apply(TableId.hints(1), 1, changes, new byte[0]);
      DroppedTables dropped = new DroppedTables(store);
      dropped.collectOrphanedEvents(
          Map.of(
              FIRST.persistenceId(), 0L, // Deleted: a newer table has replaced this table.
              FIRST.next().persistenceId(), 7L, // Kept: the table exists.
              // Kept: the store has no newer table, so this table may simply not have been written
              // yet.
              FIRST.next().next().persistenceId(), 0L,
              // Deleted: the table is missing, and the journal no longer has its first 7 events.
              ELSEWHERE.persistenceId(), 7L,
              ELSEWHERE.next().persistenceId(), 0L,
              TableId.hints(0).persistenceId(), 0L,
              // Kept: the hint store may be about to recover these events.
              TableId.hints(2).persistenceId(), 7L));
      assertThat(dropped.pending()).containsExactlyInAnyOrder(FIRST, ELSEWHERE, TableId.hints(0));
    }
  }

  @Test
  void tableStaysQueuedForDeletionIfDroppingItFails() {
    StateStore store = StateStore.open(directory, StateSettings.defaults());
    DroppedTables dropped = new DroppedTables(store);
    store.close(); // A closed store rejects the drop, as it would on a full disk.
    dropped.drop(FIRST);
    assertThat(dropped.pending()).containsExactly(FIRST);
  }
}
