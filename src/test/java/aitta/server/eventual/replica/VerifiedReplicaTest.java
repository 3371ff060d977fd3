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

/**
 * Position that a restarted replica claims until it is confirmed, see {@link UnverifiedPosition}.
 */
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
    write();
    startAgain();
    requireClaim(before + 1);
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
    write();
    journal.hold();
    CompletableFuture<PeerMessage.Reply> onItsWay = begun();
    await().until(() -> journal.held() == 1);
    replica.judge(RangeReplica.Verdict.CONFIRMED);
    replica.judge(RangeReplica.Verdict.CONFIRMED); // the supervisor still asks
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.UNVERIFIED);
    journal.release();
    assertThat(((PeerMessage.Stored) get(onItsWay)).incarnation()).isZero();
    await().until(() -> replica.replica().recovery() == RecoveryState.CAUGHT_UP);
    assertThat(replica.replica().status().seqNr())
        .isEqualTo(before + 3); // one of them ends the claim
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
