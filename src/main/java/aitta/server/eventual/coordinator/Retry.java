package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.Request;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RunningRequest;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Restarts a request after a short pause, because the replica set of its range was changing, or
 * reads had no memory left. Nothing was done for it yet.
 */
final class Retry implements Coordinator {
  /** Usual time until a new replica set is decided and known. */
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final Supplier<Coordinator> next;

  private Retry(Supplier<Coordinator> next) {
    this.next = next;
  }

  /**
   * @param next creates the coordinator after the pause, for the owners at that time
   */
  static Coordinator create(
      CoordinatorContext shared, RunningRequest running, Supplier<Coordinator> next) {
    running.wakeAt(at(shared));
    return new Retry(next);
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.Reply reply) {
    return this;
  }

  @Override
  public Coordinator onWake() {
    return next.get();
  }

  @Override
  public void close() {}

  /** Time of the next attempt, on the monotonic clock. */
  static long at(CoordinatorContext shared) {
    return shared.clock().nanos() + PAUSE.toNanos();
  }

  /** Whether there is time for another attempt. */
  static boolean isTime(CoordinatorContext shared, long deadlineNanos) {
    return at(shared) - deadlineNanos < 0;
  }

  /**
   * Whether a sloppy request must stop waiting for a change of owners. The decision usually takes
   * milliseconds, but a partition can delay it indefinitely. So a sealed owner gets as much time as
   * a silent one.
   */
  static boolean hasWaitedEnough(
      CoordinatorContext shared, Request request, RunningRequest running) {
    boolean isStrict =
        request instanceof Request.Write write ? write.strict() : ((Request.Read) request).strict();
    long timeout = request.timeout().toNanos();
    long waited = shared.clock().nanos() - (running.deadlineNanos() - timeout);
    return !isStrict && waited >= Math.min(shared.fallbackAfter().toNanos(), timeout / 2);
  }

  /** Whether an owner refused because it does not know yet how a change of owners was decided. */
  static boolean awaitsDecision(PeerMessage.Reply reply) {
    return reply instanceof PeerMessage.Refused refused && isReplicaSetChanging(refused.reason());
  }

  /** Whether such an owner has a replica, which answers reads that name no epoch. */
  static boolean hasReplica(PeerMessage.Reply refusal) {
    return ((PeerMessage.Refused) refusal).reason() != PeerMessage.Reason.NOT_OWNER;
  }

  /**
   * Whether a replica refused because of a changing replica set. Learns the newer one from the
   * reply.
   */
  static boolean isReplicaSetChanging(CoordinatorContext shared, PeerMessage.Reply reply) {
    if (reply instanceof OwnerMessage.ReplicaSetIs is) {
      shared.routes().learn(is.replicaSet());
      return true;
    }
    return awaitsDecision(reply);
  }

  static boolean isReplicaSetChanging(PeerMessage.Reason reason) {
    return reason == PeerMessage.Reason.SEALED
        || reason == PeerMessage.Reason.UNAWARE
        || reason == PeerMessage.Reason.NOT_OWNER;
  }
}
