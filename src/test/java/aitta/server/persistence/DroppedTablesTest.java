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
  void onlyEventsWithoutTheirTableAreDeleted() {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      List<RowChange> changes = List.of(RowChange.put(new byte[] {1}, new byte[9]));
      store.apply(FIRST.next(), 1, changes, new byte[0]);
      store.apply(TableId.hints(1), 1, changes, new byte[0]);
      DroppedTables dropped = new DroppedTables(store);
      dropped.takeUp(
          Map.of(
              FIRST.persistenceId(), 0L, // replaced
              FIRST.next().persistenceId(), 7L, // exists
              FIRST.next().next().persistenceId(), 0L, // may never have been dropped
              ELSEWHERE.persistenceId(), 7L, // its first events were in the table
              ELSEWHERE.next().persistenceId(), 0L,
              TableId.hints(0).persistenceId(), 0L,
              TableId.hints(2).persistenceId(), 7L)); // may be about to be recovered
      assertThat(dropped.waiting()).containsExactlyInAnyOrder(FIRST, ELSEWHERE, TableId.hints(0));
    }
  }

  @Test
  void aTableThatCannotBeDroppedNowIsTriedAgain() {
    StateStore store = StateStore.open(directory, StateSettings.defaults());
    DroppedTables dropped = new DroppedTables(store);
    store.close(); // refuses, as with a full disk
    dropped.drop(FIRST);
    assertThat(dropped.waiting()).containsExactly(FIRST);
  }
}
