package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.core.raft.Position;
import aitta.core.raft.ReplicaProgress;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.BucketSize;
import aitta.core.version.Dot;
import aitta.server.cluster.engine.RollbackCheck;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.eventual.replica.TestJournal;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.SnapshotChunk;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a single Raft replica on a real disk, without running peers. */
class RaftReplicaTest extends WithSoleReplica {
  private static final Key KEY = Key.of("barn", "rye");

  @Test
  void expiredObjectIsDeletedWithoutBeingRead(@TempDir Path otherDir) {
    system.close();
    system = TestSystem.onVirtualTime(new TestJournal(), otherDir);
    replica = new RaftReplicaUnderTest(system, TABLE);
    replica.delete(KEY); // waits until the replica is the leader
    replica.write(KEY, "12", replica.nowMillis() + 3_000);
    // The three entries are the leader's no-op, the write, and the deletion of the expired object.
    system.awaitUntil(() -> replica.statistics.committedCount() == 3);
    system.awaitUntil(() -> replica.rows().isEmpty());
  }

  @Test
  void independentReplicasWithIdenticalLogsUseDifferentWriterIds(@TempDir Path otherDir) {
    try (TestSystem other = TestSystem.real(otherDir)) {
      Dot here = firstDot(replica);
      Dot there = firstDot(new RaftReplicaUnderTest(other, TABLE));
      assertThat(here.writer()).isNotEqualTo(there.writer());
    }
  }

  private static Dot firstDot(RaftReplicaUnderTest replica) {
    replica.write(KEY, "12", 0);
    Outcome read =
        replica.run(new Request.Read(KEY, ConsistencyLevel.QUORUM, true, TestLimits.REQUEST));
    return ((Outcome.ReadDone) read).siblings().versions().get(0).dot();
  }

  @Test
  void reportedRangeSizeIncludesTheObjectsOfAllBuckets() {
    replica.write(Key.of("barn", "rye"), "12", 0);
    replica.write(Key.of("shed", "oats"), "345", 0);
    RaftTables tables = new RaftTables(system.store(), range -> TABLE, range -> 1);
    await().until(() -> tables.size(List.of(TABLE.range())), new BucketSize(2, 5, 0, 0)::equals);
  }

  @Test
  void objectThatExpiredWhileTheReplicaWasDownIsDeletedAfterRestart() {
    replica.write(KEY, "12", replica.nowMillis() + 3_600_000);
    system.stop(replica.actor);
    replica = new RaftReplicaUnderTest(system, TABLE, 3_601_000);
    await().until(() -> replica.rows().isEmpty());
  }

  @Test
  void listingUsesLogTimeAfterLocalClockMovesBack() {
    replica.aheadMillis.set(3_600_000);
    long written = replica.nowMillis();
    replica.write(KEY, "12", 0);
    replica.aheadMillis.set(0);
    long deadline = replica.nowNanos() + TestLimits.REQUEST.toNanos();
    Map<Integer, Long> times =
        replica
            .router
            .confirmLeadership(List.of(TABLE.range()), deadline)
            .toCompletableFuture()
            .join();
    assertThat(times.get(TABLE.range())).isGreaterThanOrEqualTo(written);
  }

  @Test
  void fieldsOfADeletedMapAreRemovedInBatches() {
    replica.delete(KEY); // waits until the replica is the leader
    Request.Content value = new Request.Content(new byte[1], "text/plain", "", 0);
    for (int first = 0; first < 1_500; first += 100) {
      IntStream.range(first, first + 100)
          .mapToObj(i -> RaftReplicaUnderTest.write(KEY.inMap("sack" + i), value))
          .map(write -> replica.send(write, TestLimits.REQUEST))
          .toList()
          .forEach(CompletableFuture::join);
    }
    await().until(() -> replica.rows().size() > 1_500);
    assertThat(replica.delete(KEY)).isInstanceOf(Outcome.WriteDone.class);
    await().until(() -> replica.rows().isEmpty());
  }

  @Test
  void replicaRestartedWithOutdatedMembershipAnnouncesTheNewerEpochFromItsLog() {
    replica.write(KEY, "12", 0);
    List<NodeId> self = List.of(RaftReplicaUnderTest.SELF);
    replica.tell(new RaftReplica.OwnersChanged(new Members(2, self, self)));
    await().until(() -> replica.states.isSettled(TABLE.range(), 2));
    system.stop(replica.actor);

    LostRaftLogs none = Losses.none();
    replica = new RaftReplicaUnderTest(system, TABLE, none, new NodeId("other"));
    await().until(() -> !replica.sent.isEmpty());
    Message notification =
        RaftFormat.decodeMessage(((StrongMessage.RaftPayload) replica.sent.peek()).message());
    assertThat(notification.body()).isEqualTo(Message.Signal.NEWER_TERM);

    RaftStates other = new RaftStates();
    other.noteDecided(TABLE.range(), notification.epoch());
    assertThat(other.isSettled(TABLE.range(), 1)).isTrue();
    assertThat(other.isSettled(TABLE.range(), 2)).isFalse();
  }

  @Test
  void objectsAreDeletedAfterTheRangeMovesToOtherOwners() {
    replica.write(KEY, "12", 0);
    await().until(() -> !replica.rows().isEmpty());
    List<NodeId> others = List.of(new NodeId("other"));
    replica.tell(new RaftReplica.OwnersChanged(new Members(3, others, others)));
    await().until(() -> replica.rows().isEmpty());
  }

  @Test
  void replicaThatMayHaveLostDataRefusesSnapshotRequests() {
    replica.write(KEY, "12", 0);
    system.stop(replica.actor);
    NodeId other = new NodeId("other");
    LostRaftLogs lost = lostBy(1);
    replica = new RaftReplicaUnderTest(system, TABLE, lost, other);
    await()
        .until(() ->
            replica.router.running().getOrDefault(TABLE.range(), Optional.empty()).isPresent());
    Queue<PeerMessage.PeerResponse> replies = new ConcurrentLinkedQueue<>();
    StrongMessage.FetchObjects fetch =
        new StrongMessage.FetchObjects(1, RaftReplicaUnderTest.RANGE, new byte[0], 0);
    await()
        .until(() -> {
          replica.tell(
              new RaftReplica.FetchSnapshotChunk(other, fetch, DirectRef.of(replies::add)));
          return replies.size() > 5;
        });
    assertThat(replies).allMatch(PeerMessage.Refused.class::isInstance);
  }

  @Test
  void lateRequestFromBeforeAFollowersRestartDoesNotBlockItsSnapshot() {
    replica.write(KEY, "12", 0);
    await().until(() -> !replica.rows().isEmpty());
    byte[] next =
        SnapshotChunk.decode(((StrongMessage.ObjectsPage) fetchChunk(10, new byte[0])).part())
            .next();
    assertThat(next).isNotEmpty();
    fetchChunk(1000, next); // The follower's previous process used higher ids.

    assertThat(fetchChunk(11, next)).isInstanceOf(PeerMessage.Refused.class);
    assertThat(fetchChunk(12, new byte[0])).isInstanceOf(StrongMessage.ObjectsPage.class);
    assertThat(fetchChunk(13, next)).isInstanceOf(StrongMessage.ObjectsPage.class);
  }

  private PeerMessage.PeerResponse fetchChunk(long id, byte[] from) {
    CompletableFuture<PeerMessage.PeerResponse> reply = new CompletableFuture<>();
    StrongMessage.FetchObjects fetch =
        new StrongMessage.FetchObjects(id, RaftReplicaUnderTest.RANGE, from, 1);
    replica.tell(
        new RaftReplica.FetchSnapshotChunk(
            new NodeId("other"), fetch, DirectRef.of(reply::complete)));
    await().until(reply::isDone);
    return reply.join();
  }

  /**
   * The data directory still lists a range as lost for a few seconds after its replica has
   * recovered.
   */
  @ParameterizedTest
  @CsvSource({"1, true", "2, false"})
  void restartedReplicaDoesNotRecoverTwiceFromTheSameDataLoss(long loss, boolean isWhole) {
    replica.write(KEY, "11", 0);
    system.stop(replica.actor);
    LostRaftLogs first = lostBy(1);
    replica = new RaftReplicaUnderTest(system, TABLE, first, new NodeId("other"));
    await().until(() -> replica.states.waiting().length > 0);
    replica.reach(Set.of());
    replica.tell(RaftReplica.AcceptLoss.INSTANCE);
    await().until(() -> !first.isUnverified(RaftReplicaUnderTest.RANGE));
    system.stop(replica.actor);

    LostRaftLogs lost = lostBy(loss);
    replica = new RaftReplicaUnderTest(system, TABLE, lost, new NodeId("other"));
    await().until(() -> lost.ranges().isEmpty());
    try (var view =
        new RaftTables(system.store(), TableId::log, range -> 1)
            .view(RaftReplicaUnderTest.RANGE, new byte[0], null)) {
      assertThat(view.isComplete()).isEqualTo(isWhole);
    }
  }

  /** The copy's ring does not show the range, and the node restarts before it learns of it. */
  @Test
  void copyStaysUnverifiedAcrossRestartsUntilItHasRecoveredFromOtherVoters() {
    system.stop(replica.actor);
    LostRaftLogs lost = Losses.beforeOwning(RaftReplicaUnderTest.RANGE);
    replica = new RaftReplicaUnderTest(system, TABLE, lost);
    replica.write(KEY, "12", 0); // As the only voter, it has no peer to ask.
    system.stop(replica.actor);
    assertThat(lost.isUnverified(RaftReplicaUnderTest.RANGE)).isTrue();

    List<NodeId> owners = List.of(RaftReplicaUnderTest.SELF, new NodeId("b"), new NodeId("c"));
    replica =
        new RaftReplicaUnderTest(
            system, system.store(), TABLE, lost, new Members(3, owners, owners.subList(0, 2)));
    await().until(() -> new RaftTable(TABLE, system.store()).hardState().isLost());
  }

  @Test
  void restartedReplicaReliesOnAPeerOnlyAfterThatPeerHasRespondedAboutAllRanges() {
    NodeId other = restartAndAsk();
    RollbackCheck.Replica elsewhere = RollbackCheck.Replica.eventual(0);
    replica.rollbacks.await(elsewhere, List.of(other));
    respondToRecovery(other, false);
    assertThat(progress().isIntact()).isFalse();

    replica.rollbacks.responded(elsewhere, other);
    replica.router.wakeAll();
    await().until(() -> progress().isIntact());
    assertThat(replica.rollbacks.hasFailed()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"true, " + RaftReplicaUnderTest.TERM_STRIDE, "false, 1"})
  void termsGrowInStridesOnlyOnceTheUpgradeIsFinalized(boolean isFinalized, long stride) {
    replica.write(KEY, "12", 0);
    long before = progress().term();
    replica.level = isFinalized ? FeatureLevel.FIFTH : FeatureLevel.FOURTH;
    List<NodeId> self = List.of(RaftReplicaUnderTest.SELF);
    replica.tell(new RaftReplica.OwnersChanged(new Members(2, self, self)));
    await().until(() -> progress().term() > before);
    assertThat(progress().term()).isEqualTo(before + stride);
  }

  @Test
  void peerThatRemembersMoreThanOneReplicaProvesARollbackOfTheWholeDisk() {
    respondToRecovery(restartAndAsk(), true);
    await().until(replica.rollbacks::hasFailed);
  }

  /** Restarts the replica with a second owner, and returns that owner once it has been asked. */
  private NodeId restartAndAsk() {
    system.stop(replica.actor);
    NodeId other = new NodeId("other");
    replica = new RaftReplicaUnderTest(system, TABLE, Losses.none(), other);
    await().until(() -> !replica.sent.isEmpty() && !progress().equals(ReplicaProgress.UNKNOWN));
    return other;
  }

  private void respondToRecovery(NodeId from, boolean isForgotten) {
    Message asked =
        RaftFormat.decodeMessage(((StrongMessage.RaftPayload) replica.sent.peek()).message());
    long id = ((Message.RecoveryRequest) asked.body()).id();
    Message.Body response =
        new Message.RecoveryResponse(
            id, Position.START, Message.Holdings.of(Position.START), isForgotten, Loss.NONE);
    replica.tell(new RaftReplica.RaftMessage(from, new Message(1, 0, response)));
  }

  private ReplicaProgress progress() {
    return replica
        .router
        .progress(TestLimits.REQUEST)
        .toCompletableFuture()
        .join()
        .getOrDefault(RaftReplicaUnderTest.RANGE, ReplicaProgress.UNKNOWN);
  }

  @Test
  void expiredRequestsAreRemovedFromTheQueueWhileThereIsNoLeader() {
    system.stop(replica.actor);
    replica = new RaftReplicaUnderTest(system, TABLE, lostBy(1), new NodeId("other"));
    await()
        .until(() ->
            replica.router.running().getOrDefault(TABLE.range(), Optional.empty()).isPresent());
    Request delete = RaftReplicaUnderTest.write(KEY, null);
    CompletableFuture<PeerMessage.PeerResponse> late = replica.send(delete, Duration.ZERO);
    await()
        .until(() -> {
          replica.aheadNanos.addAndGet(Duration.ofSeconds(1).toNanos());
          replica.send(delete, TestLimits.REQUEST);
          return late.isDone();
        });
    assertThat(late.join()).isEqualTo(new StrongMessage.LeaderHint(1, List.of()));
  }

  @Test
  void writeResponseReportsTheNewReplicaCountAfterAMembershipChange() {
    replica.write(KEY, "12", 0);
    await().until(() -> !replica.rows().isEmpty());
    system.stop(replica.actor);
    NodeId other = new NodeId("other");
    LostRaftLogs none = Losses.none();
    replica = new RaftReplicaUnderTest(system, TABLE, none, other);
    await()
        .until(() ->
            replica.router.running().getOrDefault(TABLE.range(), Optional.empty()).isPresent());
    List<NodeId> self = List.of(RaftReplicaUnderTest.SELF);
    replica.tell(new RaftReplica.OwnersChanged(new Members(2, self, self)));

    assertThat(((Outcome.WriteDone) replica.write(KEY, "13", 0)).n()).isEqualTo(1);
  }

  @Test
  void slowRecoveryTimesOutQueuedClientRequestsButKeepsQueuedRaftMessages() {
    system.stop(replica.actor);
    CountDownLatch disk = new CountDownLatch(1);
    InvocationHandler stalled =
        (proxy, method, arguments) -> {
          disk.await();
          return method.invoke(system.store(), arguments);
        };
    RowStore store =
        (RowStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RowStore.class}, stalled);
    NodeId other = new NodeId("other");
    replica = new RaftReplicaUnderTest(system, store, TABLE, lostBy(1), other);
    try {
      Message request = new Message(1, 0, new Message.RecoveryRequest(7, false, Position.START));
      replica.tell(new RaftReplica.RaftMessage(other, request));
      assertThat(replica.send(RaftReplicaUnderTest.write(KEY, null), TestLimits.REQUEST).join())
          .isInstanceOf(StrongMessage.LeaderHint.class);
    } finally {
      disk.countDown();
    }
    await()
        .until(() ->
            replica.sent.stream()
                .map(sent -> RaftFormat.decodeMessage(((StrongMessage.RaftPayload) sent).message()))
                .anyMatch(sent -> sent.body() instanceof Message.RecoveryResponse));
  }

  private static LostRaftLogs lostBy(long loss) {
    return Losses.of(RaftReplicaUnderTest.RANGE, loss);
  }

  /** A sole owner has no peers to recover from, so it must continue with the data that it has. */
  @Test
  void replicaWithoutPeersKeepsServingEvenIfItsDiskMayHaveLostData() {
    replica.write(KEY, "12", 0);
    system.stop(replica.actor);
    replica = new RaftReplicaUnderTest(system, TABLE, lostBy(1));
    assertThat(replica.delete(KEY)).isInstanceOf(Outcome.WriteDone.class);
  }

  @Test
  void idleReplicaHoldsNeitherMemoryNorDiskBudget() {
    replica.write(KEY, "12", 0);
    await().until(() -> replica.storing.used() == 0);
    assertThat(replica.room.allow(RaftReplicaUnderTest.RANGE + 1, 0, false))
        .isEqualTo(RaftReplicaUnderTest.MAX_BYTES);
  }

  @Test
  void leaderWithAFullDiskRejectsNewDataButAllowsDeletes() {
    replica.write(KEY, "12", 0);
    replica.isDiskFull.set(true);
    assertThat(replica.write(Key.of("barn", "oats"), "1", 0))
        .isInstanceOfSatisfying(
            Outcome.QuorumNotMet.class,
            refused -> assertThat(refused.detail()).endsWith("is full; nothing was done"));
    assertThat(replica.delete(KEY)).isInstanceOf(Outcome.WriteDone.class);
    await().until(() -> replica.rows().isEmpty());
    replica.isDiskFull.set(false);
    assertThat(replica.write(KEY, "13", 0)).isInstanceOf(Outcome.WriteDone.class);
  }
}
