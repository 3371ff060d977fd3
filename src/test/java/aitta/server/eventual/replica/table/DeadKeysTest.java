package aitta.server.eventual.replica.table;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.cluster.peer.Chunk;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.RangeReads;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.RowChange;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the limits on how many deleted or expired keys go into one round of tombstone garbage
 * collection.
 */
class DeadKeysTest {
  private static final int MAX = 1024;

  @TempDir Path dir;
  private TestSystem system;
  private long events;

  @BeforeEach
  void start() {
    system = TestSystem.real(dir);
  }

  @AfterEach
  void stop() {
    system.close();
  }

  @Test
  void listOfExpiredKeysIsLimitedByTotalValueSize() {
    for (int i = 0; i < 40; i++) {
      expired(i, "large-" + i, 1 << 20);
    }
    List<DeadKey> dead = dead();
    assertThat(dead).hasSizeBetween(2, 32);
    assertThat(dead.get(0).key()).isEqualTo(Key.of("bucket", "large-0"));
  }

  @Test
  void oversizedExpiredValueIsGarbageCollectedInABatchOfItsOwn() {
    expired(0, "huge", 33 << 20);
    expired(1, "small", 1);
    assertThat(dead()).singleElement().matches(one -> one.key().equals(Key.of("bucket", "huge")));
  }

  @Test
  void listOfExpiredKeysIsLimitedToTheRequestedCount() {
    for (int i = 0; i < MAX + 1; i++) {
      expired(i, "small-" + i, 1);
    }
    assertThat(dead()).hasSize(MAX);
  }

  @Test
  void garbageCollectionRequestWithLongKeysFitsIntoOneMessage() {
    for (int i = 0; i < MAX; i++) {
      expired(i, "n".repeat(1000) + i, 1);
    }
    RangeMessage.ApplyCollection apply =
        new RangeMessage.ApplyCollection(1, TABLE.range(), 1, 1, dead());
    byte[] message = PeerFormat.encode(new Envelope(new NodeId("n1"), 0, 0, 0, apply));
    assertThat(message.length).isBetween(Chunk.BYTES / 4, Chunk.BYTES);
  }

  private List<DeadKey> dead() {
    MerkleTree tree = new MerkleTree(MerkleTree.leavesFor(128));
    return new RangeReads(TABLE, system.store(), tree).deadKeys(null, 1L << 40, MAX).keys();
  }

  private void expired(long atMillis, String name, int bytes) {
    Version version =
        new Version(
            new Dot(1L << 20, atMillis + 1),
            atMillis << 16,
            false,
            false,
            atMillis + 1,
            Version.DEFAULT_TYPE,
            "",
            new byte[bytes]);
    Siblings set = Siblings.EMPTY.write(Context.EMPTY, version);
    byte[] row = RowNames.of(Key.of("bucket", name));
    List<RowChange> rows =
        List.of(
            new RowChange(row, SiblingsFormat.encode(set)),
            new RowChange(RowNames.dead(atMillis + 1, row), new byte[0]));
    system.store().apply(TABLE, ++events, rows, new byte[0]);
  }
}
