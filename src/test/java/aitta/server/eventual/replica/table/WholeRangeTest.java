package aitta.server.eventual.replica.table;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.ring.AcceptorState;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.RecoveryProtocol;
import aitta.server.eventual.replica.ReplicaFixture;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaUnderTest;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.eventual.replica.TombstoneProtocol;
import aitta.server.eventual.replica.Writes;
import aitta.server.persistence.state.StoreDamage;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableMark;
import aitta.testing.DirectRef;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests operations on a whole replica: anti-entropy, recovery, tombstone garbage collection, and
 * the repair of damaged tables.
 */
@Execution(ExecutionMode.CONCURRENT)
class WholeRangeTest extends ReplicaFixture {
  private static final long PEER = 1L << 20;
  private static final int RANGE = TABLE.range();
  private static final Key KEY = Key.of("bucket", "key");
  private static final Key OTHER = Key.of("bucket", "other");
  private static final ReplicaStatus ELSEWHERE =
      new ReplicaStatus(77, 9, 0, true, 1, AcceptorState.NONE);

  private RangeMessage.Compared compare(ReplicaStatus mine, long root) {
    return (RangeMessage.Compared) get(replica.ask(new RangeMessage.Compare(1, RANGE, mine, root)));
  }

  private PeerMessage.PeerResponse storeSets(ReplicaStatus mine, KeySiblings... sets) {
    return get(replica.ask(new RangeMessage.StoreSiblings(2, RANGE, mine, List.of(sets))));
  }

  @Test
  void emptyReplicaHasMerkleRootZero() {
    assertThat(compare(ELSEWHERE, 0).branches()).isEmpty();
    assertThat(compare(ELSEWHERE, 1).branches()).hasSize(32).containsOnly(0);
  }

  @Test
  void differingKeysAreFoundByDescendingTheMerkleTree() {
    Siblings siblings = Writes.set(PEER, 1, "value");
    get(replica.store(KEY, siblings));
    RangeMessage.Compared compared = compare(ELSEWHERE, 0);
    assertThat(compared.keys()).isEqualTo(1);
    assertThat(compare(ELSEWHERE, MerkleTree.rootOf(compared.branches())).branches()).isEmpty();
    int branch =
        IntStream.range(0, 32).filter(i -> compared.branches()[i] != 0).findFirst().orElseThrow();
    RangeMessage.Leaves leaves =
        (RangeMessage.Leaves)
            get(replica.ask(new RangeMessage.FetchLeaves(3, RANGE, new int[] {branch})));
    int leaf =
        IntStream.range(0, 32).filter(i -> leaves.hashes()[i] != 0).findFirst().orElseThrow();
    RangeMessage.KeyList list = list(branch * 32 + leaf, new byte[0]);
    assertThat(list.keys()).singleElement().matches(entry -> entry.key().equals(KEY));
    assertThat(list.keys().get(0).hash()).isEqualTo(leaves.hashes()[leaf]);
    assertThat(list.more()).isFalse();
    assertThat(list(branch * 32 + leaf, RowNames.of(KEY)).keys()).isEmpty();
    RangeMessage.SiblingsPage sets =
        (RangeMessage.SiblingsPage)
            get(replica.ask(new RangeMessage.FetchSiblings(4, RANGE, List.of(KEY))));
    assertThat(sets.siblings()).containsExactly(new KeySiblings(KEY, siblings));
  }

  private RangeMessage.KeyList list(int leaf, byte[] after) {
    return (RangeMessage.KeyList)
        get(replica.ask(new RangeMessage.ListKeys(5, RANGE, new int[] {leaf}, after)));
  }

  @Test
  void merkleTreeIsIndependentOfWriteOrder() {
    List<KeySiblings> sets = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      sets.add(new KeySiblings(Key.of("bucket", "key-" + i), Writes.set(PEER, i + 1, "v")));
    }
    sets.forEach(set -> get(replica.store(set.key(), set.siblings())));
    long[] branches = compare(ELSEWHERE, 0).branches();
    restart();
    assertThat(compare(ELSEWHERE, 0).branches()).isEqualTo(branches);
    MerkleTree tree = new MerkleTree(MerkleTree.leavesFor(128));
    for (int i = sets.size() - 1; i >= 0; i--) {
      Key key = sets.get(i).key();
      tree.change(
          MerkleTree.leafOf(key.token(), 128, tree.leafCount()),
          0,
          KeyIndex.hash(RowNames.of(key), sets.get(i).siblings()));
    }
    assertThat(branches).isEqualTo(tree.branches());
  }

  @Test
  void siblingsFromAntiEntropyAreMergedIntoTheReplica() {
    get(replica.store(KEY, Writes.set(PEER, 1, "here")));
    PeerMessage.PeerResponse reply =
        storeSets(
            ELSEWHERE,
            new KeySiblings(KEY, Writes.set(PEER + 1, 1, "there")),
            new KeySiblings(Key.of("bucket", "other"), Writes.set(PEER + 1, 2, "other")));
    EventualMessage.Stored stored = (EventualMessage.Stored) reply;
    assertThat(stored.incarnation())
        .isEqualTo(replica.replica().status().incarnation())
        .isNotZero();
    assertThat(stored.seqNr()).isEqualTo(replica.replica().status().seqNr());
    assertThat(Writes.values(replica.fetch(KEY))).containsExactlyInAnyOrder("here", "there");
    assertThat(replica.peerPositions.of(RANGE, ReplicaUnderTest.PEER))
        .isEqualTo(new PeerPosition(77, 9, 1));
  }

  @Test
  void peerSequenceNumbersSurviveARestart() {
    storeSets(ELSEWHERE, new KeySiblings(KEY, Writes.set(PEER, 1, "x")));
    restart();
    assertThat(replica.peerPositions.of(RANGE, ReplicaUnderTest.PEER))
        .isEqualTo(new PeerPosition(77, 9, 1));
  }

  @Test
  void refusesSiblingsFromAPeerThatIsAheadInTombstoneGarbageCollection() {
    ReplicaStatus ahead = new ReplicaStatus(77, 9, 1, true, 1, AcceptorState.NONE);
    requireRefused(
        storeSets(ahead, new KeySiblings(KEY, Writes.set(PEER, 1, "x"))), Reason.OTHER_COLLECTIONS);
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void replicaThatLostItsDiskAcceptsWritesButReportsNotCaughtUp() {
    loseDisk();
    assertThat(acknowledged("plain").caughtUp()).isFalse();
    assertThat(
            ((EventualMessage.Stored) get(replica.assign(Writes.add(KEY, "own")).stored()))
                .caughtUp())
        .isFalse();
    assertThat(full().caughtUp()).isFalse();
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
    // A replica that lost its disk must catch up even if the other owners confirm its sequence
    // number.
    replica.applyVerdict(RecoveryProtocol.Verdict.CONFIRMED);
    assertThat(full().caughtUp()).isFalse();
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
    replica.awaitCaughtUp();
    assertThat(full().caughtUp()).isTrue();
    assertThat(acknowledged("plain").caughtUp()).isTrue();
    assertThat(
            ((EventualMessage.Stored) get(replica.assign(Writes.add(KEY, "more")).stored()))
                .caughtUp())
        .isTrue();
  }

  private EventualMessage.Stored acknowledged(String value) {
    return (EventualMessage.Stored) get(replica.store(KEY, Writes.set(PEER, 2, value)));
  }

  @Test
  void restartedReplicaCountsAsCaughtUpOnlyAfterPeersConfirmThatItLostNoWrites() {
    Siblings siblings = Writes.set(PEER, 1, "value");
    assertThat(((EventualMessage.Stored) get(replica.store(KEY, siblings))).incarnation())
        .isNotZero();
    restartUnverified();
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.UNVERIFIED);
    assertThat(full().caughtUp()).isFalse();
    assertThat(((EventualMessage.Stored) get(replica.store(KEY, siblings))).incarnation()).isZero();
    assertThat(compare(ELSEWHERE, 0).theirs().incarnation()).isZero();
    replica.applyVerdict(RecoveryProtocol.Verdict.CONFIRMED);
    await().until(() -> full().caughtUp()); // The confirmation must become durable first.
    assertThat(compare(ELSEWHERE, 0).theirs().incarnation()).isNotZero();
  }

  @Test
  void replicaWithLostWritesIsStillCatchingUpAfterAnotherRestart() {
    get(replica.store(KEY, Writes.set(PEER, 1, "value")));
    long incarnation = replica.replica().status().incarnation();
    restartUnverified();
    replica.applyVerdict(RecoveryProtocol.Verdict.DENIED);
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
    assertThat(replica.replica().status().incarnation()).isNotEqualTo(incarnation);
    get(
        replica.store(
            // This write returns once earlier changes are durable.
            Key.of("bucket", "other"), Writes.set(PEER, 2, "x")));
    restart();
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly("value");
  }

  private EventualMessage.DataReply full() {
    return (EventualMessage.DataReply) get(replica.ask(new EventualMessage.Fetch(6, KEY, true)));
  }

  @Test
  void garbageCollectionRemovesADeletedKeyPermanently() {
    get(replica.assign(Writes.put(KEY, "x")).stored());
    get(replica.assign(Writes.delete(KEY)).stored());
    List<DeadKey> dead = awaitDead();
    assertThat(dead).singleElement().matches(one -> one.key().equals(KEY));
    assertThat(approve(1, dead).held()).containsExactly(0);
    assertThat(apply(1, dead)).isInstanceOf(EventualMessage.Stored.class);
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
    assertThat(compare(new ReplicaStatus(77, 9, 1, true, 1, AcceptorState.NONE), 0).branches())
        .isEmpty();
    assertThat(dead()).isEmpty();
    restart();
    assertThat(
            compare(new ReplicaStatus(77, 9, 1, true, 1, AcceptorState.NONE), 0)
                .theirs()
                .collections())
        .isEqualTo(1);
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
    RangeMessage.LastCollection last =
        (RangeMessage.LastCollection)
            get(replica.ask(new RangeMessage.FetchCollection(8, RANGE, 0)));
    assertThat(last.number()).isEqualTo(1);
    assertThat(last.keys()).isEqualTo(dead);
    // Applying the same round of garbage collection again succeeds.
    assertThat(apply(1, dead)).isInstanceOf(EventualMessage.Stored.class);
  }

  @Test
  void tombstoneThatIsDatedYearsAheadIsGarbageCollected() {
    long future = System.currentTimeMillis() + Duration.ofDays(3000).toMillis();
    Version tombstone = Version.tombstone(new Dot(PEER, 1), HybridTime.ofMillis(future), false);
    get(replica.store(KEY, Siblings.of(tombstone)));
    Key live = Key.of("bucket", "live");
    get(replica.assign(Writes.until(Writes.put(live, "v"), future)).stored());
    List<DeadKey> dead = awaitDead();
    assertThat(dead).extracting(DeadKey::key).containsExactly(KEY);
    assertThat(approve(1, dead).held()).containsExactly(0);
    assertThat(approve(1, List.of(new DeadKey(live, replica.fetch(live).digest()))).held())
        .isEmpty();
  }

  @Test
  void keyRewrittenAfterDeleteIsNotGarbageCollected() {
    get(replica.assign(Writes.delete(KEY)).stored());
    List<DeadKey> dead = awaitDead();
    get(replica.assign(Writes.put(KEY, "new")).stored());
    assertThat(approve(1, dead).held()).isEmpty();
    assertThat(apply(1, dead)).isInstanceOf(EventualMessage.Stored.class);
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly("new");
  }

  @Test
  void replicaThatMissedTombstoneGarbageCollectionIsRebuilt() {
    get(replica.store(KEY, Writes.set(PEER, 1, "old")));
    long incarnation = replica.replica().status().incarnation();
    Siblings old = Writes.set(PEER, 1, "old");
    Version tombstone = Version.tombstone(new Dot(PEER, 2), 2 << 16, false);
    Siblings deleted = old.write(old.context(), tombstone);
    requireRefused(apply(1, List.of(new DeadKey(KEY, deleted.digest()))), Reason.OTHER_COLLECTIONS);
    awaitOtherIncarnation(incarnation);
    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, KEY, true))), Reason.DAMAGED);
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
    assertThat(replica.replica().status().collections()).isEqualTo(1);
    assertThat(replica.discarded).isEmpty();
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
    replica.awaitCaughtUp();
    await().until(() -> replica.discarded.equals(List.of(TABLE)));
  }

  private void awaitOtherIncarnation(long incarnation) {
    await()
        .until(() ->
            replica
                .statistics
                .of(RANGE)
                .filter(replica -> replica.status().incarnation() != incarnation)
                .isPresent());
  }

  @Test
  void newReplicaSkipsEarlierRoundsOfTombstoneGarbageCollection() {
    loseDisk();
    long incarnation = replica.replica().status().incarnation();
    get(replica.store(KEY, Writes.set(PEER, 1, "since")));
    compare(new ReplicaStatus(77, 9, 57, true, 1, AcceptorState.NONE), 0);
    await().until(() -> replica.replica().status().collections() == 57);
    assertThat(replica.replica().status().incarnation()).isEqualTo(incarnation);
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly("since");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void partlyRepairedReplicaIsRebuiltAfterMissingTombstoneGarbageCollection(boolean restarted) {
    loseDisk();
    compare(statusWithCollections(5), 0);
    storeSets(statusWithCollections(5), new KeySiblings(KEY, Writes.set(PEER, 1, "deleted since")));
    if (restarted) {
      reopen();
      replica = ReplicaUnderTest.lost(system);
    }
    long incarnation = replica.replica().status().incarnation();
    assertThat(replica.replica().status().collections()).isEqualTo(5);
    // Ignore the response, which is a refusal if the replica is replaced first.
    get(replica.ask(new RangeMessage.Compare(1, RANGE, statusWithCollections(7), 0)));
    awaitOtherIncarnation(incarnation);
    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, KEY, true))), Reason.DAMAGED);
    assertThat(replica.replica().status().collections()).isEqualTo(7);
  }

  @Test
  void dataFromADamagedReplicaIsDroppedIfItMissedTombstoneGarbageCollection() throws IOException {
    get(replica.store(KEY, Writes.set(PEER, 1, "deleted since")));
    loseAnEvent();
    await().until(() -> Writes.values(replica.fetch(KEY)).equals(Set.of("deleted since")));
    long incarnation = replica.replica().status().incarnation();
    compare(statusWithCollections(2), 0);
    awaitOtherIncarnation(incarnation);
    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, KEY, true))), Reason.DAMAGED);
    assertThat(replica.replica().status().collections()).isEqualTo(2);
  }

  @Test
  void dataFromADamagedReplicaIsKeptIfItMissedNoTombstoneGarbageCollection() throws IOException {
    get(replica.assign(Writes.put(KEY, "x")).stored());
    get(replica.assign(Writes.delete(KEY)).stored());
    apply(1, awaitDead());
    Key other = Key.of("bucket", "other");
    get(replica.store(other, Writes.set(PEER, 1, "whole")));
    loseAnEvent();
    await().until(() -> Writes.values(replica.fetch(other)).equals(Set.of("whole")));
    compare(statusWithCollections(1), 0);
    assertThat(Writes.values(replica.fetch(other))).containsExactly("whole");
    assertThat(replica.replica().status().collections()).isEqualTo(1);
  }

  @Test
  void deleteBehindAGapKeepsSupersedingTheOldValueAlthoughItWasCollected() throws IOException {
    get(replica.assign(Writes.put(KEY, "deleted")).stored());
    Siblings old = replica.fetch(KEY);
    loseAnEvent(
        () -> {},
        () -> {
          get(replica.assign(Writes.delete(KEY)).stored());
          apply(1, awaitDead());
          get(replica.store(KEY, Writes.set(PEER, 20, "new")));
        });
    assertThat(replica.replica().status().collections()).isOne();
    requireRefused(storeSets(ELSEWHERE, new KeySiblings(KEY, old)), Reason.OTHER_COLLECTIONS);
    assertThat(Writes.values(replica.fetch(KEY))).contains("new").doesNotContain("deleted");
  }

  /**
   * Corrupts a journal event that has not been flushed to the table, and restarts the replica,
   * which then finds itself damaged.
   */
  private void loseAnEvent() throws IOException {
    loseAnEvent(() -> {}, () -> {});
  }

  private void loseAnEvent(Runnable inGap, Runnable behindGap) throws IOException {
    Path flushed = Files.move(system.store().checkpoint(), dir.resolve("flushed"));
    inGap.run();
    get(replica.store(Key.of("bucket", "lost"), Writes.set(PEER, 9, "lost event")));
    get(replica.store(Key.of("bucket", "next"), Writes.set(PEER, 9, "next event")));
    behindGap.run();
    system.close();
    TestSystem.loseUnflushedRows(dir);
    Files.move(flushed, dir.resolve("state"));
    corruptEventsWith("lost event");
    system = TestSystem.real(dir);
    replica = ReplicaUnderTest.starting(system);
    replica.awaitReady();
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
    requireRefused(
        get(replica.ask(new EventualMessage.Fetch(6, Key.of("bucket", "lost"), true))),
        Reason.DAMAGED);
    EventualMessage.DataReply next =
        (EventualMessage.DataReply)
            get(replica.ask(new EventualMessage.Fetch(7, Key.of("bucket", "next"), true)));
    assertThat(Writes.values(next.siblings())).containsExactly("next event");
    assertThat(next.caughtUp()).isFalse();
  }

  private static ReplicaStatus statusWithCollections(long collections) {
    return new ReplicaStatus(77, 9, collections, true, 1, AcceptorState.NONE);
  }

  @Test
  void outdatedTableSurvivesARestartAndSuppliesOnlyTheKeysWithoutAQuorum() {
    get(replica.store(KEY, Writes.set(PEER, 1, "deleted since")));
    get(replica.store(OTHER, Writes.set(PEER, 1, "replaced since")));
    storeAll(
        IntStream.rangeClosed(1, 1100)
            .mapToObj(i -> new KeySiblings(Key.of("bucket", "key-" + i), Writes.set(PEER, i, "v")))
            .toList());
    long incarnation = replica.replica().status().incarnation();
    get(replica.ask(new RangeMessage.Compare(1, RANGE, statusWithCollections(2), 0)));
    awaitOtherIncarnation(incarnation);
    reopen();
    replica = ReplicaUnderTest.lost(system);
    Siblings old = Writes.set(PEER, 1, "replaced since");
    Siblings deleted =
        old.write(old.context(), Version.tombstone(new Dot(PEER, 2), 2 << 16, false));
    get(replica.store(OTHER, deleted));
    assertThat(replica.replica().statistics().keys()).isLessThan(2);
    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, KEY, true))), Reason.DAMAGED);

    mergeOutdated(Holes.ALL.without(Holes.Span.of(RowNames.of(KEY))));

    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
    assertThat(replica.fetch(OTHER)).isEqualTo(deleted);
    for (int i = 1; i <= 1100; i++) {
      assertThat(Writes.values(replica.fetch(Key.of("bucket", "key-" + i)))).containsExactly("v");
    }
  }

  @Test
  void destroyedKeyIsRestoredByItsOwnVersionButNotByAnOlderOne() {
    get(replica.assign(Writes.put(KEY, "old")).stored());
    Siblings old = replica.fetch(KEY);
    get(replica.assign(Writes.put(KEY, "new")).stored());
    Siblings newest = replica.fetch(KEY);
    destroy(new Holes.Span(RowNames.FIRST_KEY, Holes.END));
    get(replica.store(KEY, old));
    gathered();
    assertThat(full().caughtUp()).isFalse();
    assertThat(replica.statistics.unreadable(RANGE)).containsExactly("bucket/key");
    get(replica.store(KEY, newest));
    gathered();
    replica.awaitCaughtUp();
    restart();
    assertThat(replica.statistics.repairing()).isEmpty();
  }

  @Test
  void destroyedKeyThatDoesNotReturnUnchangedNeedsAQuorumThatHasItIntact() {
    get(replica.assign(Writes.put(KEY, "old")).stored());
    Siblings old = replica.fetch(KEY);
    get(replica.assign(Writes.put(KEY, "new")).stored());
    byte[] index = RowNames.leafIndexRow();
    StoreDamage.destroy(system.store(), TABLE, new Holes.Span(index, RowNames.endOf(index)));
    destroy(Holes.Span.of(RowNames.of(KEY)));

    get(replica.store(KEY, old));
    gathered();
    assertThat(replica.statistics.unreadable(RANGE)).containsExactly("bucket/key");
    assertThat(full().caughtUp()).isFalse();
    replica.actor.tell(
        new RecoveryProtocol.Gathered(
            replica.replica().incarnation(), Holes.ALL.without(Holes.Span.of(RowNames.of(KEY)))));
    replica.awaitCaughtUp();
  }

  @Test
  void damageDoesNotHideThatAReplicaRunsOnAnOlderDisk() {
    Siblings value = Writes.set(PEER, 1, "value");
    get(replica.store(KEY, value));
    long incarnation = replica.replica().incarnation();
    StoreDamage.destroy(system.store(), TABLE, Holes.Span.of(RowNames.of(KEY)));
    replica.actor.tell(ReplicaGuardian.CheckHoles.INSTANCE);
    awaitDamageNoticed(incarnation);
    restartUnverified();

    replica.applyVerdict(RecoveryProtocol.Verdict.DENIED);
    get(replica.store(KEY, value));
    gathered();
    assertThat(replica.replica().status().unreliableRows()).isEqualTo(Holes.ALL);
  }

  @Test
  void replicaThatLostItsVotesNeedsAQuorumOfCaughtUpOwners() {
    garble(RowNames.ACCEPTOR);
    gathered();
    get(replica.store(KEY, Writes.set(PEER, 1, "durable after any verdict")));
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
  }

  @Test
  void damageDuringARepairAddsOnlyItsOwnKeysToTheLostOnes() {
    Siblings before = Writes.set(PEER, 1, "before");
    Siblings during = Writes.set(PEER, 2, "during");
    get(replica.store(KEY, before));
    destroy(Holes.Span.of(RowNames.of(KEY)));
    get(replica.store(OTHER, during));
    destroy(Holes.Span.of(RowNames.of(OTHER)));
    gathered();
    assertThat(replica.statistics.unreadable(RANGE)).containsExactly("bucket/key", "bucket/other");
    get(replica.store(KEY, before));
    get(replica.store(OTHER, during));
    gathered();
    replica.awaitCaughtUp();
  }

  @Test
  void replicaThatLosesItsVotesDuringARepairNeedsAQuorumOfCaughtUpOwners() {
    destroy(Holes.Span.of(RowNames.of(KEY)));
    garble(RowNames.ACCEPTOR);
    gathered();
    get(replica.store(KEY, Writes.set(PEER, 1, "durable after any verdict")));
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
  }

  @Test
  void anyNumberOfDestroyedKeysIsRestoredWithoutACaughtUpOwner() {
    List<KeySiblings> sets =
        IntStream.rangeClosed(1, Holes.MAX_SPANS + 1)
            .mapToObj(i -> new KeySiblings(Key.of("bucket", "key-" + i), Writes.set(PEER, i, "v")))
            .toList();
    storeAll(sets);
    destroy(new Holes.Span(RowNames.FIRST_KEY, Holes.END));
    gathered();
    for (KeySiblings set : sets) {
      requireRefused(
          get(replica.ask(new EventualMessage.Fetch(6, set.key(), true))), Reason.DAMAGED);
    }
    storeAll(sets.subList(1, sets.size()));
    gathered();
    assertThat(replica.statistics.unreadable(RANGE))
        .containsExactly("unknown keys of eventual buckets");
    storeAll(sets.subList(0, 1));
    gathered();
    replica.awaitCaughtUp();
  }

  private void storeAll(List<KeySiblings> sets) {
    for (int at = 0; at < sets.size(); at += 32) {
      List<KeySiblings> page = sets.subList(at, Math.min(at + 32, sets.size()));
      assertThat(storeSets(ELSEWHERE, page.toArray(KeySiblings[]::new)))
          .isInstanceOf(EventualMessage.Stored.class);
    }
  }

  @Test
  void soleOwnerFailsOnlyTheDestroyedKeyUntilItsLossIsAcceptedEvenAfterARestart() {
    get(replica.store(KEY, Writes.set(PEER, 1, "lost")));
    destroy(new Holes.Span(RowNames.FIRST_KEY, Holes.END));
    reopen();
    ReplicaSet alone = new ReplicaSet(RANGE, 2, List.of(ReplicaUnderTest.SELF));
    replica = ReplicaUnderTest.withReplicaSet(system, "directory-1", alone);
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, KEY, true))), Reason.DAMAGED);
    assertThat(get(replica.ask(new EventualMessage.Fetch(6, OTHER, true))))
        .isEqualTo(new EventualMessage.DataReply(6, Siblings.EMPTY, true));
    assertThat(replica.statistics.repairing())
        .as("ranges that block backups")
        .containsExactly(RANGE);
    replica.applyVerdict(RecoveryProtocol.Verdict.LOSS_ACCEPTED);
    replica.awaitCaughtUp();
    await().until(() -> replica.statistics.repairing().isEmpty());
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void replicaThatCannotNameItsLostKeysCatchesUpFromAQuorumOfCaughtUpOwners() {
    get(replica.store(KEY, Writes.set(PEER, 1, "lost")));
    destroyIndexesAndKeys();
    gathered();
    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, KEY, true))), Reason.DAMAGED);
    assertThat(replica.statistics.unreadable(RANGE))
        .containsExactly("unknown keys of eventual buckets");
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
    replica.awaitCaughtUp();
  }

  @Test
  void damagedTableKeepsItsVotesAndLastCollection() {
    get(replica.assign(Writes.delete(KEY)).stored());
    apply(1, awaitDead());
    get(
        replica.ask(
            new OwnerMessage.Prepare(1, RANGE, 1, new ProposalNumber(7, ReplicaUnderTest.PEER))));
    AcceptorState votes = replica.replica().status().acceptorState();
    destroy(Holes.Span.of(RowNames.of(OTHER)));
    assertThat(replica.replica().status().acceptorState())
        .isEqualTo(votes)
        .isNotEqualTo(AcceptorState.NONE);
    assertThat(
            ((RangeMessage.LastCollection)
                    get(replica.ask(new RangeMessage.FetchCollection(1, RANGE, 1))))
                .keys())
        .hasSize(1);
  }

  @Test
  void collectionOfADeleteInAGapCostsNoOtherKey() throws IOException {
    Key key = Key.of("bucket", "lost event"); // All events that name this key are destroyed.
    get(replica.assign(Writes.put(key, "deleted")).stored());
    List<DeadKey> dead = new ArrayList<>();
    loseAnEvent(
        () -> get(replica.assign(Writes.delete(key)).stored()), () -> dead.addAll(awaitDead()));
    assertThat(Writes.values(replica.fetch(key))).containsExactly("deleted");

    assertThat(apply(1, dead)).isInstanceOf(EventualMessage.Stored.class);
    assertThat(system.store().get(TABLE, RowNames.of(key))).isNull();
    assertThat(Writes.values(replica.fetch(Key.of("bucket", "next"))))
        .containsExactly("next event");
  }

  @Test
  void keysThatAreLostWithTheirIndexReturnWithoutAQuorumWhileClientsWrite() {
    get(replica.assign(Writes.put(KEY, "old")).stored());
    Siblings old = replica.fetch(KEY);
    get(replica.assign(Writes.put(KEY, "new")).stored());
    get(replica.assign(Writes.put(OTHER, "other")).stored());
    Siblings newest = replica.fetch(KEY);
    Siblings other = replica.fetch(OTHER);
    destroyIndexesAndKeys();
    get(replica.store(OTHER, other));
    destroyIndexesAndKeys();

    get(replica.assign(Writes.put(Key.of("bucket", "created"), "meanwhile")).stored());
    get(replica.store(OTHER, other));
    get(replica.assign(Writes.put(OTHER, "overwritten meanwhile")).stored());
    get(replica.store(KEY, old));
    restart();
    gathered();
    assertThat(full().caughtUp()).isFalse();
    get(replica.store(KEY, newest));
    gathered();
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CAUGHT_UP);
  }

  @Test
  void repairDerivesTheSameIndexesAlthoughItIsInterrupted() {
    storeAll(
        IntStream.rangeClosed(1, 1100)
            .mapToObj(i -> new KeySiblings(Key.of("bucket", "key-" + i), Writes.set(PEER, i, "v")))
            .toList());
    get(replica.store(Key.of("bucket", "key-1"), Writes.set(PEER + 1, 1, "sibling")));
    get(replica.assign(Writes.delete(KEY)).stored());
    List<String> rows = rowsOutsideOfTheHead();
    RangeStatistics size = replica.replica().statistics();
    replica.rows.repairsUntilFailure.set(3);
    destroy(new Holes.Span(RowNames.leaves(), RowNames.endOf(RowNames.leaves())));

    assertThat(replica.rows.repairsUntilFailure).hasNegativeValue();
    assertThat(rowsOutsideOfTheHead()).isEqualTo(rows);
    assertThat(replica.replica().statistics()).isEqualTo(size);
    gathered();
    replica.awaitCaughtUp();
  }

  private List<String> rowsOutsideOfTheHead() {
    List<String> rows = new ArrayList<>();
    try (RowScan scan = system.store().scan(TABLE, new byte[0], null)) {
      while (scan.next()) {
        if (!TableMark.isHeadRow(scan.row())) {
          rows.add(Arrays.toString(scan.row()) + Arrays.toString(scan.value()));
        }
      }
    }
    return rows;
  }

  @Test
  void malformedRowLosesOnlyItsOwnKey() {
    get(replica.store(KEY, Writes.set(PEER, 1, "lost")));
    get(replica.store(OTHER, Writes.set(PEER, 1, "whole")));
    garble(RowNames.of(KEY));
    assertThat(replica.statistics.unreadable(RANGE)).containsExactly("bucket/key");
    assertThat(Writes.values(replica.fetch(OTHER))).containsExactly("whole");
  }

  @Test
  void journalRestoresADestroyedKeyThatItHasOverwritten() throws IOException {
    get(replica.assign(Writes.put(KEY, "flushed")).stored());
    destroyKeyBeforeReplayOf(() -> get(replica.assign(Writes.put(KEY, "journalled")).stored()));
    assertThat(full().caughtUp()).isTrue();
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly("journalled");
  }

  @Test
  void replayedCollectionOfAnEarlierDeleteDoesNotHideTheLossOfAKey() throws IOException {
    get(replica.assign(Writes.delete(KEY)).stored());
    List<DeadKey> dead = awaitDead();
    get(replica.assign(Writes.put(KEY, "written again")).stored());
    destroyKeyBeforeReplayOf(() -> apply(1, dead));

    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, KEY, true))), Reason.DAMAGED);
  }

  private void destroyKeyBeforeReplayOf(Runnable writes) throws IOException {
    Path flushed = Files.move(system.store().checkpoint(), dir.resolve("flushed"));
    writes.run();
    system.close();
    TestSystem.loseUnflushedRows(dir);
    Files.move(flushed, dir.resolve("state"));
    system = TestSystem.real(dir);
    StoreDamage.destroy(system.store(), TABLE, Holes.Span.of(RowNames.of(KEY)));
    replica = ReplicaUnderTest.lost(system);
    replica.applyVerdict(RecoveryProtocol.Verdict.CONFIRMED);
    gathered();
  }

  @Test
  void keyThatStaysReadableUntilItsCorruptFileIsDeletedCountsAsLost() {
    get(replica.store(KEY, Writes.set(PEER, 1, "cached")));
    long incarnation = replica.replica().incarnation();
    StoreDamage.beginIsolation(system.store(), TABLE, Holes.Span.of(RowNames.of(KEY)));
    replica.actor.tell(ReplicaGuardian.CheckHoles.INSTANCE);
    await().until(() -> replica.rows.hasMetIsolation || system.store().holes().isEmpty());

    system
        .store()
        .fill(
            TABLE, Holes.Span.of(RowNames.of(OTHER)), List.of(RowChange.delete(RowNames.of(KEY))));
    system.store().isolateDamage();
    awaitRepair(incarnation);

    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, KEY, true))), Reason.DAMAGED);
  }

  @Test
  void soleOwnerFinishesTheCopyThatThePreviousReleaseBegan() {
    Key destroyed = Key.of("bucket", "destroyed");
    get(replica.store(OTHER, Writes.set(PEER, 1, "not copied yet")));
    Siblings old = Writes.set(PEER, 2, "deleted during the copy");
    get(replica.store(KEY, old));
    reopen();
    StoreDamage.destroy(system.store(), TABLE, Holes.Span.of(RowNames.of(destroyed)));
    Siblings deleted =
        old.write(old.context(), Version.tombstone(new Dot(PEER, 3), 3 << 16, false));
    RowChange row = RowChange.put(RowNames.of(KEY), new StoredSiblings(deleted, 1).encode());
    system.store().apply(TABLE.next(), 0, List.of(row), system.store().marks().get(TABLE).note());

    ReplicaSet alone = new ReplicaSet(RANGE, 1, List.of(ReplicaUnderTest.SELF));
    replica = ReplicaUnderTest.withReplicaSet(system, "directory-1", alone);
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);

    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, OTHER, true))), Reason.DAMAGED);
    mergeOutdated(Holes.ALL);
    assertThat(Writes.values(replica.fetch(OTHER))).containsExactly("not copied yet");
    assertThat(replica.fetch(KEY)).isEqualTo(deleted);
    requireRefused(get(replica.ask(new EventualMessage.Fetch(6, destroyed, true))), Reason.DAMAGED);
    replica.applyVerdict(RecoveryProtocol.Verdict.LOSS_ACCEPTED);
    replica.awaitCaughtUp();
  }

  @Test
  void tableThatLostItsHeadKeepsItsKeysButIsReliableForNone() {
    get(replica.assign(Writes.put(KEY, "deleted")).stored());
    get(replica.assign(Writes.delete(KEY)).stored());
    apply(1, awaitDead());
    get(replica.assign(Writes.put(OTHER, "old")).stored());
    get(replica.assign(Writes.put(OTHER, "new")).stored());
    List<String> rows = rowsOutsideOfTheHead();
    system.close();
    StoreDamage.destroyMark(dir.resolve("state"), TABLE);
    system = TestSystem.real(dir);
    replica = ReplicaUnderTest.lost(system);
    gathered();

    assertThat(replica.replica().status().unreliableRows()).isEqualTo(Holes.ALL);
    assertThat(replica.replica().status().collections()).isOne();
    assertThat(rowsOutsideOfTheHead()).isEqualTo(rows);
  }

  private void destroyIndexesAndKeys() {
    byte[] index = RowNames.leafIndexRow(0, new byte[0]);
    StoreDamage.destroy(system.store(), TABLE, new Holes.Span(index, RowNames.ACCEPTOR));
    destroy(new Holes.Span(RowNames.FIRST_KEY, Holes.END));
  }

  private void destroy(Holes.Span span) {
    long incarnation = replica.replica().incarnation();
    StoreDamage.destroy(system.store(), replica.replica().table(), span);
    replica.actor.tell(ReplicaGuardian.CheckHoles.INSTANCE);
    awaitRepair(incarnation);
  }

  /** Waits until the replica has noticed its damage, and confirms that it has lost nothing else. */
  private void awaitRepair(long incarnation) {
    awaitDamageNoticed(incarnation);
    replica.applyVerdict(RecoveryProtocol.Verdict.CONFIRMED);
  }

  private void awaitDamageNoticed(long incarnation) {
    await()
        .until(() ->
            replica
                .statistics
                .of(RANGE)
                .filter(now ->
                    now.incarnation() != incarnation
                        || now.recovery() == RecoveryState.UNVERIFIED
                            && replica.statistics.repairing().contains(RANGE))
                .isPresent());
  }

  /** Reports exchanges with owners that have nothing intact. */
  private void gathered() {
    replica.actor.tell(new RecoveryProtocol.Gathered(replica.replica().incarnation(), Holes.ALL));
    storeSets(statusWithCollections(replica.replica().status().collections()));
  }

  /** Makes a row malformed, and lets the replica notice that its table is damaged. */
  private void garble(byte[] row) {
    system
        .store()
        .fill(TABLE, Holes.Span.of(row), List.of(RowChange.put(row, new byte[] {9, 9, 9})));
    destroy(Holes.Span.of(RowNames.CONFLICTS));
  }

  private void mergeOutdated(Holes rows) {
    assertThat(replica.replica().status().hasOutdatedTable()).isTrue();
    await()
        .until(() -> {
          replica.actor.tell(
              new RecoveryProtocol.MergeOutdated(replica.replica().incarnation(), rows));
          return !replica.replica().status().hasOutdatedTable();
        });
    await().until(() -> replica.discarded.equals(List.of(TABLE)));
  }

  private List<DeadKey> dead() {
    CompletableFuture<List<DeadKey>> found = new CompletableFuture<>();
    replica.actor.tell(
        new TombstoneProtocol.FindDeadKeys(
            RANGE, null, 100, DirectRef.of(dead -> found.complete(dead.keys()))));
    return get(found);
  }

  /** Waits until the replica offers keys for tombstone garbage collection, and returns them. */
  private List<DeadKey> awaitDead() {
    return await().until(this::dead, dead -> !dead.isEmpty());
  }

  private RangeMessage.Approved approve(long number, List<DeadKey> keys) {
    return (RangeMessage.Approved)
        get(replica.ask(new RangeMessage.ApproveCollection(9, RANGE, number, 5, keys)));
  }

  private PeerMessage.PeerResponse apply(long number, List<DeadKey> keys) {
    return get(replica.ask(new RangeMessage.ApplyCollection(10, RANGE, number, 5, keys)));
  }
}
