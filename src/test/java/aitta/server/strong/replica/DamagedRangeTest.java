package aitta.server.strong.replica;

import static aitta.server.strong.replica.RaftReplicaUnderTest.RANGE;
import static aitta.server.strong.replica.RaftReplicaUnderTest.command;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.Members;
import aitta.core.raft.Position;
import aitta.core.request.Outcome;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.StoreDamage;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.Holes.Span;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.replica.RaftReplica.State;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.SnapshotChunk;
import aitta.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** Tests how the Raft replicas of one range, each on its own RocksDB files, survive damage. */
@Execution(ExecutionMode.CONCURRENT)
class DamagedRangeTest {
  private static final TableId TABLE = TableId.log(RANGE);
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");
  private static final Span LOG = new Span(RaftTable.row(0), RaftTable.row(Long.MAX_VALUE));
  private static final String ABSENT = "$-1\r\n";

  @TempDir Path dir;
  private final Map<NodeId, TestSystem> systems = new TreeMap<>();
  private final Map<NodeId, RaftReplicaUnderTest> replicas = new ConcurrentHashMap<>();
  private Members members;

  @AfterEach
  void close() {
    systems.values().forEach(TestSystem::close);
  }

  @Test
  void threeOwnersWithAFlippedBitInDifferentValuesHealEachOther() throws IOException {
    begin(A, B, C);
    for (int i = 0; i < 400; i += 10) {
      List<String> words = new ArrayList<>(List.of("MSET"));
      IntStream.range(i, i + 10).forEach(n -> words.addAll(List.of("key" + n, value(n))));
      run(words.toArray(String[]::new));
    }
    awaitEqualTables();
    members.owners().forEach(this::stop);
    for (NodeId node : members.owners()) {
      int damaged = 100 * members.owners().indexOf(node) + 50;
      systems.remove(node).close();
      damageValue(value(damaged), dir.resolve(node + "/state"), ".blob", FileDamage.FLIPPED_BIT);
      StateStore store = store(node);
      store.suspect(Set.of(TABLE));
      store.isolateDamage();
      assertThat(store.holes(TABLE).contains(row("key" + damaged).from())).isTrue();
    }
    members.owners().forEach(this::start);

    for (int i = 0; i < 400; i++) {
      assertThat(run("GET", "key" + i)).isEqualTo("$8192\r\n" + value(i) + "\r\n");
    }
    awaitEqualTables();
  }

  @Test
  void overlappingHolesAreFilledPieceByPiece() {
    begin(A, B, C);
    members.owners().forEach(this::stop);
    damage(A, new Span(SnapshotChunk.FIRST, SnapshotChunk.END));
    damage(B, new Span(SnapshotChunk.FIRST, row("oats").to()));
    damage(C, new Span(row("oats").to(), SnapshotChunk.END));
    members.owners().forEach(this::start);
    assertNothingIsLost();
  }

  @Test
  void keyWithoutACopyFailsUntilItsLossIsAcceptedAndEveryOwnerHasResponded() {
    begin(A, B, C);
    members.owners().forEach(this::stop);
    members.owners().forEach(node -> damage(node, row("oats")));
    List.of(A, B).forEach(node -> damage(node, row("rye")));
    List.of(A, B).forEach(this::start);
    acceptLoss(A, B);
    assertThat(run("SET", "new", "1")).isEqualTo("+OK\r\n");
    await().until(() -> replicas.get(A).states.waiting().length == 1);
    await().until(() -> replicas.get(B).states.waiting().length == 1);
    assertThat(outcome("GET", "oats")).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(outcome("GET", "rye")).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(replicas.get(A).router.unreadable(RANGE))
        .containsExactly("range 3: the key redis-0/oats", "range 3: the key redis-0/rye");

    start(C);

    assertThat(run("GET", "oats")).isEqualTo(ABSENT);
    assertThat(run("GET", "rye")).contains("dark");
    assertThat(run("DBSIZE")).isEqualTo(":3\r\n");
    awaitEqualTables();
  }

  @Test
  void lossOfAppliedEntriesNeedsNoOperator() {
    begin(A);
    stop(A);
    damage(A, LOG);
    start(A);
    assertNothingIsLost();
  }

  @Test
  void replicaWithADamagedLogSuppliesTheOnlyIntactCopyOfAKey() {
    begin(A, B, C);
    members.owners().forEach(this::stop);
    markLogAsDamaged(A);
    damage(A, row("rye"));
    List.of(B, C).forEach(node -> damage(node, row("oats")));
    members.owners().forEach(this::start);
    assertNothingIsLost();
  }

  @Test
  void acceptedLossJoinsTheRowsOfIncompleteTables() {
    begin(A, B, C);
    members.owners().forEach(this::stop);
    members.owners().forEach(this::markAsHalfCopied);
    List.of(A, B).forEach(node -> damage(node, row("oats")));
    List.of(A, C).forEach(node -> damage(node, row("rye")));
    members.owners().forEach(this::start);
    acceptLoss(A, B, C);
    assertNothingIsLost();
  }

  @Test
  void soleOwnerKeepsItsObjectsAfterAGapInItsJournal() throws IOException {
    begin(A);
    Path earlier = Files.move(store(A).checkpoint(), dir.resolve("earlier"));
    run("SET", "lost", "1");
    stop(A);
    long seqNr = store(A).mark(TABLE).orElseThrow().seqNr();
    systems.get(A).journal().delete(TABLE.persistenceId(), seqNr).toCompletableFuture().join();
    systems.remove(A).close();
    TestSystem.loseUnflushedRows(dir.resolve("a"));
    Files.move(earlier, dir.resolve("a/state"));
    start(A);
    acceptLoss(A);
    assertNothingIsLost();
  }

  @ParameterizedTest
  @EnumSource(names = {"FLIPPED_BIT", "ZEROED_BLOCK"})
  void acceptedLossJoinsTheEntriesBehindTheGapsInAllJournals(FileDamage damage) throws IOException {
    begin(A, B, C);
    run("SET", "deleted", "1");
    flushTables();
    for (int i = 0; i < 7; i++) {
      run("MSET", "key" + i, value(i), "newest", "number " + i);
      awaitEqualTables();
    }
    run("DEL", "deleted");
    awaitEqualTables();
    members.owners().forEach(this::stop);
    for (NodeId node : members.owners()) {
      crashWithAGapAt(node, 2 * members.owners().indexOf(node) + 1, damage);
    }
    members.owners().forEach(this::start);
    acceptLoss(A, B, C);
    for (int i = 0; i < 7; i++) {
      assertThat(run("GET", "key" + i).contains(value(i))).as("key%s is intact", i).isTrue();
    }
    assertThat(run("GET", "newest")).contains("number 6");
    assertThat(run("GET", "deleted")).isEqualTo(ABSENT);
    assertThat(run("DBSIZE")).isEqualTo(":11\r\n");
    awaitEqualTables();
    members.owners().forEach(this::stop);
    for (NodeId node : members.owners()) {
      try (RowScan kept =
          store(node).scan(TABLE, LogRepair.DETACHED.from(), LogRepair.DETACHED.to())) {
        assertThat(kept.next()).isFalse();
      }
    }
  }

  @Test
  void newestObjectsWinAfterAllOwnersHaveLostTheirMarksAndLogs() throws RocksDBException {
    begin(A, B, C);
    run("SET", "oats", "stale");
    awaitEqualTables();
    stop(A);
    replicas.values().forEach(replica -> replica.reach(Set.of(B, C)));
    run("SET", "oats", "rolled");
    await().until(() -> new String(rowsOf(B), ISO_8859_1).contains("rolled"));
    List.of(B, C).forEach(this::stop);
    for (NodeId node : members.owners()) {
      damage(node, new Span(Layout.prefixEnd(Layout.OBJECTS), Holes.END));
      systems.remove(node).close();
      StoreDamage.destroyMark(dir.resolve(node + "/state"), TABLE);
    }
    members.owners().forEach(this::start);
    acceptLoss(A, B, C);
    assertNothingIsLost();
  }

  @Test
  void leaderGivesUpAHoleWhileAllFollowersWaitForItsSnapshot() {
    begin(A, B, C);
    members.owners().forEach(this::stop);
    List.of(B, C).forEach(this::markAsHalfCopied);
    damage(A, row("oats"));
    members.owners().forEach(this::start);
    replicas.values().forEach(replica -> replica.level = FeatureLevel.SECOND);
    acceptLoss(B, C);
    await().until(() -> replicas.get(B).states.waiting().length == 0);
    await().until(() -> replicas.get(C).states.waiting().length == 0);
    acceptLoss(A);
    assertNothingIsLost();
  }

  @Test
  void newerTableWithADamagedLogWinsOverACompleteOneThatLags() {
    begin(A, B, C);
    run("SET", "oats", "stale");
    awaitEqualTables();
    stop(A);
    replicas.values().forEach(replica -> replica.reach(Set.of(B, C)));
    run("SET", "oats", "rolled");
    await().until(() -> new String(rowsOf(B), ISO_8859_1).contains("rolled"));
    List.of(B, C).forEach(this::stop);
    markLogAsDamaged(B);
    damage(B, row("rye"));
    damage(A, row("oats"));
    markAsHalfCopied(C);
    members.owners().forEach(this::start);
    acceptLoss(B, C);
    assertNothingIsLost();
  }

  /** C has the newest table, and is not blocked, so the operator's command does not reach it. */
  @Test
  void entriesBehindAGapExtendAnOlderIntactLog() throws IOException {
    begin(A, B, C);
    flushTables();
    run("SET", "oats", value(0));
    awaitEqualTables();
    stop(C);
    replicas.values().forEach(replica -> replica.reach(Set.of(A, B)));
    run("SET", "oats", "rolled");
    List.of(A, B).forEach(this::stop);
    crashWithAGapAt(A, 0, FileDamage.FLIPPED_BIT);
    crashWithAGapAt(B, 0, FileDamage.FLIPPED_BIT);
    members.owners().forEach(this::start);
    acceptLoss(A, B);
    assertNothingIsLost();
  }

  @Test
  void uncommittedEntryIsNotAppliedIfAnEntryBehindAGapHasReplacedIt() {
    begin(A, B, C);
    members.owners().forEach(this::stop);
    Position last = lastOf(A);
    repair(A).write(List.of(RaftTable.putEntry(deletion("oats", last.term(), last.index() + 1))));
    repair(B).keep(deletion("other", last.term() + 1, last.index() + 1));
    List.of(B, C).forEach(this::markLogAsDamaged);
    members.owners().forEach(this::start);
    acceptLoss(B, C);
    assertNothingIsLost();
  }

  @Test
  void olderRowDoesNotUndoADeletionInAHole() {
    begin(A, B, C);
    run("SET", "deleted", "1");
    awaitEqualTables();
    members.owners().forEach(this::stop);
    markLogAsDamaged(A);
    damage(A, row("deleted"));
    List.of(B, C).forEach(this::markAsHalfCopied);
    repair(B).keep(deletion("deleted", lastOf(B).term(), lastOf(B).index() + 2));
    members.owners().forEach(this::start);
    acceptLoss(A, B, C);
    assertNothingIsLost();
  }

  @Test
  void holeOfASoleOwnerHoldsUpAChangeOfOwnersAndCostsOnlyItsCollection() {
    begin(A);
    damage(A, new Span(Layout.FIELDS, Layout.prefixEnd(Layout.FIELDS)));
    await().until(() -> replicas.get(A).states.waiting().length == 1);
    assertThat(replicas.get(A).states.isSettled(RANGE, 1)).isFalse();
    assertThat(outcome("HGET", "cart", "sacks")).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(run("GET", "oats")).contains("rolled");

    acceptLoss(A);

    assertThat(run("HGET", "cart", "sacks")).isEqualTo(ABSENT);
    assertThat(run("DBSIZE")).isEqualTo(":2\r\n");
    await().until(() -> replicas.get(A).states.isSettled(RANGE, 1));
  }

  /** A replaces C, and the other owner is lost before A has copied anything. */
  @Test
  void forcedRemovalKeepsWhatOnlyAFormerOwnerHolds() {
    members = new Members(1, List.of(B, C), List.of());
    members.owners().forEach(this::start);
    run("MSET", "oats", "rolled", "rye", "dark");
    run("HSET", "cart", "sacks", "many");
    members.owners().forEach(this::stop);
    List<RingMember> nodes = Stream.of(A, B, C).map(id -> new RingMember(id, "zone", 1)).toList();
    Ring ring =
        Ring.create("ring", nodes, 16, 2)
            .withReplicaSets(new ReplicaSet(RANGE, 2, List.of(A, B), List.of(B, C)));
    ReplicaSet forced = DeparturePlan.removedByForce(ring, B).replicaSetOf(RANGE);
    members = new Members(forced.epoch(), forced.owners(), forced.before(), Set.of(B));
    List.of(A, C).forEach(this::start);
    acceptLoss(A);
    assertNothingIsLost();
  }

  @Test
  void survivorThatHasReceivedHalfOfASnapshotServesItsOldState() {
    leaveABehindTheLog();
    AtomicBoolean isHalfway = new AtomicBoolean();
    for (RaftReplicaUnderTest replica : replicas.values()) {
      replica.drops =
          request -> {
            if (request instanceof StrongMessage.FetchObjects fetch
                && Arrays.compareUnsigned(fetch.from(), row("key2").from()) > 0) {
              isHalfway.set(true);
            }
            return isHalfway.get();
          };
    }
    start(A);
    await().untilTrue(isHalfway);
    members.owners().forEach(this::stop);

    continueWithOnlyA();
    assertNothingIsLost();
  }

  @Test
  void survivorThatHasInstalledHalfOfASnapshotServesTheNewState() {
    leaveABehindTheLog();
    List.of(B, C).forEach(this::stop);
    Position at = State.of(store(B).mark(TABLE).orElseThrow()).at();
    StagedSnapshot staged = new StagedSnapshot(repair(A));
    try (RowScan scan = SnapshotChunk.scan(store(B), TABLE)) {
      byte[] from = {};
      do {
        SnapshotChunk chunk = SnapshotChunk.read(scan, at, from, 200_000);
        staged.put(from, chunk.encode());
        from = chunk.next();
      } while (from.length > 0);
    }
    new RaftTableWriter(store(A), TABLE).install(new byte[0], staged.get(new byte[0]));

    continueWithOnlyA();
    assertThat(run("DBSIZE")).isEqualTo(":43\r\n");
    assertThat(run("GET", "oats")).contains("newer");
  }

  @Test
  void leaderWhoseReadsFailYieldsUntilItsTableIsVerified() {
    begin(A, B, C);
    replicas.get(A).run(command("GET", "oats"));
    store(A).suspect(Set.of(TABLE));
    await().until(() -> !leads(A) && (leads(B) || leads(C)));
    run("SET", "new", "1");
    awaitEqualTables();

    store(A).isolateDamage();
    await().until(() -> leads(A));
  }

  private boolean leads(NodeId node) {
    return replicas.get(node).ask(command("GET", "oats")) instanceof PeerMessage.Forwarded;
  }

  /** Only A has the key rye, and it has missed the newest value of oats. */
  @Test
  void holesWithoutACurrentCopyCostOnlyTheirKeysOnceTheDeadOwnerIsRemoved() {
    leaveABehindTheLog();
    List.of(B, C).forEach(this::stop);
    damage(B, row("rye"));
    damage(B, row("oats"));
    Ring ring =
        Ring.create(
                "ring", Stream.of(A, B, C).map(id -> new RingMember(id, "zone", 1)).toList(), 16, 3)
            .withoutMember(C);
    members = RaftSetup.membersOf(new Owners(A, () -> ring, node -> true), RANGE);
    List.of(A, B).forEach(this::start);

    assertThat(run("SET", "new", "1")).isEqualTo("+OK\r\n");
    assertThat(outcome("GET", "oats")).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(store(A).holes(TABLE)).isEqualTo(store(B).holes(TABLE));
    await().until(() -> replicas.values().stream().allMatch(one -> one.states.isSettled(RANGE, 1)));

    List.of(A, B).forEach(this::stop);
    NodeId successor = new NodeId("d");
    members = new Members(2, List.of(B, A, successor), members.owners(), Set.of(C));
    members.owners().forEach(this::start);
    await().until(() -> store(successor).holes(TABLE).equals(store(B).holes(TABLE)));
    acceptLoss(A, B, successor);
    assertThat(run("MGET", "oats", "rye")).contains("rolled", "dark");
    assertThat(run("DBSIZE")).isEqualTo(":44\r\n");
    awaitEqualTables();
    await()
        .until(() -> {
          try (RowScan kept =
              store(A).scan(TABLE, OutdatedRows.ROWS.from(), OutdatedRows.ROWS.to())) {
            return !kept.next();
          }
        });
  }

  @Test
  void snapshotWaitsForAnAbsentOwnerThatCanFillTheHole() {
    leaveABehindTheLog();
    List.of(B, C).forEach(this::stop);
    damage(B, row("oats"));
    List.of(A, B).forEach(this::start);
    await().until(() -> replicas.get(B).states.waiting().length == 1);
    assertThat(store(A).holes()).isEmpty();

    start(C);
    assertThat(run("GET", "oats")).contains("newer");
    awaitEqualTables();
  }

  @Test
  void learnerSuppliesTheOnlyIntactCopyOfAKey() {
    members = new Members(1, List.of(A), List.of()).movingTo(List.of(A, B));
    List.of(A, B).forEach(this::start);
    run("MSET", "oats", "rolled", "rye", "dark");
    run("HSET", "cart", "sacks", "many");
    await()
        .until(() -> {
          replicas.get(B).tell(RaftReplica.ContactLeader.INSTANCE);
          return replicas.get(B).states.learnerCaughtUpNanos.containsKey(RANGE);
        });

    damage(A, row("oats"));
    assertNothingIsLost();
  }

  @Test
  void acceptedLossKeepsTheCopyOfALearnerWhoseMoveWasCancelled() {
    Members cancelled = new Members(1, List.of(A), List.of());
    members = cancelled.movingTo(List.of(A, B));
    List.of(A, B).forEach(this::start);
    run("MSET", "oats", "rolled", "rye", "dark");
    run("HSET", "cart", "sacks", "many");
    await()
        .until(() -> {
          replicas.get(B).tell(RaftReplica.ContactLeader.INSTANCE);
          return replicas.get(B).states.learnerCaughtUpNanos.containsKey(RANGE);
        });
    stop(A);
    systems.remove(A).close();
    systems.put(A, TestSystem.withLargeMemtables(dir.resolve("empty")));
    markLogAsDamaged(A);
    members = cancelled;
    start(A);
    replicas.get(A).states.noteRingMembers(Set.of(A, B, C)); // C is down.

    acceptLoss(A);
    assertNothingIsLost();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ownerWhoseSnapshotIsBlockedReportsThatItIsBehind(boolean replacesDeadOwner) {
    leaveABehindTheLog();
    if (replacesDeadOwner) {
      List.of(B, C).forEach(this::stop);
      members = new Members(2, List.of(B, C, D), members.owners(), Set.of(A));
      List.of(B, C).forEach(this::start);
    }
    NodeId waiting = replacesDeadOwner ? D : A;
    replicas.values().forEach(one -> one.drops = StrongMessage.FetchObjects.class::isInstance);
    start(waiting);
    run("SET", "new", "1");
    await().until(() -> replicas.get(waiting).states.behind(range -> true) == 1);

    replicas.values().forEach(one -> one.drops = request -> false);
    await().until(() -> replicas.get(waiting).states.behind(range -> true) == 0);
    awaitEqualTables();
  }

  /** Only A and D have the last write, and D returns from a copy that predates its ownership. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void copyFromBeforeANodeBecameAnOwnerDoesNotOutvoteTheLastWrite(boolean startsInOldEpoch) {
    begin(A, B, C);
    Members old = members;
    old.owners().forEach(this::stop);
    members = new Members(2, List.of(A, B, D), old.owners(), Set.of(C));
    List.of(A, B).forEach(this::start);
    run("SET", "oats", "stale");
    stop(B);
    start(D);
    run("SET", "oats", "rolled");
    List.of(A, D).forEach(this::stop);
    systems.remove(D).close();
    systems.put(D, TestSystem.withLargeMemtables(dir.resolve("copy")));

    RaftReplicaUnderTest copy =
        new RaftReplicaUnderTest(
            systems.get(D), D, startsInOldEpoch ? old : members, replicas, HardState.Loss.COPIED);
    await().until(() -> copy.router.running().getOrDefault(RANGE, Optional.empty()).isPresent());
    copy.tell(new RaftReplica.OwnersChanged(members));
    replicas.put(D, copy);
    start(B);
    await().until(() -> new RaftTable(TABLE, store(D)).hardState().isLost());

    start(A);
    assertNothingIsLost();
  }

  private void leaveABehindTheLog() {
    begin(A, B, C);
    stop(A);
    replicas.values().forEach(replica -> replica.reach(Set.of(B, C)));
    for (int i = 0; i < 40; i++) {
      run("SET", "key" + i, value(i).repeat(4));
    }
    run("SET", "oats", "newer");
    await()
        .until(() ->
            new String(store(B).get(TABLE, row("oats").from()), ISO_8859_1).contains("newer"));
  }

  private void continueWithOnlyA() {
    members = new Members(2, List.of(A), List.of(A, B, C), Set.of(B, C));
    start(A);
    await().until(() -> new StagedSnapshot(repair(A)).get(new byte[0]) == null);
    acceptLoss(A);
  }

  private void begin(NodeId... owners) {
    members = new Members(1, List.of(owners), List.of());
    members.owners().forEach(this::start);
    run("MSET", "oats", "rolled", "rye", "dark");
    run("HSET", "cart", "sacks", "many");
    awaitEqualTables();
  }

  private void assertNothingIsLost() {
    assertThat(run("MGET", "oats", "rye")).contains("rolled", "dark");
    assertThat(run("HGET", "cart", "sacks")).contains("many");
    run("SET", "new", "1");
    assertThat(run("DBSIZE")).isEqualTo(":4\r\n");
    awaitEqualTables();
  }

  private StateStore store(NodeId node) {
    return systems
        .computeIfAbsent(node, any -> TestSystem.withLargeMemtables(dir.resolve(node.toString())))
        .store();
  }

  private void start(NodeId node) {
    store(node);
    replicas.put(node, new RaftReplicaUnderTest(systems.get(node), node, members, replicas));
    replicas.values().forEach(replica -> replica.reach(Set.copyOf(replicas.keySet())));
  }

  private void stop(NodeId node) {
    systems.get(node).stop(replicas.remove(node).actor);
  }

  private void damage(NodeId node, Span span) {
    StoreDamage.destroy(store(node), TABLE, span);
    if (replicas.containsKey(node)) {
      replicas.get(node).router.damageFound(RANGE);
    }
  }

  private LogRepair repair(NodeId node) {
    return new LogRepair(TABLE, store(node));
  }

  private void markLogAsDamaged(NodeId node) {
    HardState state = new RaftTable(TABLE, store(node)).hardState();
    repair(node).write(List.of(RaftTable.putHardState(state.damaged(Position.START))));
  }

  private void markAsHalfCopied(NodeId node) {
    HardState state = new RaftTable(TABLE, store(node)).hardState().damaged(Position.START);
    repair(node).write(List.of(RaftTable.putHardState(state.table(HardState.Table.COPYING))));
  }

  private Position lastOf(NodeId node) {
    return new RaftTableWriter(store(node), TABLE).read().log().last();
  }

  private static Entry deletion(String key, long term, long index) {
    EntryEffects effects = new EntryEffects(1, List.of(new Row(row(key).from(), null)));
    return new Entry(new Position(1, term, index), new Change(effects));
  }

  private void flushTables() throws IOException {
    for (NodeId node : members.owners()) {
      Files.move(store(node).checkpoint(), dir.resolve("earlier-" + node));
    }
  }

  /** Returns a stopped node's table to {@link #flushTables}, and damages a value in its journal. */
  private void crashWithAGapAt(NodeId node, int value, FileDamage damage) throws IOException {
    systems.remove(node).close();
    Path home = dir.resolve(node.toString());
    TestSystem.loseUnflushedRows(home);
    Files.move(dir.resolve("earlier-" + node), home.resolve("state"));
    damageValue(value(value), home.resolve("journal"), ".segment", damage);
  }

  /** Damages every stored copy of a value. */
  private void damageValue(String value, Path folder, String kind, FileDamage damage)
      throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(one -> one.toString().endsWith(kind)).toList()) {
        String text = Files.readString(file, ISO_8859_1);
        String part = value.substring(4_000, 4_016);
        for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1)) {
          damage.apply(file, at);
        }
      }
    }
  }

  private void acceptLoss(NodeId... nodes) {
    for (NodeId node : nodes) {
      await().until(() -> replicas.get(node).states.waiting().length == 1);
    }
    Stream.of(nodes).forEach(node -> replicas.get(node).router.acceptLoss(RANGE));
  }

  /** Returns the reply to an idempotent command, once the range can execute it. */
  private String run(String... words) {
    Outcome done =
        await()
            .pollDelay(Duration.ZERO)
            .pollInSameThread()
            .until(() -> outcome(words), Outcome.CommandsDone.class::isInstance);
    return new String(((Outcome.CommandsDone) done).reply(), ISO_8859_1);
  }

  /** Tries the running replicas until one of them leads. */
  private Outcome outcome(String... words) {
    return await()
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .until(
            () ->
                members.owners().stream()
                    .filter(replicas::containsKey)
                    .map(node -> replicas.get(node).ask(command(words)))
                    .filter(PeerMessage.Forwarded.class::isInstance)
                    .map(reply -> ((PeerMessage.Forwarded) reply).outcome())
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Waits until all owners have applied their whole logs, and have the same rows and no holes. */
  private void awaitEqualTables() {
    await()
        .untilAsserted(() -> {
          for (NodeId node : members.owners()) {
            State state = State.of(store(node).mark(TABLE).orElse(TableMark.NONE));
            assertThat(state.applied()).isEqualTo(state.last());
            assertThat(store(node).holes()).isEmpty();
            assertThat(replicas.get(node).states.waiting()).isEmpty();
            byte[] first = rowsOf(members.owners().get(0));
            assertThat(Arrays.equals(rowsOf(node), first)).as("rows of %s", node).isTrue();
          }
        });
  }

  private byte[] rowsOf(NodeId node) {
    try (RowScan scan = SnapshotChunk.scan(store(node), TABLE)) {
      return SnapshotChunk.read(scan, Position.START, new byte[0], Integer.MAX_VALUE).encode();
    }
  }

  private static Span row(String key) {
    return Span.of(Layout.object(Key.of("redis-0", key)));
  }

  private static String value(int number) {
    byte[] bytes = new byte[6_144];
    new Random(number).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }
}
