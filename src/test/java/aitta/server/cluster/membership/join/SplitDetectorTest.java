package aitta.server.cluster.membership.join;

import static aitta.server.cluster.membership.MembershipSamples.addresses;
import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.id;
import static aitta.server.cluster.membership.MembershipSamples.joined;
import static aitta.server.cluster.membership.MembershipSamples.up;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.FeatureLevel;
import aitta.server.cluster.membership.MembershipSamples;
import aitta.server.cluster.membership.view.NodeStatus;
import java.util.TreeMap;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

class SplitDetectorTest {
  private final NodeStatus small = joined(3, "r", up(3));
  private final NodeStatus large = joined(1, "r", up(1), up(2));

  private long nowMillis;

  /** Runs the next split check, to which the other node responds at once. */
  private SplitDetector.Finding probe(SplitDetector detector, NodeStatus here, NodeStatus there) {
    nowMillis += 5000;
    return detector.onProbeResponse(here, there, nowMillis, nowMillis);
  }

  private static SplitDetector detector(int self) {
    return new SplitDetector(id(self), addresses(1, 2), 2500);
  }

  @Test
  void smallerClusterDissolvesAfterTwoProbesConfirmTheSplit() {
    SplitDetector detector = detector(3);
    assertThat(probe(detector, small, large)).isEqualTo(SplitDetector.Nothing.INSTANCE);
    assertThat(probe(detector, small, large)).isInstanceOf(SplitDetector.GiveUp.class);
  }

  @Test
  void clusterDoesNotDissolveAfterOnlyOneProbeReportsASplit() {
    SplitDetector detector = detector(3);
    NodeStatus together = joined(3, "r", up(1), up(2), up(3));
    NodeStatus knowsAll = joined(1, "r", up(1), up(2), up(3));
    probe(detector, small, large);
    assertThat(probe(detector, together, knowsAll)).isEqualTo(SplitDetector.Nothing.INSTANCE);
    assertThat(probe(detector, small, large)).isEqualTo(SplitDetector.Nothing.INSTANCE);
  }

  @Test
  void responsesThatArriveTogetherDoNotConfirmASplit() {
    SplitDetector detector = detector(3);
    assertThat(detector.onProbeResponse(small, large, 0, 4900))
        .isEqualTo(SplitDetector.Nothing.INSTANCE);
    assertThat(detector.onProbeResponse(small, large, 0, 4901))
        .isEqualTo(SplitDetector.Nothing.INSTANCE);
    assertThat(detector.onProbeResponse(small, large, 5000, 5001))
        .isEqualTo(SplitDetector.Nothing.INSTANCE);
    assertThat(detector.onProbeResponse(small, large, 10_000, 10_001))
        .isInstanceOf(SplitDetector.GiveUp.class);
  }

  @Test
  void largerClusterKeepsRunningWhenASplitIsDetected() {
    SplitDetector detector = detector(1);
    probe(detector, large, small);
    assertThat(probe(detector, large, small)).isEqualTo(SplitDetector.Nothing.INSTANCE);
  }

  @Test
  void nodeExitsIfItsSeedBelongsToALargerClusterWithAnotherRing() {
    NodeStatus other = joined(1, "q", up(1), up(2));
    SplitDetector detector = detector(3);
    probe(detector, small, other);
    assertThat(probe(detector, small, other))
        .asInstanceOf(InstanceOfAssertFactories.type(SplitDetector.Foreign.class))
        .satisfies(
            foreign -> {
              assertThat(foreign.ends()).isTrue();
              assertThat(foreign.reason()).contains("ring r", "ring q", at(1).toString());
            });
  }

  @Test
  void nodeConnectedToAMajorityKeepsRunningIfASeedBelongsToADifferentRing() {
    NodeStatus other = joined(9, "q", up(7), up(8), up(9));
    SplitDetector detector =
        // The seed address 9 has been reassigned to a node of another cluster.
        new SplitDetector(id(1), addresses(1, 9), 2500);
    probe(detector, large, other);
    assertThat(probe(detector, large, other))
        .asInstanceOf(InstanceOfAssertFactories.type(SplitDetector.Foreign.class))
        .extracting(SplitDetector.Foreign::ends)
        .isEqualTo(false);
  }

  @Test
  void soleMemberOfARingExitsIfItsSeedBelongsToADifferentRing() {
    NodeStatus all = joined(1, "r", up(1));
    NodeStatus alone =
        new NodeStatus(
            all.compat(),
            all.roles(),
            all.at(),
            all.uid(),
            true,
            "r",
            MembershipSamples.ids(1),
            new TreeMap<>(),
            all.claims(),
            all.members(),
            FeatureLevel.FIRST);
    NodeStatus other = joined(9, "q", up(8), up(9));
    SplitDetector detector = new SplitDetector(id(1), addresses(9), 2500);
    probe(detector, alone, other);
    assertThat(probe(detector, alone, other))
        .asInstanceOf(InstanceOfAssertFactories.type(SplitDetector.Foreign.class))
        .extracting(SplitDetector.Foreign::ends)
        .isEqualTo(true);
  }

  @Test
  void nodeStopsOnlyIfAnotherRingLooksForItsIdAtItsAddress() {
    NodeStatus survivor = joined(4, "q", up(4));
    assertThat(SplitDetector.secondCluster(large, survivor, "n1"))
        .get()
        .asString()
        .contains("ring r", "ring q", "empty AITTA_DATA_DIR");
    assertThat(SplitDetector.secondCluster(large, survivor, "")).isEmpty();
    assertThat(SplitDetector.secondCluster(large, survivor, "n2")).isEmpty();
    assertThat(SplitDetector.secondCluster(large, joined(4, "r", up(4)), "n1")).isEmpty();
    assertThat(SplitDetector.secondCluster(MembershipSamples.alone(1, ""), survivor, "n1"))
        .isEmpty();
  }

  @Test
  void oldDiskOfAMemberStopsItselfRatherThanARebuiltCluster() {
    NodeStatus oldDisk = joined(3, "q", up(3));
    assertThat(SplitDetector.secondCluster(large, oldDisk, "n1")).isEmpty();
    assertThat(SplitDetector.secondCluster(oldDisk, large, "n3")).isPresent();
  }

  @Test
  void nodeKeepsRunningIfAPeerFromADifferentRingIsNotASeed() {
    NodeStatus stranger = joined(9, "q", up(8), up(9));
    SplitDetector detector = detector(3);
    probe(detector, small, stranger);
    assertThat(probe(detector, small, stranger))
        .asInstanceOf(InstanceOfAssertFactories.type(SplitDetector.Foreign.class))
        .extracting(SplitDetector.Foreign::ends)
        .isEqualTo(false);
  }
}
