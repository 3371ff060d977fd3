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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages one {@link HintDelivery} for each target node that has hints, on behalf of {@link
 * HintedHandoff}. A <em>pass</em> sends all hints of a target once, batch by batch.
 */
final class HintDeliveries {
  private final HintSetup setup;
  private final HintRows rows;
  private final Logger log;
  private final ActorRef<DeliveryReplied> replyTo;
  private final BiConsumer<NodeId, Duration> scheduleResume;
  private final Map<NodeId, HintDelivery> deliveries = new HashMap<>();
  // The former members whose departure has already been logged.
  private final Set<NodeId> departed = new HashSet<>();

  /**
   * Creates the manager, with no deliveries in progress.
   *
   * @param replyTo receives the targets' responses
   * @param scheduleResume schedules a call of {@link #resume} for a target after a delay
   */
  HintDeliveries(
      HintSetup setup,
      HintRows rows,
      Logger log,
      ActorRef<DeliveryReplied> replyTo,
      BiConsumer<NodeId, Duration> scheduleResume) {
    this.setup = setup;
    this.rows = rows;
    this.log = log;
    this.replyTo = replyTo;
    this.scheduleResume = scheduleResume;
  }

  /**
   * Starts a delivery pass for each reachable target, and forgets targets that have no hints left.
   * Called once per delivery interval.
   */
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
    startPasses(counts.keySet());
    deliveries
        .entrySet()
        .removeIf(
            entry -> {
              boolean hasNone = !counts.containsKey(entry.getKey());
              if (hasNone) {
                // A hint that was sent twice may still have an outstanding request.
                entry.getValue().giveUp();
              }
              return hasNone;
            });
  }

  /**
   * Starts a delivery pass for each target that has become reachable or accepted hints in its last
   * pass, and resumes passes whose last batch timed out. Called more often than {@link #tick}.
   */
  void startPasses(Set<NodeId> targets) {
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
   * Returns whether a target's hints can be sent now. They go to the target if it is reachable, to
   * the current owners if the target has left the ring, or to another node if this node is leaving.
   */
  private boolean canSendTo(NodeId target) {
    return setup.targets().isReachable(target)
        || !setup.targets().isMember(target)
        || setup.targets().isLeaving();
  }

  private void reportDeparted(NodeId target, long count) {
    if (departed.add(target)) {
      log.info(
          "{} hints are for node {}, which has left the ring; delivering them to the current owners instead",
          count,
          target);
    }
  }

  private void advance(HintDelivery delivery) {
    try {
      long waitNanos = delivery.advance();
      if (waitNanos > 0) {
        scheduleResume.accept(delivery.target(), Duration.ofNanos(waitNanos));
      }
    } catch (StorageException | MalformedException e) {
      log.error(
          "Cannot read the hints for node {}; check the disk for errors: {}",
          delivery.target(),
          e.getMessage());
    }
  }

  /**
   * Records the response to a delivery request. Returns the hint that the request carried, or null
   * if the request was abandoned.
   */
  HintDelivery.@Nullable Sent replied(NodeId target, long requestId, boolean isAccepted) {
    HintDelivery delivery = deliveries.get(target);
    return delivery == null ? null : delivery.replied(requestId, isAccepted);
  }

  /**
   * Sends the next batch of a delivery pass that is in progress. Only {@link #startPasses} begins a
   * new pass, because the delivered hints may not have been deleted yet.
   */
  void resume(NodeId target) {
    HintDelivery delivery = deliveries.get(target);
    if (delivery != null && delivery.isIdle() && delivery.isUnderWay() && canSendTo(target)) {
      advance(delivery);
    }
  }

  void giveUp() {
    deliveries.values().forEach(HintDelivery::giveUp);
  }
}
