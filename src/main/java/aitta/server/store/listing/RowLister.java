package aitta.server.store.listing;

import aitta.server.cluster.engine.LeaderListingSource;
import aitta.server.cluster.engine.ListingSource;
import aitta.server.cluster.peer.message.ListingMessage.ListRows;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.concurrent.Supervision;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.Routers;

/**
 * The actor that serves listing requests for the rows stored on this node. A small pool of workers
 * reads the rows from disk, and a bounded number of requests may queue for the workers.
 */
public final class RowLister extends AbstractBehavior<RowLister.Command> {
  private static final int WORKERS = 2;
  private static final int MAX_WAITING = 256;
  private static final int MAX_ROWS = 10_000;

  public sealed interface Command {}

  /**
   * Requests local rows for a listing.
   *
   * @param deadlineNanos the time on the monotonic clock after which the sender no longer waits
   */
  public record ReadRows(
      ListRows request, long deadlineNanos, ActorRef<PeerMessage.PeerResponse> replyTo)
      implements Command {}

  /**
   * A request that is ready for a worker.
   *
   * @param ranges the requested ranges that this node may list
   * @param unused the requested ranges that have never had a Raft log on this node
   * @param logMillis the Raft log time of each range that this node leads; see {@link
   *     LeaderListingSource#rowsAt}
   */
  private record Job(
      ReadRows read, List<Integer> ranges, List<Integer> unused, Map<Integer, Long> logMillis)
      implements Command {}

  private enum JobDone implements Command {
    INSTANCE
  }

  private final NodeClock clock;
  private final ListingSource eventual;
  private final LeaderListingSource strong;
  private final ActorRef<Job> workers;
  private int jobs;

  public static Behavior<Command> create(
      NodeClock clock, ListingSource eventual, LeaderListingSource strong) {
    return Behaviors.setup(context -> new RowLister(context, clock, eventual, strong));
  }

  private RowLister(
      ActorContext<Command> context,
      NodeClock clock,
      ListingSource eventual,
      LeaderListingSource strong) {
    super(context);
    this.clock = clock;
    this.eventual = eventual;
    this.strong = strong;
    this.workers =
        context.spawnAnonymous(
            Routers.pool(WORKERS, worker(context.getSelf())).withRouteeProps(Supervision.STORAGE));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(ReadRows.class, this::onReadRows)
        .onMessage(Job.class, this::onJob)
        .onMessageEquals(JobDone.INSTANCE, this::onJobDone)
        .build();
  }

  private Behavior<Command> onReadRows(ReadRows read) {
    List<Integer> ranges = read.request().ranges();
    if (!read.request().ledOnly()) {
      return onJob(new Job(read, ranges, List.of(), Map.of()));
    }
    // Skip the ranges that have never had a Raft log. Otherwise, listing a new bucket would start a
    // log and wait for an election in every range.
    List<Integer> unused = ranges.stream().filter(strong::isUnused).toList();
    getContext()
        .pipeToSelf(
            strong.confirmLeadership(without(ranges, unused), read.deadlineNanos()),
            (confirmed, failure) -> {
              Map<Integer, Long> led = failure == null ? confirmed : Map.of();
              return new Job(read, ranges.stream().filter(led::containsKey).toList(), unused, led);
            });
    return this;
  }

  private Behavior<Command> onJob(Job job) {
    if (jobs >= WORKERS + MAX_WAITING) {
      String why = "too many listing requests are queued on this node";
      job.read().replyTo().tell(job.read().request().refusal(Reason.OVERLOADED, why));
    } else {
      jobs++;
      workers.tell(job);
    }
    return this;
  }

  private Behavior<Command> onJobDone() {
    jobs--;
    return this;
  }

  private Behavior<Job> worker(ActorRef<Command> parent) {
    Behavior<Job> worker =
        Behaviors.receiveMessage(job -> {
          try {
            job.read().replyTo().tell(list(job));
          } finally {
            parent.tell(JobDone.INSTANCE);
          }
          return Behaviors.same();
        });
    return Behaviors.supervise(worker).onFailure(SupervisorStrategy.restart());
  }

  /** Runs on a worker's thread, so it may use only the immutable fields of this actor. */
  private PeerMessage.PeerResponse list(Job job) {
    ListRows request = job.read().request();
    if (job.read().deadlineNanos() - clock.nanos() < 0) {
      return request.refusal(Reason.LATE, "the listing request expired before it could run");
    }
    try {
      return RowMerge.list(
              eventual, strong.rowsAt(job.logMillis()), request.of(job.ranges()), MAX_ROWS)
          .without(without(request.ranges(), job.ranges()), job.unused());
    } catch (StorageException e) {
      return request.refusal(Reason.DISK, String.valueOf(e.getMessage()));
    }
  }

  private static List<Integer> without(List<Integer> ranges, List<Integer> others) {
    return ranges.stream().filter(range -> !others.contains(range)).toList();
  }
}
