package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.HistoryRound;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RunningRequest;
import java.util.List;

/**
 * Completes a client's abbreviated causal context before a write. An abbreviated context omits some
 * entries to limit its size. This class restores them from the owners' digests, as {@link
 * HistoryRound} directs, and then starts the write.
 *
 * <p>This step never fails the write. If the owners are slow, the write starts with the entries
 * found so far.
 */
final class HistoryCoordinator implements Coordinator {
  /** The history lookup may use at most one quarter of the write's remaining time. */
  private static final int TIMEOUT_DIVISOR = 4;

  private final CoordinatorContext shared;
  private final Request.Write write;
  private final RunningRequest running;
  private final HistoryRound round;
  private final long id;

  private HistoryCoordinator(
      CoordinatorContext shared, Request.Write write, RunningRequest running) {
    this.shared = shared;
    this.write = write;
    this.running = running;
    List<NodeId> owners = shared.routes().of(write.key()).reachableOwners();
    this.round = new HistoryRound(write.seen(), shared.self(), owners);
    this.id = running.open();
  }

  static Coordinator create(
      CoordinatorContext shared, Request.Write write, RunningRequest running) {
    long now = shared.clock().nanos();
    long lookupNanos = (running.deadlineNanos() - now) / TIMEOUT_DIVISOR;
    running.wakeAt(now + Math.min(lookupNanos, shared.fallbackAfter().toNanos()));
    return new HistoryCoordinator(shared, write, running).follow();
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.PeerResponse reply) {
    running.trace().add("history from", from);
    if (reply instanceof EventualMessage.DigestReply found) {
      round.replied(from, found.digest());
    } else {
      round.failed(from);
    }
    return follow();
  }

  @Override
  public Coordinator onWake() {
    return startWrite();
  }

  private Coordinator follow() {

    for (NodeId owner : round.nextTargets()) {
      running.send(owner, new EventualMessage.Fetch(id, write.key(), false));
    }
    return round.isDone() ? startWrite() : this;
  }

  private Coordinator startWrite() {
    close();
    return RoutedWrite.start(
        shared, write.superseding(round.context()), ClientContext.NOTHING, running);
  }

  @Override
  public void close() {
    running.close(id);
  }
}
