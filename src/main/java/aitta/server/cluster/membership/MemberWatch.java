package aitta.server.cluster.membership;

import aitta.core.ring.Ring;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.support.config.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Merges Pekko's members with the nodes that respond to probes. A node is reachable if either
 * source says so, unless its process has exited. Not thread-safe; only the membership actor uses
 * it.
 */
final class MemberWatch {
  private final Gossip gossip;
  private final LocalNode self;
  private List<ObservedMember> members = List.of();
  private MemberDirectory directory = MemberDirectory.EMPTY;
  private boolean hasBeenMember;

  MemberWatch(Gossip gossip, LocalNode self) {
    this.gossip = gossip;
    this.self = self;
  }

  /**
   * Reads Pekko's members again, and merges them with the probed nodes.
   *
   * @param probed the nodes that have responded to probes, as outsiders
   */
  void refresh(List<ObservedMember> probed) {
    List<ObservedMember> listed = gossip.members();
    gossip.watch(
        Stream.concat(listed.stream(), probed.stream()).filter(one -> !isSelf(one)).toList());
    members = listed.stream().map(one -> one.withReachable(isRunning(one))).toList();
    hasBeenMember |= ownEntry().isPresent();

    // The system that responds at an address hides an earlier member there, so that member is never
    // downed: Pekko downs by address and might hit the new system.
    Map<HostPort, ObservedMember> systems = new LinkedHashMap<>();
    members.forEach(member -> systems.put(member.at(), member));
    probed.stream()
        .filter(this::isRunning)
        .forEach(one -> systems.merge(one.at(), one, this::merge));
    systems.values().removeIf(one -> one.node().equals(self.node()));
    systems.put(
        self.at(),
        isUp()
            ? ownEntry().orElseThrow().withReachable(true)
            : ObservedMember.outsider(self.roles(), self.at(), self.uid()));
    directory = MemberDirectory.of(systems.values());
  }

  /** A node of release 1.x never counts, even if a node of 2.0.0 or 2.1.0 has admitted it. */
  private boolean isRunning(ObservedMember system) {
    return system.reachable() && system.roles().isSupported() && !gossip.hasExited(system);
  }

  private ObservedMember merge(ObservedMember member, ObservedMember probed) {
    boolean isMember =
        member.uid() == probed.uid()
            && (member.status().isOver() || isUp() && member.status().isUp());
    return isMember ? member.withReachable(true) : probed;
  }

  private boolean isSelf(ObservedMember member) {
    return member.isSameSystem(self.at(), self.uid());
  }

  Optional<ObservedMember> ownEntry() {
    return members.stream().filter(this::isSelf).findFirst();
  }

  /** Returns Pekko's members, without outsiders. */
  List<ObservedMember> members() {
    return members;
  }

  /** Returns the members that need no probes, because Pekko Cluster connects this node to them. */
  List<ObservedMember> liveMembers() {
    return isUp()
        ? members.stream().filter(member -> member.reachable() && member.status().isUp()).toList()
        : List.of();
  }

  /** Returns the members to down: they were replaced, or are unreachable and were removed. */
  List<ObservedMember> deadMembers(Ring ring) {
    return Stream.concat(directory.superseded().stream(), directory.removedFrom(ring).stream())
        .filter(members::contains)
        .toList();
  }

  MemberDirectory directory() {
    return directory;
  }

  boolean hasBeenMember() {
    return hasBeenMember;
  }

  /** Returns whether this actor system has permanently lost its cluster membership. */
  boolean isGone() {
    return hasBeenMember && ownEntry().filter(own -> !own.status().isOver()).isEmpty()
        || gossip.isTerminated();
  }

  boolean isUp() {
    return ownEntry().filter(own -> own.status().isUp()).isPresent();
  }
}
