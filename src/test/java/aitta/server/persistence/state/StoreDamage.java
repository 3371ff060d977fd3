package aitta.server.persistence.state;

import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;

/** Leaves a store as it is after it has isolated corruption in exactly the chosen rows. */
public final class StoreDamage {
  private StoreDamage() {}

  public static void destroy(StateStore store, TableId table, Holes.Span span) {
    List<RowChange> deletes = new ArrayList<>();
    try (RowScan scan = store.scanReadable(table, span.from(), span.to())) {
      while (scan.next()) {
        deletes.add(RowChange.delete(scan.row()));
      }
    }
    store.fill(table, span, deletes);
    store.addHole(table, span);
  }
}
