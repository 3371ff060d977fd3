package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;
import org.junit.jupiter.api.Test;

class MessageDelayEstimateTest {
  private final MessageDelayEstimate delay = new MessageDelayEstimate();

  @Test
  void constantClockOffsetDoesNotCountAsDelay() {
    assertThat(delay.of(0, 1_000_000, 5_000)).isZero();
    assertThat(delay.of(0, 1_000_100, 5_100)).isZero();
  }

  @Test
  void delayIsMeasuredRelativeToTheFastestMessage() {
    delay.of(0, 1_000, 50_000);
    assertThat(delay.of(0, 2_000, 53_500)).isEqualTo(2_500);
    assertThat(delay.of(0, 2_000, 50_900)).as("the fastest message so far").isZero();
    assertThat(delay.of(0, 3_000, 52_000)).isEqualTo(100);
  }

  @Test
  void delayThatLastsForMinutesIsNotMistakenForAClockOffset() {
    delay.of(0, 0, 0);
    for (long sent = 1_000; sent < 600_000; sent += 1_000) {
      assertThat(delay.of(0, sent, sent + 10_000)).isEqualTo(10_000);
    }
  }

  /** The peer's clock falls behind by 1 ms every 10 s. */
  @Test
  void handshakesCorrectTheDriftOfAClock() {
    NodeId peer = new NodeId("peer");
    for (long now = 0; now < 3_600_000; now += 1_000) {
      long sent = now - now / 10_000;
      assertThat(delay.of(0, sent, now)).isLessThan(20);
      if (delay.handshake(0).ask(now, now)) {
        delay.replied(new Envelope(peer, 0, sent, 0, new PeerMessage.Proceed(now)), now);
      }
    }
  }

  /** The peer's clock was an hour ahead, and was corrected before the peer restarted. */
  @Test
  void clockOffsetIsMeasuredAgainAfterThePeerRestarts() {
    delay.of(3_600_000, 1_000, 1_000);
    assertThat(delay.of(500, 2_000, 2_500)).isZero();
    assertThat(delay.of(3_600_000, 1_100, 2_600))
        .as("a delayed message from before the restart")
        .isEqualTo(1_500);
  }

  /** Deadlines use the upper bound, but it would make every distant clock reading look outdated. */
  @Test
  void boundOfADelayIsTheRoundTripOfWhichHalfIsAnOverestimate() {
    delay.of(0, 0, 150);
    delay.handshake(0).ask(1, 150);
    delay.replied(new Envelope(new NodeId("peer"), 0, 300, 0, new PeerMessage.Proceed(1)), 450);
    assertThat(delay.of(0, 1_000, 1_150)).isEqualTo(300);
    assertThat(delay.handshake(0).likelyOverestimate()).isEqualTo(150);
  }

  @Test
  void handshakeWithADistantPeerIsRepeatedOnlyForAnUnusualDelay() {
    long now = completeHandshake(300);
    delay.of(0, now, now + 150);
    assertThat(delay.handshake(0).isComplete()).isTrue();
    delay.of(0, now, now + 250);
    assertThat(delay.handshake(0).isComplete()).isFalse();
  }

  @Test
  void handshakeOverACongestedLinkIsRepeatedToTightenItsBound() {
    long now = completeHandshake(800);
    delay.of(0, now, now + 1);
    assertThat(delay.handshake(0).isComplete()).isFalse();
  }

  /** Runs a handshake with a peer whose clock equals this node's, and returns the time after it. */
  private long completeHandshake(long roundTrip) {
    long now = roundTrip / 2;
    delay.of(0, 0, now);
    for (; delay.handshake(0).ask(now, now); now += roundTrip) {
      PeerMessage reply = new PeerMessage.Proceed(now);
      delay.replied(
          new Envelope(new NodeId("peer"), 0, now + roundTrip / 2, 0, reply), now + roundTrip);
    }
    return now;
  }
}
