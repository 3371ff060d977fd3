package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicationPlan.Region;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each node has a zone with its own name, so the node a1 is in the region a. */
class ReplicationPlanTest {
  private static final NodeId B1 = new NodeId("b1");

  private static RingMember member(String id) {
    return new RingMember(new NodeId(id), id, 1);
  }

  private static Ring ring(String plan, String ids) {
    List<RingMember> members = Stream.of(ids.split(" ")).map(id -> member(id)).toList();
    return moved(
        Ring.create("r", members, 64, 3).withPlan(ReplicationPlan.parse(plan)), step -> {});
  }

  /** Moves all ranges to their targets, and reports each replica set on the way. */
  private static Ring moved(Ring from, Consumer<ReplicaSet> steps) {
    Ring ring = from;
    for (ReplicaSet set : from.replicaSets()) {
      Optional<ReplicaSet> next = NextReplicaSet.in(ring, set);
      while (next.isPresent()) {
        assertThat(NextReplicaSet.isStep(ring.replicaSetOf(set.range()), next.get())).isTrue();
        assertThat(next.get().epoch() - set.epoch()).isLessThan(20);
        steps.accept(next.get());
        ring = ring.withReplicaSets(next.get());
        next = NextReplicaSet.in(ring, next.get());
      }
    }
    return ring;
  }

  private static String regions(Stream<NodeId> nodes) {
    return nodes.map(node -> node.value().substring(0, 1)).collect(Collectors.joining());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"5|5|5", "*=5|5|5", "us = 3, eu=2|us=3,eu=2|5", "*=3,us=0|*=3,us=0|3"})
  void parsesNumbersAndListsOfRegions(String text, String canonical, int replicas) {
    ReplicationPlan plan = ReplicationPlan.parse(text);
    assertThat(plan).hasToString(canonical).isEqualTo(ReplicationPlan.parse(canonical));
    assertThat(plan.replicas()).isEqualTo(replicas);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0",
        "17",
        "-1",
        "99999999999",
        "eu",
        "eu=",
        "=3",
        "eu=3,",
        "eu=0",
        "eu=9,us=8",
        "eu=1,eu=2",
        "eu*=3",
        "3,us=3"
      })
  void refusesInvalidPlans(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> ReplicationPlan.parse(text));
  }

  @Test
  void longestPrefixOfAZoneIsItsRegion() {
    ReplicationPlan plan = ReplicationPlan.parse("*=1,e=2,eu-north=3");
    assertThat(plan.regionOf("eu-north-1a").map(Region::name)).contains("eu-north");
    assertThat(plan.regionOf("eu-west-1a").map(Region::name)).contains("e");
    assertThat(plan.regionOf("us-east-1a").map(Region::name)).contains("*");
    assertThat(ReplicationPlan.parse("eu=3").regionOf("us-east-1a")).isEmpty();
  }

  @Test
  void ownersFollowTheCountsAndTheOrderOfThePlan() {
    assertThat(ring("b=3,c=0,a=2", "a1 a2 a3 b1 b2 b3 b4 c1 d1").replicaSets())
        .allSatisfy(set -> assertThat(regions(set.owners().stream())).isEqualTo("bbbaa"));
  }

  @Test
  void everyPlanLeadsToEveryOtherAndEndsIndependentOfFormerOwners() {
    List<String> plans = List.of("1", "2", "4", "9", "c=1", "a=3,b=3", "b=3,a=2,c=1", "*=3,b=0");
    for (String from : plans) {
      Ring ring = ring(from, "a1 a2 a3 a4 b1 b2 b3 b4 c1");
      for (String to : plans) {
        Ring changed = moved(ring.withPlan(ReplicationPlan.parse(to)), step -> {});
        assertThat(changed.replicaSets())
            .noneMatch(ReplicaSet::hasShrunkToEven)
            .extracting(ReplicaSet::owners)
            .isEqualTo(changed.target());
      }
    }
  }

  @Test
  void nodesThatJoinTwoRegionsAtOnceReplaceOwnersOfTheirOwnRegion() {
    Ring ring =
        ring("a=3,b=3,c=1", "a1 a2 a3 b1 b2 b3 c1")
            .withMember(member("a4"))
            .withMember(member("b4"));
    Ring moved =
        moved(
            ring,
            step -> assertThat(regions(step.owners().stream().sorted())).isEqualTo("aaabbbc"));
    assertThat(moved.rangesOwnedBy(new NodeId("b4"))).isNotEmpty();
  }

  @Test
  void addingAndDroppingARegionMovesNoReplicaOfTheOtherNodes() {
    Ring before = ring("3", "a1 a2 a3 a4 c1");
    ReplicationPlan announced = ReplicationPlan.parse("*=3,b=0");
    Ring ring = before.withPlan(announced);
    for (String id : List.of("b1", "b2", "b3")) {
      ring = ring.withMember(member(id));
      assertThat(ring.target()).isEqualTo(before.target());
    }
    Consumer<ReplicaSet> keepsOwners =
        step -> assertThat(step.owners()).containsAll(before.target().get(step.range()));
    ring = moved(ring.withPlan(ReplicationPlan.parse("*=3,b=3")), keepsOwners);
    assertThat(ring.rangesOwnedBy(B1)).hasSize(ring.ranges());
    assertThat(moved(ring.withPlan(announced), keepsOwners).rangesOwnedBy(B1)).isEmpty();
  }

  @Test
  void removedOwnerIsNotReplacedFromAnotherRegion() {
    Ring ring =
        ring("a=3,b=3,c=1", "a1 a2 a3 b1 b2 b3 c1").withMember(member("a4")).withoutMember(B1);
    moved(ring, step -> assertThat(regions(step.owners().stream().sorted())).isEqualTo("aaabbc"));
  }

  @Test
  void nodeThatRestartsWithoutItsZoneStaysInItsRegion() {
    Ring ring = ring("*=3,b=1", "a1 a2 a3 b1");
    assertThat(ring.withMember(new RingMember(B1, "default", 1))).isSameAs(ring);
    assertThat(ring.withMember(new RingMember(B1, "default", 2)).members().get(B1))
        .isEqualTo(new RingMember(B1, "b1", 2));
    assertThat(ring.withMember(new RingMember(B1, "b-north", 1)).members().get(B1).zone())
        .isEqualTo("b-north");
  }

  @Test
  void nodeWithoutARegionCanCorrectItsZone() {
    Ring ring = ring("a=3", "a1 a2 a3 b1").withMember(new RingMember(B1, "a4", 1));
    assertThat(ring.regionOf(B1).map(Region::name)).contains("a");
  }

  @Test
  void refusesAPlanThatTheStayingNodesCannotMeet() {
    Ring ring = ring("3", "a1 a2 a3 b1 b2").withLeaving(B1);
    assertThat(ring.refusalOf(ReplicationPlan.parse("a=3,b=1,c=0"))).isEmpty();
    assertThat(ring.refusalOf(ReplicationPlan.of(5)).orElseThrow())
        .contains("the cluster", "only 4");
    assertThat(ring.refusalOf(ReplicationPlan.parse("a=3,b=2")).orElseThrow())
        .contains("region b", "only 1");
    assertThat(ring.refusalOf(ReplicationPlan.parse("a=3,c=1")).orElseThrow())
        .contains("no node is in region c", "a1, a2, a3, b1, b2");
  }

  @Test
  void nodeMayLeaveOnlyIfItsOwnRegionKeepsEnoughNodes() {
    Ring ring = ring("a=2,b=2", "a1 a2 a3 a4 b1 b2");
    assertThat(DeparturePlan.evaluateLeave(ring, B1, false))
        .isInstanceOf(DeparturePlan.Refused.class);
    assertThat(ring.withLeaving(B1).isHeldBack(B1)).isTrue();
    assertThat(
            DeparturePlan.evaluateLeave(ring.withPlan(ReplicationPlan.parse("a=2,b=0")), B1, false))
        .isInstanceOf(DeparturePlan.Granted.class);
  }

  @Test
  void initialReplicationFactorAppliesIfNoNodeIsLeftForThePlan() {
    assertThat(ring("b=1", "a1 a2 a3 b1").withoutMember(B1).target())
        .allSatisfy(owners -> assertThat(regions(owners.stream())).isEqualTo("aaa"));
  }

  @Test
  void revertedPlanWinsTheMergeAndDeterminesThePlacement() {
    Ring five = ring("5", "a1 a2 a3 b1 b2");
    assertThat(five.merge(five.withPlan(ReplicationPlan.of(3))).target().get(0)).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({"a1, a, 3", "b1, b, 2", "c1, c, 2", "d1, a, 3"})
  void sloppyQuorumCountsInTheRegionThatCoordinatesTheWritesOfANode(
      String id, String region, int quorum) {
    Ring ring = ring("a=5,b=3,c=1", "a1 a2 a3 a4 a5 a6 b1 b2 b3 b4 c1 c2 d1");
    NodeId self = new NodeId(id);
    Set<NodeId> all = ring.members().keySet();
    for (ReplicaSet set : ring.replicaSets()) {
      Route route = Route.of(ring, set, self, all);
      assertThat(route.quorum(false)).isEqualTo(quorum);
      assertThat(route.quorum(true)).isEqualTo(5);
      assertThat(route.first(self).value()).startsWith(region);
      assertThat(route.fallbacks().get(0).value()).startsWith(region);
    }
  }
}
