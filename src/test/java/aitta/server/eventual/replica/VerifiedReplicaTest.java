package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.table.RecoveryState;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Position that a restarted replica claims until it is confirmed, see {@link RecoveryTracker}. */
class VerifiedReplicaTest extends ReplicaFixture {
  private static final long PEER = 1L << 20;
  private final TestJournal journal = new TestJournal();
  private int writes;
  private long before; // last event of the confirmed replica

  @Override
  TestSystem openSystem() {
    return TestSystem.with(journal, dir);
  }

  @BeforeEach
  void begin() {
    write();
    before = write().seqNr();
  }

  private PeerMessage.Stored write() {
    return (PeerMessage.Stored) get(begun());
  }

  private CompletableFuture<PeerMessage.Reply> begun() {
    writes++;
    return replica.store(Key.of("bucket", "k" + writes), Writes.set(PEER, writes, "value"));
  }

  private void startAgain() {
    restartUnverified();
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.UNVERIFIED);
  }

  private void confirm() {
    replica.judge(RangeReplica.Verdict.CONFIRMED);
    await().until(() -> replica.replica().recovery() == RecoveryState.CAUGHT_UP);
  }

  private void requireClaim(long seqNr) {
    assertThat(replica.replica().seqNrToVerify()).isEqualTo(seqNr);
  }

  @Test
  void aRestartedReplicaClaimsItsLastEvent() {
    startAgain();
    requireClaim(before);
    confirm();
    assertThat(replica.replica().status().seqNr()).isEqualTo(before); // without an event
    long last = write().seqNr();
    startAgain();
    requireClaim(last);
  }

  @Test
  void eventsOfAnUnverifiedReplicaAreNotClaimed() {
    startAgain();
    assertThat(write().incarnation()).isZero();
    write();
    startAgain();
    requireClaim(before);
    write();
    startAgain();
    requireClaim(before);
  }

  @Test
  void aConfirmedReplicaClaimsAllItsEvents() {
    startAgain();
    write();
    confirm();
    startAgain();
    requireClaim(replica.replica().status().seqNr());
    startAgain(); // all earlier events are confirmed
    requireClaim(replica.replica().status().seqNr());
  }

  @Test
  void aReplicaIsCaughtUpOnceARestartWouldClaimItsEvents() {
    startAgain();
    PeerMessage.Stored unverified = write();
    assertThat(unverified.incarnation()).isZero();
    journal.hold();

    long incarnation = replica.replica().incarnation();
    replica.actor.tell(new RangeReplica.ApplyVerdict(RangeReplica.Verdict.CONFIRMED, incarnation));
    await().until(() -> journal.held() == 1);
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.UNVERIFIED);

    journal.release();
    await().until(() -> replica.replica().recovery() == RecoveryState.CAUGHT_UP);
    assertThat(replica.replica().status().seqNr())
        .as("one event ends the claim")
        .isEqualTo(unverified.seqNr() + 1);
    assertThat(write().incarnation()).isNotZero();
  }

  @Test
  void aDenialCountsAfterAConfirmation() {
    startAgain();
    write();
    long incarnation = replica.replica().status().incarnation();
    replica.judge(RangeReplica.Verdict.DENIED);
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
    assertThat(replica.replica().status().incarnation()).isNotEqualTo(incarnation);
    write();
    replica.judge(RangeReplica.Verdict.CAUGHT_UP);
    write();
    startAgain();
    requireClaim(replica.replica().status().seqNr());
  }
}
