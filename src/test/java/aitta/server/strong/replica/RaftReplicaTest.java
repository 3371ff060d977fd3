package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.core.strong.BucketSize;
import aitta.core.version.Dot;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTables;
import aitta.testing.DirectRef;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log of a range on a real disk, without other owners. */
class RaftReplicaTest {
  private static final Key KEY = Key.of("barn", "rye");
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final TableId TABLE = TableId.log(RaftReplicaUnderTest.RANGE);

  @TempDir Path dir;
  private TestSystem system;
  private RaftReplicaUnderTest log;

  @BeforeEach
  void open() {
    system = TestSystem.real(dir);
    log = new RaftReplicaUnderTest(system, TABLE);
  }

  @AfterEach
  void close() {
    system.close();
  }

  @Test
  void whatEndsIsDeletedThoughNobodyAsks() {
    log.delete(KEY); // waits until the log leads
    log.write(KEY, "12", log.nowMillis() + 3_000);
    // The leader's first entry, the write, and the delete.
    await().atMost(PATIENCE).until(() -> log.statistics.decidedCount() == 3);
    await().atMost(PATIENCE).until(() -> log.rows().isEmpty());
  }

  @Test
  void logsWithTheSameEntriesIssueDifferentDots(@TempDir Path otherDir) {
    try (TestSystem other = TestSystem.real(otherDir)) {
      Dot here = firstDot(log);
      Dot there = firstDot(new RaftReplicaUnderTest(other, TABLE));
      assertThat(here.writer()).isNotEqualTo(there.writer());
    }
  }

  private static Dot firstDot(RaftReplicaUnderTest log) {
    log.write(KEY, "12", 0);
    Outcome read = log.run(new Request.Read(KEY, ConsistencyLevel.QUORUM, true, PATIENCE));
    return ((Outcome.ReadDone) read).siblings().versions().get(0).dot();
  }

  @Test
  void objectsOfAllBucketsAreCountedForTheStatus() {
    log.write(Key.of("barn", "rye"), "12", 0);
    log.write(Key.of("shed", "oats"), "345", 0);
    RaftTables tables = new RaftTables(system.store(), range -> TABLE);
    await()
        .atMost(PATIENCE)
        .until(() -> tables.size(List.of(TABLE.range())), new BucketSize(2, 5, 0)::equals);
  }

  @Test
  void whatEndedWhileNobodyLedIsDeleted() {
    log.write(KEY, "12", log.nowMillis() + 60_000);
    system.stop(log.actor);
    log = new RaftReplicaUnderTest(system, TABLE);
    log.aheadMillis.set(61_000);
    await().atMost(PATIENCE).until(() -> log.rows().isEmpty());
  }

  @Test
  void listingUsesLogTimeAfterLocalClockMovesBack() {
    log.aheadMillis.set(3_600_000);
    long written = log.nowMillis();
    log.write(KEY, "12", 0);
    log.aheadMillis.set(0);
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    Map<Integer, Long> times =
        log.router.led(List.of(TABLE.range()), deadline).toCompletableFuture().join();
    assertThat(times.get(TABLE.range())).isGreaterThanOrEqualTo(written);
  }

  @Test
  void fieldsOfADeletedObjectAreClearedInParts() {
    for (int i = 0; i < 1_500; i++) {
      log.write(KEY.inMap("sack" + i), "1", 0);
    }
    await().atMost(PATIENCE).until(() -> log.rows().size() > 1_500);
    assertThat(log.delete(KEY)).isInstanceOf(Outcome.WriteDone.class);
    await().atMost(PATIENCE).until(() -> log.rows().isEmpty());
  }

  @Test
  void aLogThatIsAheadOfItsNodeLetsTheOtherOwnersVoteAgain() {
    log.write(KEY, "12", 0);
    List<NodeId> self = List.of(RaftReplicaUnderTest.SELF);
    log.tell(new RaftReplica.OwnersChanged(new Members(2, self, self)));
    await().atMost(PATIENCE).until(() -> log.states.isSettled(TABLE.range(), 2));
    system.stop(log.actor);

    LostRaftLogs none = new LostRaftLogs(List.of(), 1, (ranges, loss) -> {}, TableId::next);
    log = new RaftReplicaUnderTest(system, TABLE, none, new NodeId("other"));
    await().atMost(PATIENCE).until(() -> !log.sent.isEmpty());
    Message told = RaftFormat.decodeMessage(((PeerMessage.OfRaft) log.sent.peek()).message());
    assertThat(told.body()).isEqualTo(Message.Signal.NEWER_TERM);

    RaftStates other = new RaftStates();
    other.noteDecided(TABLE.range(), told.epoch());
    assertThat(other.isSettled(TABLE.range(), 1)).isTrue();
    assertThat(other.isSettled(TABLE.range(), 2)).isFalse();
  }

  @Test
  void objectsAreDeletedOnceTheRangeHasLeft() {
    log.write(KEY, "12", 0);
    await().atMost(PATIENCE).until(() -> !log.rows().isEmpty());
    List<NodeId> others = List.of(new NodeId("other"));
    log.tell(new RaftReplica.OwnersChanged(new Members(3, others, others)));
    await().atMost(PATIENCE).until(() -> log.rows().isEmpty());
  }

  @Test
  void aTableThatMayBeOlderThanItsOwnersPromisesIsNotGivenToOthers() {
    log.write(KEY, "12", 0);
    system.stop(log.actor);
    NodeId other = new NodeId("other");
    LostRaftLogs lost = lostBy(1);
    log = new RaftReplicaUnderTest(system, TABLE, lost, other);
    await()
        .atMost(PATIENCE)
        .until(
            () -> log.router.running().getOrDefault(TABLE.range(), Optional.empty()).isPresent());
    Queue<PeerMessage.Reply> replies = new ConcurrentLinkedQueue<>();
    PeerMessage.FetchObjects fetch =
        new PeerMessage.FetchObjects(1, RaftReplicaUnderTest.RANGE, new byte[0]);
    await()
        .atMost(PATIENCE)
        .until(
            () -> {
              log.tell(
                  new RaftReplica.FetchSnapshotChunk(other, fetch, DirectRef.of(replies::add)));
              return replies.size() > 5;
            });
    assertThat(replies).allMatch(PeerMessage.Refused.class::isInstance);
  }

  /** The directory names a log for some seconds after it has caught up. */
  @ParameterizedTest
  @CsvSource({"1, true", "2, false"})
  void aLogThatHasCaughtUpIsLostAgainOnlyByAnotherLoss(long loss, boolean isWhole) {
    system.stop(log.actor);
    log = new RaftReplicaUnderTest(system, TABLE, lostBy(1));
    log.write(KEY, "12", 0);
    system.stop(log.actor);

    LostRaftLogs lost = lostBy(loss);
    log = new RaftReplicaUnderTest(system, TABLE, lost, new NodeId("other"));
    await().atMost(PATIENCE).until(() -> lost.ranges().isEmpty());
    assertThat(new RaftTables(system.store(), TableId::log).isWhole(RaftReplicaUnderTest.RANGE))
        .isEqualTo(isWhole);
  }

  private static LostRaftLogs lostBy(long loss) {
    return new LostRaftLogs(
        List.of(RaftReplicaUnderTest.RANGE), loss, (ranges, number) -> {}, TableId::next);
  }

  /** A single owner has nobody who could tell it. */
  @Test
  void theOnlyOwnerGoesOnWithAnOlderCopy() {
    log.write(KEY, "12", 0);
    system.stop(log.actor);
    log = new RaftReplicaUnderTest(system, TABLE, lostBy(1));
    assertThat(log.delete(KEY)).isInstanceOf(Outcome.WriteDone.class);
  }

  @Test
  void aQuietLogLeavesTheMemoryOfDroppedEntriesToOthers() {
    log.write(KEY, "12", 0);
    assertThat(log.room.allow(RaftReplicaUnderTest.RANGE + 1, 0, false))
        .isEqualTo(RaftReplicaUnderTest.MAX_BYTES);
  }

  @Test
  void aLeaderWithAFullDiskTakesNothingNewButReadsAndDeletes() {
    log.write(KEY, "12", 0);
    log.isDiskFull.set(true);
    assertThat(log.write(Key.of("barn", "oats"), "1", 0))
        .isInstanceOfSatisfying(
            Outcome.QuorumNotMet.class,
            refused -> assertThat(refused.detail()).endsWith("is full; nothing was done"));
    assertThat(log.delete(KEY)).isInstanceOf(Outcome.WriteDone.class);
    await().atMost(PATIENCE).until(() -> log.rows().isEmpty());
    log.isDiskFull.set(false);
    assertThat(log.write(KEY, "13", 0)).isInstanceOf(Outcome.WriteDone.class);
  }
}
