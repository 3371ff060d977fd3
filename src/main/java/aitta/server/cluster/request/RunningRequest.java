package aitta.server.cluster.request;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A request in progress, as its {@link Coordinator} sees it: the client, the deadline, an alarm,
 * and the way to other nodes. Confined to the {@link RequestActor} that runs it.
 */
public final class RunningRequest {
  static final long NEVER = Long.MAX_VALUE;

  private final RequestActor actor;
  private final Caller caller;
  private final long deadlineNanos;
  private final Consumer<Outcome> respond;
  private Coordinator coordinator = Coordinator.ENDED;
  private long wakeAtNanos = NEVER;
  private boolean answered;

  RunningRequest(RequestActor actor, Caller caller, long deadlineNanos, Consumer<Outcome> respond) {
    this.actor = actor;
    this.caller = caller;
    this.deadlineNanos = deadlineNanos;
    this.respond = respond;
  }

  public Caller caller() {
    return caller;
  }

  public long deadlineNanos() {
    return deadlineNanos;
  }

  /** Whether the client still waits. */
  public boolean isWanted() {
    return caller.isWaiting().getAsBoolean();
  }

  /** Returns a new id for requests whose responses go to the coordinator. */
  public long open() {
    return actor.open(this);
  }

  /** Drops all further responses with this id, including those already in the mailbox. */
  public void close(long id) {
    actor.close(id);
  }

  /** Sends a request to a node, which may be this one. It expires with this request's deadline. */
  public void send(NodeId to, PeerMessage.Question question) {
    send(to, question, millisUntil(deadlineNanos));
  }

  /** Sends a request that the receiver drops once {@code budgetMillis} have passed. */
  public void send(NodeId to, PeerMessage.Question question, int budgetMillis) {
    actor.send(to, question, budgetMillis);
  }

  /** The {@code replyTo} for requests to actors of this node that have their own response types. */
  public ActorRef<LocalResponse> localReplyTo() {
    return actor.localResponses();
  }

  /** Returns the milliseconds until a time on the monotonic clock; at least 1. */
  public int millisUntil(long nanos) {
    long left = TimeUnit.NANOSECONDS.toMillis(nanos - actor.nanos());
    return (int) Math.max(1, Math.min(left, Integer.MAX_VALUE));
  }

  /** Sets the only alarm of this request, on the monotonic clock. It may be 10 ms late. */
  public void wakeAt(long nanos) {
    wakeAtNanos = nanos;
  }

  /**
   * Responds to the client, unless that has happened. Remaining work may be dropped from now on.
   */
  public void answer(Outcome outcome) {
    if (!answered) {
      answered = true;
      respond.accept(outcome);
    }
  }

  public boolean isAnswered() {
    return answered;
  }

  long wakeAtNanos() {
    return wakeAtNanos;
  }

  /** Whether the alarm is due. Returns true once for each alarm. */
  boolean isDue(long nowNanos) {
    if (wakeAtNanos == NEVER || nowNanos - wakeAtNanos < 0) {
      return false;
    }
    wakeAtNanos = NEVER;
    return true;
  }

  /** Passes an event to the coordinator, and continues with the one that it returns. */
  void advance(UnaryOperator<Coordinator> event) {
    Coordinator next = event.apply(coordinator);
    if (next != coordinator) {
      coordinator.close();
      coordinator = next;
    }
  }

  /** Ends the request, finished or not. */
  void end() {
    advance(any -> Coordinator.ENDED);
  }

  boolean hasEnded() {
    return coordinator == Coordinator.ENDED;
  }
}
