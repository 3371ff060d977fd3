package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.Ring;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Last steps of a node that leaves the ring. Once the ring needs nothing from it any more, it marks
 * itself as removed, tells the others, and ends the process. After a restart it continues, as the
 * ring records the leave. A node that was asked to remove itself by force joins again as a new one,
 * like any removed node.
 */
public final class Decommission {
  private static final Logger LOG = LoggerFactory.getLogger(Decommission.class);
  private static final Duration KEPT_WITHIN = Duration.ofSeconds(6);

  /**
   * Limit for spreading the ring; more than twice the time to find out that a node does not answer.
   */
  private static final Duration HEARD_WITHIN = Duration.ofSeconds(10);

  private static final ExitReason LEFT =
      new ExitReason.Exit(0, "left the ring after handing off all its data");

  /** Delay before the end, in which the others store the ring and late requests are answered. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /**
   * Consecutive checks that must find nothing left, as the counters are updated only every second
   * or two.
   */
  private static final int CONVINCED = 4;

  private final NodeContext context;
  private final ActorSystem<?> system;
  private final BooleanSupplier emptied;
  private volatile int looksEmptied;
  private volatile boolean going;
  private volatile boolean hasBegunToGo;
  private boolean saidItIsHeldBack;

  /**
   * @param emptied whether this node has no replica and no hint left, and the new owners have its
   *     strong objects
   */
  public Decommission(NodeContext context, ActorSystem<?> system, BooleanSupplier emptied) {
    this.context = context;
    this.system = system;
    this.emptied = emptied;
  }

  /**
   * Checks whether the node can go, and takes the next step. To be called every second, never by
   * two threads at once.
   */
  public void look() {
    ClusterView view = context.view().get();
    Ring ring = view.ring().orElse(null);
    if (going || ring == null) {
      return;
    }
    tellIfHeldBack(ring, view.self());
    boolean isHeard = isHeard(ring, view.self(), view::isDirect);
    if (isHeard && ring.isRemoved(view.self())) {
      going = true;
      end(hasBegunToGo ? LEFT : ExitReason.removed("this node itself"));
      return;
    }
    if (!isHeard || !DeparturePlan.mayGo(ring, view.self())) {
      looksEmptied = 0;
      return;
    }
    looksEmptied = emptied.getAsBoolean() ? looksEmptied + 1 : 0;
    if (looksEmptied >= CONVINCED) {
      looksEmptied = 0;
      going = true;
      hasBegunToGo = true;
      tellTheOthers(view.self());
    }
  }

  /**
   * Spreads the ring before leaving, as this node may be the last one that knows the newest replica
   * sets. All other nodes must confirm it, except those known to be unreachable, which get it from
   * the others later. A node that does not confirm may have crashed before it stored the ring.
   */
  private void tellTheOthers(NodeId self) {
    AskPattern.<RingKeeper.Command, RingKeeper.SpreadResult>ask(
            context.keeper(), RingKeeper.Spread::new, HEARD_WITHIN, system.scheduler())
        .whenComplete(
            (heard, failure) -> {
              if (heard == RingKeeper.SpreadResult.ALL
                  || heard == RingKeeper.SpreadResult.SOME && isOneAway()) {
                go(self);
              } else {
                LOG.info("Cannot leave yet: not all members have the newest ring");
                going = false;
              }
            });
  }

  /**
   * Whether a node is unreachable. A node outside the ring counts, too: it cannot confirm the ring,
   * and need not.
   */
  private boolean isOneAway() {
    ClusterView view = context.view().get();
    return view.peers().keySet().stream().anyMatch(peer -> !view.isDirect(peer));
  }

  private void tellIfHeldBack(Ring ring, NodeId self) {
    boolean heldBack = ring.isHeldBack(self);
    if (heldBack && !saidItIsHeldBack) {
      LOG.warn(
          "This node was asked to leave and stays for now: without it fewer than {} nodes would be"
              + " left. It goes once another node has come, or is asked again with force=true",
          ring.replicas());
    }
    saidItIsHeldBack = heldBack;
  }

  /** Whether a member that stays can be told that this node leaves. */
  public static boolean isHeard(Ring ring, NodeId self, Predicate<NodeId> reachable) {
    return ring.placed().stream()
        .map(RingMember::id)
        .anyMatch(member -> !member.equals(self) && reachable.test(member));
  }

  /** Whether a node may leave at any moment or has left, so that it must not accept new data. */
  public static boolean isOver(Ring ring, NodeId self) {
    return DeparturePlan.mayGo(ring, self) || ring.isRemoved(self);
  }

  private void go(NodeId self) {
    LOG.info("All data is handed off; leaving the ring");
    AskPattern.<RingKeeper.Command, RingKeeper.Kept>ask(
            context.keeper(),
            replyTo -> new RingKeeper.Change(new RingChange.FinishLeaving(self), replyTo),
            KEPT_WITHIN,
            system.scheduler())
        .whenComplete((kept, failure) -> onKept(self, kept, failure));
  }

  private void onKept(NodeId self, RingKeeper.Kept kept, Throwable failure) {
    if (failure != null || !kept.ring().isRemoved(self)) {
      LOG.warn("Cannot leave yet: {}", failure != null ? failure : kept.problem());
      going = false;
      return;
    }
    end(LEFT);
  }

  private void end(ExitReason reason) {
    system
        .scheduler()
        .scheduleOnce(
            PAUSE,
            () -> context.membership().tell(new Membership.End(reason)),
            system.executionContext());
  }
}
