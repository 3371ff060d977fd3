package aitta.server.store.admin;

import aitta.api.LeaderReport;
import aitta.api.MissingNode;
import aitta.api.StopReport;
import aitta.core.model.NodeId;
import aitta.core.model.RedisBuckets;
import aitta.core.model.Spread;
import aitta.core.raft.ReplicaProgress;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.control.NodeResponses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of all replicas in the cluster, as their nodes reported it at about one moment. A node
 * that has not reported never counts as caught up.
 *
 * @param ranges the replica set of each range, in order
 */
record ReplicaSurvey(List<ReplicaSet> ranges, NodeResponses<NodeReplicas> nodes) {

  private record Leader(@Nullable String node, ReplicaProgress progress) {}

  LeaderReport leaders() {
    Map<Integer, LeaderReport.Range> led = new TreeMap<>();
    ranges.stream().filter(this::hasRaftLog).forEach(set -> led.put(set.range(), describe(set)));
    List<LeaderReport.Database> databases = new ArrayList<>();
    for (int number = 0; number < RedisBuckets.DATABASES; number++) {
      String bucket = RedisBuckets.of(number);
      LeaderReport.Range range = led.get(Spread.TOGETHER.rangesOf(bucket, ranges.size()).get(0));
      if (range != null) {
        databases.add(new LeaderReport.Database(number, range.range(), range.leader()));
      }
    }
    return new LeaderReport(List.copyOf(led.values()), databases, nodes.missing());
  }

  private LeaderReport.Range describe(ReplicaSet set) {
    Leader leader = leaderOf(set).orElse(new Leader(null, ReplicaProgress.UNKNOWN));
    long committed = leader.progress().commitIndex();
    List<LeaderReport.Follower> followers = new ArrayList<>();
    for (String owner : owners(set)) {
      if (!owner.equals(leader.node())) {
        long acknowledged = leader.progress().acknowledged().getOrDefault(owner, 0L);
        Long lag = acknowledged == 0 ? null : Long.valueOf(Math.max(0, committed - acknowledged));
        followers.add(new LeaderReport.Follower(owner, stateOf(owner, set), lag));
      }
    }
    return new LeaderReport.Range(
        set.range(), leader.node(), leader.progress().term(), committed, followers);
  }

  private LeaderReport.State stateOf(String owner, ReplicaSet set) {
    if (!nodes.byNode().containsKey(owner)) {
      return LeaderReport.State.UNKNOWN;
    }
    return progress(owner, set).isIntact()
        ? LeaderReport.State.FOLLOWING
        : LeaderReport.State.RECOVERING;
  }

  /**
   * Decides whether every range keeps a caught-up majority of its owners without a node.
   *
   * <p>While clients write, a healthy follower usually lacks the newest entry. A follower therefore
   * counts as caught up if it has every entry that was committed at the time of an earlier survey.
   *
   * @param earlier that survey, or this one to allow no lag at all
   */
  StopReport okToStop(String node, ReplicaSurvey earlier) {
    Map<String, List<Integer>> byReason = new LinkedHashMap<>();
    for (ReplicaSet set : ranges) {
      obstacle(node, set, earlier)
          .ifPresent(
              why -> byReason.computeIfAbsent(why, any -> new ArrayList<>()).add(set.range()));
    }
    for (MissingNode missing : nodes.missing()) {
      if (missing.reason() != MissingNode.Reason.UNREACHABLE) {
        byReason.put(
            missing + ", so the writes that it holds for other nodes are unknown", List.of());
      }
    }
    List<StopReport.Obstacle> obstacles = new ArrayList<>();
    byReason.forEach((why, affected) -> obstacles.add(new StopReport.Obstacle(affected, why)));
    return new StopReport(node, obstacles.isEmpty(), obstacles, nodes.missing());
  }

  private Optional<String> obstacle(String stopped, ReplicaSet set, ReplicaSurvey earlier) {
    List<String> others = owners(set).stream().filter(id -> !id.equals(stopped)).toList();
    List<String> problems =
        others.stream()
            .flatMap(owner ->
                problem(owner, set, earlier).or(() -> linkProblem(owner, others, stopped)).stream())
            .toList();
    int left = others.size() - problems.size();
    int needed = set.majority();
    if (left >= needed) {
      return Optional.empty();
    }
    String count =
        left + " of " + set.n() + " owners would be caught up, but a majority is " + needed;
    return Optional.of(
        problems.isEmpty()
            ? count + ": a range needs at least 3 owners to survive the loss of one"
            : count + ": " + String.join("; ", problems.stream().distinct().toList()));
  }

  /** Returns why an owner does not count as caught up in a range, or empty if it counts. */
  private Optional<String> problem(String owner, ReplicaSet set, ReplicaSurvey earlier) {
    NodeReplicas replicas = nodes.byNode().get(owner);
    if (replicas == null) {
      return nodes.missing().stream()
          .filter(missing -> missing.node().equals(owner))
          .map(MissingNode::toString)
          .findFirst()
          .or(() -> Optional.of(owner + " has been removed"));
    }
    Integer epoch = replicas.caughtUp().get(set.range());
    if (replicas.problem() != null) {
      return Optional.of(owner + " " + replicas.problem());
    } else if (epoch == null) {
      return Optional.of(owner + " is catching up");
    } else if (epoch > set.epoch()) {
      return Optional.of("the owners are changing");
    } else if (nodes.byNode().values().stream().anyMatch(n -> n.hintTargets().contains(owner))) {
      return Optional.of(owner + " is catching up: other nodes still hold hints for it");
    }
    return hasRaftLog(set) ? raftProblem(owner, set, earlier) : Optional.empty();
  }

  /** Owners that reach each other only through the stopped node would not form a quorum. */
  private Optional<String> linkProblem(String owner, List<String> others, String stopped) {
    return others.stream()
        .filter(other -> nodes.byNode().containsKey(other) && !isLinked(owner, other))
        .filter(other ->
            nodes.byNode().keySet().stream()
                .noneMatch(relay ->
                    !relay.equals(stopped) && isLinked(owner, relay) && isLinked(relay, other)))
        .findFirst()
        .map(other -> owner + " would not reach " + other);
  }

  private boolean isLinked(String from, String to) {
    List<String> unlinked = replicasOf(from).unlinked();
    return unlinked == null || !unlinked.contains(to);
  }

  private Optional<String> raftProblem(String owner, ReplicaSet set, ReplicaSurvey earlier) {
    ReplicaProgress own = progress(owner, set);
    Leader leader = leaderOf(set).orElse(null);
    if (!own.isIntact()) {
      return Optional.of(owner + " is catching up: its Raft replica is recovering");
    } else if (leader == null) {
      return Optional.of("no Raft leader is known");
    }
    ReplicaProgress ofLeader = leader.progress();
    long required = earlier.leaderOf(set).orElse(leader).progress().commitIndex();
    // The leader's knowledge is outdated if the follower has moved on to another term.
    boolean isCaughtUp =
        owner.equals(leader.node())
            || (own.epoch() == ofLeader.epoch()
                && own.term() == ofLeader.term()
                && ofLeader.acknowledged().getOrDefault(owner, 0L) >= required);
    return isCaughtUp
        ? Optional.empty()
        : Optional.of(owner + " is catching up: it lags behind the Raft leader");
  }

  /**
   * Returns the ranges in which a majority or all reachable owners are behind, or in which too few
   * Raft replicas or damaged replicas have recovered to form a majority, or which need a removed
   * owner, or in which a Raft replica has diverged.
   */
  List<Integer> lostRanges() {
    return ranges.stream().filter(this::isLost).map(ReplicaSet::range).toList();
  }

  private boolean isLost(ReplicaSet set) {
    List<String> reporting = reporting(set);
    long blocked = reporting.stream().filter(owner -> isBlocked(owner, set)).count();
    // If a majority is behind, the other owners are too few for any of them to catch up.
    return (behind(set.range()).size() >= Math.min(reporting.size(), set.majority())
            && owners(set).stream().noneMatch(this::isSilent))
        || (blocked > 0 && reporting.size() - blocked < set.majority())
        || reporting.stream().anyMatch(owner -> hasDiverged(owner, set))
        || lacksSnapshotSource(set)
        || needsRemovedOwner(set)
        || (!unreadable(set.range()).isEmpty()
            && set.n() - behind(set.range()).size() < set.majority());
  }

  /** Returns whether an owner is behind, and too few others remain to intersect every quorum. */
  private boolean needsRemovedOwner(ReplicaSet set) {
    long absent = nodes.missing().stream().filter(one -> owners(set).contains(one.node())).count();
    long removed = set.n() - reporting(set).size() - absent;
    int behind = behind(set.range()).size();
    return removed > 0 && behind > 0 && removed + behind >= set.majority();
  }

  /**
   * Returns whether every Raft replica that could lead is blocked. A leader with holes may serve no
   * snapshot, but the followers that wait for one do not count as blocked.
   */
  private boolean lacksSnapshotSource(ReplicaSet set) {
    List<String> sources =
        reporting(set).stream()
            .filter(owner ->
                progress(owner, set).isIntact()
                    || progress(owner, set).equals(ReplicaProgress.UNKNOWN))
            .toList();
    return !sources.isEmpty() && sources.stream().allMatch(owner -> isBlocked(owner, set));
  }

  /** Describes the destroyed keys of a range that its owners still wait for. */
  List<String> unreadable(int range) {
    return behind(range).stream()
        .map(owner -> replicasOf(owner.value()).unreadable())
        .flatMap(byRange -> byRange.getOrDefault(range, List.of()).stream())
        .distinct()
        .toList();
  }

  /** Returns the owners of a range that report that they have not caught up. */
  List<NodeId> behind(int range) {
    ReplicaSet set = ranges.get(range);
    return reporting(set).stream()
        .filter(owner -> !replicasOf(owner).caughtUp().containsKey(range) || isBlocked(owner, set))
        .map(NodeId::new)
        .toList();
  }

  private boolean isBlocked(String owner, ReplicaSet set) {
    return replicasOf(owner).blocked().contains(set.range());
  }

  private boolean hasDiverged(String owner, ReplicaSet set) {
    List<Integer> diverged = replicasOf(owner).diverged();
    return diverged != null && diverged.contains(set.range());
  }

  /** Returns whether a node is reachable but has not reported. */
  boolean isSilent(String node) {
    return nodes.missing().stream()
        .anyMatch(one -> one.node().equals(node) && one.reason() != MissingNode.Reason.UNREACHABLE);
  }

  private List<String> reporting(ReplicaSet set) {
    return owners(set).stream().filter(nodes.byNode()::containsKey).toList();
  }

  /** Returns the leader of the newest term. A deposed leader may not know of its successor yet. */
  private Optional<Leader> leaderOf(ReplicaSet set) {
    return nodes.byNode().keySet().stream()
        .map(node -> new Leader(node, progress(node, set)))
        .filter(leader -> leader.progress().isLeader())
        .max(
            Comparator.comparing(
                Leader::progress,
                Comparator.comparingInt(ReplicaProgress::epoch)
                    .thenComparingLong(ReplicaProgress::term)));
  }

  private boolean hasRaftLog(ReplicaSet set) {
    return owners(set).stream()
        .map(nodes.byNode()::get)
        .anyMatch(replicas -> replicas != null && replicas.raft().containsKey(set.range()));
  }

  private NodeReplicas replicasOf(String reporter) {
    return Objects.requireNonNull(nodes.byNode().get(reporter));
  }

  private ReplicaProgress progress(String node, ReplicaSet set) {
    return replicasOf(node).raft().getOrDefault(set.range(), ReplicaProgress.UNKNOWN);
  }

  private static List<String> owners(ReplicaSet set) {
    return set.owners().stream().map(NodeId::value).sorted().toList();
  }
}
