package aitta.server.cluster.membership.view;

import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.gone;
import static aitta.server.cluster.membership.MembershipSamples.id;
import static aitta.server.cluster.membership.MembershipSamples.onDirectory;
import static aitta.server.cluster.membership.MembershipSamples.roles;
import static aitta.server.cluster.membership.MembershipSamples.up;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemberDirectoryTest {
  /** Node 2 after it has restarted on another port. */
  private static final ObservedMember RESTARTED =
      new ObservedMember(
          roles(2, 2, ""), at(9), 22, MemberStage.WEAKLY_UP, Integer.MAX_VALUE, true);

  @Test
  void restartedNodeReplacesItsPreviousMemberEntry() {
    MemberDirectory directory = MemberDirectory.of(List.of(up(1), gone(2), RESTARTED));
    assertThat(directory.current()).containsEntry(id(2), RESTARTED).containsEntry(id(1), up(1));
    assertThat(directory.superseded()).containsExactly(gone(2));
  }

  @Test
  void restartedNodeReplacesItsOldIncarnationEvenIfThatStillAppearsReachable() {
    assertThat(MemberDirectory.of(List.of(up(2), RESTARTED)).superseded()).containsExactly(up(2));
  }

  @Test
  void unreachableMemberIsKeptIfNoNewerIncarnationHasJoined() {
    assertThat(MemberDirectory.of(List.of(up(1), gone(2), gone(3))).superseded()).isEmpty();
  }

  @Test
  void olderMemberWinsIfTwoReachableMembersHaveTheSameNodeId() {
    ObservedMember intruder = onAnotherDirectory(7, true);
    MemberDirectory directory = MemberDirectory.of(List.of(intruder, up(2)));
    assertThat(directory.current()).containsEntry(id(2), up(2));
    assertThat(directory.superseded()).isEmpty();
  }

  @Test
  void reachableMemberSupersedesAnUnreachableOneWithTheSameId() {
    ObservedMember wiped = onAnotherDirectory(7, true);
    MemberDirectory directory = MemberDirectory.of(List.of(gone(2), wiped));
    assertThat(directory.current()).containsEntry(id(2), wiped);
    assertThat(directory.superseded()).containsExactly(gone(2));
  }

  @Test
  void twoMembersWithTheSameNodeIdAreBothKeptIfBothAreUnreachable() {
    ObservedMember wiped = onAnotherDirectory(7, false);
    assertThat(MemberDirectory.of(List.of(gone(2), wiped)).superseded()).isEmpty();
  }

  @Test
  void downedMembersAreIgnored() {
    ObservedMember down = new ObservedMember(roles(2, 3, ""), at(8), 23, MemberStage.DOWN, 5, true);
    assertThat(MemberDirectory.of(List.of(up(2), down)).current()).containsEntry(id(2), up(2));
  }

  private static ObservedMember onAnotherDirectory(int age, boolean reachable) {
    return new ObservedMember(
        onDirectory(roles(2, 1, ""), "elsewhere"), at(9), 29, MemberStage.UP, age, reachable);
  }
}
