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
  private final PeerPositions marks = new PeerPositions();

  @Test
  void allPositionsAreRestored() {
    marks.record(3, A, 11, 5);
    marks.record(3, B, 12, 1L << 40);
    marks.record(200, A, -13, 7);
    PeerPositions recalled = new PeerPositions();
    recalled.restore(marks.encode());
    assertThat(recalled.of(3, A)).isEqualTo(new PeerPosition(11, 5, 1));
    assertThat(recalled.of(3, B)).isEqualTo(new PeerPosition(12, 1L << 40, 1));
    assertThat(recalled.of(200, A)).isEqualTo(new PeerPosition(-13, 7, 1));
    assertThat(recalled.of(200, B)).isNull();
    assertThat(recalled.encode()).isEqualTo(marks.encode());
  }

  @Test
  void theLaterPositionOfAnIncarnationIsRestored() {
    marks.restore(3, A, new PeerPosition(11, 5, 2));
    marks.restore(3, A, new PeerPosition(11, 9, 2));
    marks.restore(3, A, new PeerPosition(11, 7, 2));
    assertThat(marks.of(3, A)).isEqualTo(new PeerPosition(11, 9, 2));
  }

  /** The wrong one could confirm a replica that has lost writes. */
  @Test
  void noneOfTwoIncarnationsInUnknownOrderIsRestored() {
    marks.restore(3, A, new PeerPosition(11, 5, 2));
    marks.restore(3, A, new PeerPosition(12, 9, 2));
    assertThat(marks.of(3, A).incarnation()).isNotIn(11L, 12L);
    PeerPositions again = new PeerPositions();
    again.restore(marks.encode());
    again.restore(3, A, new PeerPosition(11, 5, 2));
    assertThat(again.of(3, A).incarnation()).isNotEqualTo(11);
    again.record(3, A, 12, 10);
    assertThat(again.of(3, A)).isEqualTo(new PeerPosition(12, 10, 3));
  }

  @Test
  void theLaterOfTwoIncarnationsIsRestored() {
    marks.record(3, A, 11, 50);
    byte[] before = marks.encode();
    assertThat(marks.record(3, A, 11, 51)).isFalse();
    assertThat(marks.record(3, A, 12, 9)).isTrue();
    PeerPosition last = marks.of(3, A);
    assertThat(last).isEqualTo(new PeerPosition(12, 9, 2));
    PeerPositions again = new PeerPositions();
    again.restore(before);
    again.restore(3, A, last);
    assertThat(again.of(3, A)).isEqualTo(last);
    marks.restore(before);
    assertThat(marks.of(3, A)).isEqualTo(last);
  }

  @Test
  void malformedBytesAreRefused() {
    marks.record(3, A, 11, 5);
    byte[] bytes = marks.encode();
    assertThatThrownBy(() -> new PeerPositions().restore(Arrays.copyOf(bytes, bytes.length - 1)))
        .isInstanceOf(MalformedException.class);
  }
}
