package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.RowLog;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Event log with an owner that a test controls. */
public final class LogUnderTest implements RowLog.Owner {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final RowsChanged START = new RowsChanged(List.of(), new byte[0]);
  private static final RowsChanged START_TWICE = new RowsChanged(List.of(), new byte[0]);

  private final BlockingQueue<Object> told = new LinkedBlockingQueue<>();
  private volatile Runnable restart;
  private final ActorRef<RowsChanged> actor;

  public LogUnderTest(TestSystem system, TableId table) {
    this(system, table, system.store());
  }

  public LogUnderTest(TestSystem system, TableId table, RowStore store) {
    actor =
        system.spawn(
            RowLog.of(
                RowsChanged.class,
                store,
                (context, timers, log) -> {
                  log.start(table, this);
                  restart = () -> log.start(table, this);
                  return Behaviors.receiveMessage(
                      event -> {
                        if (event == START_TWICE) {
                          context.getSelf().tell(START); // it comes before the permit to replay
                        }
                        if (event == START_TWICE || event == START) {
                          restart.run();
                        } else {
                          log.append(event);
                        }
                        return Behaviors.same();
                      });
                }));
  }

  @Override
  public void onReady(TableMark mark) {
    told.add(mark);
  }

  @Override
  public void onWritten(long seqNr) {
    told.add(seqNr);
  }

  /** Starts the log again at once. */
  @Override
  public void onLogFailed(Throwable why) {
    told.add(why);
    restart.run();
  }

  /** Starts the log, and once more before it has begun to replay. */
  public LogUnderTest startTwice() {
    actor.tell(START_TWICE);
    return this;
  }

  /** Waits until the log is ready. */
  public LogUnderTest ready() {
    next(TableMark.class);
    return this;
  }

  /** Waits until the log has failed. */
  public Throwable failure() {
    return next(Throwable.class);
  }

  /**
   * Appends an event and waits until it is durable.
   *
   * @return the event's sequence number
   */
  public long append(RowChange change) {
    return append(new RowsChanged(List.of(change), new byte[] {9}));
  }

  long append(RowsChanged event) {
    actor.tell(event);
    return next(Long.class);
  }

  private <T> T next(Class<T> type) {
    try {
      Object next = told.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      assertThat(next).as("report of the log").isInstanceOf(type);
      return type.cast(next);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
