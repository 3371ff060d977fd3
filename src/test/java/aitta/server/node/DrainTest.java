package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.RingChange;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.Phases;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when node A drains, and for how long. B owns all ranges. */
class DrainTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final Duration TIME = Duration.ofSeconds(3);
  private static final Duration TRANSFER_TIME = Duration.ofSeconds(60);

  private Ring ring =
      Ring.create("test", List.of(new RingMember(B, "z", 1)), 16, 1)
          .withMember(new RingMember(A, "z", 1));
  private long nanos;
  private final NodeClock clock =
      new NodeClock(() -> 1_700_000_000_000L, () -> nanos, Duration.ofDays(1));
  private final Peers peers =
      new Peers(
          A, clock, (from, request, deadline, reply) -> {}, (to, envelope) -> true, DirectRef::of);
  private final Phases phases = peers.phases();
  private final Drain drain =
      new Drain(
          new SharedContext(clock, null, peers, new Owners(A, () -> ring, any -> true)),
          TIME,
          TRANSFER_TIME);

  @Test
  void cancelledLeaveEndsTheDrainAndALaterStopGetsTheFullTime() {
    ring = DeparturePlan.leaving(ring, A, false);
    drain.followRing();
    assertThat(phases.own()).isEqualTo(Phase.DRAINING);
    nanos += TIME.toNanos();
    ring = new RingChange.CancelLeaving(A, ring.entryOf(A).orElseThrow().version()).applyTo(ring);
    drain.followRing();
    assertThat(phases.own()).isEqualTo(Phase.SERVING);

    drain.begin();
    nanos += TIME.toNanos() - 1;
    drain.followRing();
    assertThat(drain.isOver()).isFalse();
    nanos++;
    assertThat(drain.isOver()).isTrue();
  }

  @Test
  void nodeDoesNotWaitIfAllOthersDrainToo() {
    drain.begin();
    phases.set(B, Phase.DRAINING);
    assertThat(drain.isOver()).isTrue();
  }

  @Test
  void leaveWaitsForATransferUpToTheLimit() {
    drain.waitFor(age -> 1);
    ring = DeparturePlan.leaving(ring, A, false);
    drain.followRing();
    nanos += TIME.toNanos();
    assertThat(drain.awaitedTransfers()).isNull();
    assertThat(drain.isOver()).isFalse();
    assertThat(drain.awaitedTransfers()).contains("60 s");
    nanos += TRANSFER_TIME.toNanos() - 1;
    assertThat(drain.isOver()).isFalse();
    nanos++;
    assertThat(drain.isOver()).isTrue();
  }

  @Test
  void transferThatBeginsAfterTheDrainTimeDoesNotProlongTheStop() {
    drain.waitFor(age -> 1);
    drain.begin();
    nanos += TIME.toNanos();
    assertThat(drain.isOver()).isFalse();
    long begun = ++nanos;
    drain.waitFor(age -> nanos - begun >= age.toNanos() ? 1 : 0);
    assertThat(drain.isOver()).isTrue();
  }
}
