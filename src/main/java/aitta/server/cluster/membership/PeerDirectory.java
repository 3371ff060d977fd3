package aitta.server.cluster.membership;

import aitta.api.ClusterReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.directory.KnownPeer;
import aitta.server.cluster.membership.view.Addresses;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.membership.view.RingState;
import aitta.server.support.config.HostPort;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Remembers the ids and addresses of all peers, including unreachable ones. Not thread-safe. */
final class PeerDirectory {
  private final NodeId self;
  private final Map<NodeId, KnownPeer> known = new TreeMap<>();
  private final Set<NodeId> observed = new HashSet<>();
  private Set<NodeId> relayed = Set.of();

  PeerDirectory(NodeId self, List<KnownPeer> remembered) {
    this.self = self;
    remembered.forEach(peer -> known.put(peer.id(), peer));
  }

  /** Records the addresses and roles of these members, and returns whether anything has changed. */
  boolean note(Collection<ObservedMember> observedMembers) {
    boolean changed = false;
    for (ObservedMember member : observedMembers) {
      if (!member.node().equals(self)) {
        KnownPeer peer = KnownPeer.of(member.roles(), member.at());
        changed |= !peer.equals(known.put(member.node(), peer));
        observed.add(member.node());
      }
    }
    return changed;
  }

  /** Adds the ring members that only this peer knows, and returns whether there were any. */
  boolean learnFrom(NodeStatus peer) {
    int before = known.size();
    peer.peers().stream()
        .filter(one -> peer.ringMembers().contains(one.id()) && !one.id().equals(self))
        .forEach(one -> known.putIfAbsent(one.id(), one));
    return known.size() > before;
  }

  /** Sets the nodes that are reachable through a relay. */
  void setRelayed(Set<NodeId> nodes) {
    relayed = nodes;
  }

  List<KnownPeer> peers() {
    return List.copyOf(known.values());
  }

  /**
   * Returns the ring members whose configured address is known to be current, by that address. An
   * address from an earlier run counts only if it is a seed, because the cluster may have moved,
   * and another cluster may use its old addresses.
   */
  Map<HostPort, NodeId> membersByAddress(Set<NodeId> ringMembers, List<HostPort> seeds) {
    Map<HostPort, NodeId> members = new LinkedHashMap<>();
    for (KnownPeer peer : known.values()) {
      if (ringMembers.contains(peer.id())
          && (observed.contains(peer.id()) || seeds.contains(peer.configuredAt()))) {
        members.put(peer.configuredAt(), peer.id());
      }
    }
    return members;
  }

  /** Returns the addresses of some peers, as a set that the caller may modify. */
  Set<HostPort> addresses(Predicate<NodeId> which) {
    return known.values().stream()
        .filter(peer -> which.test(peer.id()))
        .flatMap(peer -> peer.addresses().stream())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /**
   * Builds the cluster view from the current members, the ring and the remembered peer addresses.
   */
  ClusterView view(
      LocalNode here, MemberDirectory directory, Optional<RingState> state, List<byte[]> secrets) {
    Map<NodeId, Peer> peers = new TreeMap<>();
    Optional<Ring> ring = state.map(RingState::ring);
    ring.ifPresent(
        its -> its.members().values().forEach(member -> peers.put(member.id(), absent(member))));
    directory.current().forEach((id, member) -> peers.put(id, present(member)));
    FeatureLevel level = state.map(RingState::level).orElse(FeatureLevel.SECOND);
    return new ClusterView(self, here.roles().start(), ring, secrets, peers, level, directory);
  }

  private Peer absent(RingMember member) {
    KnownPeer peer = known.get(member.id());
    return new Peer(
        member.id(),
        peer == null || peer.addresses().isEmpty()
            ? null
            : Addresses.toPekko(peer.addresses().get(0)),
        peer == null ? null : peer.http(),
        ClusterReport.Status.UNREACHABLE,
        0,
        relayed.contains(member.id()));
  }

  private Peer present(ObservedMember member) {
    boolean hasPath =
        member.reachable() || relayed.contains(member.node()) && member.roles().isSupported();
    return new Peer(
        member.node(),
        Addresses.toPekko(member.at()),
        member.roles().http(),
        status(member),
        member.roles().start(),
        hasPath && isServing(member));
  }

  private static boolean isServing(ObservedMember member) {
    return member.status().serves() || member.status() == MemberStage.LEAVING;
  }

  private static ClusterReport.Status status(ObservedMember member) {
    if (!member.reachable()) {
      return ClusterReport.Status.UNREACHABLE;
    } else if (member.status() == MemberStage.JOINING) {
      return ClusterReport.Status.JOINING;
    }
    return member.status().serves() ? ClusterReport.Status.UP : ClusterReport.Status.LEAVING;
  }
}
