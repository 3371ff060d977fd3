package aitta.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * Drives a minimal event-sourced actor with a table. The actor stores its n-th event as the value
 * of row n.
 */
final class RowWriter {
  private static final String READY = "ready";

  private final TestProbe<Object> reports;
  private final ActorRef<byte[]> actor;

  RowWriter(TestSystem system, TableId table, RowStore store) {
    reports = system.kit().createTestProbe();
    actor =
        system.spawn(
            EventSourcedTable.supervise(
                Behaviors.<byte[]>setup(context -> new Actor(context, table, store))));
  }

  RowWriter(TestSystem system, TableId table) {
    this(system, table, system.store());
  }

  static byte[] row(int number) {
    return new byte[] {1, (byte) number};
  }

  RowWriter awaitReady() {
    reports.expectMessage(READY);
    return this;
  }

  Throwable awaitFailure() {
    return reports.expectMessageClass(Throwable.class);
  }

  void send(byte[] value) {
    actor.tell(value);
  }

  /** Waits for the actor's next commit, and checks that the table then has {@code count} rows. */
  void awaitRows(int count) {
    assertThat(reports.receiveMessage()).isEqualTo(count);
  }

  private final class Actor extends EventSourcedBehavior<byte[], byte[], Integer> {
    private final ActorContext<byte[]> context;
    private final EventSourcedTable<Integer> rows;

    Actor(ActorContext<byte[]> context, TableId table, RowStore store) {
      super(PersistenceId.ofUniqueId(table.persistenceId()), EventSourcedTable.RESTART);
      this.context = context;
      this.rows = new EventSourcedTable<>(table, store, count -> new byte[] {count.byteValue()});
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public String snapshotPluginId() {
      return EventSourcedTable.SNAPSHOT_PLUGIN;
    }

    @Override
    public SnapshotAdapter<Integer> snapshotAdapter() {
      return rows.snapshotAdapter(note -> (int) note[0], 0);
    }

    @Override
    public CommandHandler<byte[], byte[], Integer> commandHandler() {
      return (before, value) -> Effect().persist(value).thenRun(this::commit);
    }

    private void commit(Integer count) {
      rows.commit(count);
      reports.ref().tell(count);
    }

    @Override
    public EventHandler<Integer, byte[]> eventHandler() {
      return rows.wrap(
          (count, value) -> {
            rows.stage(RowChange.put(row(count + 1), value));
            return count + 1;
          },
          () -> lastSequenceNumber(context),
          event -> {});
    }

    @Override
    public SignalHandler<Integer> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(
              RecoveryCompleted.instance(),
              count -> {
                rows.finishReplay(lastSequenceNumber(context));
                reports.ref().tell(READY);
              })
          .onSignal(
              RecoveryFailed.class,
              (count, failed) -> {
                rows.reset();
                reports.ref().tell(failed.getFailure());
              })
          .build();
    }
  }
}
