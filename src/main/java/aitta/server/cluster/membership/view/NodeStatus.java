package aitta.server.cluster.membership.view;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.directory.KnownPeer;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.support.config.HostPort;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The status of one node, as exchanged in membership probes and their responses.
 *
 * @param uid Pekko's unique id of the node's actor system
 * @param joined whether the node has formed a Pekko cluster or is up in one
 * @param ring the id of the node's ring, or empty
 * @param ringMembers the ids of the ring's members
 * @param removed the nodes removed from the ring, each with the version of its ring entry
 * @param claims which data directory holds each node id
 * @param members the Pekko members that the node sees; empty before it has joined
 * @param level the feature level that all members of the ring support
 * @param serving whether the node has a ring and has passed the checks of its start
 * @param outsiders the outsiders that the node reaches, possibly including itself
 * @param peers the addresses that the node remembers
 */
public record NodeStatus(
    ConfigCompatibility compat,
    MemberRoles roles,
    HostPort at,
    long uid,
    boolean joined,
    String ring,
    SortedSet<NodeId> ringMembers,
    SortedMap<NodeId, Integer> removed,
    DirectoryClaims claims,
    List<ObservedMember> members,
    FeatureLevel level,
    boolean serving,
    List<ObservedMember> outsiders,
    List<KnownPeer> peers) {

  public NodeStatus {
    ringMembers = Collections.unmodifiableSortedSet(new TreeSet<>(ringMembers));
    removed = Collections.unmodifiableSortedMap(new TreeMap<>(removed));
    members = List.copyOf(members);
    outsiders = List.copyOf(outsiders);
    peers = List.copyOf(peers);
  }

  public static NodeStatus of(
      LocalNode self,
      boolean joined,
      List<ObservedMember> members,
      Optional<RingState> state,
      boolean serving,
      List<ObservedMember> outsiders,
      List<KnownPeer> peers) {
    return new NodeStatus(
        self.compat(),
        self.roles(),
        self.at(),
        self.uid(),
        joined,
        RingState.idOf(state),
        RingState.membersOf(state),
        RingState.removedFrom(state),
        state.map(RingState::claims).orElse(DirectoryClaims.NONE),
        members,
        state.map(RingState::level).orElse(FeatureLevel.SECOND),
        serving,
        outsiders,
        peers);
  }

  /** Returns this status as that of a node that has joined a cluster at another level. */
  public NodeStatus asJoinedAt(FeatureLevel other) {
    return new NodeStatus(
        compat,
        roles,
        at,
        uid,
        true,
        ring,
        ringMembers,
        removed,
        claims,
        members,
        other,
        serving,
        outsiders,
        peers);
  }

  public NodeId node() {
    return roles.node();
  }

  public boolean hasRing() {
    return !ring.isEmpty();
  }

  /** Returns whether {@code other} sees this node's actor system as a member of its cluster. */
  public boolean isMemberOf(NodeStatus other) {
    return other.members.stream().anyMatch(member -> member.isSameSystem(at, uid));
  }

  /** Returns whether this node sees an actor system as a member of its cluster, in any stage. */
  public boolean lists(ObservedMember system) {
    return members.stream().anyMatch(member -> member.isSameSystem(system.at(), system.uid()));
  }

  /**
   * Returns whether the node has finished starting. Release 1.x reports only that it has joined.
   */
  public boolean isEstablished() {
    return serving || joined;
  }

  public boolean sharesRingWith(NodeStatus other) {
    return hasRing() && ring.equals(other.ring);
  }

  /** Returns the members and outsiders that the node reaches, one for each node id. */
  public List<ObservedMember> running() {
    return MemberDirectory.of(Stream.concat(outsiders.stream(), members.stream()).toList())
        .present();
  }
}
