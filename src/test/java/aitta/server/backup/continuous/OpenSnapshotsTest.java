package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import aitta.core.version.Siblings;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OpenSnapshotsTest {
  private final OpenSnapshots snapshots = new OpenSnapshots();
  private final ThreeRows replica = new ThreeRows();

  @BeforeEach
  void hold() {
    snapshots.hold(List.of(replica));
  }

  @Test
  void hungWriteLosesItsSnapshotsAndReadsNoFurther() {
    assertThatIOException()
        .isThrownBy(() -> snapshots.visit(replica, null, (row, siblings) -> isClosedAfter(2)))
        .withMessageContaining("blocked a write");
    assertThat(replica.isClosed).isTrue();
    assertThat(replica.rowsRead).isEqualTo(1);
  }

  @Test
  void slowBackupKeepsItsSnapshotsWhileItMakesProgress() throws IOException {
    snapshots.visit(replica, null, (row, siblings) -> assertThat(isClosedAfter(1)).isFalse());
    assertThat(replica.rowsRead).isEqualTo(3);
  }

  @Test
  void snapshotsAreNeverClosedDuringARead() throws IOException {
    boolean isClosed = snapshots.read(() -> isClosedAfter(3));
    assertThat(isClosed).isFalse();
  }

  private boolean isClosedAfter(int checks) {
    for (int i = 0; i < checks; i++) {
      snapshots.closeIfStalled();
    }
    return replica.isClosed;
  }

  private static final class ThreeRows implements LiveReplica {
    private int rowsRead;
    private boolean isClosed;

    @Override
    public SavedPosition position() {
      return new SavedPosition(0, 0, 0, 0, 0, false);
    }

    @Override
    public List<DeadKey> collectedKeys(long round) {
      return List.of();
    }

    @Override
    public Iterable<byte[]> changedSince(SavedPosition saved) {
      return null;
    }

    @Override
    public void visit(Iterable<byte[]> names, Visitor visitor) throws IOException {
      while (rowsRead < 3) {
        visitor.visit(new byte[] {(byte) rowsRead++}, Siblings.EMPTY);
      }
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
