package aitta.server.persistence.state;

import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Leaves a store as it is after it has isolated corruption in exactly the chosen rows. */
public final class StoreDamage {
  private StoreDamage() {}

  /** Destroys the mark of a table in a closed store. */
  public static void destroyMark(Path directory, TableId table) throws RocksDBException {
    try (RocksOptions options = new RocksOptions(StateSettings.defaults());
        RocksDB rocks = RocksDB.open(options.options(), directory.toString());
        FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
      rocks.put(RowKeys.section(table, RowKeys.MARK), TableState.encode(null, Holes.ALL));
      rocks.flush(waiting);
    }
  }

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
