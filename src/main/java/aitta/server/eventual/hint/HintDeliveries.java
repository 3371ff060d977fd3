package aitta.server.eventual.hint;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.server.eventual.hint.HintedHandoff.DeliveryReplied;
import aitta.server.persistence.state.table.StorageException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;

/**
 * A {@link HintDelivery} for each target that has hints. A <em>walk</em> is one pass over all hints
 * of a target, batch by batch. Used by {@link HintedHandoff}.
 */
final class HintDeliveries {
  private final HintSetup setup;
  private final HintRows rows;
  private final Logger log;
  private final ActorRef<DeliveryReplied> replyTo;
  private final BiConsumer<NodeId, Duration> later;
  private final Map<NodeId, HintDelivery> deliveries = new HashMap<>();
  private final Set<NodeId> departed = new HashSet<>(); // reported targets that are no members

  /**
   * @param replyTo receives the targets' responses
   * @param later schedules {@link #resume} for a target after a delay
   */
  HintDeliveries(
      HintSetup setup,
      HintRows rows,
      Logger log,
      ActorRef<DeliveryReplied> replyTo,
      BiConsumer<NodeId, Duration> later) {
    this.setup = setup;
    this.rows = rows;
    this.log = log;
    this.replyTo = replyTo;
    this.later = later;
  }

  /** Begins a walk for each reachable target. To be called at each delivery interval. */
  void tick(Map<NodeId, Long> counts) {
    counts.forEach(
        (target, count) -> {
          if (setup.targets().isMember(target)) {
            departed.remove(target);
          } else {
            reportDeparted(target, count);
          }
        });
    deliveries.values().forEach(HintDelivery::tryAgain);
    startWalks(counts.keySet());
    deliveries
        .entrySet()
        .removeIf(
            entry -> {
              boolean hasNone = !counts.containsKey(entry.getKey());
              if (hasNone) {
                entry.getValue().giveUp(); // a hint that was sent twice may still wait for a reply
              }
              return hasNone;
            });
  }

  /**
   * Begins walks for targets that are back or took hints in their last walk, and continues where a
   * batch had no reply. To be called more often than {@link #tick}.
   */
  void startWalks(Set<NodeId> targets) {
    for (NodeId target : targets) {
      HintDelivery delivery = deliveries.computeIfAbsent(target, this::delivery);
      if (!canSendTo(target)) {
        delivery.tryAgain();
      } else if (delivery.mayDeliver()) {
        advance(delivery);
      }
    }
  }

  private HintDelivery delivery(NodeId target) {
    return new HintDelivery(target, setup, rows, replyTo);
  }

  /**
   * Whether hints can go out: to a reachable target, to the current owners if the target has left
   * the ring, or to another node if this one is leaving.
   */
  private boolean canSendTo(NodeId target) {
    return setup.targets().isReachable(target)
        || !setup.targets().isMember(target)
        || setup.targets().isLeaving();
  }

  private void reportDeparted(NodeId target, long count) {
    if (departed.add(target)) {
      log.info(
          "{} hints are for {}, which has left the ring; they go to the current owners",
          count,
          target);
    }
  }

  private void advance(HintDelivery delivery) {
    try {
      long waitNanos = delivery.advance();
      if (waitNanos > 0) {
        later.accept(delivery.target(), Duration.ofNanos(waitNanos));
      }
    } catch (StorageException | MalformedException e) {
      log.error("hints for {}: {}", delivery.target(), e.getMessage());
    }
  }

  /**
   * @return the hint that was sent with this question; null if it was given up
   */
  HintDelivery.Sent replied(NodeId target, long question, boolean taken) {
    HintDelivery delivery = deliveries.get(target);
    return delivery == null ? null : delivery.replied(question, taken);
  }

  /**
   * Continues the walk of a target. A new walk waits for {@link #startWalks}, as delivered hints
   * are still being deleted.
   */
  void resume(NodeId target) {
    HintDelivery delivery = deliveries.get(target);
    boolean more = delivery != null && delivery.isIdle() && delivery.isUnderWay();
    if (more && canSendTo(target)) {
      advance(delivery);
    }
  }

  void giveUp() {
    deliveries.values().forEach(HintDelivery::giveUp);
  }
}
