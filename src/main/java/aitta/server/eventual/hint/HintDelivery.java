package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.hint.HintedHandoff.DeliveryReplied;
import aitta.server.support.throttle.Rate;
import aitta.server.support.throttle.RateLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Delivers the hints of one target in batches. The next batch waits until the last is answered or
 * given up, and for the byte rate. Used by {@link HintedHandoff}.
 */
public final class HintDelivery {
  /**
   * Speed of delivery.
   *
   * @param interval between walks over all hints of one target
   * @param rate to one target
   */
  public record Throttling(Duration interval, int batchCount, int batchBytes, Rate rate) {}

  /** A hint on its way. */
  record Sent(HintId id, Siblings siblings) {}

  private static final int REPLY_TIMEOUT_MILLIS = 5_000;
  private static final byte[] START = new byte[0];

  private final NodeId target;
  private final HintSetup setup;
  private final HintRows rows;
  private final RateLimiter limiter;
  private final ActorRef<DeliveryReplied> replyTo;
  private final Map<Long, Sent> open = new HashMap<>();
  private byte[] after = START; // last row of the last batch
  private long sentBytes; // in the last batch
  private long giveUpNanos;
  private boolean refused; // a hint of this walk was refused by a node that was to store it
  private boolean mayDeliver = true; // a new walk may deliver something
  private int turn; // chooses among recipients

  /**
   * @param replyTo receives the responses, and passes them on to {@link #replied(long, boolean)}
   */
  HintDelivery(NodeId target, HintSetup setup, HintRows rows, ActorRef<DeliveryReplied> replyTo) {
    this.target = target;
    this.setup = setup;
    this.rows = rows;
    this.replyTo = replyTo;
    this.limiter = new RateLimiter(setup.throttling().get().rate(), setup.clock().nanos());
  }

  NodeId target() {
    return target;
  }

  boolean isIdle() {
    return open.isEmpty();
  }

  /** Whether the walk has hints left to send. */
  boolean isUnderWay() {
    return after != START;
  }

  /** Whether to go on before the next interval: false after the target refused a whole walk. */
  boolean mayDeliver() {
    return !isIdle() || isUnderWay() || mayDeliver;
  }

  /** Allows a new walk after one that was refused. */
  void tryAgain() {
    mayDeliver = true;
  }

  /**
   * Sends the next batch, unless one is under way or the byte rate forbids it. A new walk follows
   * the last batch.
   *
   * @return nanoseconds to wait for the byte rate; 0 for none
   */
  long advance() {
    long now = setup.clock().nanos();
    if (!open.isEmpty() && now - giveUpNanos < 0) {
      return 0;
    }
    long wait = limiter.waitNanos(now);
    if (wait > 0) {
      return wait;
    }
    giveUp();
    limiter.sent(send(), now);
    giveUpNanos = now + Duration.ofMillis(REPLY_TIMEOUT_MILLIS).toNanos();
    return 0;
  }

  /** Stops waiting for replies. Unanswered hints are sent again in the next walk. */
  void giveUp() {
    refused |= !open.isEmpty() && setup.targets().isLeaving();
    open.keySet().forEach(setup.peers()::close);
    open.clear();
  }

  private long send() {
    if (after == START && refused) {
      refused = false;
      turn++; // the last recipient may be full
    }
    byte[] prefix = HintId.prefix(target);
    byte[] end = Arrays.copyOf(prefix, prefix.length + 1);
    end[prefix.length] = (byte) 0xff; // greater than any first byte of a bucket
    sentBytes = 0;
    mayDeliver &= isUnderWay();
    byte[] last =
        rows.walk(
            after == START ? prefix : HintRows.successor(after),
            end,
            (id, hint, bytes) -> {
              sentBytes += bytes;
              send(id, hint);
              return open.size() < setup.throttling().get().batchCount()
                  && sentBytes < setup.throttling().get().batchBytes();
            });
    after = last == null ? START : last;
    return sentBytes;
  }

  private void send(HintId id, Hint hint) {
    long question =
        setup.peers().open(replyTo, (from, reply) -> new DeliveryReplied(target, reply));
    open.put(question, new Sent(id, hint.siblings()));
    ReplicaSet replicaSet = setup.targets().replicaSetOf(id.key());
    NodeId recipient = recipient(id.key(), replicaSet);
    boolean asHint = belongsTo(replicaSet) && !recipient.equals(target);
    setup
        .peers()
        .ask(
            recipient,
            asHint
                ? new PeerMessage.StoreHint(question, id.key(), Set.of(target), hint.siblings())
                : new PeerMessage.Store(question, id.key(), hint.siblings(), replicaSet.epoch()),
            REPLY_TIMEOUT_MILLIS);
  }

  /**
   * Chooses who gets a hint: its target; a current owner, if the target no longer owns the range;
   * another node that stores the hint, if this node is leaving and the target is unreachable. That
   * is preferably no owner, whose disk may have the version already.
   */
  private NodeId recipient(Key key, ReplicaSet replicaSet) {
    boolean stays = !setup.targets().isLeaving();
    if (belongsTo(replicaSet) && (stays || setup.targets().isReachable(target))) {
      return target;
    }
    List<NodeId> recipients =
        new ArrayList<>(belongsTo(replicaSet) ? setup.targets().hintHoldersOf(key) : List.of());
    recipients.addAll(replicaSet.owners());
    recipients.removeIf(
        recipient -> recipient.equals(target) || recipient.equals(setup.peers().self()));
    recipients.removeIf(recipient -> !setup.targets().isReachable(recipient));
    return recipients.isEmpty()
        ? replicaSet.primary()
        : recipients.get(Math.floorMod(turn, recipients.size()));
  }

  private boolean belongsTo(ReplicaSet replicaSet) {
    return replicaSet.isOwner(target) && setup.targets().isMember(target);
  }

  /**
   * @return the hint that was sent with this question; null if it was given up
   */
  Sent replied(long question, boolean taken) {
    refused |= !taken && setup.targets().isLeaving();
    mayDeliver |= taken;
    setup.peers().close(question);
    return open.remove(question);
  }
}
