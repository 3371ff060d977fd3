package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.ring.AcceptorState;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.StoredSiblings;
import aitta.server.persistence.state.table.RowChange;
import aitta.testing.DirectRef;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a replica gets rid of deleted and expired values. */
class FreeingSpaceTest extends ReplicaFixture {
  private static final long PEER = 1L << 20;
  private static final int RANGE = TABLE.range();
  private static final Key KEY = Key.of("bucket", "key");
  private static final ReplicaStatus ELSEWHERE =
      new ReplicaStatus(77, 9, 0, true, 1, AcceptorState.NONE);

  private static Siblings expiring(long writer, long atMillis) {
    return Siblings.of(
        new Version(new Dot(writer, 1), 1, false, false, atMillis, "text/plain", "", new byte[10]));
  }

  private static Siblings deleted(Siblings before, Context seen) {
    return before.write(seen, Version.tombstone(new Dot(PEER + 9, 1), 9L << 16, false));
  }

  private PeerMessage.PeerResponse repair(List<KeySiblings> keys) {
    return get(replica.ask(new RangeMessage.StoreSiblings(1, RANGE, ELSEWHERE, keys)));
  }

  /** Returns the comparison of the Merkle tree, after all earlier changes are committed. */
  private RangeMessage.Compared compare() {
    return (RangeMessage.Compared)
        get(replica.ask(new RangeMessage.Compare(2, RANGE, ELSEWHERE, 1)));
  }

  /** Returns the number of pages. */
  private int discardExpired(long millis) {
    int pages = 0;
    for (boolean hasMore = true; hasMore; pages++) {
      CompletableFuture<TombstoneProtocol.ExpiredDiscarded> done = new CompletableFuture<>();
      replica.actor.tell(
          new TombstoneProtocol.DiscardExpired(RANGE, millis, DirectRef.of(done::complete)));
      hasMore = get(done).hasMore();
    }
    compare();
    return pages;
  }

  private List<DeadKey> deadKeys() {
    CompletableFuture<TombstoneProtocol.DeadKeys> found = new CompletableFuture<>();
    replica.actor.tell(
        new TombstoneProtocol.FindDeadKeys(RANGE, null, 100, DirectRef.of(found::complete)));
    return get(found).keys();
  }

  private long changeNumber() {
    return StoredSiblings.decode(system.store().get(TABLE, RowNames.of(KEY))).change();
  }

  @Test
  void discardingAnExpiredValueChangesNeitherTheMerkleTreeNorTheChangeFeed() {
    Siblings value = expiring(PEER, 5000);
    get(replica.store(KEY, value));
    long[] tree = compare().branches();
    long change = changeNumber();
    discardExpired(4999);
    assertThat(replica.fetch(KEY)).isEqualTo(value);

    discardExpired(5000);
    assertThat(replica.fetch(KEY).holdsValues()).isFalse();
    assertThat(replica.fetch(KEY).digest()).isEqualTo(value.digest());
    assertThat(replica.replica().statistics()).isEqualTo(RangeStatistics.NONE);
    assertThat(compare().branches()).isEqualTo(tree);
    assertThat(changeNumber()).isEqualTo(change);
  }

  @Test
  void discardedValueComesBackNeitherFromAnotherOwnerNorByARestart() {
    Siblings value = expiring(PEER, 5000);
    get(replica.store(KEY, value));
    discardExpired(5000);
    restart();
    get(replica.store(KEY, value.join(expiring(PEER + 1, 6000))));
    assertThat(replica.fetch(KEY).versions())
        .extracting(Version::deleted)
        .containsExactly(true, false);
  }

  @Test
  void mergeKeepsTheTombstoneOfAnExpiredValueInEitherOrder() {
    Siblings value = expiring(PEER, 5000).join(expiring(PEER + 1, 6000));
    Siblings discarded = value.withoutValuesExpiredBy(5000);
    assertThat(discarded.valueBytes()).isEqualTo(10);
    assertThat(value.join(discarded)).isEqualTo(discarded).isEqualTo(discarded.join(value));
  }

  @Test
  void eachSiblingIsDiscardedAtItsOwnExpiry() {
    discardExpired(0);
    Siblings value = expiring(PEER, 6000).join(expiring(PEER + 1, 0));
    get(replica.store(KEY, value));
    value = value.join(expiring(PEER + 2, 5000));
    get(replica.store(KEY, value));
    Key other = Key.of("bucket", "other");
    get(replica.store(other, expiring(PEER, 7000).join(expiring(PEER + 1, 9000))));
    long change = changeNumber();
    for (long millis : List.of(4999, 5000, 5999, 6000, 7000)) {
      discardExpired(millis);
      assertThat(replica.fetch(KEY)).isEqualTo(value.withoutValuesExpiredBy(millis));
    }
    assertThat(replica.fetch(other).valueBytes()).isEqualTo(10);
    assertThat(changeNumber()).isEqualTo(change);
  }

  /** Release 1.1.0 writes an empty index row, or leaves the time of earlier siblings in it. */
  @ParameterizedTest
  @ValueSource(strings = {"", "0000000000000001", "00000000ffffffff"})
  void siblingThatThePreviousReleaseStoredIsDiscardedToo(String listed) {
    Siblings value = expiring(PEER, 5000).join(expiring(PEER + 1, 0));
    get(replica.store(KEY, value));
    byte[] row = "\0sbucket\0key".getBytes(StandardCharsets.US_ASCII);
    assertThat(system.store().get(TABLE, row)).asHexString().isEqualTo("0000000000001388");
    system
        .store()
        .repair(
            TABLE,
            system.store().mark(TABLE).orElseThrow(),
            List.of(RowChange.put(row, HexFormat.of().parseHex(listed))));
    system.store().flush();
    restart();
    discardExpired(4999);
    assertThat(replica.fetch(KEY)).isEqualTo(value);
    discardExpired(5000);
    assertThat(replica.fetch(KEY)).isEqualTo(value.withoutValuesExpiredBy(5000));
  }

  @Test
  void manyExpiredSiblingsAreDiscardedInPages() {
    Siblings value = expiring(PEER, 5000).join(expiring(PEER + 1, 0));
    List<Key> keys = IntStream.range(0, 1100).mapToObj(i -> Key.of("bucket", "k" + i)).toList();
    repair(keys.stream().map(key -> new KeySiblings(key, value)).toList());
    assertThat(discardExpired(5000)).isEqualTo(3);
    assertThat(keys).allMatch(key -> replica.fetch(key).valueBytes() == 10);
  }

  @Test
  void valueThatArrivesAfterItsExpiryIsFoundToo() {
    discardExpired(9000);
    get(replica.store(KEY, expiring(PEER, 5000)));
    discardExpired(9000);
    assertThat(replica.fetch(KEY).holdsValues()).isFalse();
  }

  @Test
  void manyExpiredValuesAreDiscardedInPagesAfterARestart() {
    repair(
        IntStream.range(0, 1100)
            .mapToObj(i -> new KeySiblings(Key.of("bucket", "k" + i), expiring(PEER, 5000)))
            .toList());
    restart();
    assertThat(discardExpired(5000)).isEqualTo(3);
    assertThat(replica.replica().statistics()).isEqualTo(RangeStatistics.NONE);
    restart();
    assertThat(discardExpired(5000)).isEqualTo(1);
  }

  @Test
  void gracePeriodOfADiscardedValueBeginsAtItsExpiry() {
    long tomorrow = replica.clock.millis() + 86_400_000;
    Siblings later = expiring(PEER, tomorrow);
    Key old = Key.of("bucket", "old");
    get(replica.store(KEY, later));
    get(replica.store(old, expiring(PEER, 5000)));
    discardExpired(tomorrow);
    assertThat(deadKeys()).extracting(DeadKey::key).containsExactly(old);
    List<DeadKey> both = List.of(new DeadKey(KEY, later.digest()), deadKeys().get(0));
    RangeMessage.Approved approved =
        (RangeMessage.Approved)
            get(replica.ask(new RangeMessage.ApproveCollection(3, RANGE, 1, 5, both)));
    assertThat(approved.held()).containsExactly(1);
  }

  @Test
  void fullDiskAcceptsDeletesFromClientsCoordinatorsAndRepair() {
    Siblings one = Writes.set(PEER, 1, "one");
    Siblings two = one.join(Writes.set(PEER + 1, 1, "two"));
    List<Key> keys = List.of(KEY, Key.of("bucket", "second"), Key.of("bucket", "third"));
    keys.forEach(key -> get(replica.store(key, two)));
    replica.diskFull.set(true);

    assertThat(get(replica.assign(Writes.delete(KEY)).assigned()))
        .isInstanceOf(VersionRequester.Assigned.class);
    // This delete leaves a sibling.
    assertThat(get(replica.store(keys.get(1), deleted(two, one.context()))))
        .isInstanceOf(EventualMessage.Stored.class);
    assertThat(repair(List.of(new KeySiblings(keys.get(2), deleted(two, two.context())))))
        .isInstanceOf(EventualMessage.Stored.class);
    requireRefused(
        repair(List.of(new KeySiblings(Key.of("bucket", "new"), one))), PeerMessage.Reason.DISK);
    assertThat(replica.replica().statistics()).isEqualTo(new RangeStatistics(1, 3));
  }

  @Test
  void replicaThatKeptUpWithQuickRoundsIsNotRebuiltForAnOldStatus() {
    get(replica.store(KEY, Writes.set(PEER, 1, "kept")));
    get(replica.ask(new RangeMessage.ApplyCollection(4, RANGE, 1, 5, List.of())));
    long incarnation = replica.replica().incarnation();
    replica.actor.tell(new TombstoneProtocol.Rebuild(incarnation, 2));
    assertThat(compare().theirs().incarnation()).isEqualTo(incarnation);
    assertThat(compare().theirs().collections()).isEqualTo(1);
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly("kept");
  }

  private void applyRounds(int first, int last) {
    for (int number = first; number <= last; number++) {
      get(replica.ask(new RangeMessage.ApplyCollection(4, RANGE, number, 5, List.of())));
    }
  }

  private long fetchRound(long number) {
    return ((RangeMessage.LastCollection)
            get(replica.ask(new RangeMessage.FetchCollection(5, RANGE, number))))
        .number();
  }

  @Test
  void replicaIsNotRebuiltWhileAPeerKeepsTheRoundsThatItMissed() {
    get(replica.store(KEY, Writes.set(PEER, 1, "kept")));
    ReplicaStatus ahead =
        new ReplicaStatus(77, 9, 5, true, 1, AcceptorState.NONE, 1, List.of(), false);
    get(replica.ask(new RangeMessage.Compare(2, RANGE, ahead, 1)));
    applyRounds(1, 5);
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly("kept");
  }

  @Test
  void replicaIsNotRebuiltBecauseAPeerThatLostItsDiskLacksTheRounds() {
    get(replica.store(KEY, Writes.set(PEER, 1, "kept")));
    ReplicaStatus refilled = new ReplicaStatus(77, 9, 5, false, 1, AcceptorState.NONE);
    get(replica.ask(new RangeMessage.Compare(2, RANGE, refilled, 1)));
    applyRounds(1, 5);
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly("kept");
  }

  @Test
  void keptRoundsSurviveARestartAndAreDroppedOnceTheBackupHasThem() {
    applyRounds(1, 3);
    restart();
    applyRounds(4, 5);
    replica.backedUpRound = 0;
    discardExpired(0);
    assertThat(compare().theirs().keptFrom()).isEqualTo(1);
    assertThat(fetchRound(1)).isEqualTo(1);

    replica.backedUpRound = 3;
    discardExpired(0);
    assertThat(List.of(fetchRound(1), fetchRound(3), fetchRound(4))).containsExactly(5L, 5L, 4L);
    replica.backedUpRound = 5;
    discardExpired(0);
    assertThat(fetchRound(4)).isEqualTo(5);
    assertThat(compare().theirs().hasRoundsAfter(3)).isFalse();
  }
}
