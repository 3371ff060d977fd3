package aitta.server.cluster.membership;

import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.List;
import java.util.Optional;

/**
 * Tracks the members of this node's cluster. Not thread-safe; only the membership actor uses it.
 */
final class MemberWatch {
  /**
   * The number of consecutive observations required before this node accepts that another member
   * holds its node id.
   */
  private static final int REQUIRED_OBSERVATIONS = 3;

  private final Gossip gossip;
  private final LocalNode self;
  private List<ObservedMember> observedMembers = List.of();
  private MemberDirectory directory = MemberDirectory.of(List.of());
  private boolean hasBeenMember;
  private boolean isMember;
  private int conflictObservations;

  MemberWatch(Gossip gossip, LocalNode self) {
    this.gossip = gossip;
    this.self = self;
  }

  /**
   * Reads the members from Pekko's cluster state again, and returns whether anything has changed.
   */
  boolean refresh() {
    List<ObservedMember> now = gossip.members();
    isMember = now.stream().anyMatch(member -> isSelf(member) && !member.status().isOver());
    hasBeenMember |= isMember;
    boolean changed = !now.equals(observedMembers);
    observedMembers = now;
    directory = MemberDirectory.of(now);
    ObservedMember holder = directory.current().get(self.node());
    conflictObservations = holder != null && !isSelf(holder) ? conflictObservations + 1 : 0;
    return changed;
  }

  boolean isSelf(ObservedMember member) {
    return member.isSameSystem(self.at(), self.uid());
  }

  List<ObservedMember> observedMembers() {
    return observedMembers;
  }

  MemberDirectory directory() {
    return directory;
  }

  boolean hasBeenMember() {
    return hasBeenMember;
  }

  /** Returns whether this actor system has permanently lost its cluster membership. */
  boolean isGone() {
    return hasBeenMember && !isMember || gossip.isTerminated();
  }

  Optional<MemberStage> ownStatus() {
    return observedMembers.stream().filter(this::isSelf).map(ObservedMember::status).findFirst();
  }

  boolean isUp() {
    return ownStatus().filter(MemberStage::isUp).isPresent();
  }

  /**
   * Returns the other member that holds this node's id, once enough consecutive observations have
   * confirmed the conflict.
   */
  Optional<ObservedMember> idConflict() {
    return conflictObservations < REQUIRED_OBSERVATIONS
        ? Optional.empty()
        : Optional.of(directory.current().get(self.node()));
  }
}
