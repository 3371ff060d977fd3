package aitta.server.eventual.coordinator;

import aitta.core.quorum.Outcome;
import aitta.server.cluster.request.Caller;
import aitta.server.eventual.coordinator.Coordinator.Event;
import aitta.server.eventual.replica.WaitingWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Request in progress: its client and deadline, its coordinator, and when to wake that. One actor
 * polls all of its requests: an actor for each took a sixth of the CPU time of a read, and a timer
 * for each would cost about as much as the polling.
 *
 * <p>For the thread of that actor, except {@link #tell} and {@link #isWanted}.
 */
public final class RunningRequest {
  static final long NEVER = Long.MAX_VALUE;

  private final Caller caller;
  private final long deadlineNanos;
  private final Consumer<Outcome> done;
  private final BiConsumer<RunningRequest, Event> mailbox;
  private final Function<RunningRequest, Long> versionIds;
  private final ActorRef<WaitingWrite.Response> assignments;
  final List<Long> ids = new ArrayList<>(1);
  private Coordinator coordinator = Coordinator.ENDED;
  private long wakeAtNanos = NEVER;
  private boolean answered;

  /**
   * @param done takes the outcome, once
   * @param mailbox passes an event to the actor that runs the request, from any thread
   */
  RunningRequest(
      Caller caller,
      long deadlineNanos,
      Consumer<Outcome> done,
      BiConsumer<RunningRequest, Event> mailbox,
      Function<RunningRequest, Long> versionIds,
      ActorRef<WaitingWrite.Response> assignments) {
    this.versionIds = versionIds;
    this.assignments = assignments;
    this.caller = caller;
    this.deadlineNanos = deadlineNanos;
    this.done = done;
    this.mailbox = mailbox;
  }

  public Caller caller() {
    return caller;
  }

  public long deadlineNanos() {
    return deadlineNanos;
  }

  /** Whether the client still waits. */
  boolean isWanted() {
    return caller.isWaiting().getAsBoolean();
  }

  /** Passes an event to the coordinator, asynchronously. Safe for use by many threads. */
  void tell(Event event) {
    mailbox.accept(this, event);
  }

  /** Opens an id for questions whose replies go to the coordinator. */
  public long open(CoordinatorContext shared) {
    return shared.peers().open((from, reply) -> tell(new Coordinator.Replied(from, reply)));
  }

  /** Returns the return address for a request that assigns a version before {@code untilNanos}. */
  WaitingWrite awaitVersion(long untilNanos) {
    long id = versionIds.apply(this);
    ids.add(id);
    return new WaitingWrite(id, untilNanos, caller, assignments);
  }

  public void wakeAt(long nanos) {
    wakeAtNanos = nanos;
  }

  /** When to wake the coordinator, on the monotonic clock; {@link #NEVER} before it says so. */
  long wakeAtNanos() {
    return wakeAtNanos;
  }

  /** Whether the wake-up time has come; true once. */
  boolean isDue(long nowNanos) {
    if (wakeAtNanos == NEVER || nowNanos - wakeAtNanos < 0) {
      return false;
    }
    wakeAtNanos = NEVER;
    return true;
  }

  /** Continues the request with {@code next}. */
  void become(Coordinator next) {
    if (next != coordinator) {
      coordinator.close();
      coordinator = next;
    }
  }

  /** Answers the client, unless it has its answer. What is left to do then may be dropped. */
  public void answer(Outcome outcome) {
    if (!answered) {
      answered = true;
      done.accept(outcome);
    }
  }

  boolean isAnswered() {
    return answered;
  }

  void on(Event event) {
    become(coordinator.on(event));
  }

  /** Ends the request, finished or not. */
  void end() {
    become(Coordinator.ENDED);
  }

  boolean hasEnded() {
    return coordinator == Coordinator.ENDED;
  }
}
