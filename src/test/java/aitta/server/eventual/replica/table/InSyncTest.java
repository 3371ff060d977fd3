package aitta.server.eventual.replica.table;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.ring.AcceptorState;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.ReplicaFixture;
import aitta.server.eventual.replica.ReplicaUnderTest;
import aitta.server.eventual.replica.Writes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests that the cost of comparing two identical replicas does not depend on the number of keys.
 */
class InSyncTest extends ReplicaFixture {
  private static final int LEAVES = MerkleTree.leavesFor(128);
  private static final int KEYS = 3 * LEAVES;
  private static final int AT_ONCE = 256;
  private static final int SMALL = 200;
  private static final ReplicaStatus PEERS =
      new ReplicaStatus(77, 9, 0, true, 1, AcceptorState.NONE);

  @Test
  void comparingIdenticalReplicasReadsNoRows() {
    fill();
    MerkleTree tree = new MerkleTree(LEAVES);
    for (int i = 0; i < KEYS; i++) {
      Key key = key(i);
      int leaf = MerkleTree.leafOf(key.token(), 128, LEAVES);
      tree.change(leaf, 0, KeyIndex.hash(RowNames.of(key), Writes.set(1L << 20, i + 1, "v")));
    }
    int before = replica.rows.read();
    PeerMessage.PeerRequest compare =
        new RangeMessage.Compare(1, TABLE.range(), PEERS, tree.root());
    PeerMessage.PeerResponse reply = get(replica.ask(compare));
    assertThat(((RangeMessage.Compared) reply).branches())
        .as("differing Merkle tree branches")
        .isEmpty();
    assertThat(((RangeMessage.Compared) reply).keys()).isEqualTo(KEYS);
    assertThat(replica.rows.read()).isEqualTo(before);
    assertThat(List.of(bytes(compare), bytes(reply))).allMatch(bytes -> bytes < SMALL);
  }

  @Test
  void startupReadsMerkleLeavesButNoKeys() {
    fill();
    system.store().flush();
    restartUnverified();
    assertThat(replica.rows.read()).isBetween(LEAVES / 2, LEAVES + 10);
  }

  private void fill() {
    List<CompletableFuture<PeerMessage.PeerResponse>> open = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      open.add(replica.store(key(i), Writes.set(1L << 20, i + 1, "v")));
      if (open.size() == AT_ONCE) {
        open.forEach(ReplicaUnderTest::get);
        open.clear();
      }
    }
    open.forEach(ReplicaUnderTest::get);
  }

  private static Key key(int i) {
    return Key.of("bucket", "key-" + i);
  }

  private static int bytes(PeerMessage message) {
    return PeerFormat.encode(new Envelope(ReplicaUnderTest.PEER, 0, 0, 0, message)).length;
  }
}
