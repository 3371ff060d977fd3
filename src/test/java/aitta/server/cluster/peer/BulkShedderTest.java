package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.Rope;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.support.throttle.HeapPressure;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BulkShedderTest {
  private static final PeerMessage STORE =
      new EventualMessage.Store(7, Key.of("bucket", "key"), Siblings.EMPTY);

  private final List<PeerMessage.PeerResponse> responses = new ArrayList<>();
  private long livePercent;
  private long nanos;
  private final BulkShedder shedder =
      new BulkShedder(
          new HeapPressure(() -> new MemoryUsage(0, livePercent, 100, 100), () -> nanos),
          (to, response) -> responses.add(response));

  private boolean shed(PeerMessage message) {
    return shedder.shed(new Envelope(new NodeId("a"), 0, 0, 0, message));
  }

  @Test
  void refusesWritesOnlyWhileTheHeapIsNearlyFull() {
    livePercent = 89;
    assertThat(shed(STORE)).isFalse();
    livePercent = 90;
    assertThat(shed(STORE)).isTrue();
    livePercent = 50;
    assertThat(shed(STORE)).isFalse();
    assertThat(responses)
        .containsExactly(
            new PeerMessage.Refused(
                7, PeerMessage.Reason.OVERLOADED, "the Java heap is nearly full"));
  }

  @Test
  void dropsRaftMessagesSilentlyButDeliversTheResultsOfReads() {
    livePercent = 95;
    assertThat(shed(new StrongMessage.RaftPayload(0, 1, Rope.EMPTY))).isTrue();
    assertThat(shed(new StrongMessage.ObjectsPage(8, new byte[0]))).isTrue();
    assertThat(shed(new EventualMessage.DataReply(9, Siblings.EMPTY, true))).isFalse();
    assertThat(responses).isEmpty();
  }

  @Test
  void stopsSheddingUnlessAnotherCollectionFindsTheHeapFull() {
    livePercent = 95;
    assertThat(shed(STORE)).isTrue();
    nanos += TimeUnit.SECONDS.toNanos(1);
    assertThat(shed(STORE)).isFalse();
    livePercent = 96;
    assertThat(shed(STORE)).isTrue();
  }
}
