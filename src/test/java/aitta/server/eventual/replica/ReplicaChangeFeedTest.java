package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.feed.FeedPosition;
import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.ring.AcceptorState;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.ChangeEntries;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.StoreDamage;
import aitta.server.persistence.state.table.Holes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the change feed that a single replica serves, including cursors across restarts and owners.
 */
class ReplicaChangeFeedTest extends ReplicaFixture {
  private static final int RANGE = TABLE.range();
  private static final Key RYE = Key.of("barn", "rye");
  private static final Key OATS = Key.of("barn", "oats");
  private static final ReplicaStatus ELSEWHERE =
      new ReplicaStatus(77, 9, 0, true, 1, AcceptorState.NONE);
  // The id that identifies the other replica in change feed positions.
  private static final long START = -9;

  @AfterEach
  void indexAgreesWithTheKeys() {
    assertThat(ChangeEntries.wrong(system.store(), replica.replica().table())).isEmpty();
  }

  private PeerMessage.PeerResponse ask(FeedPosition after, String prefix, int max) {
    return get(
        replica.ask(
            new RangeMessage.FetchChanges(
                1,
                RANGE,
                1,
                false,
                "barn",
                prefix.getBytes(StandardCharsets.UTF_8),
                after,
                max,
                false,
                false)));
  }

  private RangeMessage.Changes changes(FeedPosition after) {
    return (RangeMessage.Changes) ask(after, "", 100);
  }

  private static List<String> names(RangeMessage.Changes changes) {
    List<String> names = new ArrayList<>();
    for (RangeMessage.Changed one : changes.changes()) {
      names.add(one.key().encodedName() + (one.isDeleted() ? " deleted" : ""));
    }
    return names;
  }

  private void put(Key key, String value) {
    get(replica.assign(Writes.put(key, value)).stored());
  }

  private void delete(Key key) {
    get(replica.assign(Writes.delete(key)).stored());
  }

  /** Simulates anti-entropy with a peer that has identical data and is at change {@code number}. */
  private void compare(long number) {
    long collections = replica.replica().status().collections();
    ReplicaStatus peer = new ReplicaStatus(77, 9, collections, true, 1, AcceptorState.NONE);
    RangeMessage.Compared here =
        (RangeMessage.Compared) get(replica.ask(new RangeMessage.Compare(1, RANGE, peer, 0)));
    long root = MerkleTree.rootOf(here.branches());
    FeedPosition at = new FeedPosition(START, number);
    get(replica.ask(new RangeMessage.Compare(1, RANGE, peer, root, at, FeedPosition.BEGINNING)));
  }

  @Test
  void newReplicaServesChangesImmediately() {
    FeedPosition now = changes(FeedPosition.NOW).at();
    put(RYE, "1");
    put(OATS, "1");
    put(Key.of("other", "rye"), "1");
    put(RYE, "2");
    delete(OATS);
    assertThat(names(changes(FeedPosition.BEGINNING))).containsExactly("rye", "oats deleted");
    assertThat(names(changes(now))).containsExactly("rye", "oats deleted");
    assertThat(names((RangeMessage.Changes) ask(now, "oa", 9))).containsExactly("oats deleted");
  }

  @Test
  void paginationReturnsEachKeyOnceWhenAWriteBatchSpansSeveralPages() {
    List<RangeMessage.KeySiblings> keys = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      keys.add(
          new RangeMessage.KeySiblings(Key.of("barn", "k" + i), Writes.set(1L << 20, i + 1, "v")));
    }
    get(replica.ask(new RangeMessage.StoreSiblings(1, RANGE, ELSEWHERE, keys)));

    List<String> all = new ArrayList<>();
    FeedPosition cursor = FeedPosition.BEGINNING;
    RangeMessage.Changes page;
    do {
      page = (RangeMessage.Changes) ask(cursor, "", 3);
      all.addAll(names(page));
      cursor = page.at();
    } while (page.more());
    assertThat(all).hasSize(20).doesNotHaveDuplicates();
  }

  @Test
  void cursorResumesAfterRestartOnceAntiEntropyHasRun() {
    put(RYE, "1");
    FeedPosition cursor = changes(FeedPosition.BEGINNING).at();
    restart();
    assertThat(ask(cursor, "", 9))
        .isInstanceOfSatisfying(
            PeerMessage.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(Reason.NOT_CAUGHT_UP));
    assertThat(replica.compared).contains(RANGE);
    compare(40);
    assertThat(names(changes(cursor))).isEmpty();
    put(OATS, "1");
    assertThat(names(changes(cursor))).containsExactly("oats");
  }

  @Test
  void cursorFromAnotherReplicaResumesWhereBothReplicasWereLastInSync() {
    put(RYE, "1");
    compare(40);
    put(OATS, "1");
    assertThat(names(changes(new FeedPosition(START, 39)))).containsExactly("rye", "oats");
    assertThat(names(changes(new FeedPosition(START, 40)))).containsExactly("oats");
    assertThat(names(changes(new FeedPosition(START - 1, 99)))).containsExactly("rye", "oats");
  }

  /**
   * The two rejected cursors simulate cursors that the node issued after the snapshot was taken and
   * before the snapshot was restored.
   */
  @Test
  void cursorNewerThanRestoredSnapshotIsRejected() {
    put(RYE, "1");
    FeedPosition snapshot = changes(FeedPosition.BEGINNING).at();
    FeedPosition later =
        new FeedPosition(snapshot.start(), snapshot.number() + FeedPosition.firstNumberAfter(9));
    FeedPosition afterARestart =
        new FeedPosition(FeedPosition.startOf(ReplicaUnderTest.SELF, 1), snapshot.number());
    restart();
    requireRefused(ask(later, "", 9), Reason.ROLLED_BACK);
    requireRefused(ask(afterARestart, "", 9), Reason.ROLLED_BACK);
    compare(40);
    for (int i = 0; i < 20; i++) {
      put(OATS, "new history " + i);
    }
    requireRefused(ask(later, "", 9), Reason.ROLLED_BACK);
    assertThat(names(changes(snapshot))).containsExactly("oats");
  }

  @Test
  void replicaThatLostItsDiskRefusesCursorsAsNotCaughtUpRatherThanRolledBack() {
    put(RYE, "1");
    FeedPosition cursor = changes(FeedPosition.BEGINNING).at();
    loseDisk();
    requireRefused(ask(cursor, "", 9), Reason.NOT_CAUGHT_UP);
  }

  @Test
  void replicaRestoredFromACopyRejectsOldCursorsFromOtherReplicas() {
    put(RYE, "1");
    compare(40);
    put(OATS, "1");
    reopen();
    ReplicaSet owners =
        new ReplicaSet(RANGE, 1, List.of(ReplicaUnderTest.SELF, ReplicaUnderTest.PEER));
    replica = ReplicaUnderTest.withReplicaSet(system, ReplicaUnderTest.COPIED_DIRECTORY, owners);
    replica.applyVerdict(RecoveryProtocol.Verdict.CONFIRMED);
    replica.awaitCaughtUp();
    put(RYE, "2");
    compare(100);
    requireRefused(ask(new FeedPosition(START, 50), "", 9), Reason.FORGOTTEN);
    assertThat(names(changes(new FeedPosition(START, 100)))).isEmpty();
  }

  @Test
  void cursorExpiresIfAnUnreadDeleteWasGarbageCollected() {
    put(RYE, "1");
    FeedPosition before = changes(FeedPosition.BEGINNING).at();
    delete(RYE);
    FeedPosition after = changes(before).at();
    List<DeadKey> dead = List.of(new DeadKey(RYE, replica.fetch(RYE).digest()));
    get(replica.ask(new RangeMessage.ApplyCollection(1, RANGE, 1, 5, dead)));
    assertThat(replica.fetch(RYE)).isEqualTo(Siblings.EMPTY);
    assertThat(ask(before, "", 9))
        .isInstanceOfSatisfying(
            PeerMessage.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(Reason.FORGOTTEN));
    assertThat(names(changes(after))).isEmpty();
    assertThat(names(changes(FeedPosition.BEGINNING))).isEmpty();
  }

  @Test
  void expiredCursorStaysExpiredAfterADamagedTableIsRepaired() {
    put(RYE, "1");
    FeedPosition before = changes(FeedPosition.BEGINNING).at();
    delete(RYE);
    List<DeadKey> dead = List.of(new DeadKey(RYE, replica.fetch(RYE).digest()));
    get(replica.ask(new RangeMessage.ApplyCollection(1, RANGE, 1, 5, dead)));
    StoreDamage.destroy(system.store(), TABLE, Holes.Span.of(RowNames.of(OATS)));
    replica.actor.tell(ReplicaGuardian.CheckHoles.INSTANCE);
    await()
        .until(
            () -> replica.statistics.of(RANGE).filter(one -> !one.status().caughtUp()).isPresent());
    replica.applyVerdict(RecoveryProtocol.Verdict.CONFIRMED);
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
    replica.awaitCaughtUp();
    compare(40);
    requireRefused(ask(before, "", 9), Reason.FORGOTTEN);
    assertThat(names(changes(changes(FeedPosition.BEGINNING).at()))).isEmpty();
  }

  @Test
  void cursorMissesNoChangeEachTimeTheTableLosesItsHead() throws IOException {
    put(RYE, "1");
    for (String name : List.of("oats", "barley")) {
      FeedPosition cursor = changes(FeedPosition.BEGINNING).at();
      put(Key.of("barn", name), "only in the table");
      put(RYE, name);
      system.close();
      corruptEventsWith("only in the table");
      StoreDamage.destroyMark(dir.resolve("state"), TABLE);
      system = openSystem();
      replica = ReplicaUnderTest.lost(system);
      replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
      replica.awaitCaughtUp();
      compare(40);

      assertThat(names(changes(cursor))).contains(name, "rye");
    }
  }

  @Test
  void cursorExpiresIfGarbageCollectionRemovesAKeyThatTheReplicaNeverReceived() {
    put(OATS, "1");
    FeedPosition cursor = changes(FeedPosition.BEGINNING).at();
    Digest gone = Writes.set(1L << 20, 1, "v").digest();
    List<DeadKey> dead = List.of(new DeadKey(RYE, gone));
    get(replica.ask(new RangeMessage.ApplyCollection(1, RANGE, 1, 5, dead)));
    assertThat(ask(cursor, "", 9)).isInstanceOf(PeerMessage.Refused.class);
    assertThat(names(changes(changes(FeedPosition.BEGINNING).at()))).isEmpty();
  }

  /**
   * A write already reads the key's row, which includes the key's entry number in the change index.
   */
  @Test
  void updatingChangeIndexNeedsNoExtraRead() {
    put(RYE, "1");
    put(OATS, "1");
    restart();
    readsOf(OATS, 1); // Warm up the cached bucket size, so that its read is not counted below.
    int cold = readsOf(RYE, 1);
    assertThat(cold - readsOf(RYE, 2)).isEqualTo(1);
  }

  private int readsOf(Key key, long write) {
    int before = replica.rows.read();
    get(replica.store(key, Writes.set(1L << 20, write, "v")));
    return replica.rows.read() - before;
  }
}
