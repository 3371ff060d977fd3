package aitta.server.eventual.coordinator;

import aitta.core.model.Invariant;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RequestActor;
import aitta.server.cluster.request.RunningRequest;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Coordinates reads and writes of eventual buckets. The actor fans each request out to the replicas
 * of its key, and responds once the read quorum (r) or write quorum (w) is reached. Dynamo, SOSP
 * 2007, section 4.5.
 *
 * <p>A node has a small pool of these actors, and each actor runs many requests concurrently.
 * {@link ReadCoordinator} handles a read, and {@link WriteCoordinator} handles a write. In addition
 * to the commands of a {@link RequestActor}, this actor accepts writes that other nodes have
 * forwarded.
 */
public final class CoordinatorActor extends RequestActor {
  /**
   * Coordinates a write that another node has forwarded to this owner.
   *
   * @param replyTo receives progress reports, and then the outcome or a refusal
   */
  public record Accept(
      EventualMessage.Forward forward,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replyTo)
      implements Command {}

  private final CoordinatorContext shared;

  private CoordinatorActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Setup setup,
      CoordinatorContext shared) {
    super(context, timers, setup);
    context.setLoggerName(CoordinatorActor.class);
    this.shared = shared;
  }

  public static Behavior<Command> create(Setup setup, CoordinatorContext shared) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new CoordinatorActor(context, timers, setup, shared)));
  }

  @Override
  protected Coordinator begin(Request request, RunningRequest running) {
    running.trace().beginExecuting();
    if (request.needsStrongBucket()) {
      running.answer(new Outcome.StrongBucketRequired(request.key().bucket()));
      return Coordinator.ENDED;
    }
    if (request instanceof Request.Read read) {
      return ReadCoordinator.create(shared, read, running);
    }
    if (!(request instanceof Request.Write write)) {
      throw Invariant.unexpectedType(Request.class, request);
    }
    return write.seen().abbreviated()
        ? HistoryCoordinator.create(shared, write, running)
        : RoutedWrite.start(shared, write, ClientContext.NOTHING, running);
  }

  @Override
  protected ReceiveBuilder<Command> addHandlers(ReceiveBuilder<Command> builder) {
    return builder.onMessage(Accept.class, this::onAccept);
  }

  private Behavior<Command> onAccept(Accept message) {
    EventualMessage.Forward forward = message.forward();
    Route route = shared.routes().of(forward.write().key());
    if (shared.clock().nanos() - message.deadlineNanos() >= 0) {
      return refuse(message, PeerMessage.Reason.LATE);
    }
    if (!route.isOwner(shared.self())) {
      return refuse(message, PeerMessage.Reason.NOT_OWNER);
    }
    boolean isAdmitted =
        startForwarded(
            forward.write().timeout(),
            outcome -> message.replyTo().tell(new PeerMessage.Forwarded(forward.id(), outcome)),
            running -> ForwardedWrite.create(shared, message, route, running));
    return isAdmitted ? this : refuse(message, PeerMessage.Reason.OVERLOADED);
  }

  private Behavior<Command> refuse(Accept message, PeerMessage.Reason reason) {
    message.replyTo().tell(message.forward().refusal(reason, "node " + shared.self()));
    return this;
  }
}
