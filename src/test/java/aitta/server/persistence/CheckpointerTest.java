package aitta.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointerTest {
  private static final TableId TABLE = TableId.inEpoch(3, 1);
  private static final int EVENTS = 60;
  private static final long MAX_BYTES = 600_000; // half the total size of the events

  @TempDir Path dir;
  private TestSystem system;

  @AfterEach
  void stop() {
    system.close();
  }

  private RowWriter start() {
    system = TestSystem.real(dir);
    return new RowWriter(system, TABLE).awaitReady();
  }

  private static void append(RowWriter log, int first) {
    for (int i = first; i < first + EVENTS; i++) {
      log.send(new byte[20_000]);
      log.awaitRows(i + 1);
    }
  }

  private void awaitShort(Checkpointer checkpointer) {
    await()
        .untilAsserted(() -> {
          checkpointer.checkpointIfNeeded();
          assertThat(system.journal().bytesInUse()).isLessThan(MAX_BYTES);
        });
  }

  @Test
  void checkpointShrinksOversizedJournalWithoutLosingRows() throws Exception {
    RowWriter log = start();
    append(log, 0);
    assertThat(system.journal().bytesInUse()).isGreaterThan(MAX_BYTES);
    Checkpointer checkpointer = new Checkpointer(system.store(), system.journal(), () -> MAX_BYTES);
    awaitShort(checkpointer);
    append(log, EVENTS);
    awaitShort(checkpointer);
    system.close();
    start();
    assertThat(system.store().mark(TABLE).orElseThrow().seqNr()).isEqualTo(2 * EVENTS);
    for (int i = 0; i < 2 * EVENTS; i++) {
      assertThat(system.store().get(TABLE, RowWriter.row(i + 1))).hasSize(20_000);
    }
  }
}
