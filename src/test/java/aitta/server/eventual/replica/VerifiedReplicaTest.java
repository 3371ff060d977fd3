package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.table.RecoveryState;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which sequence number a restarted replica asks the other owners to confirm; see {@link
 * RecoveryTracker}.
 */
class VerifiedReplicaTest extends ReplicaFixture {
  private static final long PEER = 1L << 20;
  private final TestJournal journal = new TestJournal();
  private int writes;
  private long before; // The last sequence number before the first restart.

  @Override
  TestSystem openSystem() {
    return TestSystem.with(journal, dir);
  }

  @BeforeEach
  void begin() {
    write();
    before = write().seqNr();
  }

  private EventualMessage.Stored write() {
    return (EventualMessage.Stored) get(startWrite());
  }

  private CompletableFuture<PeerMessage.PeerResponse> startWrite() {
    writes++;
    return replica.store(Key.of("bucket", "k" + writes), Writes.set(PEER, writes, "value"));
  }

  private void startAgain() {
    restartUnverified();
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.UNVERIFIED);
  }

  private void confirm() {
    replica.applyVerdict(RecoveryProtocol.Verdict.CONFIRMED);
    await().until(() -> replica.replica().recovery() == RecoveryState.CAUGHT_UP);
  }

  private void assertSeqNrToVerify(long seqNr) {
    assertThat(replica.replica().seqNrToVerify()).isEqualTo(seqNr);
  }

  @Test
  void restartedReplicaReportsItsLastSequenceNumberSoThatPeersCanDetectLostWrites() {
    startAgain();
    assertSeqNrToVerify(before);
    confirm();
    // The confirmation has persisted no event.
    assertThat(replica.replica().status().seqNr()).isEqualTo(before);
    long last = write().seqNr();
    startAgain();
    assertSeqNrToVerify(last);
  }

  @Test
  void restartedReplicaReportsItsOldSequenceNumberUntilPeersRuleOutDataLoss() {
    startAgain();
    assertThat(write().incarnation()).isZero();
    write();
    startAgain();
    assertSeqNrToVerify(before);
    write();
    startAgain();
    assertSeqNrToVerify(before);
  }

  @Test
  void replicaReportsItsLatestSequenceNumberAgainOncePeersHaveRuledOutDataLoss() {
    startAgain();
    write();
    confirm();
    startAgain();
    assertSeqNrToVerify(replica.replica().status().seqNr());
    startAgain(); // A second restart must not bring the old sequence number back.
    assertSeqNrToVerify(replica.replica().status().seqNr());
  }

  @Test
  void restartedReplicaCountsAsCaughtUpOnlyAfterPersistingThatItLostNoWrites() {
    startAgain();
    EventualMessage.Stored unverified = write();
    assertThat(unverified.incarnation()).isZero();
    journal.hold();

    long incarnation = replica.replica().incarnation();
    replica.actor.tell(
        new RecoveryProtocol.ApplyVerdict(RecoveryProtocol.Verdict.CONFIRMED, incarnation));
    await().until(() -> journal.held() == 1);
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.UNVERIFIED);

    journal.release();
    await().until(() -> replica.replica().recovery() == RecoveryState.CAUGHT_UP);
    assertThat(replica.replica().status().seqNr())
        .as("the confirmation is persisted as one event")
        .isEqualTo(unverified.seqNr() + 1);
    assertThat(write().incarnation()).isNotZero();
  }

  @Test
  void replicaMustCatchUpIfPeersDetectLostWrites() {
    startAgain();
    write();
    long incarnation = replica.replica().status().incarnation();
    replica.applyVerdict(RecoveryProtocol.Verdict.DENIED);
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
    assertThat(replica.replica().status().incarnation()).isNotEqualTo(incarnation);
    write();
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
    write();
    startAgain();
    assertSeqNrToVerify(replica.replica().status().seqNr());
  }
}
