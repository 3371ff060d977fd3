package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Backlog;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerTransport;
import aitta.server.cluster.peer.Peers;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetransmissionFilterTest {
  private static final int LARGE_BYTES = 1 << 20;

  private boolean isCleared;
  private final Peers peers =
      new Peers(
          new NodeId("a"),
          new NodeClock(() -> 0, () -> 0, Duration.ofDays(1)),
          (from, request, deadline, reply) -> {},
          new PeerTransport() {
            @Override
            public boolean send(NodeId to, Envelope envelope) {
              return true;
            }

            @Override
            public Backlog backlog(NodeId to, long bytes) {
              return bytes < LARGE_BYTES ? Backlog.NONE : () -> isCleared;
            }
          },
          DirectRef::of);

  @Test
  void largeMessageIsRepeatedOnlyIfItIsMissedAfterItHasLeftItsChannel() {
    RetransmissionFilter filter = new RetransmissionFilter(peers, new NodeId("b"), LARGE_BYTES);
    for (int reports = 0; reports < 100; reports++) {
      assertThat(filter.isInTransit()).isTrue();
    }
    isCleared = true;
    assertThat(filter.isInTransit()).as("this report may be outdated").isTrue();
    assertThat(filter.isInTransit()).isFalse();
  }

  @Test
  void smallMessageIsRepeatedAtOnce() {
    assertThat(new RetransmissionFilter(peers, new NodeId("b"), 100).isInTransit()).isFalse();
  }
}
