package aitta.server.eventual.replica.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaMetadataTest {
  private static final Map<NodeId, PeerPosition> HEARD =
      Map.of(
          new NodeId("n2"),
          new PeerPosition(-7, 300, 2),
          new NodeId("n3"),
          new PeerPosition(8, 0, 1));

  @Test
  void readsWhatItWrote() {
    ReplicaMetadata note = new ReplicaMetadata(new RangeStatistics(3, 1 << 20), -5, 17, 4, HEARD);
    assertThat(ReplicaMetadata.decode(note.encode())).isEqualTo(note);
    assertThat(ReplicaMetadata.decode(new byte[0])).isEqualTo(ReplicaMetadata.NONE);
  }

  @Test
  void anotherFormatIsNamed() {
    assertThatThrownBy(() -> ReplicaMetadata.decode(new byte[] {2, 0}))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("format 2", "format 1");
  }
}
