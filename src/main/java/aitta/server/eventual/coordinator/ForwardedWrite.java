package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RunningRequest;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.VersionRequester;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates a write that a non-owner has forwarded to this owner. Once it is known which versions
 * the write supersedes, this node asks the forwarding node to confirm that the deadline has not
 * passed. Nothing is stored before that confirmation.
 *
 * <p>The confirmation prevents late writes. Suppose that C forwards x = 1 to A, and A pauses for
 * several seconds. The client times out and writes x = 2 through B. Without the confirmation, A
 * would resume and overwrite 2 with 1.
 */
final class ForwardedWrite extends WriteCoordinator {
  private final CoordinatorActor.Accept origin;
  // The monotonic time after which the forwarding node gives up on this node and tries another
  // owner.
  private final long assignUntil;

  /**
   * The id of the latest request that asks the forwarding node to approve a version. Each request
   * gets a new id, so that a duplicated approval message cannot approve a later version.
   */
  private long id;

  // The version that is waiting for the forwarding node's approval, or null.
  private @Nullable AssignedVersion prepared;
  private @Nullable AssignedVersion
      approved; // The version that the forwarding node has approved, or null.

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
    EventualMessage.Forward forward = origin.forward();
    RoutedWrite task = new RoutedWrite(forward.write(), forward.replaced(), route);
    long workTimeout = TimeUnit.MILLISECONDS.toNanos(forward.extraWaitMillis());
    return new ForwardedWrite(shared, origin, task, origin.deadlineNanos() + workTimeout, running)
        .executeSteps();
  }

  /**
   * Sends a refusal to the node that forwarded this write, which then forwards the write to another
   * owner.
   *
   * <p>This node may already have stored a version for the write, but that version does not become
   * a duplicate. The forwarding node had to approve the version first, so it knows the version's id
   * and instructs the next owner to overwrite it.
   */
  private static Coordinator handBack(
      CoordinatorActor.Accept origin, VersionRequester.Refused refused) {
    long id = origin.forward().id();
    origin.replyTo().tell(new PeerMessage.Refused(id, refused.reason(), refused.detail()));
    return ENDED;
  }

  private void tell(long replyId, ClientContext made) {
    origin.replyTo().tell(new PeerMessage.InProgress(origin.forward().id(), replyId, made));
  }

  @Override
  void onSlowResponses() {
    tell(0, ClientContext.NOTHING);
  }

  /**
   * Asks the local replica to prepare a version without storing it. The replica refuses if this
   * node is no longer an owner.
   */
  @Override
  void assign(ClientContext replaced) {
    approved = null;
    assignAsOwner(replaced, RangeReplica.Mode.Prepare.INSTANCE);
  }

  /**
   * Asks the forwarding node to approve a newly assigned version, which confirms that the deadline
   * has not passed. A version that is already approved is replicated instead.
   */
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
  public Coordinator onResponse(NodeId from, PeerMessage.PeerResponse reply) {
    if (!(reply instanceof PeerMessage.Proceed)) {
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
    // If the key has changed in the meantime, the replica prepares another version, which needs its
    // own approval.
    assignAsOwner(
        new ClientContext(approved.superseded(), approved.timestamp()),
        new RangeReplica.Mode.StorePrepared(approved));
    return this;
  }

  @Override
  public void close() {
    running.close(id);
    super.close();
  }
}
