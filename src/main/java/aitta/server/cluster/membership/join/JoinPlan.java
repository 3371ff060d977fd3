package aitta.server.cluster.membership.join;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.support.config.HostPort;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how a node enters its ring and its Pekko cluster. No decision depends on time.
 *
 * @param peers the statuses of the peers that currently respond and that {@link Refusals#accepts}
 */
public record JoinPlan(NodeStatus own, List<NodeStatus> peers) {
  /** Returns the addresses at which a node without a ring can fetch it. */
  public List<HostPort> ringHolders() {
    return peers.stream().filter(NodeStatus::hasRing).map(NodeStatus::at).toList();
  }

  /** Returns whether a node with a ring has responded, and so have all nodes that it reaches. */
  public boolean hasFoundCluster() {
    return peers.stream().anyMatch(peer -> peer.hasRing() && hasHeardAllReachedBy(peer));
  }

  /**
   * Returns whether all running members have responded. Only a peer in the Pekko cluster can vouch
   * that the others are down, because a peer that is also starting may not have heard of them yet.
   */
  public boolean hasHeardRunningMembers() {
    return heard().containsAll(own.ringMembers())
        || peers.stream().anyMatch(peer -> peer.joined() && hasHeardAllReachedBy(peer));
  }

  private boolean hasHeardAllReachedBy(NodeStatus peer) {
    return heard().containsAll(peer.running().stream().map(ObservedMember::node).toList());
  }

  private Set<NodeId> heard() {
    Set<NodeId> heard = new HashSet<>(Set.of(own.node()));
    peers.forEach(peer -> heard.add(peer.node()));
    return heard;
  }

  /**
   * Returns whether a peer reaches another process with this node's id. A starting node then waits
   * until that process responds or becomes unreachable. Otherwise, a node that was started by
   * mistake would claim the id and evict the legitimate node.
   */
  public boolean isIdHeldElsewhere() {
    return peers.stream()
        .flatMap(peer -> peer.running().stream())
        .anyMatch(other -> other.node().equals(own.node()) && !other.at().equals(own.at()));
  }

  private boolean blocksAdmission(ObservedMember member) {
    return !member.node().equals(own.node())
        && !member.reachable()
        && member.status().blocksConvergence();
  }

  /**
   * Returns a member of the largest Pekko cluster that responds, once it is safe to join through
   * that member.
   */
  public Optional<NodeStatus> admitter() {
    return peers.stream()
        .filter(peer -> own.sharesRingWith(peer) && peer.isMemberOf(peer))
        .max(
            Comparator.comparingLong(this::clusterSize)
                .thenComparing(NodeStatus::joined)
                .thenComparing(peer -> peer.members().stream().noneMatch(this::blocksAdmission))
                .thenComparing(NodeStatus::node, Comparator.reverseOrder()))
        .filter(this::knowsEarlierSystems);
  }

  /**
   * Returns whether a member would know of an earlier actor system at this node's address. Pekko
   * checks only the admitter's list for one, so two members could each admit a system. The dead one
   * would then block the cluster for good, because Pekko downs members by address.
   */
  private boolean knowsEarlierSystems(NodeStatus admitter) {
    return admitter.members().stream().anyMatch(member -> member.at().equals(own.at()))
        || admitter.members().stream()
            .allMatch(member -> member.status().isOver() || hasNoNews(member, admitter));
  }

  /** Returns whether a member has died, or reports only systems that the admitter lists too. */
  private boolean hasNoNews(ObservedMember member, NodeStatus admitter) {
    return peers.stream()
        .filter(peer -> peer.at().equals(member.at()))
        .anyMatch(peer ->
            peer.uid() != member.uid() || peer.members().stream().allMatch(admitter::lists));
  }

  /** Counts the peers that list this member. A stranded node's own list would be misleading. */
  private long clusterSize(NodeStatus member) {
    return peers.stream().filter(member::isMemberOf).count();
  }

  /**
   * Returns whether this node must form the Pekko cluster: it has the lowest id in the ring, and
   * all other members have joined none. They must also agree on the members, so that no other node
   * takes itself for the lowest.
   */
  public boolean mayForm() {
    Set<NodeId> unjoined = new HashSet<>(Set.of(own.node()));
    for (NodeStatus peer : peers) {
      if (peer.joined() || !peer.members().isEmpty()) {
        return false;
      } else if (peer.ringMembers().equals(own.ringMembers())) {
        unjoined.add(peer.node());
      }
    }
    return unjoined.equals(own.ringMembers()) && own.ringMembers().first().equals(own.node());
  }
}
