package aitta.server.store.admin;

import aitta.api.HeldUpBy;
import aitta.api.LossReport;
import aitta.api.RepairReport;
import aitta.core.model.NodeId;
import aitta.core.ring.NeededNodes;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.RangeRepair;
import aitta.server.support.concurrent.Stages;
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
 * Starts repairs for operators and collects their results from all nodes. Every node can do so.
 *
 * @param lacking nodes for which hints wait
 */
public record RepairReports(Peers peers, Owners owners, Supplier<Set<NodeId>> lacking) {
  private static final int REPORT_MILLIS = 1_000;

  /**
   * What a node says of its data.
   *
   * @param caughtUp ranges whose replicas have caught up
   * @param forgetful ranges whose logs wait to be told what they have forgotten
   */
  private record Said(Set<Integer> caughtUp, Set<Integer> forgetful) {
    static Said of(RangeMessage.CaughtUp reply) {
      return new Said(setOf(reply.ranges()), setOf(reply.logs()));
    }

    private static Set<Integer> setOf(int[] ranges) {
      return IntStream.of(ranges).boxed().collect(Collectors.toSet());
    }

    boolean isWhole(int range) {
      return caughtUp.contains(range) && !forgetful.contains(range);
    }
  }

  /**
   * Asks all reachable owners to compare a range, or all ranges.
   *
   * @param range -1 for all
   */
  public void repair(int range) {
    ownersOf(range).stream()
        .filter(owners::isReachable)
        .forEach(node -> peers.ask(node, new RangeMessage.StartRepair(0, range), 0));
  }

  private Set<NodeId> ownersOf(int range) {
    return range == RepairAnswers.ALL ? owners.members() : Set.copyOf(owners.of(range));
  }

  /**
   * Accepts a loss: replicas count as caught up with what they have. Then repairs.
   *
   * @param range -1 for all ranges without a reachable replica that has caught up
   */
  public CompletionStage<LossReport> acceptLoss(int range) {
    return caughtUp()
        .thenApply(
            said -> {
              int accepted = 0;
              for (int one : range == RepairAnswers.ALL ? lost(said) : List.of(range)) {
                List<NodeId> behind = behind(said, one);
                behind.forEach(node -> peers.ask(node, new RangeMessage.AcceptLoss(0, one), 0));
                accepted += behind.isEmpty() ? 0 : 1;
              }
              repair(range);
              return new LossReport(
                  accepted,
                  ownersOf(range).stream()
                      .filter(node -> said.containsKey(node) && said.get(node).isEmpty())
                      .map(NodeId::value)
                      .sorted()
                      .toList());
            });
  }

  /**
   * Ranges whose replicas have caught up, by reachable member; empty for one that does not answer
   * within a second.
   */
  private CompletionStage<Map<NodeId, Optional<Said>>> caughtUp() {
    Map<NodeId, CompletableFuture<Optional<Said>>> asked = new HashMap<>();
    for (NodeId node : reachable()) {
      asked.put(
          node,
          peers
              .request(node, RangeMessage.FetchCaughtUp::new, REPORT_MILLIS)
              .thenApply(RepairReports::saidIn));
    }
    return Stages.given(asked);
  }

  private List<NodeId> reachable() {
    return owners.members().stream().filter(owners::isReachable).toList();
  }

  private static Optional<Said> saidIn(PeerMessage.Reply reply) {
    return reply instanceof RangeMessage.CaughtUp those
        ? Optional.of(Said.of(those))
        : Optional.empty();
  }

  /** Owners that say that they have not caught up. */
  private List<NodeId> behind(Map<NodeId, Optional<Said>> said, int range) {
    return owners.of(range).stream()
        .filter(said::containsKey)
        .filter(owner -> said.get(owner).filter(own -> !own.isWhole(range)).isPresent())
        .toList();
  }

  /** Ranges of which every reachable owner says so, or whose log has no majority without these. */
  private List<Integer> lost(Map<NodeId, Optional<Said>> said) {
    return IntStream.range(0, owners.ranges())
        .filter(
            range ->
                owners.of(range).stream().filter(said::containsKey).count()
                        == behind(said, range).size()
                    || isLogLost(said, range))
        .boxed()
        .toList();
  }

  private boolean isLogLost(Map<NodeId, Optional<Said>> said, int range) {
    List<Said> told =
        owners.of(range).stream()
            .flatMap(owner -> said.getOrDefault(owner, Optional.empty()).stream())
            .toList();
    long forgetful = told.stream().filter(own -> own.forgetful().contains(range)).count();
    return forgetful > 0 && told.size() - forgetful < owners.replicaSet(range).majority();
  }

  /**
   * How those ranges are of which nobody can be reached who has caught up.
   *
   * @param range -1 for all; else this one is told of, if it is one of them
   */
  public CompletionStage<RepairReport> lost(int range) {
    return caughtUp()
        .thenCombine(
            report(),
            (said, all) ->
                new RepairReport(
                    lost(said).stream()
                        .filter(one -> range == RepairAnswers.ALL || range == one)
                        .map(all.ranges()::get)
                        .toList(),
                    List.of()));
  }

  /** Merged results of all nodes that answer within a second. */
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

  /** Results of this node's own comparisons. Completes within a second. */
  public CompletableFuture<List<RangeRepair>> own() {
    return progressOf(peers.self());
  }

  private CompletableFuture<List<RangeRepair>> progressOf(NodeId node) {
    return peers
        .request(node, RangeMessage.RepairProgress::new, REPORT_MILLIS)
        .thenApply(
            reply ->
                reply instanceof RangeMessage.Progress progress ? progress.ranges() : List.of());
  }

  /**
   * Merges the results of several nodes: counters add up, and the latest comparison tells whether a
   * range is in sync, unless an owner was left out of it. One that has no second owner always is.
   */
  List<RepairReport.Range> merge(List<RangeRepair> said) {
    int ranges = owners.ranges();
    Set<NodeId> behind = lacking.get();
    RangeRepair[] merged = new RangeRepair[ranges];
    for (RangeRepair one : said) {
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
