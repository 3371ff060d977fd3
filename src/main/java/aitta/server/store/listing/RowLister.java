package aitta.server.store.listing;

import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.RaftTables;
import aitta.server.support.clock.NodeClock;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Routers;

/**
 * Actor that lists rows of this node's replicas. Reads snapshots of the store, without the
 * replicas' actors; two listings at a time, on the storage dispatcher.
 */
public final class RowLister {
  private static final int AT_ONCE = 2;
  private static final int MAX_WAITING = 256;
  private static final int MAX_ROWS = 10_000;

  /**
   * Requests rows.
   *
   * @param ledAtMillis see {@link RaftTables#at}
   * @param deadlineNanos on the monotonic clock; nobody waits for the reply after it
   * @param reply called once
   */
  public record Answer(
      ListingMessage.ListRows question,
      Map<Integer, Long> ledAtMillis,
      long deadlineNanos,
      Consumer<PeerMessage.Reply> reply) {}

  private RowLister() {}

  /**
   * @param tables table of a range; null if it may not be listed
   * @param logs those with the objects of strong buckets
   */
  public static Behavior<Answer> create(
      RowStore store, NodeClock clock, IntFunction<TableId> tables, RaftTables logs) {
    return Behaviors.setup(
        context -> {
          AtomicInteger waiting = new AtomicInteger();
          Behavior<Answer> worker =
              Behaviors.supervise(
                      Behaviors.receiveMessage(
                          (Answer message) -> {
                            waiting.decrementAndGet();
                            message.reply().accept(answer(store, clock, tables, logs, message));
                            return Behaviors.same();
                          }))
                  .onFailure(SupervisorStrategy.restart());
          var pool =
              context.spawnAnonymous(
                  Routers.pool(AT_ONCE, worker)
                      .withRouteeProps(
                          org.apache.pekko.actor.typed.DispatcherSelector.fromConfig(
                              "aitta.storage-dispatcher")));
          return Behaviors.receiveMessage(
              message -> {
                if (waiting.incrementAndGet() > MAX_WAITING) {
                  waiting.decrementAndGet();
                  message
                      .reply()
                      .accept(refused(message, Reason.OVERLOADED, "too many listings wait"));
                } else {
                  pool.tell(message);
                }
                return Behaviors.same();
              });
        });
  }

  private static PeerMessage.Reply answer(
      RowStore store,
      NodeClock clock,
      IntFunction<TableId> tables,
      RaftTables logs,
      Answer message) {
    if (message.deadlineNanos() - clock.nanos() < 0) {
      return refused(message, Reason.LATE, "a listing");
    }
    try {
      RaftTables timed = logs.at(message.ledAtMillis());
      return RowMerge.answer(store, tables, timed, message.question(), clock.millis(), MAX_ROWS);
    } catch (StorageException e) {
      return refused(message, Reason.DISK, e.getMessage());
    }
  }

  private static PeerMessage.Refused refused(Answer message, Reason reason, String detail) {
    return new PeerMessage.Refused(message.question().id(), reason, detail);
  }
}
