package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.cluster.engine.RollbackCheck;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.Writes;
import aitta.server.eventual.replica.table.RecoveryState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecoverySupervisorTest {
  private static final int RANGE = ExchangingNode.RANGE;
  private final ExchangingCluster cluster = new ExchangingCluster(3);
  private final ExchangingNode own = cluster.node("n1");
  private final AtomicInteger allCaughtUp = new AtomicInteger();
  private final List<String> rollbacks = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void restartedReplicaCountsAsCaughtUpIfNoPeerHasSeenItInALaterState() {
    own.be(RANGE, RecoveryState.UNVERIFIED);
    start();
    passUntil("confirmed 3");
    await().until(this::tickedAllCaughtUp);
    assertThat(own.peers().openCount()).isZero();
  }

  @Test
  void laterStateOfOneReplicaProvesARollbackOfTheWholeDisk() {
    own.be(RANGE, RecoveryState.UNVERIFIED);
    cluster.node("n3").seen.put(RANGE, new PeerPosition(1, 11, 1));
    start();
    await()
        .until(() -> {
          cluster.pass(Duration.ofMillis(100));
          return !rollbacks.isEmpty();
        });
    assertThat(rollbacks).singleElement().asString().contains("n3", "range 3");
    assertThat(own.events).as("verdicts before the restart").isEmpty();
  }

  /** The peer may only have missed that the replica was repaired, so the disk is not to blame. */
  @Test
  void replicaThatAPeerKnowsInAnotherIncarnationCatchesUpFromBothOtherOwners() {
    own.be(RANGE, RecoveryState.UNVERIFIED);
    cluster.node("n3").seen.put(RANGE, new PeerPosition(2, 11, 1));
    cluster.node("n2").replica.join(Key.of("b", "two"), Writes.set(9, 1, "v"));
    cluster.node("n3").replica.join(Key.of("b", "three"), Writes.set(8, 1, "v"));
    start();
    passUntil("caught up 3");
    assertThat(own.events).containsExactly("denied 3", "caught up 3");
    assertThat(own.replica.contents).hasSize(2);
    assertThat(rollbacks).isEmpty();
  }

  @Test
  void replicaCannotCatchUpFromOnlyOneOfTheTwoOtherOwners() {
    own.be(RANGE, RecoveryState.CATCHING_UP);
    cluster.node("n3").be(RANGE, RecoveryState.CATCHING_UP);
    start();
    await()
        .until(() -> {
          cluster.pass(Duration.ofMillis(500));
          return compared("n2") >= 1 && compared("n3") >= 3;
        });
    assertThat(own.events).isEmpty();
    assertThat(compared("n2")).as("exchanges with the caught-up owner n2").isEqualTo(1);
  }

  @Test
  void settingTheWallClockBackDoesNotDelayAReplicasRecovery() {
    own.be(RANGE, RecoveryState.CATCHING_UP);
    cluster.node("n2").be(RANGE, RecoveryState.CATCHING_UP);
    start();
    await()
        .until(() -> {
          cluster.pass(Duration.ofMillis(100));
          return compared("n2") > 1;
        });
    cluster.setBack(Duration.ofHours(1));
    cluster.node("n2").be(RANGE, RecoveryState.CAUGHT_UP);
    passUntil("caught up 3");
  }

  @ParameterizedTest
  @EnumSource(names = {"CATCHING_UP", "UNVERIFIED"})
  void acceptedLossTakesEffectOnlyWithTheDataOfEveryReachableOwner(RecoveryState state) {
    ExchangingNode slow = cluster.node("n2");
    own.be(RANGE, state);
    own.unreachable.add(new NodeId("n3"));
    slow.be(RANGE, RecoveryState.CATCHING_UP);
    slow.replica.join(Key.of("b", "two"), Writes.set(9, 1, "v"));
    slow.silent = true;
    start().tell(new RecoverySupervisor.AcceptLoss(RANGE));
    expectNoVerdict();

    slow.silent = false;
    passUntil("accepted 3");
    assertThat(own.replica.contents).hasSize(1);
  }

  @Test
  void acceptedLossWaitsUntilAnOutdatedOwnerHasMergedItsTable() {
    ExchangingNode outdated = cluster.node("n2");
    own.be(RANGE, RecoveryState.CATCHING_UP);
    own.replica.collections = 5;
    own.unreachable.add(new NodeId("n3"));
    outdated.be(RANGE, RecoveryState.CATCHING_UP);
    start().tell(new RecoverySupervisor.AcceptLoss(RANGE));
    expectRetriesWith("n2");

    synchronized (outdated.replica) {
      outdated.replica.hasOutdatedTable = true;
      outdated.replica.collections = 5;
    }
    expectRetriesWith("n2");

    outdated.replica.hasOutdatedTable = false;
    passUntil("accepted 3");
  }

  private void expectRetriesWith(String node) {
    long before = compared(node);
    await()
        .until(() -> {
          cluster.pass(Duration.ofSeconds(1));
          return compared(node) > before + 2 || !own.events.isEmpty();
        });
    assertThat(own.events).isEmpty();
  }

  @Test
  void acceptedLossSetsAnOutdatedTableAsideAndMergesItWithoutWaitingForOtherSuchTables() {
    ExchangingNode ahead = cluster.node("n2");
    own.be(RANGE, RecoveryState.CATCHING_UP);
    own.unreachable.add(new NodeId("n3"));
    ahead.be(RANGE, RecoveryState.CATCHING_UP);
    ahead.replica.collections = 5;
    ahead.replica.hasOutdatedTable = true;
    start().tell(new RecoverySupervisor.AcceptLoss(RANGE));
    passUntil("orphaned 3 at 5");

    synchronized (own.replica) {
      own.replica.incarnation++;
      own.replica.collections = 5;
      own.replica.hasOutdatedTable = true;
      own.be(RANGE, RecoveryState.CATCHING_UP);
    }
    passUntil("merged");
    ahead.replica.hasOutdatedTable = false;
    passUntil("accepted 3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void outdatedTableIsMergedOnlyWithoutAQuorumOfIntactOwners(boolean hasQuorum) {
    own.replica.hasOutdatedTable = true;
    own.be(RANGE, RecoveryState.CATCHING_UP);
    if (!hasQuorum) {
      own.unreachable.add(new NodeId("n3"));
    }
    start().tell(new RecoverySupervisor.AcceptLoss(RANGE));
    passUntil("accepted 3");
    assertThat(own.events).containsExactly(hasQuorum ? "merged nothing" : "merged", "accepted 3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acceptedLossCopiesAnOutdatedReplicaThatIsNoRecoveringOwner(boolean isOwner) {
    if (!isOwner) {
      own.ownerCount = 1;
      cluster.node("n2").be(RANGE, RecoveryState.CATCHING_UP);
    }
    own.be(RANGE, RecoveryState.CATCHING_UP);
    own.replica.collections = 5;
    cluster.node("n2").replica.join(Key.of("b", "last copy"), Writes.set(9, 1, "v"));
    start().tell(new RecoverySupervisor.AcceptLoss(RANGE));
    passUntil("accepted 3");
    assertThat(own.replica.contents).hasSize(1);
  }

  @Test
  void acceptedLossSetsNoTableAsideWhileAThirdOwnerMayKeepTheMissingRounds() {
    own.be(RANGE, RecoveryState.CATCHING_UP);
    cluster.node("n2").be(RANGE, RecoveryState.CATCHING_UP);
    cluster.node("n2").replica.collections = 5;
    cluster.node("n3").silent = true;
    start().tell(new RecoverySupervisor.AcceptLoss(RANGE));
    expectRetriesWith("n2");

    cluster.node("n3").silent = false;
    passUntil("orphaned 3 at 5");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void soleOwnerThatLosesItsDiskDuringGrowthWaitsForAnOperatorAndFetchesTheFutureOwnersCopy(
      int ownersSoFar) {
    own.ownerCount = ownersSoFar;
    own.be(RANGE, RecoveryState.CATCHING_UP);
    cluster.node("n2").be(RANGE, RecoveryState.CATCHING_UP);
    cluster.node("n2").replica.join(Key.of("b", "copied"), Writes.set(9, 1, "v"));
    ActorRef<RecoverySupervisor.Command> supervisor = start();
    expectNoVerdict();

    supervisor.tell(new RecoverySupervisor.AcceptLoss(RANGE));
    passUntil("accepted 3");
    assertThat(own.replica.contents).hasSize(1);
  }

  @Test
  void soleOwnerThatLostItsDiskWaitsForAnOperatorIfACancelledMoveHasLeftACopy() {
    loseTheDiskOfASoleOwnerThatIsToStay();
    cluster.node("n2").be(RANGE, RecoveryState.CATCHING_UP);
    cluster.node("n2").replica.join(Key.of("b", "copied"), Writes.set(9, 1, "v"));
    cluster.node("n3").hasReplica = false;
    ActorRef<RecoverySupervisor.Command> supervisor = start();
    expectNoVerdict();

    supervisor.tell(new RecoverySupervisor.AcceptLoss(RANGE));
    passUntil("accepted 3");
    assertThat(own.replica.contents).hasSize(1);
  }

  @Test
  void soleOwnerThatLostItsDiskResumesByItselfOnceEveryMemberHasReportedNoCopy() {
    loseTheDiskOfASoleOwnerThatIsToStay();
    cluster.node("n2").hasReplica = false;
    cluster.node("n3").hasReplica = false;
    own.unreachable.add(new NodeId("n3"));
    start();
    expectNoVerdict();

    own.unreachable.clear();
    passUntil("caught up 3");
  }

  private void loseTheDiskOfASoleOwnerThatIsToStay() {
    own.ownerCount = 1;
    own.plannedReplicas = 1;
    own.be(RANGE, RecoveryState.CATCHING_UP);
    Owners owners = own.shared().owners();
    assertThat(owners.ring().target().get(RANGE)).isEqualTo(owners.of(RANGE));
  }

  private void expectNoVerdict() {
    cluster.pass(Duration.ofSeconds(5));
    cluster.settle();
    assertThat(own.events).isEmpty();
  }

  private long compared(String node) {
    return cluster.node(node).asked.stream().filter(RangeMessage.Compare.class::isInstance).count();
  }

  @Test
  void restartedReplicaRetriesItsCheckForLostWritesAfterATimeout() {
    own.be(RANGE, RecoveryState.UNVERIFIED);
    cluster.node("n2").silent = true;
    start();
    await().until(() -> asked("n3") && asked("n2"));
    cluster.node("n2").silent = false;
    passUntil("confirmed 3");
  }

  private boolean asked(String node) {
    cluster.pass(Duration.ofMillis(500));
    return cluster.node(node).asked.stream().anyMatch(RangeMessage.Confirm.class::isInstance);
  }

  private boolean tickedAllCaughtUp() {
    cluster.pass(Duration.ofMillis(500));
    return allCaughtUp.get() == 1;
  }

  private void passUntil(String said) {
    await()
        .until(() -> {
          cluster.pass(Duration.ofMillis(500));
          return own.events.contains(said);
        });
  }

  private ActorRef<RecoverySupervisor.Command> start() {
    ActorRef<RepairScheduler.Command> repairs =
        cluster.spawn(
            RepairScheduler.create(
                own.shared(),
                new RepairScheduler.Setup(
                    new RepairScheduler.Lane(cluster.throttling(1 << 30), () -> 2),
                    new RepairScheduler.Lane(cluster.throttling(1 << 30), () -> 2),
                    own.replicas(),
                    new ComparedEpochs(),
                    new Predecessors(() -> true),
                    cluster.transfers(),
                    Duration.ofHours(1),
                    new RepairScheduler.Totals())));
    return cluster.spawn(
        RecoverySupervisor.create(
            own.shared(),
            new RecoverySupervisor.Setup(
                own.replicas(),
                new Predecessors(() -> true),
                () -> false,
                () -> false,
                new RollbackCheck(() -> 0, rollbacks::add, () -> {}, range -> {}),
                repairs,
                allCaughtUp::incrementAndGet)));
  }
}
