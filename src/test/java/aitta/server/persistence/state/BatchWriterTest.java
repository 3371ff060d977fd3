package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.support.io.NativeLibrary;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

class BatchWriterTest {
  private static final TableId TABLE = new TableId(TableId.RAFT_LOG, 0, 0);
  private static final long BUDGET = 1 << 20;
  private static final int EVENTS = 5_000;

  @Test
  void noRowIsLostWhileOtherTablesFillAndFreeTheSharedBudget(@TempDir Path folder)
      throws RocksDBException, InterruptedException {
    NativeLibrary.ROCKSDB.load();
    AtomicLong held = new AtomicLong();
    Thread otherTables =
        new Thread(() -> {
          while (!Thread.interrupted()) {
            held.addAndGet(BUDGET);
            held.addAndGet(-BUDGET);
          }
        });
    otherTables.start();
    try (Options options = new Options().setCreateIfMissing(true);
        WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
        RocksDB rocks = RocksDB.open(options, folder.toString())) {
      var writer =
          new BatchWriter(
              rocks,
              new TableHeads(rocks, unlogged, null),
              unlogged,
              new StoreErrors(rocks),
              held,
              BUDGET);
      TableState state = new TableState(null);

      // With this many tables, each row exceeds the normal limit and depends on the shared budget.
      for (int event = 1; event <= EVENTS; event++) {
        writer.apply(
            TABLE,
            state,
            List.of(RowChange.put(row(event), new byte[512])),
            new TableMark(event, new byte[0]),
            1 << 20);
      }
      writer.writeBuffered(TABLE, state);

      for (int event = 1; event <= EVENTS; event++) {
        assertThat(rocks.get(RowKeys.of(TABLE, RowKeys.ROW, row(event))))
            .as("row %d", event)
            .isNotNull();
      }
    } finally {
      otherTables.interrupt();
      otherTables.join();
    }
  }

  private static byte[] row(int event) {
    return Key.utf8("row " + event);
  }
}
