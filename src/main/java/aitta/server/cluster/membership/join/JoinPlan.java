package aitta.server.cluster.membership.join;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.view.ExitReason;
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
 * Decides how a node that has just started gets into its cluster: whom it joins, when it forms a
 * cluster alone, when it changes its port, and when it gives up. Pure: depends on the answers to
 * its probes and the time that has passed.
 *
 * @param directory id of the own data directory
 * @param at own address now
 * @param configuredAt own address on the configured port
 * @param seeds as configured
 * @param ring id of the own ring, or empty
 * @param ringMembers ids of its members
 * @param entry version of the own entry in the ring
 * @param claims which data directory holds which place in the ring
 */
public record JoinPlan(
    NodeId self,
    String directory,
    ConfigCompatibility compat,
    HostPort at,
    HostPort configuredAt,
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
        settings.address(),
        settings.seeds(),
        RingState.idOf(ring),
        RingState.membersOf(ring),
        ring.flatMap(known -> known.ring().entryOf(self.node()))
            .map(aitta.core.ring.RingEntry::version)
            .orElse(0),
        claims,
        times);
  }

  /** Next step of the join. */
  public sealed interface Step {}

  /** Keep probing. */
  public enum Wait implements Step {
    INSTANCE
  }

  /** Join through these nodes, all of one cluster. */
  public record Join(List<HostPort> through) implements Step {
    public Join {
      through = List.copyOf(through);
    }
  }

  /** Form a cluster of one, which others then find. */
  public enum FormAlone implements Step {
    INSTANCE
  }

  /** Restart on another port: peers are there but do not admit this address. */
  public record ChangePort(String reason) implements Step {}

  /** Join as a new node, with the old data orphaned: this node was removed from its ring. */
  public record StartOver(String reason) implements Step {}

  /** Stop: this node can never be part of that cluster. */
  public record End(String reason) implements Step {}

  /**
   * Progress of the join so far.
   *
   * @param quietFor ms since this actor system started, or since a peer was last there to join
   *     through
   * @param unservingFor ms since the process started, or since this node was last in a cluster
   * @param joiningFor ms since the current join attempt began, or -1
   * @param answers newest answer of each peer that answered lately
   * @param candidates all addresses being probed
   */
  public record Progress(
      long quietFor,
      long unservingFor,
      long joiningFor,
      Collection<NodeStatus> answers,
      Set<HostPort> candidates) {}

  private boolean hasRing() {
    return !ring.isEmpty();
  }

  /** Decides the next step. */
  public Step next(Progress progress) {
    List<NodeStatus> joined = progress.answers().stream().filter(NodeStatus::joined).toList();
    for (NodeStatus peer : joined) {
      if (peer.node().equals(self) && !peer.roles().directory().equals(directory)) {
        return new End(
            String.format(
                "node id %s is in use at %s by a process with another data directory; stop that"
                    + " one, or give this one another AITTA_NODE_ID",
                self, peer.at()));
      }
    }
    for (NodeStatus peer : progress.answers()) {
      if (peer.ring().equals(ring) && claims.isOvertakenIn(peer.claims(), self, directory)) {
        return new End(DirectoryClaims.overtaken(self, ring));
      }
    }
    for (NodeStatus peer : progress.answers()) {
      if (peer.ring().equals(ring) && peer.removed().getOrDefault(self, 0) >= Math.max(1, entry)) {
        return new StartOver(ExitReason.removed(peer.node().value()).reason());
      }
    }
    List<NodeStatus> suitable = joined.stream().filter(peer -> refusal(peer).isEmpty()).toList();
    if (!suitable.isEmpty()) {
      return follow(best(suitable), suitable, progress);
    }
    for (NodeStatus peer : joined) {
      if (!hasRing() || seeds.contains(peer.at())) {
        return new End(refusal(peer));
      }
    }
    return mayFormAlone(progress) ? FormAlone.INSTANCE : Wait.INSTANCE;
  }

  /** Reason why this node cannot join the cluster of {@code peer}; empty if it can. */
  private String refusal(NodeStatus peer) {
    return refusal(self, FeatureLevel.NEWEST.number(), compat, ring, peer);
  }

  /** Reason why {@code joining} cannot join the cluster of {@code peer}; empty if it can. */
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
          joining, peer.node(), peer.at(), peer.level().needed());
    }
    if (!ring.isEmpty() && peer.hasRing() && !ring.equals(peer.ring())) {
      return String.format(
          "node %s has data of ring %s, and the cluster of node %s at %s has ring %s; correct"
              + " AITTA_SEEDS, or start with an empty AITTA_DATA_DIR",
          joining, ring, peer.node(), peer.at(), peer.ring());
    }
    return "";
  }

  /** Picks a peer of the cluster that would remain if all these clusters merged. */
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
    if (hasRing() && progress.unservingFor() >= times.aloneAfter()) {
      return FormAlone.INSTANCE;
    }
    if (suitable.stream().anyMatch(peer -> namesake(self, directory, at, peer).isPresent())) {
      return Wait.INSTANCE; // until the other holder of the id answers or becomes unreachable
    }
    long patience = isBlocked(best) ? times.blockedPatience() : times.joinTimeout();
    if (progress.joiningFor() >= patience) {
      return new ChangePort(
          String.format(
              "not admitted at %s within %s ms, although %s is there", at, patience, best.at()));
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
   * Finds a live member with this node's id and another data directory, as far as {@code peer}
   * knows. That member is probed before its place is taken; otherwise a node started by mistake
   * would end the one whose id it uses.
   *
   * @param at own address; a member there is an earlier actor system of this node
   */
  public static Optional<ObservedMember> namesake(
      NodeId self, String directory, HostPort at, NodeStatus peer) {
    return peer.members().stream()
        .filter(member -> member.node().equals(self))
        .filter(member -> !member.roles().directory().equals(directory))
        .filter(member -> member.reachable() && !member.status().isOver())
        .filter(member -> !member.at().equals(at))
        .findFirst();
  }

  /**
   * Whether this address stays taken: an earlier actor system at it is still a member, and Pekko
   * cannot remove it while another member is unreachable and not downed.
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
    if (!seeds.get(0).equals(configuredAt)) {
      return false;
    }
    Set<HostPort> heard =
        progress.answers().stream().map(NodeStatus::at).collect(Collectors.toSet());
    return seeds.stream().allMatch(seed -> seed.equals(configuredAt) || heard.contains(seed))
        || progress.quietFor() >= times.seedWait();
  }
}
