package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.OpenRequests;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.eventual.hint.HintedHandoff.DeliveryReplied;
import aitta.server.support.throttle.Rate;
import aitta.server.support.throttle.RateLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the hints for one target node in batches, on behalf of {@link HintedHandoff}. The next
 * batch is sent once the previous one has been answered or has timed out, and the rate limit allows
 * it. A <em>pass</em> sends each of the target's hints once.
 */
public final class HintDelivery {
  /**
   * Limits the speed of hint delivery.
   *
   * @param interval the time between passes over all hints of one target
   * @param rate the maximum bytes per second sent to one target
   */
  public record Throttling(Duration interval, int batchCount, int batchBytes, Rate rate) {}

  /** A hint that has been sent and is awaiting a response. */
  record Sent(HintId id, Siblings siblings) {}

  private static final int REPLY_TIMEOUT_MILLIS = 5_000;
  private static final byte[] START = new byte[0];

  private final NodeId target;
  private final HintSetup setup;
  private final HintRows rows;
  private final RateLimiter limiter;
  private final ActorRef<DeliveryReplied> replyTo;
  private final OpenRequests<Sent> open;
  private byte[] after = START; // The name of the last row that the previous batch sent.
  private long sentBytes; // The size of the most recent batch.
  private long deadlineNanos;
  private boolean refused; // A node declined to take over a hint during this pass.
  // False if the last pass over the hints delivered none of them.
  private boolean mayDeliver = true;
  // Rotates through the nodes that can receive hints in place of the target.
  private int recipientIndex;

  /**
   * Creates the delivery state for one target.
   *
   * @param replyTo receives the responses and must pass them to {@link #replied(long, boolean)}
   */
  HintDelivery(NodeId target, HintSetup setup, HintRows rows, ActorRef<DeliveryReplied> replyTo) {
    this.target = target;
    this.setup = setup;
    this.open = new OpenRequests<>(setup.peers());
    this.rows = rows;
    this.replyTo = replyTo;
    this.limiter = new RateLimiter(setup.throttling().get().rate(), setup.clock().nanos());
  }

  NodeId target() {
    return target;
  }

  boolean isIdle() {
    return open.byId().isEmpty();
  }

  /** Returns whether a pass over the target's hints is in progress and has hints left to send. */
  boolean isUnderWay() {
    return after != START;
  }

  /**
   * Returns whether delivery should continue before the next interval. The result is false after
   * the target has refused every hint of a pass.
   */
  boolean mayDeliver() {
    return !isIdle() || isUnderWay() || mayDeliver;
  }

  /** Allows another delivery pass, even if the target refused all hints in the last one. */
  void tryAgain() {
    mayDeliver = true;
  }

  /**
   * Sends the next batch, unless the previous one is still outstanding or the rate limit forbids
   * it. After the last batch, the next call starts again with the first hint.
   *
   * @return the nanoseconds to wait for the rate limiter, or 0 if it imposes no wait
   */
  long advance() {
    long now = setup.clock().nanos();
    if (!open.byId().isEmpty() && now - deadlineNanos < 0) {
      return 0;
    }
    long wait = limiter.waitNanos(now);
    if (wait > 0) {
      return wait;
    }
    giveUp();
    limiter.sent(send(), now);
    deadlineNanos = now + Duration.ofMillis(REPLY_TIMEOUT_MILLIS).toNanos();
    return 0;
  }

  /** Abandons the outstanding requests. Their hints are sent again in the next pass. */
  void giveUp() {
    refused |= !open.byId().isEmpty() && setup.targets().isLeaving();
    open.closeAll();
  }

  private long send() {
    if (after == START && refused) {
      refused = false;
      recipientIndex++; // Try another node, because the previous recipient may be full.
    }
    byte[] prefix = HintId.prefix(target);
    byte[] end = Arrays.copyOf(prefix, prefix.length + 1);
    // No bucket name starts with 0xff, so this name sorts after all rows of the target.
    end[prefix.length] = (byte) 0xff;
    sentBytes = 0;
    mayDeliver &= isUnderWay();
    byte[] last =
        rows.scan(
            after == START ? prefix : HintRows.successor(after),
            end,
            (id, hint, bytes) -> {
              sentBytes += bytes;
              send(id, hint);
              return open.byId().size() < setup.throttling().get().batchCount()
                  && sentBytes < setup.throttling().get().batchBytes();
            });
    after = last == null ? START : last;
    return sentBytes;
  }

  private void send(HintId id, Hint hint) {
    Sent sent = new Sent(id, hint.siblings());
    long requestId = open.add(sent, replyTo, (from, reply) -> new DeliveryReplied(target, reply));
    ReplicaSet replicaSet = setup.targets().replicaSetOf(id.key());
    NodeId recipient = recipient(id.key(), replicaSet);
    boolean asHint = belongsTo(replicaSet) && !recipient.equals(target);
    setup
        .peers()
        .ask(
            recipient,
            asHint
                ? new EventualMessage.StoreHint(
                    requestId, id.key(), Set.of(target), hint.siblings())
                : new EventualMessage.Store(
                    requestId, id.key(), hint.siblings(), replicaSet.epoch()),
            REPLY_TIMEOUT_MILLIS);
  }

  /**
   * Chooses the node to which a hint is sent. Normally, the recipient is the hint's target. If the
   * target no longer owns the range, the recipient is a current owner. If this node is leaving and
   * the target is unreachable, another node takes over the hint. A non-owner is preferred then,
   * because an owner's disk may already hold the same version.
   */
  private NodeId recipient(Key key, ReplicaSet replicaSet) {
    boolean stays = !setup.targets().isLeaving();
    if (belongsTo(replicaSet) && (stays || setup.targets().isReachable(target))) {
      return target;
    }
    List<NodeId> recipients =
        new ArrayList<>(belongsTo(replicaSet) ? setup.targets().fallbackNodesOf(key) : List.of());
    recipients.addAll(replicaSet.owners());
    recipients.removeIf(
        recipient -> recipient.equals(target) || recipient.equals(setup.peers().self()));
    recipients.removeIf(recipient -> !setup.targets().isReachable(recipient));
    return recipients.isEmpty()
        ? replicaSet.primary()
        : recipients.get(Math.floorMod(recipientIndex, recipients.size()));
  }

  private boolean belongsTo(ReplicaSet replicaSet) {
    return replicaSet.isOwner(target) && setup.targets().isMember(target);
  }

  /**
   * Records the response to a delivery request. Returns the hint that the request carried, or null
   * if the request was abandoned.
   */
  @Nullable Sent replied(long requestId, boolean isAccepted) {
    refused |= !isAccepted && setup.targets().isLeaving();
    mayDeliver |= isAccepted;
    return open.close(requestId);
  }
}
