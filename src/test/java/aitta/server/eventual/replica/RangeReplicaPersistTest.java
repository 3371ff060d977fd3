package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaFixture.requireRefused;
import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.ring.AcceptorState;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.CommandQueue;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableMark;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a replica whose journal is slow or fails. */
class RangeReplicaPersistTest {
  private static final Key KEY = Key.of("bucket", "key");
  private static final Key OTHER = Key.of("bucket", "other");
  private static final long PEER = 1L << 20;
  @TempDir Path dir;
  private final TestJournal journal = new TestJournal();
  private TestSystem system;

  @BeforeEach
  void start() {
    system = TestSystem.onVirtualTime(journal, dir);
  }

  @AfterEach
  void stop() {
    system.close();
  }

  @Test
  void readDuringAJournalWriteReturnsOnlyDurableVersions() {
    ReplicaUnderTest replica = onlyOwner();
    Siblings durable = Writes.set(PEER, 1, "durable");
    get(replica.store(KEY, durable));
    journal.hold();
    CompletableFuture<PeerMessage.PeerResponse> stored =
        replica.store(KEY, Writes.plus(durable, PEER, 2, "not yet"));
    awaitHeld();
    assertThat(replica.fetch(KEY)).isEqualTo(durable);
    NewVersion assign = replica.assign(Writes.add(KEY, "assigned"));
    assertThat(replica.fetch(KEY)).isEqualTo(durable);
    assertThat(stored).isNotDone();
    assertThat(assign.stored()).isNotDone();
    journal.release();
    get(stored);
    get(assign.stored());
    assertThat(Writes.values(assign.outcome().siblings()))
        .containsExactlyInAnyOrder("durable", "not yet", "assigned");
    assertThat(replica.fetch(KEY)).isEqualTo(assign.outcome().siblings());
  }

  @Test
  void tombstoneCollectionIsApprovedOnlyOnceThePreviousOneIsOnDisk() {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
    int range = ReplicaUnderTest.TABLE.range();
    journal.hold();
    CompletableFuture<PeerMessage.PeerResponse> stored =
        replica.store(KEY, Writes.set(PEER, 1, "value"));
    awaitHeld(); // The next two requests join the same batch.
    CompletableFuture<PeerMessage.PeerResponse> applied =
        replica.ask(new RangeMessage.ApplyCollection(1, range, 1, 5, List.of()));
    CompletableFuture<PeerMessage.PeerResponse> approved =
        replica.ask(new RangeMessage.ApproveCollection(2, range, 2, 6, List.of()));
    CompletableFuture<Boolean> wasOnDisk = approved.thenApply(any -> applied.isDone());
    journal.release();
    get(stored);
    assertThat(get(wasOnDisk)).isTrue();
    assertThat(get(approved)).isInstanceOf(RangeMessage.Approved.class);
  }

  @Test
  void aRepeatedWriteIsAcknowledgedOnceItIsOnDisk() {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
    journal.hold();
    Siblings siblings = Writes.set(PEER, 1, "value");
    CompletableFuture<PeerMessage.PeerResponse> first = replica.store(KEY, siblings);
    awaitHeld();
    CompletableFuture<PeerMessage.PeerResponse> again = replica.store(KEY, siblings);
    // This read returns only after the actor has received the earlier requests.
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
    assertThat(List.of(first, again)).noneMatch(CompletableFuture::isDone);
    journal.release();
    get(first);
    get(again);
    assertThat(replica.fetch(KEY)).isEqualTo(siblings);
    assertThat(journal.events(RangeReplica.VersionsStored.class)).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void newReplicaFlushesItsTableBeforeServingEvenIfItsFirstJournalWriteFails(
      TestJournal.FailureMode how) {
    journal.failNext(how);
    ReplicaUnderTest.lost(system);
    assertThat(system.store().flushedSeqNr(ReplicaUnderTest.TABLE)).isPositive();
  }

  @Test
  void writesThatArriveDuringAJournalWriteAreBatchedIntoOneEvent() {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
    journal.hold();
    List<CompletableFuture<PeerMessage.PeerResponse>> replies = new ArrayList<>();
    replies.add(replica.store(KEY, Writes.set(PEER, 1, "first")));
    awaitHeld();
    for (int i = 0; i < 20; i++) {
      replies.add(replica.store(Key.of("bucket", "key-" + i), Writes.set(PEER, i + 2, "v" + i)));
    }
    replica.fetch(KEY); // This read returns only after the actor has received the earlier requests.
    journal.release();
    replies.forEach(ReplicaUnderTest::get);
    assertThat(journal.events(RangeReplica.VersionsStored.class))
        .extracting(event -> event.keys().size())
        .containsExactly(1, 20);
  }

  @ParameterizedTest
  @EnumSource
  void replicaUsesANewVersionVectorIdAfterRecoveringFromAFailedJournalWrite(
      TestJournal.FailureMode how) {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
    Siblings durable = Writes.set(PEER, 1, "durable");
    get(replica.store(OTHER, durable));
    journal.hold();
    NewVersion assign = replica.assign(Writes.put(KEY, "assigned"));
    long writer = assign.writer();
    awaitHeld();
    CompletableFuture<PeerMessage.PeerResponse> behind =
        replica.store(OTHER, Writes.set(PEER, 2, "x"));
    replica.fetch(KEY); // This read returns only after the actor has received the earlier requests.
    journal.failNext(how);
    journal.release();
    for (CompletableFuture<PeerMessage.PeerResponse> reply : List.of(assign.stored(), behind)) {
      requireRefused(get(reply), Reason.DISK);
    }
    assertThat(replica.budget.bytes()).isZero();
    replica.awaitReady();
    assertThat(replica.fetch(OTHER)).isEqualTo(durable);
    assertThat(Writes.values(replica.fetch(KEY)))
        .isEqualTo(
            Writes.values(
                how == TestJournal.FailureMode.AFTER_WRITING
                    ? assign.outcome().siblings()
                    : Siblings.EMPTY));
    NewVersion next = replica.assign(Writes.add(KEY, "next"));
    assertThat(next.writer()).isNotEqualTo(writer);
    assertThat(get(next.stored())).isInstanceOf(EventualMessage.Stored.class);
    assertThat(Writes.values(next.outcome().siblings())).containsExactly("next");
    assertThat(replica.fetch(KEY).includes(next.outcome().siblings())).isTrue();
  }

  @Test
  void unflushedWritesAreRecoveredFromTheJournalDespiteACorruptRow() {
    ReplicaUnderTest first = ReplicaUnderTest.ready(system);
    TableMark flushed = system.store().mark(ReplicaUnderTest.TABLE).orElseThrow();
    Siblings overwrite = Writes.set(PEER, 1, "overwrites the damaged row");
    Siblings later = Writes.set(PEER, 2, "later");
    get(first.store(KEY, overwrite));
    get(first.store(OTHER, later));
    system.close();
    TestSystem.loseUnflushedRows(dir);
    system = TestSystem.onVirtualTime(journal, dir);
    RowChange damage = RowChange.put(RowNames.of(KEY), new byte[] {9, 9, 9});
    system.store().apply(ReplicaUnderTest.TABLE, flushed.seqNr(), List.of(damage), flushed.note());

    ReplicaUnderTest replica = ReplicaUnderTest.lost(system);

    system.awaitUntil(() -> replica.fetch(OTHER).equals(later));
    system.awaitUntil(() -> replica.fetch(KEY).equals(overwrite));
  }

  @Test
  void aStartingReplicaRefusesRequests() {
    journal.hold();
    ReplicaUnderTest replica = ReplicaUnderTest.starting(system);
    awaitHeld();
    requireRefused(get(replica.ask(new EventualMessage.Fetch(9, KEY, true))), Reason.STARTING);
    requireRefused(get(replica.store(KEY, Writes.set(PEER, 1, "1"))), Reason.STARTING);
    VersionRequester.Assignment assigned = get(replica.assign(Writes.put(KEY, "x")).assigned());
    assertThat(((VersionRequester.Refused) assigned).reason()).isEqualTo(Reason.STARTING);
    assertThat(replica.statistics.readyRanges()).isZero();
    journal.release();
    replica.awaitReady();
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void replicaRefusesWritesButServesReadsWhenItsMemoryBudgetIsExhausted() {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system, 100);
    journal.hold();
    CompletableFuture<PeerMessage.PeerResponse> first =
        replica.store(KEY, Writes.set(PEER, 1, "x".repeat(100)));
    awaitHeld();
    Siblings second = Writes.set(PEER, 2, "2");
    requireRefused(get(replica.store(OTHER, second)), Reason.OVERLOADED);
    VersionRequester.Assignment assigned = get(replica.assign(Writes.put(KEY, "x")).assigned());
    assertThat(((VersionRequester.Refused) assigned).reason()).isEqualTo(Reason.OVERLOADED);
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
    journal.release();
    get(first);
    system.awaitUntil(() -> replica.budget.bytes() == 0);
    assertThat(get(replica.store(OTHER, second))).isInstanceOf(EventualMessage.Stored.class);
  }

  @Test
  void fullQueueRefusesRequestsInsteadOfDroppingThem() {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system, 1 << 30);
    journal.hold();
    List<CompletableFuture<PeerMessage.PeerResponse>> accepted = new ArrayList<>();
    accepted.add(replica.store(OTHER, Writes.set(PEER, 1, "v")));
    awaitHeld();
    for (int i = 0; i < CommandQueue.CAPACITY; i++) {
      accepted.add(replica.store(Key.of("bucket", "key-" + i), Writes.set(PEER, 1, "v")));
    }

    requireRefused(get(replica.store(KEY, Writes.set(PEER, 1, "v"))), Reason.OVERLOADED);

    journal.release();
    assertThat(accepted).allMatch(reply -> get(reply) instanceof EventualMessage.Stored);
  }

  @Test
  void replicaWithAStalledJournalRefusesToCoordinateWritesIfOtherOwnersExist() {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
    journal.hold();
    CompletableFuture<PeerMessage.PeerResponse> stalled =
        replica.store(KEY, Writes.set(PEER, 1, "v"));
    awaitHeld();

    var assignment = replica.assign(Writes.put(OTHER, "x")).assigned();
    system.awaitUntil(assignment::isDone);

    assertThat(((VersionRequester.Refused) get(assignment)).reason()).isEqualTo(Reason.STALLED);
    journal.release();
    assertThat(get(stalled)).isInstanceOf(EventualMessage.Stored.class);
    assertThat(replica.fetch(OTHER)).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void writeIsAcknowledgedOnlyOnceTheFullDiskHasSpaceAgain() {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
    Siblings first = Writes.set(PEER, 1, "first");
    Siblings both = Writes.plus(first, PEER, 2, "second");
    get(replica.store(KEY, first));
    replica.rows.isFull = true;

    CompletableFuture<PeerMessage.PeerResponse> stored = replica.store(KEY, both);
    system.awaitUntil(() -> replica.rows.refusedWrites.get() > 0);

    assertThat(replica.fetch(KEY)).isEqualTo(first);
    assertThat(stored).isNotDone();
    replica.rows.isFull = false;
    system.awaitUntil(stored::isDone);
    assertThat(get(stored)).isInstanceOf(EventualMessage.Stored.class);
    assertThat(replica.fetch(KEY)).isEqualTo(both);
    assertThat(journal.events(RangeReplica.VersionsStored.class)).hasSize(2);
  }

  /**
   * Starts a replica that is its range's only owner, so that it queues writes during a journal
   * stall instead of refusing them.
   */
  private ReplicaUnderTest onlyOwner() {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
    replica.learn(
        new ReplicaSet(ReplicaUnderTest.TABLE.range(), 2, List.of(ReplicaUnderTest.SELF)));
    return replica;
  }

  private void awaitHeld() {
    system.awaitUntil(() -> journal.held() == 1);
  }

  @Test
  void formerOwnerComparesWithItsSuccessorOnlyOnceItsWritesAreInTheMerkleTree() {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
    int range = ReplicaUnderTest.TABLE.range();
    replica.learn(
        new ReplicaSet(range, 2, List.of(ReplicaUnderTest.PEER), List.of(ReplicaUnderTest.SELF)));
    ReplicaStatus successor = new ReplicaStatus(77, 9, 0, false, 2, AcceptorState.NONE);
    RangeMessage.Compare compare = new RangeMessage.Compare(1, range, successor, 0);
    journal.hold();
    replica.ask(compare);
    awaitHeld(); // The next two requests join the same batch.
    List<KeySiblings> write = List.of(new KeySiblings(KEY, Writes.set(PEER, 1, "last")));
    var stored = replica.ask(new RangeMessage.StoreSiblings(2, range, successor, write));
    var early = replica.ask(compare);
    journal.release();
    assertThat(get(stored)).isInstanceOf(EventualMessage.Stored.class);
    assertThat(get(early)).isInstanceOf(PeerMessage.Refused.class);
    assertThat(get(replica.ask(compare))).isInstanceOf(RangeMessage.Compared.class);
  }
}
