package aitta.server.cluster.membership.join;

import static aitta.server.cluster.membership.MembershipSamples.FIRST_LEVEL;
import static aitta.server.cluster.membership.MembershipSamples.addresses;
import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.current;
import static aitta.server.cluster.membership.MembershipSamples.node;
import static aitta.server.cluster.membership.MembershipSamples.onDirectory;
import static aitta.server.cluster.membership.MembershipSamples.outsider;
import static aitta.server.cluster.membership.MembershipSamples.roles;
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

  @Test
  void newNodeRefusesAClusterAtTheFirstLevelAndNamesTheReleaseInBetween() {
    StatusBuilder fresh = node(3).inRing("");
    StatusBuilder notRaised = node(1).atLevel(FIRST_LEVEL).serving(outsider(1));
    StatusBuilder oldFounder = node(1).inRing("").atLevel(FIRST_LEVEL).as(roles(1, 1, ""));
    for (StatusBuilder peer : List.of(notRaised, oldFounder)) {
      assertThat(Refusals.accepts(fresh.build(), peer.build())).isFalse();
      assertThat(bySeeds(fresh, peer)).contains("feature level 1", "first run release 1.1.0");
    }
  }

  @Test
  void memberRefusesANodeOfTheFirstReleaseAndKeepsRunning() {
    StatusBuilder old = node(1).atLevel(FIRST_LEVEL).as(roles(1, 1, "r")).serving(outsider(1));
    assertThat(Refusals.mismatch(old.build(), node(3).build())).contains("start version 1.1.0");
    assertThat(byPeer(node(3), old) + bySeeds(node(3), old)).isEmpty();
  }

  @Test
  void peerThatHasYetToLearnTheSecondLevelIsAccepted() {
    NodeStatus withoutRing = node(1).inRing("").atLevel(FIRST_LEVEL).build();
    assertThat(Refusals.accepts(node(3).inRing("").build(), withoutRing)).isTrue();
    assertThat(Refusals.accepts(node(3).build(), withoutRing)).isTrue();
    assertThat(Refusals.accepts(node(3).build(), node(1).atLevel(FIRST_LEVEL).build())).isTrue();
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
