package aitta.server.eventual.coordinator;

import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.server.cluster.peer.message.PeerMessage;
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
  private final Coordinators.Accept from;
  private final long assignUntil; // then another owner gets the write
  private long id; // of the last question: a repeated answer must not approve the next version
  private AssignedVersion prepared; // waits for the forwarding node; null for none
  private AssignedVersion approved; // approved by that node; null for none

  private ForwardedWrite(
      CoordinatorContext shared,
      Coordinators.Accept from,
      RoutedWrite task,
      long assignUntil,
      RunningRequest running) {
    super(
        shared,
        task,
        ownReplica(shared, task),
        assignUntil,
        running,
        refused -> refuse(from, refused));
    this.from = from;
    this.assignUntil = assignUntil;
  }

  static Coordinator create(
      CoordinatorContext shared, Coordinators.Accept from, Route route, RunningRequest running) {
    PeerMessage.Forward forward = from.forward();
    RoutedWrite task = new RoutedWrite(forward.write(), forward.replaced(), route);
    long patience = TimeUnit.MILLISECONDS.toNanos(forward.patienceMillis());
    return new ForwardedWrite(shared, from, task, from.deadlineNanos() + patience, running)
        .follow();
  }

  private static Coordinator refuse(Coordinators.Accept from, WaitingWrite.Refused refused) {
    long id = from.forward().id();
    from.replyTo().tell(new PeerMessage.Refused(id, refused.reason(), refused.detail()));
    return ENDED;
  }

  private void tell(long replyId, ClientContext made) {
    from.replyTo().tell(new PeerMessage.Underway(from.forward().id(), replyId, made));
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
    shared.peers().close(id);
    id = running.open(shared);
    tell(id, new ClientContext(made, version.timestamp()));
    return this;
  }

  /**
   * A node that is no owner any more hands the write back: the forwarding node knows the versions
   * made here, and the next owner's version replaces them.
   */
  @Override
  boolean mayHandBack(WaitingWrite.Refused refused) {
    return refused.reason() == PeerMessage.Reason.NOT_OWNER;
  }

  @Override
  public Coordinator onReplied(Replied message) {
    if (!(message.reply() instanceof PeerMessage.GoOn)) {
      return super.onReplied(message);
    }
    if (prepared == null || message.reply().id() != id) {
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
    shared.peers().close(id);
    super.close();
  }
}
