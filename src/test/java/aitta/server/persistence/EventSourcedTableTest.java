package aitta.server.persistence;

import static aitta.server.persistence.RowWriter.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.eventual.replica.TestJournal;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that a table stays consistent with its event journal, including when they differ at
 * startup.
 */
@Execution(ExecutionMode.CONCURRENT)
class EventSourcedTableTest {
  private static final TableId TABLE = TableId.range(3, 1);

  @TempDir Path dir;
  private final TestJournal journal = new TestJournal();

  @Test
  void tableIsUpdatedOnlyAfterTheEventIsPersistedInTheJournal() {
    try (TestSystem system = TestSystem.with(journal, dir)) {
      RowWriter writer = new RowWriter(system, TABLE).awaitReady();
      journal.hold();

      writer.send(new byte[] {7});
      await().until(() -> journal.held() == 1);
      assertThat(system.store().get(TABLE, row(1))).isNull();

      journal.release();
      writer.awaitRows(1);
      assertThat(system.store().get(TABLE, row(1))).containsExactly(7);
    }
  }

  @Test
  void eventsMissingFromTableAreReplayedAtStartup() {
    writeThreeEventsAndLoseTheTable();

    try (TestSystem system = TestSystem.with(journal, dir)) {
      new RowWriter(system, TABLE).awaitReady();
      assertThat(system.store().get(TABLE, row(3))).containsExactly(3);
    }
  }

  @Test
  void replayInterruptedByAFullDiskIsRetried() {
    writeThreeEventsAndLoseTheTable();
    journal.pauseReplayAfter(2);

    try (TestSystem system = TestSystem.with(journal, dir)) {
      AtomicInteger commits = new AtomicInteger();
      RowWriter writer = new RowWriter(system, TABLE, fullAtSecondCommit(system.store(), commits));
      await().until(() -> commits.get() >= 2);
      // The test journal resumes the paused replay when another actor starts to recover.
      new RowWriter(system, TableId.range(4, 1)).awaitReady();

      assertThat(Damage.isDamage(writer.awaitFailure())).isFalse();
      writer.awaitReady();
      assertThat(system.store().get(TABLE, row(3))).containsExactly(3);
    }
  }

  /**
   * If the actor started, it would serve stale values for the rows that the missing event changed.
   */
  @Test
  void anActorDoesNotStartIfEventsAreMissing() {
    writeThreeEventsAndLoseTheTable();
    journal.lose(TABLE.persistenceId(), 2);

    try (TestSystem system = TestSystem.with(journal, dir)) {
      Throwable cause = new RowWriter(system, TABLE).awaitFailure();

      assertThat(Damage.isDamage(cause)).as("%s", cause).isTrue();
      assertThat(cause).isInstanceOf(JournalCorruptException.class);
      assertThat(system.store().get(TABLE, row(2))).as("the event after the gap").isNull();
    }
  }

  private void writeThreeEventsAndLoseTheTable() {
    try (TestSystem system = TestSystem.with(journal, dir)) {
      RowWriter writer = new RowWriter(system, TABLE).awaitReady();
      for (int i = 1; i <= 3; i++) {
        writer.send(new byte[] {(byte) i});
        writer.awaitRows(i);
      }
    }
    TestSystem.loseUnflushedRows(dir);
  }

  private static RowStore fullAtSecondCommit(RowStore store, AtomicInteger commits) {
    return (RowStore)
        Proxy.newProxyInstance(
            RowStore.class.getClassLoader(),
            new Class<?>[] {RowStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("apply") && commits.incrementAndGet() == 2) {
                throw new DiskFullException("for the test", null);
              }
              return method.invoke(store, arguments);
            });
  }
}
