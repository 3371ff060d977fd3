package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RunningRequest;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.WaitingWrite;
import java.util.concurrent.TimeUnit;

/**
 * Coordinates a write that another node forwarded, where its client waits. Once it is known what a
 * version replaces, that node is asked whether to go on, and before that nothing is stored.
 *
 * <p>Otherwise: C forwards x = 1 to A, which stands still for some seconds. The client gives up,
 * and writes x = 2 by way of B. Then A goes on, and replaces 2 with 1.
 */
final class ForwardedWrite extends WriteCoordinator {
  private final CoordinatorActor.Accept origin;
  private final long assignUntil; // then another owner gets the write
  private long id; // of the last question: a repeated answer must not approve the next version
  private AssignedVersion prepared; // waits for the forwarding node; null for none
  private AssignedVersion approved; // approved by that node; null for none

  private ForwardedWrite(
      CoordinatorContext shared,
      CoordinatorActor.Accept origin,
      RoutedWrite task,
      long assignUntil,
      RunningRequest running) {
    super(
        shared,
        task,
        ownReplica(shared, task),
        assignUntil,
        running,
        (latest, refused) -> handBack(origin, refused));
    this.origin = origin;
    this.assignUntil = assignUntil;
  }

  static Coordinator create(
      CoordinatorContext shared,
      CoordinatorActor.Accept origin,
      Route route,
      RunningRequest running) {
    PeerMessage.Forward forward = origin.forward();
    RoutedWrite task = new RoutedWrite(forward.write(), forward.replaced(), route);
    long patience = TimeUnit.MILLISECONDS.toNanos(forward.patienceMillis());
    return new ForwardedWrite(shared, origin, task, origin.deadlineNanos() + patience, running)
        .follow();
  }

  /**
   * Lets the forwarding node continue. It knows the versions that were made here, and has the next
   * coordinator replace them.
   */
  private static Coordinator handBack(
      CoordinatorActor.Accept origin, WaitingWrite.Refused refused) {
    long id = origin.forward().id();
    origin.replyTo().tell(new PeerMessage.Refused(id, refused.reason(), refused.detail()));
    return ENDED;
  }

  private void tell(long replyId, ClientContext made) {
    origin.replyTo().tell(new PeerMessage.Underway(origin.forward().id(), replyId, made));
  }

  @Override
  void isSlow() {
    tell(0, ClientContext.NOTHING);
  }

  /** Has a version prepared. If this node is no owner any more, its replica refuses that. */
  @Override
  void assign(ClientContext replaced) {
    approved = null;
    assignAsOwner(replaced, RangeReplica.Mode.Prepare.INSTANCE);
  }

  /** Asks the forwarding node to approve each new version. */
  @Override
  Coordinator assigned(AssignedVersion version) {
    if (approved != null && approved.dot().equals(version.dot())) {
      return assigned(version, true);
    }
    prepared = version;
    Context made = Context.ofDot(version.dot());
    running.close(id);
    id = running.open();
    tell(id, new ClientContext(made, version.timestamp()));
    return this;
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.Reply reply) {
    if (!(reply instanceof PeerMessage.GoOn)) {
      return super.onResponse(from, reply);
    }
    if (prepared == null) {
      return this;
    }
    approved = prepared;
    prepared = null;
    if (now() - assignUntil >= 0) {
      return refuse(PeerMessage.Reason.LATE);
    }
    if (request.replacesAll() || !isOwner()) {
      return assigned(approved, false);
    }
    // If the key has changed, the replica prepares another version, which is asked for again.
    assignAsOwner(
        ClientContext.of(approved.superseded()), new RangeReplica.Mode.StorePrepared(approved));
    return this;
  }

  @Override
  public void close() {
    running.close(id);
    super.close();
  }
}
