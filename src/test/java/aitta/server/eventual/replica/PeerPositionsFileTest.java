package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerPositionsFileTest {
  private static final NodeId PEER = new NodeId("peer");
  @TempDir Path folder;

  @Test
  void savedPeerSequenceNumbersSurviveARestart() throws IOException {
    try (DataDirectory directory = open()) {
      PeerPositions positions = new PeerPositions();
      PeerPositionsFile file = new PeerPositionsFile(directory, positions);
      positions.record(3, PEER, 11, 5);
      file.save();
      positions.record(3, PEER, 11, 6);
      file.save();
    }
    try (DataDirectory directory = open()) {
      assertThat(restored(directory).of(3, PEER)).isEqualTo(new PeerPosition(11, 6, 1));
    }
  }

  @Test
  void aDamagedFileIsIgnored() throws IOException {
    try (DataDirectory directory = open()) {
      Files.write(directory.path().resolve("heard"), new byte[] {1, 2, 3});
      assertThat(restored(directory).of(3, PEER)).isNull();
      directory.keepPeerPositions(new byte[] {99});
      assertThat(restored(directory).of(3, PEER)).isNull();
    }
  }

  private static PeerPositions restored(DataDirectory directory) {
    PeerPositions positions = new PeerPositions();
    new PeerPositionsFile(directory, positions);
    return positions;
  }

  private DataDirectory open() throws IOException {
    return DataDirectory.open(folder.resolve("data"), new NodeId("n1"), "aitta");
  }
}
