package aitta.server.cluster.membership;

import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Tracks the members of this node's cluster. Not thread-safe; only the membership actor uses it.
 */
final class MemberWatch {
  /**
   * The number of consecutive observations required before this node accepts that another member
   * holds its node id.
   */
  private static final int REQUIRED_OBSERVATIONS = 3;

  private final Cluster cluster;
  private final MemberReader reader;
  private final ProcessWatch processes;
  private final LocalNode self;
  private List<ObservedMember> observedMembers = List.of();
  private MemberDirectory directory = MemberDirectory.of(List.of());
  private boolean hasBeenMember;
  private boolean isMember;
  private int conflictObservations;

  MemberWatch(ActorSystem<?> system, ProcessWatch processes, LocalNode self) {
    this.processes = processes;
    this.cluster = Cluster.get(system);
    this.reader = new MemberReader(org.apache.pekko.cluster.Cluster.get(system).failureDetector());
    this.self = self;
  }

  /**
   * Reads the members from Pekko's cluster state again, and returns whether anything has changed.
   */
  boolean refresh() {
    List<ObservedMember> now = markExitedUnreachable(reader.read(cluster.state()));
    isMember = now.stream().anyMatch(member -> isSelf(member) && !member.status().isOver());
    hasBeenMember |= isMember;
    boolean changed = !now.equals(observedMembers);
    observedMembers = now;
    directory = MemberDirectory.of(now);
    ObservedMember holder = directory.current().get(self.node());
    conflictObservations = holder != null && !isSelf(holder) ? conflictObservations + 1 : 0;
    return changed;
  }

  /**
   * Marks members whose process has exited as unreachable, without waiting for the failure
   * detector.
   */
  private List<ObservedMember> markExitedUnreachable(List<ObservedMember> members) {
    processes.watch(
        members.stream()
            .filter(member -> member.reachable() && !isSelf(member))
            .map(ObservedMember::at)
            .collect(Collectors.toSet()));
    return members.stream()
        .map(member -> processes.hasExited(member.at()) ? member.ended() : member)
        .toList();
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
    return hasBeenMember && !isMember || cluster.isTerminated();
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
