package aitta.server.cluster.membership.join;

import static aitta.server.cluster.membership.MembershipSamples.COMPAT;
import static aitta.server.cluster.membership.MembershipSamples.addresses;
import static aitta.server.cluster.membership.MembershipSamples.alone;
import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.gone;
import static aitta.server.cluster.membership.MembershipSamples.id;
import static aitta.server.cluster.membership.MembershipSamples.ids;
import static aitta.server.cluster.membership.MembershipSamples.joined;
import static aitta.server.cluster.membership.MembershipSamples.onDirectory;
import static aitta.server.cluster.membership.MembershipSamples.roles;
import static aitta.server.cluster.membership.MembershipSamples.up;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.FeatureLevel;
import aitta.server.cluster.membership.MembershipSamples;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.support.config.HostPort;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

class JoinPlanTest {
  private static final JoinTimeouts TIMES = JoinTimeouts.of(Duration.ofSeconds(10));
  private static final List<HostPort> SEEDS = addresses(1, 2, 3);

  private static JoinPlan fresh(int number) {
    return new JoinPlan(
        id(number),
        "dir" + number,
        COMPAT,
        at(number),
        number == 1,
        SEEDS,
        "",
        ids(),
        0,
        DirectoryClaims.NONE,
        TIMES);
  }

  private static JoinPlan withRing(int number) {
    return withRing(number, DirectoryClaims.NONE.claimedBy(id(number), "dir" + number, 0));
  }

  private static JoinPlan withRing(int number, DirectoryClaims claims) {
    return new JoinPlan(
        id(number),
        "dir" + number,
        COMPAT,
        at(number),
        number == 1,
        SEEDS,
        "r",
        ids(1, 2, 3),
        2,
        claims,
        TIMES);
  }

  private static JoinPlan.Progress after(long millis, NodeStatus... answers) {
    return new JoinPlan.Progress(
        millis, millis, millis, -1, List.of(answers), new LinkedHashSet<>(SEEDS));
  }

  private static JoinPlan.Progress joining(long millis, NodeStatus... answers) {
    return new JoinPlan.Progress(
        0, millis, millis, millis, List.of(answers), new LinkedHashSet<>(SEEDS));
  }

  @Test
  void firstSeedFormsAClusterIfNoneExists() {
    assertThat(fresh(1).next(after(0))).isEqualTo(JoinPlan.Wait.INSTANCE);
    assertThat(fresh(1).next(after(0, alone(2, ""), alone(3, ""))))
        .as("a member that is no seed may not have been heard yet")
        .isEqualTo(JoinPlan.Wait.INSTANCE);
    assertThat(fresh(1).next(after(TIMES.seedWait()))).isEqualTo(JoinPlan.FormAlone.INSTANCE);
  }

  @Test
  void newNodeThatIsNotTheFirstSeedNeverFormsACluster() {
    assertThat(fresh(2).next(after(3_600_000, alone(3, "")))).isEqualTo(JoinPlan.Wait.INSTANCE);
    assertThat(fresh(2).next(after(0, joined(1, "", up(1)))))
        .isEqualTo(new JoinPlan.Join(addresses(1)));
  }

  @Test
  void isolatedRingMembersWithHigherIdsWaitLongerBeforeFormingACluster() {
    for (int number = 1; number <= 3; number++) {
      long wait = TIMES.waitOfRank(number - 1);
      assertThat(withRing(number).next(after(wait - 1))).isEqualTo(JoinPlan.Wait.INSTANCE);
      assertThat(withRing(number).next(after(wait))).isEqualTo(JoinPlan.FormAlone.INSTANCE);
    }
    assertThat(TIMES.waitOfRank(2)).isGreaterThan(TIMES.waitOfRank(1));
    assertThat(TIMES.waitOfRank(500)).isEqualTo(TIMES.rankCap()).isLessThan(25_000);
  }

  @Test
  void nodeWithTheLowestIdFormsAClusterImmediatelyIfAllRingMembersRespond() {
    assertThat(withRing(1).next(after(0, alone(2, "r"), alone(3, "r"))))
        .isEqualTo(JoinPlan.FormAlone.INSTANCE);
    assertThat(withRing(2).next(after(0, alone(1, "r"), alone(3, "r"))))
        .isEqualTo(JoinPlan.Wait.INSTANCE);
  }

  @Test
  void aNodeWithoutKnownPeersFormsAClusterAtOnce() {
    assertThat(withRing(3).next(new JoinPlan.Progress(0, 0, 0, -1, List.of(), Set.of())))
        .isEqualTo(JoinPlan.FormAlone.INSTANCE);
  }

  @Test
  void nodeJoinsTheLargerClusterWhenItDiscoversTwo() {
    JoinPlan.Step step =
        withRing(3).next(after(0, joined(4, "r", up(4)), joined(1, "r", up(1), up(2))));
    assertThat(step).isEqualTo(new JoinPlan.Join(addresses(1)));
  }

  @Test
  void aJoinThatTimesOutIsTriedFromAnotherPort() {
    NodeStatus peer = joined(1, "r", up(1), up(2));
    assertThat(withRing(3).next(joining(TIMES.joinTimeout() - 1, peer)))
        .isInstanceOf(JoinPlan.Join.class);
    assertThat(withRing(3).next(joining(TIMES.joinTimeout(), peer)))
        .isInstanceOf(JoinPlan.ChangePort.class);
  }

  @Test
  void nodeChangesPortBeforeTheJoinTimeoutIfItsOldIncarnationBlocksTheJoin() {
    NodeStatus peer = joined(1, "r", up(1), gone(2), gone(3));
    assertThat(withRing(3).next(joining(TIMES.blockedJoinTimeout(), peer)))
        .isInstanceOf(JoinPlan.ChangePort.class);
    NodeStatus onlySelfInTheWay = joined(1, "r", up(1), up(2), gone(3));
    assertThat(withRing(3).next(joining(TIMES.blockedJoinTimeout(), onlySelfInTheWay)))
        .isInstanceOf(JoinPlan.Join.class);
    NodeStatus otherIsOver =
        joined(
            1,
            "r",
            up(1),
            new ObservedMember(roles(2, 1, "r"), at(2), 2, MemberStage.DOWN, 2, false),
            gone(3));
    assertThat(withRing(3).next(joining(TIMES.blockedJoinTimeout(), otherIsOver)))
        .isInstanceOf(JoinPlan.Join.class);
  }

  @Test
  void ringMemberFormsItsOwnClusterIfJoiningTakesTooLong() {
    NodeStatus peer = joined(1, "r", up(1));
    assertThat(withRing(3).next(joining(TIMES.aloneAfter(), peer)))
        .isEqualTo(JoinPlan.FormAlone.INSTANCE);
    assertThat(TIMES.aloneAfter()).isLessThan(28_000);
  }

  @Test
  void ringMemberThatStartedSlowlyStillTriesToJoin() {
    List<NodeStatus> answers = List.of(joined(1, "r", up(1)));
    long late = 2 * TIMES.aloneAfter();
    assertThat(withRing(3).next(new JoinPlan.Progress(0, late, 200, -1, answers, Set.of())))
        .isInstanceOf(JoinPlan.Join.class);
  }

  @Test
  void newNodeJoinsAClusterThatAlreadyHasARing() {
    assertThat(fresh(4).next(after(0, joined(1, "r", up(1)))))
        .isEqualTo(new JoinPlan.Join(addresses(1)));
  }

  @Test
  void aNodeThatLostItsDiskMayJoin() {
    assertThat(fresh(3).next(after(0, joined(1, "r", up(1))))).isInstanceOf(JoinPlan.Join.class);
  }

  @Test
  void errorIncludesBothRingIdsWhenTheSeedBelongsToADifferentRing() {
    assertThat(withRing(3).next(after(0, joined(1, "q", up(1)))))
        .asInstanceOf(InstanceOfAssertFactories.type(JoinPlan.End.class))
        .extracting(JoinPlan.End::reason)
        .asString()
        .contains("ring r", "ring q");
  }

  @Test
  void nodeStillJoinsItsClusterIfAKnownAddressNowBelongsToAnotherRing() {
    NodeStatus stranger = joined(9, "q", up(9));
    assertThat(withRing(3).next(after(TIMES.rankCap(), stranger)))
        .isEqualTo(JoinPlan.FormAlone.INSTANCE);
    assertThat(withRing(3).next(after(0, joined(2, "q", up(2)), joined(1, "r", up(1)))))
        .isEqualTo(new JoinPlan.Join(addresses(1)));
  }

  @Test
  void nodeExitsIfItsIdIsAlreadyInUse() {
    NodeStatus other =
        new NodeStatus(
            COMPAT,
            MembershipSamples.onDirectory(roles(3, 1, "r"), "elsewhere"),
            at(9),
            99,
            true,
            "r",
            new TreeSet<>(ids(1, 2, 3)),
            new TreeMap<>(),
            DirectoryClaims.NONE,
            List.of(),
            FeatureLevel.FIRST);
    assertThat(withRing(3).next(after(0, joined(1, "r", up(1)), other)))
        .asInstanceOf(InstanceOfAssertFactories.type(JoinPlan.End.class))
        .extracting(JoinPlan.End::reason)
        .asString()
        .contains("n3", at(9).toString());
  }

  private static NodeStatus knowingRemoved(String ring, int number, int version) {
    NodeStatus peer = alone(1, ring);
    return new NodeStatus(
        peer.compat(),
        peer.roles(),
        peer.at(),
        peer.uid(),
        false,
        ring,
        peer.ringMembers(),
        new TreeMap<>(Map.of(id(number), version)),
        peer.claims(),
        peer.members(),
        FeatureLevel.FIRST);
  }

  @Test
  void nodeRemovedFromTheRingExits() {
    assertThat(withRing(3).next(after(0, knowingRemoved("r", 3, 2))))
        .isInstanceOf(JoinPlan.Removed.class);
    assertThat(withRing(3).next(after(0, knowingRemoved("r", 2, 2))))
        .isEqualTo(JoinPlan.Wait.INSTANCE);
    assertThat(withRing(3).next(after(0, knowingRemoved("q", 3, 2))))
        .isEqualTo(JoinPlan.Wait.INSTANCE);
    assertThat(fresh(3).next(after(0, knowingRemoved("r", 3, 2))))
        .isEqualTo(JoinPlan.Wait.INSTANCE);
  }

  @Test
  void nodeIgnoresAnOutdatedRecordOfItsRemovalFromTheRing() {
    assertThat(withRing(3).next(after(0, knowingRemoved("r", 3, 1))))
        .isEqualTo(JoinPlan.Wait.INSTANCE);
  }

  @Test
  void nodeExitsIfAReplacementWithANewerDataDirectoryHasTakenItsId() {
    DirectoryClaims known = DirectoryClaims.NONE.claimedBy(id(1), "dir1", 0);
    NodeStatus peer = joined(2, "r", up(2));
    DirectoryClaims newer = known.claimedBy(id(1), "elsewhere", 0);
    NodeStatus withNewer =
        new NodeStatus(
            peer.compat(),
            peer.roles(),
            peer.at(),
            peer.uid(),
            true,
            "r",
            peer.ringMembers(),
            peer.removed(),
            newer,
            peer.members(),
            FeatureLevel.FIRST);
    assertThat(withRing(1, known).next(after(0, peer))).isInstanceOf(JoinPlan.Join.class);
    assertThat(withRing(1, known).next(after(0, withNewer)))
        .asInstanceOf(InstanceOfAssertFactories.type(JoinPlan.End.class))
        .extracting(JoinPlan.End::reason)
        .asString()
        .contains("place of node n1", "its data is kept");
  }

  @Test
  void nodeWaitsToJoinWhileAReachableMemberHasTheSameNodeId() {
    ObservedMember holder =
        new ObservedMember(
            onDirectory(roles(4, 7, ""), "other"), at(8), 8, MemberStage.UP, 2, true);
    ObservedMember dead =
        new ObservedMember(holder.roles(), holder.at(), 8, MemberStage.UP, 2, false);
    ObservedMember sameAddress =
        new ObservedMember(holder.roles(), at(4), 8, MemberStage.UP, 2, true);
    JoinPlan.Step join = new JoinPlan.Join(addresses(1));
    assertThat(fresh(4).next(after(0, joined(1, "", up(1), holder))))
        .isEqualTo(JoinPlan.Wait.INSTANCE);
    assertThat(fresh(4).next(after(0, joined(1, "", up(1), dead)))).isEqualTo(join);
    assertThat(fresh(4).next(after(0, joined(1, "", up(1), sameAddress)))).isEqualTo(join);
  }

  @Test
  void unsupportedFeatureLevelErrorNamesTheRequiredVersion() {
    NodeStatus peer = joined(1, "r", up(1));
    NodeStatus newer =
        new NodeStatus(
            peer.compat(),
            peer.roles(),
            peer.at(),
            peer.uid(),
            true,
            "r",
            peer.ringMembers(),
            peer.removed(),
            peer.claims(),
            peer.members(),
            new FeatureLevel(99, "9.1.0", "objects with songs"));
    assertThat(withRing(3).next(after(0, peer))).isInstanceOf(JoinPlan.Join.class);
    assertThat(JoinPlan.refusal(alone(3, ""), newer)).contains("objects with songs", "9.1.0");
    assertThat(JoinPlan.refusal(alone(3, ""), peer)).isEmpty();
  }
}
