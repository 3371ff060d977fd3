package aitta.server.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.TimeLimits;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DilatedRequestsTest {
  private static final NodeId SELF = new NodeId("a");
  private static final NodeId SILENT = new NodeId("b");

  private final List<Envelope> sent = new ArrayList<>();
  private final Peers peers =
      new Peers(
          SELF,
          new NodeClock(() -> 1, () -> 1, Duration.ofDays(1)),
          (from, request, deadline, reply) -> {},
          (to, envelope) -> sent.add(envelope),
          DirectRef::of);
  private final Ring ring = Ring.create("ring", List.of(new RingMember(SELF, "z", 1)), 16, 3);
  private volatile boolean isReachable = true;

  private CompletableFuture<PeerMessage.PeerResponse> request(int millis, int factor) {
    Owners owners = new Owners(SELF, () -> ring, node -> isReachable);
    return new DilatedRequests(peers, owners, new TimeLimits(factor))
        .request(SILENT, id -> new ControlMessage.ControlRequest(id, "topic", "{}"), millis);
  }

  @Test
  void nodeHasExtraTimeOnlyWhileItIsReachable() {
    CompletableFuture<PeerMessage.PeerResponse> response = request(2, 1_000_000);
    assertThat(sent).extracting(Envelope::budgetMillis).containsExactly(2_000_000);
    assertThat(response).isNotDone();
    isReachable = false;
    assertThat(response).succeedsWithin(TestLimits.WAIT).isNull();
  }

  @Test
  void unlimitedTimeoutDoesNotOverflow() {
    request(Integer.MAX_VALUE, 30);
    assertThat(sent).extracting(Envelope::budgetMillis).containsExactly(Integer.MAX_VALUE);
  }
}
