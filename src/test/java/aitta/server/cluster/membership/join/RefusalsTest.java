package aitta.server.cluster.membership.join;

import static aitta.server.cluster.membership.MembershipSamples.addresses;
import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.current;
import static aitta.server.cluster.membership.MembershipSamples.node;
import static aitta.server.cluster.membership.MembershipSamples.onDirectory;
import static aitta.server.cluster.membership.MembershipSamples.outsider;
import static aitta.server.cluster.membership.MembershipSamples.supporting;
import static aitta.server.cluster.membership.MembershipSamples.up;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.FeatureLevel;
import aitta.server.cluster.membership.MembershipSamples.StatusBuilder;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.NodeStatus;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RefusalsTest {
  private static String byPeer(StatusBuilder own, StatusBuilder peer) {
    return Refusals.byPeer(own.build(), 2, peer.build()).map(ExitReason::reason).orElse("");
  }

  private static String bySeeds(StatusBuilder own, StatusBuilder... peers) {
    return Refusals.bySeeds(
            own.build(), addresses(1, 2), Stream.of(peers).map(StatusBuilder::build).toList())
        .map(ExitReason::reason)
        .orElse("");
  }

  private static StatusBuilder foreign(int number) {
    return node(number).inRing("q", 7, 8, 9).serving(outsider(7), outsider(8), outsider(9));
  }

  @Test
  void startingNodeStopsIfOnlyASeedOfAnotherRingResponds() {
    assertThat(bySeeds(node(3), foreign(1))).contains("ring r", "ring q", at(1).toString());
    assertThat(bySeeds(node(3), foreign(1), node(2))).isEmpty();
    assertThat(bySeeds(node(3), foreign(9))).as("no seed").isEmpty();
    assertThat(bySeeds(node(3), node(1).inRing("q", 1))).as("starting itself").isEmpty();
  }

  @Test
  void servingNodeStopsOnlyForAStrongerRingAndWithoutAMajority() {
    assertThat(bySeeds(node(3).serving(outsider(3)), foreign(1))).contains("ring q");
    assertThat(bySeeds(node(3).inRing("r", 3).serving(outsider(3)), foreign(1))).contains("ring q");
    assertThat(bySeeds(node(3).serving(outsider(2), outsider(3)), foreign(1))).isEmpty();
    assertThat(bySeeds(node(3).serving(outsider(3)), node(1).inRing("s", 1).serving(outsider(1))))
        .isEmpty();
  }

  @Test
  void onlyTheNewcomerStopsIfAnIdIsInUse() {
    StatusBuilder newcomer = node(9).as(onDirectory(current(3, 5), "elsewhere")).inRing("");
    for (StatusBuilder holder : List.of(node(3), node(3).inRing(""))) {
      assertThat(byPeer(newcomer, holder)).contains("n3 is in use", at(3).toString());
      assertThat(byPeer(holder, newcomer)).isEmpty();
    }
  }

  @Test
  void onlyOneOfTwoCopiesOfADirectoryStops() {
    assertThat(byPeer(node(3), node(9).as(current(3, 2)))).contains("n3 is in use");
    assertThat(byPeer(node(9).as(current(3, 2)), node(3))).isEmpty();
  }

  @Test
  void nodeStopsOnlyForACurrentRemovalFromItsOwnRing() {
    assertThat(byPeer(node(3).serving(), node(1).hasRemoved(3, 2))).contains("removed", "n1");
    assertThat(Refusals.accepts(node(1).hasRemoved(3, 2).build(), node(3).build())).isFalse();
    assertThat(byPeer(node(3), node(1).hasRemoved(3, 1))).isEmpty();
    assertThat(byPeer(node(3), node(1).hasRemoved(2, 2))).isEmpty();
    assertThat(byPeer(node(3), foreign(1).hasRemoved(3, 2))).isEmpty();
    assertThat(byPeer(node(3).inRing(""), node(1).hasRemoved(3, 2))).isEmpty();
    assertThat(byPeer(node(3).hasRemoved(3, 2), node(1).hasRemoved(3, 2))).as("leaving").isEmpty();
  }

  @Test
  void replacedDirectoryStopsAndIsNotCounted() {
    StatusBuilder old = node(1).claiming(1, "dir1");
    StatusBuilder peer = node(2).claiming(1, "dir1");
    assertThat(byPeer(old, peer)).isEmpty();
    assertThat(Refusals.accepts(peer.build(), old.build())).isTrue();
    assertThat(byPeer(old, peer.claiming(1, "elsewhere")))
        .contains("place of node n1", "its data is kept");
    assertThat(Refusals.accepts(peer.build(), old.build())).isFalse();
  }

  @Test
  void unsupportedFeatureLevelErrorNamesTheRequiredVersion() {
    assertThat(
            byPeer(node(3), node(1).atLevel(new FeatureLevel(99, "9.1.0", "objects with songs"))))
        .contains("objects with songs", "9.1.0");
  }

  /** Returns a starting node of release 1.1.0. */
  private static StatusBuilder unsupported(int number) {
    return node(number).as(supporting(FeatureLevel.SECOND, number));
  }

  @Test
  void startingNodeStopsIfANodeOfRelease1RunsInItsCluster() {
    for (StatusBuilder starting : List.of(node(3), node(3).inRing(""))) {
      assertThat(byPeer(starting, unsupported(1).joined(up(1))))
          .contains("node n1", "runs release 1.x", "release 2.0.0 first");
    }
  }

  @Test
  void nodeOfRelease1StopsNoNodeThatServesOrThatBelongsElsewhere() {
    StatusBuilder running = unsupported(1).joined(up(1));
    assertThat(byPeer(node(3).serving(), running)).isEmpty();
    assertThat(byPeer(node(3).hasRemoved(1, 2), running)).isEmpty();
    assertThat(byPeer(node(3).inRing("q", 3), running)).isEmpty();
    assertThat(byPeer(node(3), unsupported(1))).as("starting itself").isEmpty();
    assertThat(Refusals.accepts(node(3).serving().build(), running.build())).isFalse();
  }

  @Test
  void servingNodeReportsALevelThatStopsAStartingNodeOfRelease1() {
    NodeStatus starting = unsupported(1).build();
    NodeStatus serving = node(3).serving().build();
    NodeStatus reported = Refusals.statusFor(starting, serving);
    assertThat(reported.joined()).isTrue();
    assertThat(Refusals.mismatch(starting, reported)).contains("start version 2.0.0");

    assertThat(Refusals.statusFor(unsupported(1).joined(up(1)).build(), serving)).isSameAs(serving);
    assertThat(Refusals.statusFor(starting, node(3).build())).isEqualTo(node(3).build());
  }

  @Test
  void nodeOfRelease2IsAcceptedInAClusterThatWasNeverFinalized() {
    NodeStatus own = node(3).atLevel(FeatureLevel.SECOND).serving().build();
    StatusBuilder peer = node(1).as(supporting(FeatureLevel.THIRD, 1)).atLevel(FeatureLevel.SECOND);
    assertThat(Refusals.accepts(own, peer.build())).isTrue();
    assertThat(Refusals.statusFor(peer.build(), own)).isSameAs(own);
    assertThat(byPeer(node(3), peer.joined(up(1)))).isEmpty();
  }

  @Test
  void nodeStopsOnlyIfAnotherRingLooksForItsIdAtItsAddress() {
    NodeStatus here = node(1).build();
    NodeStatus survivor = node(4).inRing("q", 1, 4).build();
    assertThat(Refusals.secondCluster(here, survivor, "n1").orElseThrow())
        .contains("ring r", "ring q", "empty AITTA_DATA_DIR");
    assertThat(Refusals.secondCluster(here, survivor, "")).isEmpty();
    assertThat(Refusals.secondCluster(here, survivor, "n2")).isEmpty();
    assertThat(Refusals.secondCluster(here, node(4).build(), "n1")).isEmpty();
    assertThat(Refusals.secondCluster(node(1).inRing("").build(), survivor, "n1")).isEmpty();
  }

  @Test
  void oldDiskOfAMemberStopsItselfRatherThanARebuiltCluster() {
    NodeStatus rebuilt = node(1).joined(up(1)).serving(outsider(2)).build();
    NodeStatus oldDisk = node(3).inRing("q", 1, 2, 3).serving(outsider(3)).build();
    assertThat(Refusals.secondCluster(rebuilt, oldDisk, "n1")).isEmpty();
    assertThat(Refusals.secondCluster(oldDisk, rebuilt, "n3")).isPresent();
  }

  @Test
  void copyOfADirectoryDoesNotStopTheServingOriginal() {
    StatusBuilder original = node(3).claiming(3, "dir3").serving();
    for (String directory : List.of("dir3", "copy")) {
      StatusBuilder copy =
          node(9)
              .as(onDirectory(current(3, 2), directory))
              .claiming(3, "dir3")
              .claiming(3, directory);
      assertThat(byPeer(original, copy)).isEmpty();
      assertThat(byPeer(copy, original)).contains("n3 is in use");
    }
  }
}
