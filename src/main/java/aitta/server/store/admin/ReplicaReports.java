package aitta.server.store.admin;

import aitta.api.LeaderReport;
import aitta.api.MissingNode;
import aitta.api.StopReport;
import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.control.Topic.Empty;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.peer.Phase;
import aitta.server.eventual.ReplicaRouter;
import aitta.server.eventual.hint.HintStatistics;
import aitta.server.eventual.replica.ReplicaStatistics.ReplicaSummary;
import aitta.server.strong.replica.RaftRouter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Asks all nodes for the current state of their replicas, in order to report the Raft leaders and
 * the lost ranges, and to decide whether a node can be stopped. This class is thread-safe.
 */
public record ReplicaReports(
    ControlPlane control, Owners owners, ReplicaReports.Sources local, Executor executor) {
  /** The components of this node whose state is reported. */
  public record Sources(
      Supplier<Readiness> readiness,
      BooleanSupplier isDiskFull,
      Supplier<Phase> phase,
      ReplicaRouter replicas,
      HintStatistics hints,
      RaftRouter logs,
      Predicate<NodeId> isDirect,
      StopReservation reservation) {}

  private static final Topic<String, NodeReplicas> TOPIC =
      new Topic<>("replicas", Codec.TEXT, Codec.json(NodeReplicas.class));
  static final Topic<Empty, StopReport> RESERVE_TOPIC =
      new Topic<>("reserve-stop", Codec.empty(""), Codec.json(StopReport.class));
  private static final Topic<Empty, Empty> CANCEL_TOPIC =
      new Topic<>("cancel-stop", Codec.empty(""), Codec.empty("{}"));
  private static final int MAX_NAMED_KEYS = 100;
  private static final int NODE_TIMEOUT_MILLIS = 1_800;
  private static final int RESERVE_TIMEOUT_MILLIS = 7_000; // covers three surveys

  /** How far a Raft follower may be behind its leader, and still count as caught up. */
  private static final long MAX_LAG_MILLIS = 500;

  /**
   * Starts serving this node's state to the other nodes.
   *
   * @param executor builds the reports, which takes milliseconds if there are many ranges
   */
  public ReplicaReports {
    control.on(TOPIC, this::ofThisNode);
    control.on(RESERVE_TOPIC, request -> survey().thenCompose(this::reserveOwnStop));
    control.on(
        CANCEL_TOPIC,
        request -> {
          local.reservation().cancel();
          return CompletableFuture.completedStage(Empty.INSTANCE);
        });
  }

  CompletionStage<LeaderReport> leaders() {
    return survey().thenApply(ReplicaSurvey::leaders);
  }

  CompletionStage<StopReport> okToStop(String node) {
    return survey().thenCompose(first -> check(node, first));
  }

  /** Decides whether a node can be stopped. A refusal is confirmed by a second survey. */
  private CompletionStage<StopReport> check(String node, ReplicaSurvey first) {
    StopReport report = first.okToStop(node, first);
    return report.ok()
        ? CompletableFuture.completedStage(report)
        : CompletableFuture.supplyAsync(
                this::survey,
                CompletableFuture.delayedExecutor(MAX_LAG_MILLIS, TimeUnit.MILLISECONDS, executor))
            .thenCompose(pending -> pending)
            .thenApply(second -> second.okToStop(node, first));
  }

  /**
   * Asks a node to reserve its stop. A node that is unreachable or runs release 2.0.0 cannot hold a
   * reservation, so it is only checked, and is reported as missing.
   */
  CompletionStage<StopReport> reserveStop(String node) {
    return control
        .askEach(
            Set.of(new NodeId(node)),
            RESERVE_TOPIC,
            Empty.INSTANCE,
            RESERVE_TIMEOUT_MILLIS,
            executor)
        .thenCompose(responses -> {
          StopReport report = responses.byNode().get(node);
          return report == null
              ? checkWithoutReservation(responses.missing().get(0))
              : CompletableFuture.completedStage(report);
        });
  }

  private CompletionStage<StopReport> checkWithoutReservation(MissingNode target) {
    if (target.reason() == MissingNode.Reason.NO_RESPONSE) {
      return CompletableFuture.completedStage(
          StopReservation.refusal(target.node(), target.toString(), List.of(target)));
    }
    return okToStop(target.node())
        .thenApply(report -> {
          Set<MissingNode> missing = new LinkedHashSet<>(report.missing());
          missing.add(target);
          return new StopReport(
              report.node(), report.ok(), report.obstacles(), List.copyOf(missing));
        });
  }

  /** Checks before it claims, so that a node that must not stop never blocks one that may. */
  private CompletionStage<StopReport> reserveOwnStop(ReplicaSurvey first) {
    String self = owners.self().value();
    Supplier<CompletionStage<StopReport>> confirm =
        () -> surveyFor(self).thenApply(last -> last.okToStop(self, first));
    return check(self, first)
        .thenCompose(report ->
            report.ok()
                ? local.reservation().claim(confirm)
                : CompletableFuture.completedStage(report));
  }

  /** Cancels a node's reservation, and returns whether the node has confirmed that. */
  CompletionStage<Boolean> cancelStop(String node) {
    return control
        .ask(new NodeId(node), CANCEL_TOPIC, Empty.INSTANCE, NODE_TIMEOUT_MILLIS)
        .thenApply(outcome -> outcome.isResponse(Empty.INSTANCE));
  }

  CompletionStage<ReplicaSurvey> survey() {
    return surveyFor("");
  }

  private CompletionStage<ReplicaSurvey> surveyFor(String claimant) {
    return control
        .askAll(TOPIC, claimant, NODE_TIMEOUT_MILLIS, executor)
        .thenApply(nodes ->
            new ReplicaSurvey(
                IntStream.range(0, owners.ranges()).mapToObj(owners::replicaSet).toList(), nodes));
  }

  private CompletionStage<NodeReplicas> ofThisNode(String claimant) {
    return local
        .logs()
        .progress(control.timeLimits().replicaProgress())
        .thenApplyAsync(
            raft -> {
              Map<NodeId, Long> hints = local.hints().counts();
              List<Integer> blocked = IntStream.of(local.logs().waiting()).boxed().toList();
              List<String> unlinked =
                  owners.members().stream()
                      .filter(local.isDirect().negate())
                      .map(NodeId::value)
                      .toList();
              String problem = problem();
              return new NodeReplicas(
                  problem == null ? local.reservation().respondTo(claimant) : problem,
                  hintTargets(hints),
                  caughtUp(),
                  raft,
                  blocked,
                  unreadable(),
                  unlinked,
                  local.logs().states().diverged());
            },
            executor);
  }

  private @Nullable String problem() {
    Readiness readiness = local.readiness().get();
    if (!readiness.ready()) {
      return "is not ready (" + readiness.reason() + ")";
    } else if (local.isDiskFull().getAsBoolean()) {
      return "has a full disk";
    }
    Phase phase = local.replicas().isStorageStalled() ? Phase.SLOW_DISK : local.phase().get();
    return phase == Phase.SERVING ? null : phase.description();
  }

  /** A node that has not counted its hints yet may hold some for any other node. */
  private Set<String> hintTargets(@Nullable Map<NodeId, Long> counts) {
    Set<String> targets = new HashSet<>();
    for (NodeId node : owners.members()) {
      if (counts == null || counts.getOrDefault(node, 0L) > 0) {
        targets.add(node.value());
      }
    }
    return targets;
  }

  private Map<Integer, Integer> caughtUp() {
    Map<Integer, Integer> epochs = new HashMap<>();
    for (int range = 0; range < owners.ranges(); range++) {
      ReplicaSummary replica = local.replicas().of(range).orElse(null);
      if (replica != null && replica.isCaughtUp()) {
        // A sealed replica has already voted for the next epoch.
        epochs.put(range, replica.replicaSet().epoch() + (replica.sealed() ? 1 : 0));
      }
    }
    return epochs;
  }

  private Map<Integer, List<String>> unreadable() {
    Map<Integer, List<String>> byRange = new HashMap<>();
    int left = MAX_NAMED_KEYS;
    for (int range = 0; range < owners.ranges(); range++) {
      String prefix = "range " + range + ": ";
      List<String> keys = new ArrayList<>(local.logs().unreadable(range));
      local.replicas().statistics().unreadable(range).forEach(key -> keys.add(prefix + key));
      int more = keys.size() - left;
      if (more > 0) {
        keys.subList(left, keys.size()).clear();
        keys.add(
            prefix + more + " more, whose hashes " + owners.self() + " logs when it gives them up");
      }
      left = Math.max(0, -more);
      if (!keys.isEmpty()) {
        byRange.put(range, keys);
      }
    }
    return byRange;
  }
}
