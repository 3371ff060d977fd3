package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.Ring;
import aitta.core.ring.RingEntry;
import aitta.core.ring.RingMember;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.RingChange;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.ExitReason;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the final steps of a node that leaves the ring. Once the node has handed off all data,
 * it marks itself as removed, notifies the other nodes, and exits. The ring records the departure,
 * so the process resumes after a restart. A node that was asked to forcibly remove itself exits as
 * soon as another member can learn of the removal.
 */
public final class Decommission {
  private static final Logger LOG = LoggerFactory.getLogger(Decommission.class);
  private static final Duration RING_CHANGE_TIMEOUT = Duration.ofSeconds(6);

  /**
   * The timeout for replicating the ring to the other nodes. It is more than twice the time needed
   * to detect an unresponsive node.
   */
  private static final Duration SPREAD_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The delay before the process exits. It lets the other nodes store the ring, and lets late
   * requests complete.
   */
  private static final Duration EXIT_DELAY = Duration.ofSeconds(1);

  /**
   * The number of consecutive checks that must find no data left on this node. Several are needed,
   * because the counters are updated only every one or two seconds.
   */
  private static final int REQUIRED_EMPTY_CHECKS = 4;

  private final NodeContext context;
  private final ActorSystem<?> system;
  private final BooleanSupplier emptied;
  private volatile int emptyChecks;
  private volatile boolean departing;
  private volatile boolean hasStartedDeparture;
  private boolean warnedAboutDelay;
  private @Nullable RingEntry checked; // the leave for which emptyChecks counts

  /**
   * Creates the decommissioning task of this node.
   *
   * @param emptied returns whether this node has no replicas or hints left, and the new owners have
   *     the objects of its strong buckets
   */
  public Decommission(NodeContext context, ActorSystem<?> system, BooleanSupplier emptied) {
    this.context = context;
    this.system = system;
    this.emptied = emptied;
  }

  /**
   * Checks whether the node can leave, and takes the next step. Call this method once per second,
   * and never concurrently.
   */
  public void check() {
    ClusterView view = context.view().get();
    Ring ring = view.ring().orElse(null);
    if (departing || ring == null) {
      return;
    }
    warnIfHeldBack(ring, view.self());
    boolean canNotify = canNotifyRemainingMember(ring, view.self(), view::isDirect);
    if (canNotify && ring.isRemoved(view.self())) {
      departing = true;
      end(hasStartedDeparture ? ExitReason.left() : ExitReason.removed("this node itself"));
      return;
    }
    if (!canNotify || !DeparturePlan.canShutDown(ring, view.self())) {
      emptyChecks = 0;
      return;
    }
    RingEntry entry = ring.entryOf(view.self()).orElseThrow();
    int earlier = entry.equals(checked) ? emptyChecks : 0;
    checked = entry;
    emptyChecks = emptied.getAsBoolean() ? earlier + 1 : 0;
    if (emptyChecks >= REQUIRED_EMPTY_CHECKS) {
      emptyChecks = 0;
      departing = true;
      hasStartedDeparture = true;
      spreadRing(entry);
    }
  }

  /**
   * Replicates the ring before leaving, because this may be the only node that knows the newest
   * replica sets. All reachable nodes must acknowledge the ring, because a node that stays silent
   * may have crashed before storing it. Unreachable nodes get the ring from the other nodes later.
   */
  private void spreadRing(RingEntry self) {
    AskPattern.<RingKeeper.Command, RingKeeper.SpreadResult>ask(
            context.keeper(), RingKeeper.Spread::new, SPREAD_TIMEOUT, system.scheduler())
        .whenComplete((result, failure) -> {
          if (result == RingKeeper.SpreadResult.ALL
              || result == RingKeeper.SpreadResult.SOME && isAnyPeerUnreachable()) {
            leaveRing(self);
          } else {
            LOG.info(
                "Cannot leave yet: not all members have acknowledged the latest ring; retrying");
            departing = false;
          }
        });
  }

  /**
   * Returns whether any peer is not directly reachable. This includes cluster members outside the
   * ring, because replicating the ring also waits for their acknowledgements.
   */
  private boolean isAnyPeerUnreachable() {
    ClusterView view = context.view().get();
    return view.peers().keySet().stream().anyMatch(peer -> !view.isDirect(peer));
  }

  private void warnIfHeldBack(Ring ring, NodeId self) {
    boolean heldBack = ring.isHeldBack(self);
    if (heldBack && !warnedAboutDelay) {
      LOG.warn(
          "This node was asked to leave and stays for now, because too few nodes would remain for"
              + " the replication plan {}. Add a node, or repeat the request with force=true",
          ring.plan());
    }
    warnedAboutDelay = heldBack;
  }

  /**
   * Returns whether at least one remaining ring member is reachable, so that it can learn of this
   * node's departure.
   */
  public static boolean canNotifyRemainingMember(
      Ring ring, NodeId self, Predicate<NodeId> reachable) {
    return ring.placed().stream()
        .map(RingMember::id)
        .anyMatch(member -> !member.equals(self) && reachable.test(member));
  }

  /**
   * Returns whether the node has left the ring or may leave at any moment. Such a node must not
   * accept new data.
   */
  public static boolean isDecommissioned(Ring ring, NodeId self) {
    return DeparturePlan.canShutDown(ring, self) || ring.isRemoved(self);
  }

  private void leaveRing(RingEntry self) {
    LOG.info("All data is handed off; leaving the ring");
    AskPattern.<RingKeeper.Command, RingKeeper.ChangeResult>ask(
            context.keeper(),
            replyTo -> new RingKeeper.Change(new RingChange.FinishLeaving(self), replyTo),
            RING_CHANGE_TIMEOUT,
            system.scheduler())
        .whenComplete((kept, failure) -> onKept(self.id(), kept, failure));
  }

  private void onKept(NodeId self, RingKeeper.ChangeResult kept, @Nullable Throwable failure) {
    if (failure != null || !kept.ring().isRemoved(self)) {
      String problem = failure != null ? failure.toString() : kept.problem();
      LOG.warn("Cannot leave yet: {}", problem.isEmpty() ? "the ring has changed" : problem);
      departing = false;
      return;
    }
    end(ExitReason.left());
  }

  private void end(ExitReason reason) {
    system
        .scheduler()
        .scheduleOnce(
            EXIT_DELAY,
            () -> context.membership().tell(new Membership.Terminate(reason)),
            system.executionContext());
  }
}
