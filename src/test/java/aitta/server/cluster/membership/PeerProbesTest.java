package aitta.server.cluster.membership;

import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.current;
import static aitta.server.cluster.membership.MembershipSamples.id;
import static aitta.server.cluster.membership.MembershipSamples.node;
import static aitta.server.cluster.membership.MembershipSamples.outsider;
import static aitta.server.cluster.membership.MembershipSamples.roles;
import static aitta.server.cluster.membership.MembershipSamples.up;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.membership.MembershipSamples.StatusBuilder;
import aitta.server.cluster.membership.directory.KnownPeer;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerProbesTest {
  private final FakeGossip gossip = new FakeGossip();
  private final NodeStatus own = node(1).serving().build();
  private final ObservedMember suspected =
      new ObservedMember(current(2, 1), at(2), 2, MemberStage.UP, 2, false);
  private final NodeStatus member = node(1).serving().joined(up(1), suspected).build();
  private final PeerProbes probes =
      new PeerProbes(
          gossip, List.of(), new PeerDirectory(id(1), List.of(KnownPeer.of(current(2, 1), at(2)))));

  private void respond(StatusBuilder from, long nonce, long now) {
    probes.record(new Membership.StatusResponse(nonce, from.build(), 1, Map.of()), now);
  }

  private List<String> round(ObservedMember... live) {
    return round(own, false, live);
  }

  private List<String> round(NodeStatus from, boolean isSearch, ObservedMember... live) {
    gossip.sent.clear();
    probes.askAll(from, List.of(live), isSearch, 0);
    return gossip.sent.stream()
        .map(sent -> sent.message().getClass().getSimpleName() + " " + sent.to().port())
        .toList();
  }

  @Test
  void respondingOutsiderGetsShortProbesAndALiveMemberGetsNone() {
    assertThat(round()).containsExactly("Probe 7602");
    respond(node(2).serving(), 0, 1);
    assertThat(round()).containsExactly("Ping 7602");
    assertThat(probes.outsiders(own)).singleElement().matches(ObservedMember::reachable);
    gossip.millis = 3000;
    assertThat(round()).containsExactly("Ping 7602");
    assertThat(round(own, true)).containsExactly("Probe 7602");
    assertThat(probes.outsiders(own)).singleElement().matches(one -> !one.reachable());
    assertThat(round(up(2))).isEmpty();
  }

  @Test
  void suspectedMemberGetsThisNodesStatusOnlyInASearch() {
    assertThat(round(member, false)).containsExactly("Ping 7602");
    assertThat(round(member, true)).containsExactly("Probe 7602");
  }

  @Test
  void processOfAnotherRingAtAMembersAddressGetsThisNodesStatus() {
    respond(node(2).inRing("other", 2).serving(), 0, 1);
    assertThat(round(member, false)).containsExactly("Probe 7602");
  }

  @Test
  void nodeOfAnUnsupportedReleaseIsNoOutsider() {
    respond(node(2).as(roles(2, 1, "r")).serving(), 0, 1);
    assertThat(probes.outsiders(own)).isEmpty();
  }

  @Test
  void nodesThatAPeerReachesAreProbedToo() {
    respond(node(2).serving(outsider(7)), 0, 1);
    assertThat(round()).contains("Probe 7607");
  }

  @Test
  void responseFromBeforeAnotherPeerAppearedMustBeRepeated() {
    respond(node(2), 0, 1);
    respond(node(3), 500, 501);
    respond(node(3), 1000, 1001);
    assertThat(probes.areAnswersConcurrent(own)).isFalse();
    respond(node(2), 1000, 1002);
    assertThat(probes.areAnswersConcurrent(own)).isTrue();
  }

  @Test
  void queuedResponsesStartOnlyOneComparison() {
    respond(node(2), 0, 900);
    assertThat(probes.startComparison(at(2), 900)).isTrue();
    respond(node(2), 500, 901);
    assertThat(probes.startComparison(at(2), 901)).isFalse();
    respond(node(2), 1000, 1900);
    assertThat(probes.startComparison(at(2), 1900)).isTrue();
  }

  @Test
  void knownIdAtAnotherAddressCountsOnlyOnceItServes() {
    respond(node(9).as(current(2, 2)), 0, 1);
    assertThat(probes.outsiders(own)).isEmpty();
    respond(node(9).as(current(2, 2)).serving(), 2, 3);
    assertThat(probes.outsiders(own)).hasSize(1);
  }
}
