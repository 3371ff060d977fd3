package aitta.server.cluster.membership.join;

import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.current;
import static aitta.server.cluster.membership.MembershipSamples.gone;
import static aitta.server.cluster.membership.MembershipSamples.node;
import static aitta.server.cluster.membership.MembershipSamples.onDirectory;
import static aitta.server.cluster.membership.MembershipSamples.roles;
import static aitta.server.cluster.membership.MembershipSamples.up;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.membership.MembershipSamples.StatusBuilder;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JoinPlanTest {
  private static JoinPlan plan(StatusBuilder own, StatusBuilder... peers) {
    return new JoinPlan(own.build(), Stream.of(peers).map(StatusBuilder::build).toList());
  }

  @Test
  void lowestIdFormsTheClusterOnceAllOtherMembersHaveJoinedNone() {
    assertThat(plan(node(1), node(2), node(3)).mayForm()).isTrue();
    assertThat(plan(node(1).inRing("r", 1)).mayForm()).isTrue();
    assertThat(plan(node(2), node(1), node(3)).mayForm()).isFalse();
    assertThat(plan(node(1), node(2)).mayForm()).isFalse();
    assertThat(plan(node(1), node(2), node(3).joined(up(3))).mayForm()).isFalse();
    assertThat(plan(node(1).inRing("")).mayForm()).isFalse();
  }

  @Test
  void newMemberWithTheLowestIdFormsNoClusterBeforeTheOthersKnowIt() {
    assertThat(plan(node(1), node(2).inRing("r", 2, 3), node(3)).mayForm()).isFalse();
  }

  @Test
  void nodeJoinsTheLargestClusterOfItsRing() {
    assertThat(
            plan(
                    node(4),
                    node(1).joined(up(1)),
                    node(2).joined(up(2), up(3)),
                    node(3).joined(up(2), up(3)))
                .admitter()
                .map(NodeStatus::at))
        .contains(at(2));
    assertThat(plan(node(3), node(1), node(2)).admitter().map(NodeStatus::at)).isEmpty();
    assertThat(plan(node(3).inRing(""), node(1).joined(up(1))).admitter().map(NodeStatus::at))
        .isEmpty();
  }

  @Test
  void nodeDoesNotJoinThroughAStrandedNode() {
    ObservedMember earlier =
        new ObservedMember(roles(2, 0, ""), at(2), 99, MemberStage.UP, 0, false);
    assertThat(
            plan(node(3), node(1).joined(up(1), earlier), node(2).joined(up(2)))
                .admitter()
                .map(NodeStatus::at))
        .contains(at(2));
    assertThat(
            plan(node(3), node(1).joined(up(1), up(2), gone(3)), node(2).joined(up(2), gone(3)))
                .admitter()
                .map(NodeStatus::at))
        .contains(at(2));
  }

  @Test
  void nodeWaitsWhileAnotherMemberMayHaveAdmittedItsEarlierSystem() {
    StatusBuilder admitter = node(1).joined(up(1), up(2));
    assertThat(plan(node(3), admitter).admitter()).as("n2 is silent").isEmpty();
    assertThat(plan(node(3), admitter, node(2).joined(up(1), up(2), gone(3))).admitter())
        .as("only n2 knows the earlier system")
        .isEmpty();
    assertThat(plan(node(3), admitter, node(2).joined(up(1), up(2), up(4))).admitter())
        .as("only n2 knows n4, which is silent")
        .isEmpty();
    assertThat(plan(node(3), admitter, node(2).joined(up(1), up(2))).admitter()).isPresent();
  }

  @Test
  void nodeDoesNotWaitForMembersThatCannotHaveNews() {
    ObservedMember downed =
        new ObservedMember(roles(2, 0, ""), at(2), 99, MemberStage.DOWN, 0, false);
    ObservedMember restarted =
        new ObservedMember(roles(2, 0, ""), at(2), 99, MemberStage.UP, 0, false);
    assertThat(plan(node(3), node(1).joined(up(1), downed)).admitter()).isPresent();
    assertThat(plan(node(3), node(1).joined(up(1), restarted), node(2)).admitter()).isPresent();
  }

  @Test
  void memberThatKnowsTheEarlierSystemIsAskedAtOnceSoThatItDownsThatSystem() {
    assertThat(plan(node(3), node(1).joined(up(1), gone(2), gone(3))).admitter()).isPresent();
  }

  @Test
  void idIsHeldOnlyByAReachableProcessAtAnotherAddress() {
    MemberRoles other = onDirectory(current(4, 7), "other");
    ObservedMember holder = ObservedMember.outsider(other, at(8), 8);
    assertThat(plan(node(4), node(1).serving(holder)).isIdHeldElsewhere()).isTrue();
    assertThat(plan(node(4), node(1).serving(holder.withReachable(false))).isIdHeldElsewhere())
        .isFalse();
    assertThat(
            plan(node(4), node(1).serving(ObservedMember.outsider(other, at(4), 8)))
                .isIdHeldElsewhere())
        .isFalse();
  }

  @Test
  void clusterIsFoundOnceTheNodesThatAPeerReachesHaveResponded() {
    StatusBuilder peer = node(1).joined(up(1), up(2), up(3), gone(4));
    assertThat(plan(node(3), peer).hasFoundCluster()).isFalse();
    assertThat(plan(node(3), peer, node(2).inRing("")).hasFoundCluster()).isTrue();
    assertThat(plan(node(3), node(2).inRing("")).hasFoundCluster()).isFalse();
  }

  @Test
  void peerThatIsAlsoStartingCannotVouchThatASilentMemberIsDown() {
    assertThat(plan(node(3), node(2).serving()).hasHeardRunningMembers()).isFalse();
    assertThat(plan(node(3), node(2).joined(up(1), up(2))).hasHeardRunningMembers()).isFalse();
    assertThat(plan(node(3), node(2).joined(gone(1), up(2))).hasHeardRunningMembers()).isTrue();
    assertThat(plan(node(3), node(2), node(1)).hasHeardRunningMembers()).isTrue();
  }
}
