package aitta.server.store.admin;

import aitta.api.ClusterReport;
import aitta.api.MovePlan;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.Moves;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.RingChange;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.support.config.TimeFactor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes an operator's request to decommission or remove a node, or to finalize an upgrade. Any
 * node can execute these requests.
 */
public record MemberAdmin(
    Supplier<ClusterView> views,
    ActorRef<RingKeeper.Command> keeper,
    ActorSystem<?> system,
    TimeFactor timeFactor) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberAdmin.class);
  private static final Duration RING_CHANGE_TIMEOUT = Duration.ofSeconds(15);

  public CompletionStage<MemberOutcome> leave(String id, boolean force, boolean dryRun) {
    if (!NodeId.isLegal(id)) {
      return unknown(id);
    }
    NodeId node = new NodeId(id);
    DeparturePlan.Verdict verdict = DeparturePlan.evaluateLeave(ring(), node, force);
    if (dryRun || !(verdict instanceof DeparturePlan.Granted)) {
      return CompletableFuture.completedFuture(outcomeOf(verdict, id));
    }
    LOG.info("Node {} was asked to leave the ring", id);
    return depart(
        node,
        force,
        new RingChange.StartLeaving(node, force),
        ring -> ring.isLeaving(node) || ring.isRemoved(node),
        () -> outcomeOf(DeparturePlan.evaluateLeave(ring(), node, force), id));
  }

  public CompletionStage<MemberOutcome> remove(String id, boolean force, boolean dryRun) {
    if (!NodeId.isLegal(id)) {
      return unknown(id);
    }
    NodeId node = new NodeId(id);
    ClusterView view = views.get();
    Predicate<NodeId> reachable = view::isReachable;
    DeparturePlan.Verdict verdict = DeparturePlan.evaluateRemoval(ring(), node, reachable, force);
    if (dryRun || !(verdict instanceof DeparturePlan.Granted)) {
      return CompletableFuture.completedFuture(outcomeOf(verdict, id));
    }
    LOG.warn("Permanently removing node {} from the ring{}", id, force ? " (forced)" : "");
    return depart(
        node,
        force,
        new RingChange.Remove(
            node,
            force,
            view.peers().keySet().stream().filter(reachable).collect(Collectors.toSet())),
        ring -> ring.isRemoved(node),
        () -> outcomeOf(DeparturePlan.evaluateRemoval(ring(), node, reachable, force), id));
  }

  private Ring ring() {
    return views.get().knownRing();
  }

  /**
   * Records in the ring that a node is leaving or removed. The change is reverted if another node
   * departs at the same time and too few nodes would remain.
   *
   * @param done tests whether a ring contains the change
   * @param otherwise supplies the outcome if a conflicting change was applied first
   */
  private CompletionStage<MemberOutcome> depart(
      NodeId node,
      boolean force,
      RingChange change,
      Predicate<Ring> done,
      Supplier<MemberOutcome> otherwise) {
    return change(change)
        .thenCompose(
            kept -> {
              if (!done.test(kept.ring())) {
                return CompletableFuture.completedFuture(refusal(otherwise.get()));
              }
              return force
                      || DeparturePlan.revertIfNoLongerAllowed(kept.ring(), kept.before(), node)
                          == kept.ring()
                  ? CompletableFuture.completedFuture(MemberOutcome.Started.INSTANCE)
                  : revert(kept.before(), node);
            });
  }

  private CompletionStage<MemberOutcome> revert(Ring before, NodeId node) {
    LOG.warn(
        "Node {} stays in the ring: another node was asked to leave at the same time, and too few would remain",
        node);
    return change(new RingChange.RevertDeparture(before, node))
        .thenApply(
            kept ->
                new MemberOutcome.Conflict(
                    "another node was asked to leave at the same time, and too few nodes would remain if both left; check the members and try again"));
  }

  /**
   * Changes the ring. The stage completes with the latest ring once the change has been sent to the
   * other nodes.
   */
  CompletionStage<RingKeeper.ChangeResult> change(RingChange change) {
    CompletionStage<RingKeeper.ChangeResult> kept =
        ask(replyTo -> new RingKeeper.Change(change, replyTo));
    return kept.thenApply(
        answer -> {
          if (!answer.problem().isEmpty()) {
            throw new IllegalStateException("cannot store the ring: " + answer.problem());
          }
          return answer;
        });
  }

  /** Raises the feature level if {@code now} allows it, and returns the resulting state. */
  CompletionStage<ClusterReport.Upgrade> finalizeUpgrade(ClusterReport.Upgrade now) {
    if (!now.waitingFor().isEmpty()) {
      return CompletableFuture.completedFuture(now);
    }
    CompletionStage<FeatureLevel> kept = ask(RingKeeper.RaiseFeatureLevel::new);
    return kept.thenApply(
        level -> {
          if (level.number() < now.newestLevel()) {
            throw new IllegalStateException("cannot store the feature level; check the disk");
          }
          return new ClusterReport.Upgrade(level.number(), now.newestLevel(), List.of());
        });
  }

  private <T> CompletionStage<T> ask(Function<ActorRef<T>, RingKeeper.Command> command) {
    Duration timeout = timeFactor.dilate(RING_CHANGE_TIMEOUT);
    return AskPattern.ask(keeper, command::apply, timeout, system.scheduler());
  }

  private static MemberOutcome refusal(MemberOutcome now) {
    return now instanceof MemberOutcome.Planned
        ? new MemberOutcome.Conflict(
            "the cluster membership changed while this request was running; try again")
        : now;
  }

  private static CompletionStage<MemberOutcome> unknown(String id) {
    return CompletableFuture.completedFuture(outcomeOf(DeparturePlan.Unknown.INSTANCE, id));
  }

  private static MemberOutcome outcomeOf(DeparturePlan.Verdict verdict, String id) {
    if (verdict instanceof DeparturePlan.Refused refused) {
      return new MemberOutcome.Conflict(refused.reason());
    } else if (verdict instanceof DeparturePlan.Granted granted) {
      return new MemberOutcome.Planned(
          new MovePlan(granted.moves().stream().map(MemberAdmin::move).toList()));
    }
    return new MemberOutcome.Unknown("no node of the ring has the id '" + id + "'");
  }

  private static MovePlan.Move move(Moves.Move move) {
    return new MovePlan.Move(
        move.range(), move.from() == null ? null : move.from().value(), move.to().value());
  }
}
