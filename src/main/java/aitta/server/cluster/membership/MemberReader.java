package aitta.server.cluster.membership;

import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.Addresses;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.remote.FailureDetectorRegistry;

/** Reads {@link ObservedMember}s from Pekko's cluster state. Not thread-safe. */
final class MemberReader {
  /**
   * Maps Pekko's member statuses to {@link MemberStage}. The unmapped statuses mean that the member
   * was removed, or that the whole cluster is shutting down, which Aitta never requests.
   */
  private static final Map<MemberStatus, MemberStage> STAGES =
      Map.of(
          MemberStatus.joining(),
          MemberStage.JOINING,
          MemberStatus.weaklyUp(),
          MemberStage.WEAKLY_UP,
          MemberStatus.up(),
          MemberStage.UP,
          MemberStatus.leaving(),
          MemberStage.LEAVING,
          MemberStatus.exiting(),
          MemberStage.EXITING,
          MemberStatus.down(),
          MemberStage.DOWN);

  private final FailureDetectorRegistry<Address> detector;
  private final Heartbeats<UniqueAddress> heartbeats = new Heartbeats<>();

  MemberReader(FailureDetectorRegistry<Address> detector) {
    this.detector = detector;
  }

  /**
   * Returns the members of the Pekko cluster, skipping any member without valid {@link
   * MemberRoles}.
   */
  List<ObservedMember> read(CurrentClusterState state) {
    Set<UniqueAddress> reachable =
        heartbeats.reachable(
            addresses(state.getMembers()),
            member -> detector.isMonitoring(member.address()),
            member -> detector.isAvailable(member.address()),
            addresses(state.getUnreachable()),
            System.nanoTime());
    List<ObservedMember> observedMembers = new ArrayList<>();
    List<Member> oldestFirst = new ArrayList<>();
    state.getMembers().forEach(oldestFirst::add);
    oldestFirst.sort(Member.ageOrdering());
    for (Member member : state.getMembers()) {
      Optional<MemberRoles> roles = MemberRoles.of(member.getRoles());
      MemberStage stage = STAGES.get(member.status());
      if (roles.isPresent() && stage != null) {
        boolean isNotUpYet = stage == MemberStage.JOINING || stage == MemberStage.WEAKLY_UP;
        observedMembers.add(
            new ObservedMember(
                roles.get(),
                Addresses.of(member.address()),
                member.uniqueAddress().longUid(),
                stage,
                isNotUpYet ? Integer.MAX_VALUE : oldestFirst.indexOf(member),
                reachable.contains(member.uniqueAddress())));
      }
    }
    return observedMembers;
  }

  private static Set<UniqueAddress> addresses(Iterable<Member> members) {
    Set<UniqueAddress> addresses = new HashSet<>();
    members.forEach(member -> addresses.add(member.uniqueAddress()));
    return addresses;
  }
}
