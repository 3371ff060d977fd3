package aitta.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.eventual.replica.LogUnderTest;
import aitta.server.eventual.replica.Refusals;
import aitta.server.eventual.replica.TestJournal;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Start of a log whose table and journal differ. */
class RowLogTest {
  private static final TableId TABLE = TableId.range(3, 1);
  @TempDir Path dir;
  private final TestJournal journal = new TestJournal();

  @Test
  void eventsThatTheTableLacksAreReplayed() {
    try (TestSystem system = TestSystem.with(journal, dir)) {
      append(new LogUnderTest(system, TABLE).ready(), 3);
    }
    TestSystem.loseUnflushedRows(dir);
    try (TestSystem system = TestSystem.with(journal, dir)) {
      new LogUnderTest(system, TABLE).ready();
      assertThat(system.store().get(TABLE, row(3))).containsExactly(3);
    }
  }

  /** The rest of the failed replay is still on its way when the log is started again. */
  @Test
  void aReplayThatFoundTheDiskFullIsRepeated() {
    try (TestSystem system = TestSystem.with(journal, dir)) {
      append(new LogUnderTest(system, TABLE).ready(), 3);
    }
    TestSystem.loseUnflushedRows(dir);
    journal.pauseReplayAfter(2);
    try (TestSystem system = TestSystem.with(journal, dir)) {
      AtomicInteger applied = new AtomicInteger();
      LogUnderTest log =
          new LogUnderTest(system, TABLE, failing(system.store(), applied::incrementAndGet, 2));
      assertThat(Refusals.isDamage(log.failure())).isFalse();
      new LogUnderTest(system, TableId.range(4, 1)).ready(); // the paused replay goes on
      log.ready();
      assertThat(system.store().get(TABLE, row(3))).containsExactly(3);
    }
  }

  /** Pekko lets 50 replays of a node run at once. */
  @Test
  void startsThatWereGivenUpLeaveOthersTheirTurn() {
    try (TestSystem system = TestSystem.with(journal, dir)) {
      LogUnderTest log = new LogUnderTest(system, TABLE).ready();
      for (int round = 0; round < 100; round++) {
        log.startTwice().ready();
      }
    }
  }

  /** It is in the journal, and the rows before it can still be read. */
  @Test
  void anEventWaitsWhileTheDiskHasNoRoomForItsRows() {
    try (TestSystem system = TestSystem.with(journal, dir)) {
      AtomicInteger applied = new AtomicInteger();
      RowStore store = failing(system.store(), applied::incrementAndGet, 2);
      append(new LogUnderTest(system, TABLE, store).ready(), 3);
      assertThat(system.store().get(TABLE, row(2))).containsExactly(2);
      assertThat(applied).hasValue(4);
    }
  }

  /** Store whose disk is full for one event. */
  private static RowStore failing(RowStore store, IntSupplier applied, int event) {
    return (RowStore)
        Proxy.newProxyInstance(
            RowStore.class.getClassLoader(),
            new Class<?>[] {RowStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("apply") && applied.getAsInt() == event) {
                throw new DiskFullException("for the test", null);
              }
              return method.invoke(store, arguments);
            });
  }

  /** Rows changed by the missing event would be served with old values. */
  @Test
  void aTableIsNotOpenedIfEventsAreMissing() {
    try (TestSystem system = TestSystem.with(journal, dir)) {
      append(new LogUnderTest(system, TABLE).ready(), 3);
    }
    TestSystem.loseUnflushedRows(dir);
    journal.lose(TABLE.persistenceId(), 2);
    try (TestSystem system = TestSystem.with(journal, dir)) {
      Throwable cause = new LogUnderTest(system, TABLE).failure();
      assertThat(Refusals.isDamage(cause)).as("%s", cause).isTrue();
      assertThat(cause).hasStackTraceContaining(JournalCorruptException.class.getSimpleName());
      assertThat(system.store().get(TABLE, row(3))).as("event after the gap").isNull();
    }
  }

  private static void append(LogUnderTest log, int count) {
    for (int i = 1; i <= count; i++) {
      assertThat(log.append(RowChange.put(row(i), new byte[] {(byte) i}))).isEqualTo(i);
    }
  }

  private static byte[] row(int number) {
    return new byte[] {1, (byte) number};
  }
}
