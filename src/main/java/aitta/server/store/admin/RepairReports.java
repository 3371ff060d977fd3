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
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.RangeRepair;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.TimeFactor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Starts repairs on an operator's request and collects the results from all nodes. Any node can
 * serve these requests.
 *
 * @param lacking supplies the nodes for which other nodes hold hints
 */
public record RepairReports(
    Peers peers, Owners owners, Supplier<Set<NodeId>> lacking, TimeFactor timeFactor) {
  private static final int REPORT_MILLIS = 1_000;

  /**
   * A node's report of which of its replicas are up to date.
   *
   * @param caughtUp the ranges whose eventual replicas have caught up with the other owners
   * @param recoveringLogs the ranges whose Raft logs may have lost entries and are waiting to
   *     recover them
   */
  private record RecoveryStatus(Set<Integer> caughtUp, Set<Integer> recoveringLogs) {
    static RecoveryStatus of(RangeMessage.CaughtUp reply) {
      return new RecoveryStatus(setOf(reply.ranges()), setOf(reply.logs()));
    }

    private static Set<Integer> setOf(int[] ranges) {
      return IntStream.of(ranges).boxed().collect(Collectors.toSet());
    }

    boolean isRecovered(int range) {
      return caughtUp.contains(range) && !recoveringLogs.contains(range);
    }
  }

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
  public CompletionStage<LossReport> acceptLoss(int range) {
    return caughtUp()
        .thenApply(
            statuses -> {
              int accepted = 0;
              for (int one : range == RepairRequestHandler.ALL ? lost(statuses) : List.of(range)) {
                List<NodeId> behind = behind(statuses, one);
                behind.forEach(node -> peers.ask(node, new RangeMessage.AcceptLoss(0, one), 0));
                accepted += behind.isEmpty() ? 0 : 1;
              }
              repair(range);
              return new LossReport(
                  accepted,
                  ownersOf(range).stream()
                      .filter(node -> statuses.containsKey(node) && statuses.get(node).isEmpty())
                      .map(NodeId::value)
                      .sorted()
                      .toList());
            });
  }

  /**
   * Fetches the recovery status of each reachable member. The value is empty for a member that does
   * not respond within a second.
   */
  private CompletionStage<Map<NodeId, Optional<RecoveryStatus>>> caughtUp() {
    Map<NodeId, CompletableFuture<Optional<RecoveryStatus>>> asked = new HashMap<>();
    for (NodeId node : reachable()) {
      asked.put(
          node,
          new DilatedRequests(peers, owners, timeFactor)
              .request(node, RangeMessage.FetchCaughtUp::new, REPORT_MILLIS)
              .thenApply(RepairReports::statusIn));
    }
    return Stages.nonNullResults(asked);
  }

  private List<NodeId> reachable() {
    return owners.members().stream().filter(owners::isReachable).toList();
  }

  private static Optional<RecoveryStatus> statusIn(PeerMessage.PeerResponse reply) {
    return reply instanceof RangeMessage.CaughtUp those
        ? Optional.of(RecoveryStatus.of(those))
        : Optional.empty();
  }

  /** Returns the owners of a range that report that they have not caught up. */
  private List<NodeId> behind(Map<NodeId, Optional<RecoveryStatus>> statuses, int range) {
    return owners.of(range).stream()
        .filter(statuses::containsKey)
        .filter(owner -> statuses.get(owner).filter(own -> !own.isRecovered(range)).isPresent())
        .toList();
  }

  /**
   * Returns the ranges in which no reachable owner has caught up, or in which too few Raft replicas
   * have recovered to form a majority.
   */
  private List<Integer> lost(Map<NodeId, Optional<RecoveryStatus>> statuses) {
    return IntStream.range(0, owners.ranges())
        .filter(
            range ->
                owners.of(range).stream().filter(statuses::containsKey).count()
                        == behind(statuses, range).size()
                    || isLogLost(statuses, range))
        .boxed()
        .toList();
  }

  private boolean isLogLost(Map<NodeId, Optional<RecoveryStatus>> statuses, int range) {
    List<RecoveryStatus> responses =
        owners.of(range).stream()
            .flatMap(owner -> statuses.getOrDefault(owner, Optional.empty()).stream())
            .toList();
    long recoveringCount =
        responses.stream().filter(own -> own.recoveringLogs().contains(range)).count();
    return recoveringCount > 0
        && responses.size() - recoveringCount < owners.replicaSet(range).majority();
  }

  /**
   * Reports the repair state of the ranges that have no reachable, caught-up replica.
   *
   * @param range restricts the report to one range; -1 for no restriction
   */
  public CompletionStage<RepairReport> lost(int range) {
    return caughtUp()
        .thenCombine(
            report(),
            (statuses, all) ->
                new RepairReport(
                    lost(statuses).stream()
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
    return new DilatedRequests(peers, owners, timeFactor)
        .request(node, RangeMessage.RepairProgress::new, REPORT_MILLIS)
        .thenApply(
            reply ->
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
    RangeRepair[] merged = new RangeRepair[ranges];
    for (RangeRepair one : statuses) {
      RangeRepair before = merged[one.range()];
      merged[one.range()] = before == null ? one : plus(before, one);
    }
    List<RepairReport.Range> report = new ArrayList<>(ranges);
    for (int i = 0; i < ranges; i++) {
      RangeRepair one = merged[i] == null ? new RangeRepair(i, 0, 0, 0, false) : merged[i];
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
