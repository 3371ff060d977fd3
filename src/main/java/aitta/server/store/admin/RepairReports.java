package aitta.server.store.admin;

import aitta.api.HeldUpBy;
import aitta.api.LossReport;
import aitta.api.RepairReport;
import aitta.core.model.NodeId;
import aitta.core.ring.NeededNodes;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.control.DilatedRequests;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.RangeRepair;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.TimeLimits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Starts repairs on an operator's request and collects the results from all nodes. Any node can
 * serve these requests.
 *
 * @param lacking supplies the nodes for which other nodes hold hints
 */
public record RepairReports(
    Peers peers, Owners owners, Supplier<Set<NodeId>> lacking, TimeLimits timeLimits) {
  private static final int REPORT_MILLIS = 1_000;

  /**
   * Asks all reachable owners to run anti-entropy on a range.
   *
   * @param range a range index, or -1 for all ranges
   */
  public void repair(int range) {
    ownersOf(range).stream()
        .filter(owners::isReachable)
        .forEach(node -> peers.ask(node, new RangeMessage.StartRepair(0, range), 0));
  }

  private Set<NodeId> ownersOf(int range) {
    return range == RepairRequestHandler.ALL ? owners.members() : Set.copyOf(owners.of(range));
  }

  /**
   * Accepts data loss: the reachable replicas are declared caught up with the data that they have.
   * A repair then follows.
   *
   * @param range a range index, or -1 for all ranges that have no reachable, caught-up replica
   */
  LossReport acceptLoss(int range, ReplicaSurvey survey) {
    int accepted = 0;
    List<String> lost = new ArrayList<>();
    for (int one : range == RepairRequestHandler.ALL ? survey.lostRanges() : List.of(range)) {
      List<NodeId> behind = survey.behind(one);
      behind.forEach(node -> peers.ask(node, new RangeMessage.AcceptLoss(0, one), 0));
      lost.addAll(survey.unreadable(one));
      accepted += behind.isEmpty() ? 0 : 1;
    }
    repair(range);
    return new LossReport(
        accepted,
        ownersOf(range).stream().map(NodeId::value).filter(survey::isSilent).sorted().toList(),
        lost);
  }

  private List<NodeId> reachable() {
    return owners.members().stream().filter(owners::isReachable).toList();
  }

  /**
   * Reports the repair state of the ranges that have no reachable, caught-up replica.
   *
   * @param range restricts the report to one range; -1 for no restriction
   */
  CompletionStage<RepairReport> lost(int range, CompletionStage<ReplicaSurvey> survey) {
    return survey.thenCombine(
        report(),
        (replicas, all) ->
            new RepairReport(
                replicas.lostRanges().stream()
                    .filter(one -> range == RepairRequestHandler.ALL || range == one)
                    .map(all.ranges()::get)
                    .toList(),
                List.of()));
  }

  /** Returns the merged repair results of all nodes that respond within a second. */
  public CompletionStage<RepairReport> report() {
    return Stages.all(reachable().stream().map(this::progressOf).toList())
        .thenApply(answers -> answers.stream().flatMap(List::stream).toList())
        .thenApply(all -> new RepairReport(merge(all), heldUpBy()));
  }

  private List<HeldUpBy> heldUpBy() {
    List<ReplicaSet> ranges =
        IntStream.range(0, owners.ranges()).mapToObj(owners::replicaSet).toList();
    return Reports.named(
        NeededNodes.ofComparisons(ranges, owners::isReachable),
        node -> HeldUpBy.Reason.UNREACHABLE);
  }

  /**
   * Returns the results of this node's own anti-entropy comparisons. The stage completes within a
   * second.
   */
  public CompletableFuture<List<RangeRepair>> own() {
    return progressOf(peers.self());
  }

  private CompletableFuture<List<RangeRepair>> progressOf(NodeId node) {
    return new DilatedRequests(peers, owners, timeLimits)
        .request(node, RangeMessage.RepairProgress::new, REPORT_MILLIS)
        .thenApply(reply ->
            reply instanceof RangeMessage.Progress progress ? progress.ranges() : List.of());
  }

  /**
   * Merges the repair results of several nodes, summing their counters. A range counts as in sync
   * if its latest comparison found no difference, or if it has only one owner. It never counts as
   * in sync while an owner is unreachable or has undelivered hints.
   */
  List<RepairReport.Range> merge(List<RangeRepair> statuses) {
    int ranges = owners.ranges();
    Set<NodeId> behind = lacking.get();
    Map<Integer, RangeRepair> merged = new HashMap<>();
    statuses.forEach(one -> merged.merge(one.range(), one, RepairReports::plus));
    List<RepairReport.Range> report = new ArrayList<>(ranges);
    for (int i = 0; i < ranges; i++) {
      RangeRepair one = merged.getOrDefault(i, new RangeRepair(i, 0, 0, 0, false));
      List<String> waitingFor =
          owners.of(i).stream()
              .filter(owner -> behind.contains(owner) || !owners.isReachable(owner))
              .map(NodeId::value)
              .toList();
      report.add(
          new RepairReport.Range(
              i,
              one.lastRunMillis() == 0
                  ? null
                  : Instant.ofEpochMilli(one.lastRunMillis()).toString(),
              one.keysCompared(),
              one.keysRepaired(),
              (one.inSync() || owners.of(i).size() == 1) && waitingFor.isEmpty(),
              waitingFor));
    }
    return report;
  }

  private static RangeRepair plus(RangeRepair a, RangeRepair b) {
    RangeRepair newest = a.lastRunMillis() >= b.lastRunMillis() ? a : b;
    return new RangeRepair(
        a.range(),
        newest.lastRunMillis(),
        a.keysCompared() + b.keysCompared(),
        a.keysRepaired() + b.keysRepaired(),
        newest.inSync());
  }
}
