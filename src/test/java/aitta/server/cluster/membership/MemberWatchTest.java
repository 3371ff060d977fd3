package aitta.server.cluster.membership;

import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.current;
import static aitta.server.cluster.membership.MembershipSamples.id;
import static aitta.server.cluster.membership.MembershipSamples.outsider;
import static aitta.server.cluster.membership.MembershipSamples.supporting;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.FeatureLevel;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberWatchTest {
  private static final Ring RING = Ring.create("r", List.of(new RingMember(id(1), "z", 1)), 16, 1);
  private final FakeGossip gossip = new FakeGossip();
  private final LocalNode self = new LocalNode(current(1, 1), MembershipSamples.COMPAT, at(1), 1);
  private final MemberWatch watch = new MemberWatch(gossip, self);

  private static ObservedMember up(int number) {
    return new ObservedMember(current(number, 1), at(number), number, MemberStage.UP, number, true);
  }

  private static ObservedMember gone(int number) {
    return up(number).withReachable(false);
  }

  private MemberDirectory merge(ObservedMember member, ObservedMember probed) {
    gossip.members = List.of(up(1), member);
    watch.refresh(List.of(probed));
    return watch.directory();
  }

  @Test
  void restartedNodeIsAWatchedOutsiderAndItsAddressIsNotDowned() {
    gossip.exited = Set.of(gone(2).uid());
    assertThat(merge(gone(2), outsider(2)).outsiders()).containsExactly(outsider(2));
    assertThat(watch.deadMembers(RING)).isEmpty();
    assertThat(gossip.watched).contains(outsider(2));
  }

  @Test
  void memberIsDownedOnceItsNodeRespondsAtAnotherAddress() {
    merge(gone(2), ObservedMember.outsider(current(2, 2), at(9), 9));
    assertThat(watch.deadMembers(RING)).containsExactly(gone(2));
  }

  @Test
  void outsiderIsUnreachableOnceItIsSilentOrHasExited() {
    assertThat(merge(gone(2), outsider(2).withReachable(false)).present()).containsExactly(up(1));
    gossip.exited = Set.of(outsider(2).uid());
    assertThat(merge(gone(2), outsider(2)).present()).containsExactly(up(1));
  }

  @Test
  void memberOfRelease1IsUnreachableEvenThroughARelay() {
    ObservedMember old =
        new ObservedMember(supporting(FeatureLevel.SECOND, 2), at(2), 2, MemberStage.UP, 2, true);
    gossip.members = List.of(up(1), old);
    watch.refresh(List.of());
    assertThat(watch.directory().present()).containsExactly(up(1));
    assertThat(watch.deadMembers(RING)).isEmpty();

    PeerDirectory peers = new PeerDirectory(id(1), List.of());
    peers.setRelayed(Set.of(id(2)));
    assertThat(peers.view(self, watch.directory(), Optional.empty(), List.of()).isReachable(id(2)))
        .isFalse();
  }

  @Test
  void memberThatRespondsToProbesIsReachableUnlessItIsDown() {
    ObservedMember probed = ObservedMember.outsider(up(2).roles(), at(2), 2);
    assertThat(merge(gone(2), probed).present()).containsExactly(up(1), up(2));
    assertThat(
            merge(new ObservedMember(probed.roles(), at(2), 2, MemberStage.DOWN, 2, true), probed)
                .present())
        .containsExactly(up(1));
  }
}
