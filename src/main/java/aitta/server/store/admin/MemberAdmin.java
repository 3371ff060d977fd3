package aitta.server.store.admin;

import aitta.api.ClusterReport;
import aitta.api.MovePlan;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.Moves;
import aitta.core.ring.Ring;
import aitta.core.ring.RingEntry;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.membership.RingChange;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.view.ClusterView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
 * Executes an operator's request to decommission or remove a node, to cancel a leave, or to
 * finalize an upgrade. Any node can execute these requests.
 */
public record MemberAdmin(
    Supplier<ClusterView> views,
    NodeReports reports,
    ActorRef<RingKeeper.Command> keeper,
    ControlRequests control,
    ActorSystem<?> system) {
  /** The topic of {@link #cancelOwnLeave}. */
  public static final Topic<Integer, Boolean> CANCEL_TOPIC =
      Topic.json("cancel-leave", Integer.class, Boolean.class);

  private static final int CANCEL_TIMEOUT_MILLIS = 5_000;
  private static final Logger LOG = LoggerFactory.getLogger(MemberAdmin.class);

  public CompletionStage<MemberOutcome> leave(String id, boolean force, boolean dryRun) {
    if (!NodeId.isLegal(id)) {
      return unknown(id);
    }
    NodeId node = new NodeId(id);
    ClusterView view = views.get();
    DeparturePlan.Verdict verdict = DeparturePlan.evaluateLeave(view.knownRing(), node, force);
    if (!(verdict instanceof DeparturePlan.Granted granted)) {
      return CompletableFuture.completedFuture(refusal(verdict, id));
    }
    Forecast forecast =
        new Forecast(view, reports, DeparturePlan.leaving(view.knownRing(), node, force));
    MovePlan plan = plan(granted.moves(), forecast);
    if (dryRun) {
      return CompletableFuture.completedFuture(new MemberOutcome.Planned(plan));
    }
    Optional<String> shortage = force ? Optional.empty() : forecast.refusal();
    if (shortage.isPresent()) {
      return conflict(shortage.get() + " To start the leave anyway, repeat this with force=true");
    }
    LOG.info("Node {} was asked to leave the ring", id);
    return depart(
        node,
        force,
        plan,
        new RingChange.StartLeaving(node, force),
        ring -> ring.isLeaving(node) || ring.isRemoved(node),
        () -> refusal(DeparturePlan.evaluateLeave(ring(), node, force), id));
  }

  public CompletionStage<MemberOutcome> remove(String id, boolean force, boolean dryRun) {
    if (!NodeId.isLegal(id)) {
      return unknown(id);
    }
    NodeId node = new NodeId(id);
    ClusterView view = views.get();
    Predicate<NodeId> reachable = view::isReachable;
    DeparturePlan.Verdict verdict =
        DeparturePlan.evaluateRemoval(view.knownRing(), node, reachable, force);
    if (!(verdict instanceof DeparturePlan.Granted granted)) {
      return CompletableFuture.completedFuture(refusal(verdict, id));
    }
    // A lack of space is only a warning, because a dead node blocks its ranges until it is removed.
    MovePlan plan =
        plan(granted.moves(), new Forecast(view, reports, view.knownRing().withoutMember(node)));
    if (dryRun) {
      return CompletableFuture.completedFuture(new MemberOutcome.Planned(plan));
    }
    LOG.warn("Permanently removing node {} from the ring{}", id, force ? " (forced)" : "");
    return depart(
        node,
        force,
        plan,
        new RingChange.Remove(
            node,
            force,
            view.peers().keySet().stream().filter(reachable).collect(Collectors.toSet())),
        ring -> ring.isRemoved(node),
        () -> refusal(DeparturePlan.evaluateRemoval(ring(), node, reachable, force), id));
  }

  /** Asks a leaving node to stay. Only that node knows for certain that it has not finished. */
  public CompletionStage<MemberOutcome> cancelLeave(String id) {
    if (!NodeId.isLegal(id)) {
      return unknown(id);
    } else if (!views.get().level().includes(FeatureLevel.FOURTH)) {
      // A cancellation could outrank a concurrent removal by a node of release 2.0.0.
      return conflict(
          "a leave can be cancelled only after the upgrade; run `aitta finalize` first");
    }
    return change(new RingChange.Refresh())
        .thenCompose(kept ->
            kept.ring()
                .entryOf(new NodeId(id))
                .map(entry -> cancel(entry, kept.ring()))
                .orElseGet(() -> unknown(id)));
  }

  private CompletionStage<MemberOutcome> cancel(RingEntry leave, Ring before) {
    NodeId node = leave.id();
    if (!leave.isLeaving()) {
      return conflict(
          "node " + node + (leave.isRemoved() ? " has already left" : " is not leaving"));
    }
    String unconfirmed =
        "node "
            + node
            + " has not confirmed that it stays. If `aitta status` still lists it, make sure that it is running and try again";
    return control
        .ask(node, CANCEL_TOPIC, leave.version(), CANCEL_TIMEOUT_MILLIS)
        .thenCompose(stays ->
            !stays.isResponse(true)
                ? conflict(
                    stays instanceof ControlOutcome.Failed<Boolean>
                        ? "node " + stays.asMissing(node) + "; it may still be leaving"
                        : unconfirmed)
                : change(new RingChange.CancelLeaving(node, leave.version()))
                    .thenApply(kept ->
                        isStaying(kept.ring(), node)
                            ? started(before, kept.ring())
                            : new MemberOutcome.Conflict(unconfirmed)));
  }

  private MemberOutcome started(Ring before, Ring after) {
    return new MemberOutcome.Started(
        plan(Moves.between(before, after), new Forecast(views.get(), reports, after)));
  }

  /** Cancels this node's leave with the given entry version, and returns whether the node stays. */
  public CompletionStage<Boolean> cancelOwnLeave(int version) {
    NodeId self = views.get().self();
    LOG.info("This node was asked to cancel its leave");
    return change(new RingChange.CancelLeaving(self, version))
        .thenApply(kept -> isStaying(kept.ring(), self));
  }

  private static boolean isStaying(Ring ring, NodeId node) {
    return ring.entryOf(node).filter(RingEntry::isPresent).isPresent();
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
      MovePlan plan,
      RingChange change,
      Predicate<Ring> done,
      Supplier<MemberOutcome> otherwise) {
    return change(change)
        .thenCompose(kept -> {
          if (!done.test(kept.ring())) {
            return CompletableFuture.completedFuture(otherwise.get());
          }
          return force
                  || DeparturePlan.revertIfNoLongerAllowed(kept.ring(), kept.before(), node)
                      == kept.ring()
              ? CompletableFuture.completedFuture(new MemberOutcome.Started(plan))
              : revert(kept.before(), node);
        });
  }

  private CompletionStage<MemberOutcome> revert(Ring before, NodeId node) {
    LOG.warn(
        "Node {} stays in the ring: another node was asked to leave at the same time, and too few would remain",
        node);
    return change(new RingChange.RevertDeparture(before, node))
        .thenApply(kept ->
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
    return kept.thenApply(answer -> {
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
    return kept.thenApply(level -> {
      if (level.number() < now.newestLevel()) {
        throw new IllegalStateException("cannot store the feature level; check the disk");
      }
      return new ClusterReport.Upgrade(level.number(), now.newestLevel(), List.of());
    });
  }

  private <T> CompletionStage<T> ask(Function<ActorRef<T>, RingKeeper.Command> command) {
    Duration timeout = control.timeLimits().ringChange();
    return AskPattern.ask(keeper, command::apply, timeout, system.scheduler());
  }

  private static CompletionStage<MemberOutcome> unknown(String id) {
    return CompletableFuture.completedFuture(refusal(DeparturePlan.Unknown.INSTANCE, id));
  }

  private static CompletionStage<MemberOutcome> conflict(String detail) {
    return CompletableFuture.completedFuture(new MemberOutcome.Conflict(detail));
  }

  /** Explains why a change has not been applied, given the latest verdict on it. */
  private static MemberOutcome refusal(DeparturePlan.Verdict verdict, String id) {
    return switch (verdict) {
      case DeparturePlan.Refused refused -> new MemberOutcome.Conflict(refused.reason());
      case DeparturePlan.Granted _ ->
          new MemberOutcome.Conflict(
              "the cluster membership changed while this request was running; try again");
      case DeparturePlan.Unknown _ ->
          new MemberOutcome.Unknown("no node of the ring has the id '" + id + "'");
    };
  }

  private static MovePlan plan(List<Moves.Move> moves, Forecast forecast) {
    return new MovePlan(
        moves.stream().map(MemberAdmin::move).toList(),
        forecast.nodes(),
        forecast.bytesToCopy(),
        forecast.warnings());
  }

  private static MovePlan.Move move(Moves.Move move) {
    return new MovePlan.Move(
        move.range(), move.from() == null ? null : move.from().value(), move.to().value());
  }
}
