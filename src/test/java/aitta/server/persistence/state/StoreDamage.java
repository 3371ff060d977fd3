package aitta.server.persistence.state;

import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Leaves a store as it is after it has isolated corruption in exactly the chosen rows. */
public final class StoreDamage {
  private StoreDamage() {}

  /** Destroys both copies of a table's mark in a closed store. */
  public static void destroyMark(Path directory, TableId table) {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      store.loseHead(table, List.of());
    }
  }

  /** Records a hole whose rows are still readable, as if their corrupt block were cached. */
  public static void beginIsolation(StateStore store, TableId table, Holes.Span span) {
    store.suspect(Set.of(table));
    store.addHole(table, span);
  }

  public static void destroy(StateStore store, TableId table, Holes.Span span) {
    List<RowChange> deletes = new ArrayList<>();
    try (RowScan scan = store.scanReadable(table, span.from(), span.to())) {
      while (scan.next()) {
        deletes.add(RowChange.delete(scan.row()));
      }
    }
    deletes.removeIf(change -> TableMark.isHeadRow(change.row()));
    store.fill(table, span, deletes);
    store.addHole(table, span);
  }
}
