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

/** Tracks the members of this node's cluster. Confined to one actor. */
final class MemberWatch {
  /** Consecutive observations after which this node accepts that another one holds its id. */
  private static final int CONVINCED = 3;

  private final Cluster cluster;
  private final MemberReader reader;
  private final ProcessWatch processes;
  private final LocalNode self;
  private List<ObservedMember> observedMembers = List.of();
  private MemberDirectory directory = MemberDirectory.of(List.of());
  private boolean hasBeenMember;
  private boolean isMember;
  private int looksOvertaken;

  MemberWatch(ActorSystem<?> system, ProcessWatch processes, LocalNode self) {
    this.processes = processes;
    this.cluster = Cluster.get(system);
    this.reader = new MemberReader(org.apache.pekko.cluster.Cluster.get(system).failureDetector());
    this.self = self;
  }

  /** Reads the members again. Returns whether anything has changed. */
  boolean look() {
    List<ObservedMember> now = withoutEnded(reader.read(cluster.state()));
    isMember = now.stream().anyMatch(member -> isSelf(member) && !member.status().isOver());
    hasBeenMember |= isMember;
    boolean changed = !now.equals(observedMembers);
    observedMembers = now;
    directory = MemberDirectory.of(now);
    ObservedMember holder = directory.current().get(self.node());
    looksOvertaken = holder != null && !isSelf(holder) ? looksOvertaken + 1 : 0;
    return changed;
  }

  /** Members of which some can be reached no more, though the failure detector still waits. */
  private List<ObservedMember> withoutEnded(List<ObservedMember> members) {
    processes.watch(
        members.stream()
            .filter(member -> member.reachable() && !isSelf(member))
            .map(ObservedMember::at)
            .collect(Collectors.toSet()));
    return members.stream()
        .map(member -> processes.hasEnded(member.at()) ? member.ended() : member)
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

  /** Whether this node's membership is over for good. */
  boolean isGone() {
    return hasBeenMember && !isMember || cluster.isTerminated();
  }

  Optional<MemberStage> ownStatus() {
    return observedMembers.stream().filter(this::isSelf).map(ObservedMember::status).findFirst();
  }

  boolean isUp() {
    return ownStatus().filter(MemberStage::isUp).isPresent();
  }

  /** Member that holds this node's id instead of this node, once that is certain. */
  Optional<ObservedMember> rival() {
    return looksOvertaken < CONVINCED
        ? Optional.empty()
        : Optional.of(directory.current().get(self.node()));
  }
}
