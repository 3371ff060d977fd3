package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class PeerPositionsTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private final PeerPositions positions = new PeerPositions();

  @Test
  void sequenceNumbersOfAllPeersSurviveEncodingAndDecoding() {
    positions.record(3, A, 11, 5);
    positions.record(3, B, 12, 1L << 40);
    positions.record(200, A, -13, 7);
    PeerPositions restored = new PeerPositions();
    restored.restore(positions.encode());
    assertThat(restored.of(3, A)).isEqualTo(new PeerPosition(11, 5, 1));
    assertThat(restored.of(3, B)).isEqualTo(new PeerPosition(12, 1L << 40, 1));
    assertThat(restored.of(200, A)).isEqualTo(new PeerPosition(-13, 7, 1));
    assertThat(restored.of(200, B)).isNull();
    assertThat(restored.encode()).isEqualTo(positions.encode());
  }

  @Test
  void restoringSeveralRecordsOfAPeerKeepsTheHighestSequenceNumber() {
    positions.restore(3, A, new PeerPosition(11, 5, 2));
    positions.restore(3, A, new PeerPosition(11, 9, 2));
    positions.restore(3, A, new PeerPosition(11, 7, 2));
    assertThat(positions.of(3, A)).isEqualTo(new PeerPosition(11, 9, 2));
  }

  /**
   * If the older incarnation were restored, this node could wrongly confirm a replica that has lost
   * writes.
   */
  @Test
  void neitherOfTwoIncarnationsOfAPeerIsRestoredIfTheirOrderIsUnknown() {
    positions.restore(3, A, new PeerPosition(11, 5, 2));
    positions.restore(3, A, new PeerPosition(12, 9, 2));
    assertThat(positions.of(3, A).incarnation()).isNotIn(11L, 12L);
    PeerPositions again = new PeerPositions();
    again.restore(positions.encode());
    again.restore(3, A, new PeerPosition(11, 5, 2));
    assertThat(again.of(3, A).incarnation()).isNotEqualTo(11);
    again.record(3, A, 12, 10);
    assertThat(again.of(3, A)).isEqualTo(new PeerPosition(12, 10, 3));
  }

  @Test
  void restoringTwoIncarnationsOfAPeerKeepsTheLaterOne() {
    positions.record(3, A, 11, 50);
    byte[] before = positions.encode();
    assertThat(positions.record(3, A, 11, 51)).isFalse();
    assertThat(positions.record(3, A, 12, 9)).isTrue();
    PeerPosition last = positions.of(3, A);
    assertThat(last).isEqualTo(new PeerPosition(12, 9, 2));
    PeerPositions again = new PeerPositions();
    again.restore(before);
    again.restore(3, A, last);
    assertThat(again.of(3, A)).isEqualTo(last);
    positions.restore(before);
    assertThat(positions.of(3, A)).isEqualTo(last);
  }

  @Test
  void malformedBytesAreRefused() {
    positions.record(3, A, 11, 5);
    byte[] bytes = positions.encode();
    assertThatThrownBy(() -> new PeerPositions().restore(Arrays.copyOf(bytes, bytes.length - 1)))
        .isInstanceOf(MalformedException.class);
  }
}
