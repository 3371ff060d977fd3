package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.PEER;
import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.ring.AcceptorState;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a replica persists a peer's new incarnation (the id of a rebuilt replica) before it
 * responds to that peer. Otherwise, after all nodes crash, the rebuilt peer would be compared with
 * its old incarnation and would appear to have lost writes.
 */
class NewIncarnationTest extends ReplicaFixture {
  private static final int RANGE = ReplicaUnderTest.TABLE.range();

  private final TestJournal journal = new TestJournal();

  @Override
  TestSystem openSystem() {
    return TestSystem.with(journal, dir);
  }

  @BeforeEach
  void begin() {
    get(replica.store(Key.of("bucket", "k"), Writes.set(1L << 20, 1, "value")));
  }

  private CompletableFuture<PeerMessage.PeerResponse> compare(long incarnation, long seqNr) {
    ReplicaStatus peers = new ReplicaStatus(incarnation, seqNr, 0, false, 1, AcceptorState.NONE);
    return replica.ask(new RangeMessage.Compare(1, RANGE, peers, 0));
  }

  private long events() {
    return replica.replica().status().seqNr();
  }

  @Test
  void antiEntropyResponseWaitsUntilThePeersIncarnationIsOnDisk() {
    journal.hold();
    CompletableFuture<PeerMessage.PeerResponse> compared = compare(77, 3);
    await().until(() -> journal.held() == 1);
    assertThat(compared).isNotDone();
    journal.release();
    assertThat(get(compared)).isInstanceOf(RangeMessage.Compared.class);
    restartUnverified();
    assertThat(replica.peerPositions.of(RANGE, PEER)).isEqualTo(new PeerPosition(77, 3, 1));
  }

  @Test
  void peerIncarnationIsPersistedOnlyWhenItChanges() {
    get(compare(77, 3));
    long before = events();
    get(compare(77, 4));
    get(compare(77, 5));
    assertThat(events()).isEqualTo(before);
    get(compare(78, 1));
    assertThat(events()).isEqualTo(before + 1);
  }

  @Test
  void peerIncarnationsArePersistedWithoutWaitingForAClientWrite() {
    long before = events();
    replica.peerPositions.record(RANGE, PEER, 77, 3);
    replica.actor.tell(RecoveryProtocol.SaveIncarnations.INSTANCE);
    await().until(() -> events() == before + 1);
    restartUnverified();
    assertThat(replica.peerPositions.of(RANGE, PEER)).isEqualTo(new PeerPosition(77, 3, 1));
  }
}
