package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.HardState.Table;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.RequestVote;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveringTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");

  /** C was no voter in between, so it may have deleted its replica or got another disk. */
  @Test
  void replicaThatWasDownDuringChangesOfOwnersForgetsTheirOldPromises() {
    PersistentState saved =
        new PersistentState(
            HardState.fresh().epoch(1).vote(1, A),
            LogOutline.after(new Position(1, 1, 6)),
            6,
            Map.of(C, new Promise(1, true, 6)));
    Members later = new Members(4, List.of(A, B, C), List.of(A, B, D));
    assertThat(LoadsAll.start(A, later, saved, () -> 1L << 33).promises()).isEmpty();
  }

  /**
   * Entry 7 was committed on A and C. D replaces C, and A restarts from a backup that ends at entry
   * 6.
   */
  @Test
  void replicaRestoredFromBackupDuringReconfigurationWaitsForTheOutgoingReplicaBeforeVoting() {
    Position six = new Position(1, 1, 6);
    Members members = new Members(2, List.of(A, B, D), List.of(A, B, C));
    PersistentState saved =
        new PersistentState(
            HardState.fresh().epoch(1).vote(1, A), LogOutline.after(six), 6, Map.of());
    RaftProtocol raft = LoadsAll.start(A, members, saved.lost(Loss.SUSPECTED), () -> 1L << 33);
    Effects started = raft.on(Fact.Signal.TICK, 0);
    raft.on(new Fact.Persisted(started.write().number()), 0);
    long id = ((RecoveryRequest) started.messages().get(0).message().body()).id();

    receive(raft, B, new RecoveryResponse(id, six, Holdings.of(six), false, Loss.NONE));
    receive(
        raft,
        D,
        new RecoveryResponse(id, Position.START, Holdings.of(Position.START), false, Loss.NONE));
    assertThat(raft.role()).isInstanceOf(Recovering.class);

    Position seven = new Position(1, 1, 7);
    Effects effects =
        receive(raft, C, new RecoveryResponse(id, seven, Holdings.of(seven), true, Loss.NONE));
    raft.on(new Fact.Persisted(effects.write().number()), 0);
    assertThat(receive(raft, B, new RequestVote(six, true)).messages()).isEmpty();
    assertThat(receive(raft, C, new RequestVote(seven, true)).messages()).hasSize(1);
  }

  /**
   * A and C committed entries while B was down. D replaces C, and A loses its disk, so all three
   * current owners are empty.
   */
  @Test
  void wipedReplicaWaitsForTheOutgoingReplicaEvenIfAllCurrentRaftLogsAreEmpty() {
    RaftProtocol raft = emptyAmongEmptyOwners();
    long id = ((Recovering) raft.role()).id();
    assertThat(raft.isBlockedByDataLoss()).as("an operator can accept the loss").isTrue();

    Position seven = new Position(1, 1, 7);
    Effects effects =
        receive(raft, C, new RecoveryResponse(id, seven, Holdings.of(seven), true, Loss.NONE));
    raft.on(new Fact.Persisted(effects.write().number()), 0);
    assertThat(receive(raft, B, new RequestVote(Position.START, true)).messages()).isEmpty();
    assertThat(receive(raft, C, new RequestVote(seven, true)).messages()).hasSize(1);
  }

  @Test
  void incompleteTableIsRebuiltOnlyAfterAnAcceptedLossAndOutranksAnEmptyOne() {
    Position six = new Position(1, 1, 6);
    PersistentState saved =
        new PersistentState(
            HardState.fresh().damaged(six).table(HardState.Table.COPYING),
            LogOutline.after(six),
            6,
            Map.of());
    for (List<NodeId> owners : List.of(List.of(B), List.of(A, B))) {
      RaftProtocol raft = LoadsAll.start(B, new Members(1, owners, List.of()), saved, () -> 7);
      assertThat(raft.on(Fact.Signal.TICK, 0).notifications()).isEmpty();
      assertThat(raft.isBlockedByDataLoss()).isTrue();

      Effects effects = raft.on(Fact.Signal.LOSS_ACCEPTED, 0);
      if (owners.contains(A)) {
        RecoveryResponse empty =
            new RecoveryResponse(
                7, Position.START, Holdings.of(Position.START), false, Loss.SUSPECTED);
        effects = raft.on(new Fact.Received(A, new Message(1, 0, empty)), 0);
      }

      assertThat(effects.notifications()).singleElement().isInstanceOf(Effects.RebuildTable.class);
      assertThat(raft.isWhole()).isFalse();
    }
  }

  /** The empty logs of B and D do not prove that the range never had entries. */
  @Test
  void wipedReplicaStaysBlockedIfTheOnlyNodeThatMayHaveDataLeavesTheCluster() {
    RaftProtocol raft = emptyAmongEmptyOwners();
    raft.on(
        new Fact.Reconfigured(new Members(2, List.of(A, B, D), List.of(A, B, C), Set.of(C))), 0);
    assertThat(raft.isBlockedByDataLoss()).isTrue();
  }

  /** A was the sole owner, and loses its disk or returns to a backup before B has any entry. */
  @ParameterizedTest
  @CsvSource({"0, 0, true", "1, 6, true", "2, 8, false"})
  void formerSoleOwnerWaitsForAnOperatorUnlessItsLogReachesTheCurrentEpoch(
      int epoch, long index, boolean isBlocked) {
    Position last = new Position(epoch, epoch, index);
    PersistentState saved =
        new PersistentState(
            HardState.fresh().epoch(epoch).vote(epoch, null),
            LogOutline.after(last),
            index,
            Map.of());
    Members members = new Members(2, List.of(A, B), List.of(A));
    RaftProtocol raft = LoadsAll.start(A, members, saved.lost(Loss.SUSPECTED), () -> 1L << 33);
    raft.on(Fact.Signal.TICK, 0);
    long id = ((Recovering) raft.role()).id();
    RecoveryResponse empty =
        new RecoveryResponse(id, Position.START, Holdings.of(Position.START), false, Loss.NONE);

    receive(raft, B, empty);
    assertThat(raft.isBlockedByDataLoss()).isEqualTo(isBlocked);

    raft.on(Fact.Signal.LOSS_ACCEPTED, 0);
    receive(raft, B, empty);
    assertThat(raft.hasIntactStateMachine()).isTrue();
  }

  /** The lost disk may also have held the only record that a second owner was added. */
  @Test
  void soleOwnerThatLostItsDiskWaitsForAnOperator() {
    PersistentState saved = SavedStates.FRESH.lost(Loss.SUSPECTED);
    RaftProtocol raft =
        LoadsAll.start(A, new Members(1, List.of(A), List.of()), saved, () -> 1L << 33);
    raft.on(Fact.Signal.TICK, 0);
    assertThat(raft.isBlockedByDataLoss()).isTrue();

    raft.on(Fact.Signal.LOSS_ACCEPTED, 0);
    assertThat(raft.hasIntactStateMachine()).isTrue();
  }

  @Test
  void soleOwnerCopiesItsFutureOwnerAfterAnAcceptedLoss() {
    RaftProtocol raft = wipedSoleOwnerThatAsks(B, C);
    raft.on(new Fact.PeerGone(C), 0);
    assertThat(raft.isBlockedByDataLoss()).as("A waits for B").isTrue();

    Effects effects =
        receive(raft, B, new RecoveryResponse(7, at(6), Holdings.of(at(6)), false, Loss.NONE));
    assertThat(effects.notifications()).containsExactly(new Effects.FetchSnapshot(B));
    assertThat(raft.hasIntactStateMachine()).isFalse();

    raft.on(new Fact.SnapshotInstalled(at(6)), 0);
    assertThat(raft.hasIntactStateMachine()).isTrue();
  }

  @Test
  void repeatedAcceptanceGivesUpAFutureOwnerThatFailsDuringTheCopy() {
    RaftProtocol raft = wipedSoleOwnerThatAsks(B);
    receive(raft, B, new RecoveryResponse(7, at(6), Holdings.of(at(6)), false, Loss.NONE));
    assertThat(raft.on(new Fact.PeerGone(B), 0).notifications()).isEmpty();
    assertThat(raft.isBlockedByDataLoss()).isTrue();

    assertThat(raft.on(Fact.Signal.LOSS_ACCEPTED, 0).notifications())
        .singleElement()
        .isInstanceOf(Effects.RebuildTable.class);
  }

  /** B would refuse every request for a snapshot, so A would never resume. */
  @Test
  void acceptedLossIgnoresAFutureOwnerWithAnIncompleteTable() {
    RaftProtocol raft = wipedSoleOwnerThatAsks(B);
    Holdings has = new Holdings(Position.START, at(6), at(6));
    receive(raft, B, new RecoveryResponse(7, at(6), has, false, Loss.NONE));
    assertThat(raft.hasIntactStateMachine()).isTrue();
  }

  /** A, B and C survive of seven owners. Only C has entries, and it responds slowly. */
  @Test
  void survivorOfAForcedRemovalWaitsForAnOperatorAndThenForEveryReachableOwner() {
    List<NodeId> seven = Stream.of("a", "b", "c", "d", "e", "f", "g").map(NodeId::new).toList();
    Members members = new Members(2, List.of(A, B, C), seven, Set.copyOf(seven.subList(3, 7)));
    RaftProtocol raft = LoadsAll.start(A, members, SavedStates.FRESH, () -> 1L << 33);
    raft.on(Fact.Signal.TICK, 0);
    assertThat(raft.isBlockedByDataLoss()).isTrue();
    assertThat(Election.canWin(raft, Set.copyOf(seven))).isFalse();

    raft.on(Fact.Signal.LOSS_ACCEPTED, 0);
    long id = ((Recovering) raft.role()).id();
    receive(
        raft,
        B,
        new RecoveryResponse(id, Position.START, Holdings.of(Position.START), false, Loss.NONE));
    for (int round = 0; round < 10; round++) {
      raft.on(Fact.Signal.TICK, raft.wakeAt());
    }
    Position newest = new Position(1, 1, 200);
    receive(raft, C, new RecoveryResponse(id, newest, Holdings.of(newest), false, Loss.NONE));
    assertThat(raft.newest()).as("the oldest log for which A votes").isEqualTo(newest);
  }

  /** No peer remembers the entries that all journals have lost, so equal logs prove nothing. */
  @ParameterizedTest
  @CsvSource({
    "DAMAGED, 6, DAMAGED, 6, true",
    "DAMAGED, 0, DAMAGED, 0, true",
    "DAMAGED, 5, NONE, 6, false",
    "COPIED, 6, COPIED, 6, false",
    "COPIED, 0, COPIED, 1, false",
    "COPIED, 1, COPIED, 0, false",
    "COPIED, 1, SUSPECTED, 0, true",
    "SUSPECTED, 0, COPIED, 1, true",
    "SUSPECTED, 0, SUSPECTED, 0, false"
  })
  void copiedDisksResumeButDamagedOrWipedOnesWaitForAnOperator(
      Loss own, long last, Loss ofPeers, long lastOfPeers, boolean isBlocked) {
    RaftProtocol raft = startAt(at(last), own, Table.WHOLE, A, B, C);
    Position newest = at(lastOfPeers);
    for (NodeId peer : List.of(B, C)) {
      receive(raft, peer, new RecoveryResponse(7, newest, Holdings.of(newest), false, ofPeers));
    }
    assertThat(raft.state().isLost()).isEqualTo(isBlocked);
  }

  @ParameterizedTest
  @CsvSource({"DAMAGED, true", "COPIED, false"})
  void soleOwnerWaitsForAnOperatorAfterDamage(Loss loss, boolean isBlocked) {
    assertThat(startAt(at(6), loss, Table.WHOLE, A).isBlockedByDataLoss()).isEqualTo(isBlocked);
  }

  /** C was copied last, and under load it had not yet stored what its peers had promised. */
  @Test
  void copiedReplicaVotesOnlyForTheNewestCopy() {
    RaftProtocol raft = startAt(at(6), Loss.COPIED, Table.WHOLE, A, B, C);
    receive(raft, B, new RecoveryResponse(7, at(6), Holdings.of(at(6)), false, Loss.COPIED));
    receive(raft, C, new RecoveryResponse(7, at(9), Holdings.of(at(9)), false, Loss.COPIED));
    assertThat(raft.state().isLost()).isFalse();
    assertThat(raft.newest()).as("the oldest log for which A votes").isEqualTo(at(9));
  }

  /** B has applied entry 6, and holds entry 20 behind a gap. */
  @ParameterizedTest
  @CsvSource({
    "WHOLE, 7, true",
    "WHOLE, 6, true",
    "WHOLE, 5, false",
    "INEXACT, 7, true",
    "COPYING, 7, false"
  })
  void newestAppliedTableIsRebuiltAndAHalfCopiedOneRanksLast(
      Table table, long applied, boolean isOwn) {
    RaftProtocol raft = startAt(at(applied), Loss.DAMAGED, table, A, B);
    raft.on(Fact.Signal.LOSS_ACCEPTED, 0);
    Holdings has = new Holdings(at(6), at(6), at(20));
    Effects effects = receive(raft, B, new RecoveryResponse(7, at(6), has, false, Loss.DAMAGED));

    assertThat(effects.notifications()).hasSize(isOwn ? 1 : 0);
    assertThat(effects.messages())
        .filteredOn(sent -> sent.message().body() == Message.Signal.LOSS_ACCEPTED)
        .hasSize(isOwn ? 0 : 1);
    assertThat(raft.state().table()).isEqualTo(isOwn ? Table.INEXACT : table);
    assertThat(raft.newest()).as("the oldest log for which A votes").isEqualTo(at(20));
  }

  /** B lacks entries, so it stays blocked, and the operator repeats the command until A leads. */
  @Test
  void repeatedlyAcceptedLossDoesNotLengthenTheElectionTimeout() {
    RaftProtocol raft = startAt(at(7), Loss.NONE, Table.WHOLE, B, A);
    receive(raft, B, new RecoveryResponse(7, at(2), Holdings.of(at(2)), false, Loss.NONE));
    long timeout = raft.wakeAt();
    for (long losses = 1; losses <= 3; losses++) {
      long now = raft.wakeAt();
      raft.on(Fact.Signal.TICK, now);
      Message accepted = new Message(2, losses << Recovering.TERM_BITS, Message.Signal.FIND_LEADER);
      raft.on(new Fact.Received(B, accepted), now);
      assertThat(raft.wakeAt() - now).isEqualTo(timeout);
    }
  }

  private static Position at(long index) {
    return index == 0 ? Position.START : new Position(2, 1, index);
  }

  private static RaftProtocol startAt(Position last, Loss loss, Table table, NodeId... owners) {
    HardState state = new HardState(2, 1, null, Position.START, table, loss);
    PersistentState saved =
        new PersistentState(state, LogOutline.after(last), last.index(), Map.of());
    RaftProtocol raft =
        LoadsAll.start(A, new Members(2, List.of(owners), List.of()), saved, () -> 7);
    raft.on(Fact.Signal.TICK, 0);
    return raft;
  }

  private static RaftProtocol wipedSoleOwnerThatAsks(NodeId... futureOwners) {
    Members members = new Members(2, List.of(A), List.of()).movingTo(List.of(futureOwners));
    PersistentState saved = SavedStates.FRESH.lost(Loss.SUSPECTED);
    RaftProtocol raft = LoadsAll.start(A, members, saved, () -> 7);
    raft.on(Fact.Signal.TICK, 0);
    raft.on(Fact.Signal.LOSS_ACCEPTED, 0);
    return raft;
  }

  private static RaftProtocol emptyAmongEmptyOwners() {
    Members members = new Members(2, List.of(A, B, D), List.of(A, B, C));
    PersistentState saved = SavedStates.FRESH.lost(Loss.SUSPECTED);
    RaftProtocol raft = LoadsAll.start(A, members, saved, () -> 1L << 33);
    Effects started = raft.on(Fact.Signal.TICK, 0);
    raft.on(new Fact.Persisted(started.write().number()), 0);
    long id = ((RecoveryRequest) started.messages().get(0).message().body()).id();
    raft.on(new Fact.PeerGone(C), 0);
    receive(
        raft,
        B,
        new RecoveryResponse(id, Position.START, Holdings.of(Position.START), false, Loss.NONE));
    receive(
        raft,
        D,
        new RecoveryResponse(id, Position.START, Holdings.of(Position.START), false, Loss.NONE));
    assertThat(raft.role()).isInstanceOf(Recovering.class);
    return raft;
  }

  private static Effects receive(RaftProtocol raft, NodeId from, Message.Body body) {
    return raft.on(new Fact.Received(from, new Message(2, 1, body)), 0);
  }
}
