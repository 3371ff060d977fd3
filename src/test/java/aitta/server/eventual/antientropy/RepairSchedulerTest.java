package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.AcceptorState;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.RangeRepair;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.KnownReplicas;
import aitta.server.eventual.replica.PeerPositions;
import aitta.server.eventual.replica.Writes;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RepairSchedulerTest {
  private static final int RANGE = ExchangingNode.RANGE;
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final NodeId N2 = new NodeId("n2");
  private final ExchangingCluster cluster = new ExchangingCluster(3);
  private final SharedTransfers transfers = cluster.transfers();
  private final RepairScheduler.Totals totals = new RepairScheduler.Totals();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void ownerInitiatesAntiEntropyOnlyWithOwnersListedAfterItInTheReplicaSet() {
    ActorRef<RepairScheduler.Command> scheduler = start("n2");
    scheduler.tell(new RepairScheduler.Begin(RANGE));
    await().until(() -> compared("n3") == 1);
    await().until(() -> report(scheduler).inSync());
    assertThat(compared("n1")).isZero();
    assertThat(report(scheduler).keysCompared()).isZero();
  }

  /** The peer starts no exchange with this owner, so only its responses reveal a repair. */
  @Test
  void completedExchangeRecordsTheIncarnationThatThePeerGotWhileThisOwnerWasDown() {
    PeerPositions positions = cluster.node("n1").peerPositions;
    positions.record(RANGE, N2, 1, 10);
    cluster.node("n2").replica.incarnation = 2;
    start("n1").tell(new RepairScheduler.Begin(RANGE));
    await().until(() -> positions.of(RANGE, N2).incarnation() == 2);
  }

  @Test
  void antiEntropySkipsAnUnreachableOwner() {
    cluster.node("n1").unreachable.add(new NodeId("n2"));
    ActorRef<RepairScheduler.Command> scheduler = start("n1");
    scheduler.tell(new RepairScheduler.Begin(-1));
    await().until(() -> compared("n3") == 1);
    assertThat(compared("n2")).isZero();
  }

  /** Hinted handoff may not cover all writes that the owner missed while it was unreachable. */
  @Test
  void antiEntropyWithAReconnectedOwnerStartsOnceItsHintsAreDelivered() {
    ActorRef<RepairScheduler.Command> scheduler = start("n1");
    scheduler.tell(new RepairScheduler.CompareReturned(Set.of(N2)));
    await().until(() -> compared("n3") == 1);
    assertThat(compared("n2")).isZero();
    compareReturned(scheduler);
    await().until(() -> compared("n2") == 1);
    cluster.node("n1").unreachable.add(N2);
    compareReturned(scheduler);
    cluster.node("n1").unreachable.clear();
    compareReturned(scheduler);
    await().until(() -> compared("n2") == 2);
    compareReturned(scheduler);
    assertThat(compared("n2")).isEqualTo(2);
    assertThat(compared("n3")).isEqualTo(1);
  }

  /**
   * An owner whose VM was paused with all its clocks does not know that it was unreachable, so it
   * would not start the exchange itself.
   */
  @Test
  void antiEntropyStartsWithAnyOwnerThatBecomesReachableAgain() {
    ActorRef<RepairScheduler.Command> last = start("n3");
    compareReturned(last);
    assertThat(compared("n1")).isZero();
    cluster.node("n3").unreachable.add(new NodeId("n1"));
    compareReturned(last);
    cluster.node("n3").unreachable.clear();
    compareReturned(last);
    await().until(() -> compared("n1") == 1);
    compareReturned(last);
    assertThat(compared("n1")).isEqualTo(1);
    assertThat(compared("n2")).isZero();
  }

  private void compareReturned(ActorRef<RepairScheduler.Command> scheduler) {
    cluster.settle(); // Let running exchanges finish first, or they would be scheduled again.
    scheduler.tell(new RepairScheduler.CompareReturned(Set.of()));
    cluster.settle();
  }

  @Test
  void repairReportSumsTheRepairedKeysOfAllAntiEntropyExchanges() {
    cluster.node("n2").replica.join(Key.of("b", "k"), Writes.set(9, 1, "v"));
    ActorRef<RepairScheduler.Command> scheduler = start("n1");
    scheduler.tell(new RepairScheduler.Begin(RANGE));
    await()
        .until(() -> {
          cluster.pass(Duration.ofMillis(500));
          // The key is repaired once on n1, and then on n3.
          return report(scheduler).keysRepaired() == 2;
        });
    long compared = report(scheduler).keysCompared();
    scheduler.tell(new RepairScheduler.Begin(RANGE));
    await().until(() -> compared("n3") >= 3);
    await().until(() -> report(scheduler).inSync());
    assertThat(report(scheduler).keysRepaired()).isEqualTo(2);
    assertThat(totals.keysRepaired().sum()).isEqualTo(2);
    assertThat(report(scheduler).keysCompared()).isEqualTo(compared);
  }

  @Test
  void antiEntropyStartsAutomaticallyIfNoNodeHasTriggeredItForThreeIntervals() {
    ActorRef<RepairScheduler.Command> scheduler = start("n1");
    report(scheduler); // This waits until the actor has started its timer.
    cluster.pass(INTERVAL);
    cluster.pass(INTERVAL);
    cluster.settle();
    assertThat(compared("n2")).isEqualTo(0);
    cluster.pass(INTERVAL);
    await().until(() -> compared("n2") == 1 && compared("n3") == 1);
    cluster.pass(INTERVAL);
    await().until(() -> compared("n2") == 2 && compared("n3") == 2);
    scheduler.tell(new RepairScheduler.Begin(RANGE));
    await().until(() -> compared("n2") == 3 && compared("n3") == 3);
    cluster.pass(INTERVAL);
    cluster.settle();
    assertThat(compared("n2")).isEqualTo(3);
  }

  @Test
  void schedulerStartsNoExtraAntiEntropyWhileItIsTriggeredRegularly() {
    ActorRef<RepairScheduler.Command> scheduler = start("n1");
    for (int i = 1; i <= 4; i++) {
      int begun = i;
      scheduler.tell(new RepairScheduler.Begin(RANGE));
      await().until(() -> compared("n2") == begun && compared("n3") == begun);
      cluster.pass(INTERVAL);
    }
    cluster.settle();
    assertThat(compared("n2")).isEqualTo(4);
  }

  @Test
  void replicaThatMissedTombstoneGarbageCollectionIsReplaced() {
    cluster.node("n2").replica.collections = 7;
    start("n1").tell(new RepairScheduler.Begin(RANGE));
    await().until(() -> cluster.node("n1").events.contains("orphaned 3 at 7"));
    assertThat(cluster.node("n1").replicas.get(RANGE).recovery())
        .isEqualTo(RecoveryState.CAUGHT_UP);
  }

  @Test
  void rangeTransferDoesNotWaitForRoutineAntiEntropy() {
    cluster.node("n1").notOwned.add(RANGE + 1);
    cluster.node("n2").silent = true;
    ActorRef<RepairScheduler.Command> scheduler = start("n1");
    scheduler.tell(new RepairScheduler.Begin(RANGE));
    // This exchange uses up the concurrency limit of 1 for routine exchanges.
    await().until(() -> compared("n2") == 1);
    TestProbe<RangeExchanger.Ended> ended = cluster.kit().createTestProbe();
    RangeExchanger.Task fill = new RangeExchanger.Task(RANGE + 1, new NodeId("n3"), true);
    scheduler.tell(new RepairScheduler.CatchUp(fill, ended.ref()));
    assertThat(ended.receiveMessage().end()).isInstanceOf(ExchangeStep.Completed.class);
    assertThat(cluster.node("n3").asked)
        .filteredOn(request -> request instanceof RangeMessage.Compare)
        .hasSize(1);
  }

  @Test
  void emptyReplicaCopiesFromOneOwnerAndThenOnlyComparesWithTheOther() {
    for (String full : List.of("n2", "n3")) {
      for (int i = 0; i < 20; i++) {
        cluster.node(full).replica.join(Key.of("b", "k" + i), Writes.set(9, i + 1, "v"));
      }
    }
    cluster.node("n1").replicas.put(RANGE, KnownReplicas.unfilled());
    // The copy takes virtual time, so it cannot finish before the second task has arrived.
    cluster.node("n2").linkBytesPerSecond = 1 << 20;
    ActorRef<RepairScheduler.Command> scheduler = cluster.spawn(scheduler("n1", 2));
    TestProbe<RangeExchanger.Ended> ended = cluster.kit().createTestProbe();
    for (String peer : List.of("n2", "n3")) {
      RangeExchanger.Task task = new RangeExchanger.Task(RANGE, new NodeId(peer), true);
      scheduler.tell(new RepairScheduler.CatchUp(task, ended.ref()));
    }
    cluster.pass(Duration.ofSeconds(1));
    assertThat(ended.receiveSeveralMessages(2))
        .extracting(RangeExchanger.Ended::keysRepaired)
        .containsExactly(20L, 0L);
    assertThat(cluster.node("n2").asked)
        .hasAtLeastOneElementOfType(RangeMessage.FetchPiece.class)
        .doesNotHaveAnyElementsOfTypes(RangeMessage.ListKeys.class);
    assertThat(cluster.node("n3").asked)
        .doesNotHaveAnyElementsOfTypes(RangeMessage.FetchPiece.class, RangeMessage.ListKeys.class);
  }

  @Test
  void exchangesOfCaughtUpOwnersAreRedundantOnlyWhileThisNodeFetchesTheRangeItself() {
    cluster.node("n2").silent = true;
    TestProbe<RangeExchanger.Ended> ended = cluster.kit().createTestProbe();
    start("n1")
        .tell(new RepairScheduler.CatchUp(new RangeExchanger.Task(RANGE, N2, true), ended.ref()));
    cluster.settle();
    assertThat(transfers.isRedundant(compare(RANGE, true))).isTrue();
    assertThat(transfers.isRedundant(compare(RANGE, false))).isFalse();
    assertThat(transfers.isRedundant(compare(RANGE + 1, true))).isFalse();
    cluster.pass(LinkProgress.TIMEOUT);
    assertThat(ended.receiveMessage().end()).isInstanceOf(ExchangeStep.Failed.class);
    assertThat(transfers.isRedundant(compare(RANGE, true))).isFalse();
  }

  private static RangeMessage.Compare compare(int range, boolean isCaughtUp) {
    return new RangeMessage.Compare(
        1, range, new ReplicaStatus(7, 1, 0, isCaughtUp, 1, AcceptorState.NONE), 0);
  }

  private RangeRepair report(ActorRef<RepairScheduler.Command> scheduler) {
    CompletableFuture<PeerMessage.PeerResponse> report = new CompletableFuture<>();
    scheduler.tell(new RepairScheduler.Report(1, DirectRef.of(report::complete)));
    return ((RangeMessage.Progress) report.join()).ranges().get(0);
  }

  private long compared(String node) {
    return cluster.node(node).asked.stream()
        .filter(request ->
            request instanceof RangeMessage.Compare compare && compare.mine().incarnation() != 0)
        .count();
  }

  /**
   * A caller requests its next exchange only after the previous exchange has finished. Without a
   * failure report, the caller would wait forever.
   */
  @Test
  void reportsFailureToWaitingCallersWhenTheSchedulerRestarts() {
    ActorRef<RepairScheduler.Command> scheduler =
        cluster.spawn(
            Behaviors.supervise(scheduler("n1", 0)).onFailure(SupervisorStrategy.restart()));
    TestProbe<RangeExchanger.Ended> caller = cluster.kit().createTestProbe();
    scheduler.tell(
        new RepairScheduler.CatchUp(new RangeExchanger.Task(RANGE, N2, true), caller.ref()));
    scheduler.tell(
        new RepairScheduler.Report(
            1,
            DirectRef.of(progress -> {
              throw new IllegalStateException("a bug");
            })));
    assertThat(caller.receiveMessage().end()).isInstanceOf(ExchangeStep.Failed.class);
  }

  private ActorRef<RepairScheduler.Command> start(String node) {
    return cluster.spawn(scheduler(node, 1));
  }

  private Behavior<RepairScheduler.Command> scheduler(String node, int concurrency) {
    return RepairScheduler.create(
        cluster.node(node).shared(),
        new RepairScheduler.Setup(
            new RepairScheduler.Lane(cluster.throttling(1 << 30), () -> concurrency),
            new RepairScheduler.Lane(cluster.throttling(1 << 30), () -> concurrency),
            cluster.node(node).replicas(),
            new ComparedEpochs(),
            new Predecessors(() -> true),
            transfers,
            INTERVAL,
            totals));
  }
}
