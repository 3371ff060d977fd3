package aitta.server.cluster.membership.join;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.view.Founders;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.cluster.membership.view.RingState;
import aitta.server.support.config.ClusterSettings;
import aitta.server.support.config.HostPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * Decides how a starting node enters its cluster: which peers it joins through, when it forms a
 * single-node cluster, when it changes its port, and when it gives up. The decision is a pure
 * function of the probe responses and the elapsed time.
 *
 * @param directory the id of this node's data directory
 * @param at this node's current address
 * @param isFirstFounder whether this node starts the membership of a new cluster; see {@link
 *     Founders}
 * @param seeds the configured seed addresses
 * @param ring the id of this node's ring, or empty
 * @param ringMembers the ids of the ring's members
 * @param entry the version of this node's entry in the ring
 * @param claims which data directory holds each node id
 */
public record JoinPlan(
    NodeId self,
    String directory,
    ConfigCompatibility compat,
    HostPort at,
    boolean isFirstFounder,
    List<HostPort> seeds,
    String ring,
    SortedSet<NodeId> ringMembers,
    int entry,
    DirectoryClaims claims,
    JoinTimeouts times) {

  public static JoinPlan of(
      LocalNode self,
      ClusterSettings settings,
      Optional<RingState> ring,
      DirectoryClaims claims,
      JoinTimeouts times) {
    return new JoinPlan(
        self.node(),
        self.roles().directory(),
        self.compat(),
        self.at(),
        Founders.of(settings).isFirst(settings.address()),
        settings.seeds(),
        RingState.idOf(ring),
        RingState.membersOf(ring),
        ring.flatMap(known -> known.ring().entryOf(self.node()))
            .map(aitta.core.ring.RingEntry::version)
            .orElse(0),
        claims,
        times);
  }

  /** The action that the joining node should take next. */
  public sealed interface Step {}

  /** The node should keep probing its peers. */
  public enum Wait implements Step {
    INSTANCE
  }

  /** The node should join through these addresses, which all belong to one cluster. */
  public record Join(List<HostPort> through) implements Step {
    public Join {
      through = List.copyOf(through);
    }
  }

  /** The node should form a single-node cluster, which other nodes can then join. */
  public enum FormAlone implements Step {
    INSTANCE
  }

  /**
   * The node should restart on another port, because its peers respond but do not admit its current
   * address.
   */
  public record ChangePort(String reason) implements Step {}

  /** The node was removed from its ring. It should exit for good. */
  public record Removed(NodeId knownBy) implements Step {}

  /** The node should exit, because it can never join the cluster that it found. */
  public record End(String reason) implements Step {}

  /**
   * What the node has observed so far while trying to join. All durations are in milliseconds.
   *
   * @param quietFor the time since this actor system started, or since a peer was last available to
   *     join through
   * @param unservingFor the time since the process started, or since this node was last in a
   *     cluster
   * @param runningFor the time since this actor system started
   * @param joiningFor the time since the current join attempt began, or -1 if there is none
   * @param answers the latest status of each peer that has responded recently
   * @param candidates all addresses that are being probed
   */
  public record Progress(
      long quietFor,
      long unservingFor,
      long runningFor,
      long joiningFor,
      Collection<NodeStatus> answers,
      Set<HostPort> candidates) {}

  private boolean hasRing() {
    return !ring.isEmpty();
  }

  private boolean hasRemovedThisNode(NodeStatus peer) {
    return peer.ring().equals(ring) && peer.removed().getOrDefault(self, 0) >= Math.max(1, entry);
  }

  /** Decides what the joining node should do next. */
  public Step next(Progress progress) {
    List<NodeStatus> joined = progress.answers().stream().filter(NodeStatus::joined).toList();
    for (NodeStatus peer : joined) {
      if (peer.node().equals(self) && !peer.roles().directory().equals(directory)) {
        return new End(
            String.format(
                "node id %s is in use at %s by a process with another data directory; stop that"
                    + " process, or give this node another AITTA_NODE_ID",
                self, peer.at()));
      }
    }
    for (NodeStatus peer : progress.answers()) {
      if (peer.ring().equals(ring) && claims.isOvertakenIn(peer.claims(), self, directory)) {
        return new End(DirectoryClaims.overtaken(self, ring));
      }
      if (hasRemovedThisNode(peer)) {
        return new Removed(peer.node());
      }
    }
    List<NodeStatus> suitable = joined.stream().filter(peer -> refusal(peer).isEmpty()).toList();
    if (!suitable.isEmpty()) {
      return follow(best(suitable), suitable, progress);
    }
    for (NodeStatus peer : joined) {
      if (!hasRing() || seeds.contains(peer.configuredAt())) {
        return new End(refusal(peer));
      }
    }
    return mayFormAlone(progress) ? FormAlone.INSTANCE : Wait.INSTANCE;
  }

  /**
   * Returns why this node cannot join the cluster of {@code peer}, or an empty string if it can.
   */
  private String refusal(NodeStatus peer) {
    return refusal(self, FeatureLevel.NEWEST.number(), compat, ring, peer);
  }

  /**
   * Returns why {@code joining} cannot join the cluster of {@code peer}, or an empty string if it
   * can.
   */
  public static String refusal(NodeStatus joining, NodeStatus peer) {
    return refusal(joining.node(), joining.roles().level(), joining.compat(), joining.ring(), peer);
  }

  private static String refusal(
      NodeId joining, int level, ConfigCompatibility compat, String ring, NodeStatus peer) {
    List<String> differences = peer.compat().refusals(compat);
    if (!differences.isEmpty()) {
      return String.format(
          "refused by node %s at %s: %s", peer.node(), peer.at(), String.join("; ", differences));
    }
    if (peer.level().number() > level) {
      return String.format(
          "node %s cannot join the cluster of node %s at %s, which needs %s",
          joining, peer.node(), peer.at(), peer.level().describeRequirement());
    }
    if (!ring.isEmpty() && peer.hasRing() && !ring.equals(peer.ring())) {
      return String.format(
          "node %s belongs to ring %s, but the cluster of node %s at %s has ring %s; correct"
              + " AITTA_SEEDS, or start with an empty AITTA_DATA_DIR",
          joining, ring, peer.node(), peer.at(), peer.ring());
    }
    if (ring.isEmpty() && peer.roles().foundsAlone() && !peer.ringMembers().contains(joining)) {
      return String.format(
          "the cluster cannot grow while node %1$s at %2$s is configured to create a"
              + " cluster by itself, because the loss of its disk would then create a second"
              + " cluster; restart %1$s with AITTA_INITIAL_NODES=0, and then start node %3$s"
              + " again",
          peer.node(), peer.at(), joining);
    }
    return "";
  }

  /**
   * Returns a peer from the cluster that would survive if the clusters of all these peers merged.
   */
  private static NodeStatus best(List<NodeStatus> suitable) {
    NodeStatus best = suitable.get(0);
    for (NodeStatus peer : suitable) {
      if (SplitMergeRule.loses(SplitMergeRule.Side.of(best), SplitMergeRule.Side.of(peer))) {
        best = peer;
      }
    }
    return best;
  }

  private Step follow(NodeStatus best, List<NodeStatus> suitable, Progress progress) {
    // A slow start may have used up all the time. The node still tries to join first, because a
    // cluster of its own would have to merge later, and that interrupts its clients.
    if (hasRing()
        && progress.unservingFor() >= times.aloneAfter()
        && progress.runningFor() >= times.blockedJoinTimeout()) {
      return FormAlone.INSTANCE;
    }
    if (suitable.stream()
        .anyMatch(peer -> findDuplicateId(self, directory, at, peer).isPresent())) {
      // Wait until the other member with this node id responds or becomes unreachable.
      return Wait.INSTANCE;
    }
    long timeoutMillis = isBlocked(best) ? times.blockedJoinTimeout() : times.joinTimeout();
    if (progress.joiningFor() >= timeoutMillis) {
      return new ChangePort(
          String.format(
              "the cluster did not admit the address %s within %s ms, although %s responds",
              at, timeoutMillis, best.at()));
    }
    List<HostPort> through = new ArrayList<>();
    through.add(best.at());
    suitable.stream()
        .filter(peer -> peer.isMemberOf(best))
        .map(NodeStatus::at)
        .filter(address -> !through.contains(address))
        .forEach(through::add);
    return new Join(through);
  }

  /**
   * Finds a live member in the cluster of {@code peer} that has this node's id but a different data
   * directory. The caller probes that member before taking over the id. Otherwise, a node that was
   * started by mistake would evict the legitimate node.
   *
   * @param at this node's address; a member at that address is an earlier actor system of this node
   */
  public static Optional<ObservedMember> findDuplicateId(
      NodeId self, String directory, HostPort at, NodeStatus peer) {
    return peer.members().stream()
        .filter(member -> member.node().equals(self))
        .filter(member -> !member.roles().directory().equals(directory))
        .filter(member -> member.reachable() && !member.status().isOver())
        .filter(member -> !member.at().equals(at))
        .findFirst();
  }

  /**
   * Returns whether this node's address is blocked. That is the case if an earlier actor system at
   * the address is still a member, and Pekko cannot remove it because another member is unreachable
   * and not downed.
   */
  private boolean isBlocked(NodeStatus peer) {
    boolean taken = peer.members().stream().anyMatch(member -> member.at().equals(at));
    return taken
        && peer.members().stream()
            .anyMatch(
                member ->
                    !member.at().equals(at)
                        && !member.reachable()
                        && member.status().blocksConvergence());
  }

  private boolean mayFormAlone(Progress progress) {
    Set<NodeId> answered =
        progress.answers().stream().map(NodeStatus::node).collect(Collectors.toSet());
    if (hasRing()) {
      int rank = ringMembers.headSet(self).size();
      boolean allThere =
          ringMembers.stream().allMatch(id -> id.equals(self) || answered.contains(id));
      return rank == 0 && allThere
          || progress.candidates().isEmpty()
          || progress.quietFor() >= times.waitOfRank(rank);
    }
    // Even if all seeds have responded, members that are not seeds need time to contact this node.
    return isFirstFounder && (seeds.isEmpty() || progress.quietFor() >= times.seedWait());
  }
}
