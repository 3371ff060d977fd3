package aitta.server.eventual.replica.table;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.ring.AcceptorState;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.KeyHash;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.ReplicaFixture;
import aitta.server.eventual.replica.Writes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableMark;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a replica lists its keys for repair, and how it serves and stores pieces. */
class RangeTransferTest extends ReplicaFixture {
  private static final int RANGE = TABLE.range();
  private static final int LEAVES = MerkleTree.leavesFor(128);
  private static final long WRITER = 1L << 20;
  private static final ReplicaStatus SENDER =
      new ReplicaStatus(77, 9, 0, true, 1, AcceptorState.NONE);

  @Test
  void listingTheKeysOfLeavesReadsNoValues() {
    store(keys(5000, 1, "first"));
    List<KeySiblings> keys = keys(5000, 2, "overwritten");
    store(keys);
    int before = replica.rows.gets();
    assertThat(listAll()).isEqualTo(hashesOf(keys));
    assertThat(replica.rows.gets()).isEqualTo(before);
  }

  /** Release 1.0.0 writes index rows without a hash, and does not update the hashes it finds. */
  @ParameterizedTest
  @ValueSource(ints = {0, Long.BYTES})
  void listingIsRightIfAStoredHashIsMissingOrStale(int hashBytes) {
    List<KeySiblings> keys = keys(3000, 1, "value");
    store(keys);
    List<RowChange> rows = new ArrayList<>();
    for (KeyHash key : hashesOf(keys.subList(0, 500))) {
      byte[] row = RowNames.leafIndexRow(key.leaf(), RowNames.of(key.key()));
      rows.add(
          RowChange.put(
              row, "outdated".substring(0, hashBytes).getBytes(StandardCharsets.US_ASCII)));
    }
    TableMark mark = system.store().mark(TABLE).orElseThrow();
    system.store().apply(TABLE, mark.seqNr() + 1, rows, mark.note());
    assertThat(listAll()).isEqualTo(hashesOf(keys));
  }

  /** The tombstone of such a key is gone, so nothing would remove its value again. */
  @Test
  void siblingsThatWereFetchedBeforeARoundOfTombstoneGarbageCollectionAreNotStoredAfterIt() {
    List<KeySiblings> fetched = keys(1, 1, "deleted since");
    get(replica.ask(new RangeMessage.ApplyCollection(1, RANGE, 1, 5, List.of())));
    assertThat(get(replica.askLocally(new RangeMessage.StoreSiblings(2, RANGE, SENDER, fetched))))
        .isInstanceOfSatisfying(
            PeerMessage.Refused.class,
            refused ->
                assertThat(refused.reason()).isEqualTo(PeerMessage.Reason.OTHER_COLLECTIONS));
    assertThat(replica.fetch(fetched.get(0).key())).isEqualTo(Siblings.EMPTY);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5000, 1 << 30})
  void piecesHoldEveryKeyOnceAndInOrderWithinTheRequestedSize(int wantedBytes) {
    List<KeySiblings> keys = new ArrayList<>(keys(100, 1, "value"));
    keys.set(40, new KeySiblings(keys.get(40).key(), Writes.set(WRITER, 1, "v".repeat(20_000))));
    Version tombstone = Version.tombstone(new Dot(WRITER, 1), 1 << 16, false);
    keys.set(41, new KeySiblings(keys.get(41).key(), Siblings.of(tombstone)));
    store(keys);
    List<KeySiblings> all = new ArrayList<>();
    for (long nextBytes = 1; nextBytes > 0; ) {
      byte[] after = all.isEmpty() ? new byte[0] : RowNames.of(all.get(all.size() - 1).key());
      long maxBytes = Math.max(wantedBytes, nextBytes);
      RangeMessage.Piece piece =
          (RangeMessage.Piece)
              get(replica.ask(new RangeMessage.FetchPiece(1, RANGE, after, maxBytes)));
      assertThat(piece.bytes()).isLessThanOrEqualTo(maxBytes);
      assertThat(!piece.siblings().isEmpty() || piece.nextBytes() > maxBytes)
          .as("progress")
          .isTrue();
      all.addAll(piece.siblings());
      nextBytes = piece.nextBytes();
    }
    assertThat(all).isEqualTo(keys);
  }

  @Test
  void replicaThatLostItsDiskIsUnfilledUntilItStoresAPiece() {
    assertThat(replica.replica().isUnfilled()).isFalse();
    loseDisk();
    get(replica.store(Key.of("bucket", "new"), Writes.set(WRITER, 1, "written since")));
    assertThat(replica.replica().isUnfilled()).isTrue();
    store(keys(1, 1, "copied"));
    assertThat(replica.replica().isUnfilled()).isFalse();
  }

  @Test
  void readSeesAPieceThatIsTooLargeToBeCached() {
    List<KeySiblings> newer = keys(600, 2, "new");
    store(keys(600, 1, "cached"));
    get(replica.ask(new RangeMessage.StoreSiblings(1, RANGE, SENDER, newer)));
    assertThat(replica.fetch(newer.get(0).key())).isEqualTo(newer.get(0).siblings());
  }

  private List<KeyHash> listAll() {
    List<KeyHash> all = new ArrayList<>();
    RangeMessage.KeyList page;
    do {
      KeyHash last = all.isEmpty() ? null : all.get(all.size() - 1);
      int[] leaves = IntStream.range(last == null ? 0 : last.leaf(), LEAVES).toArray();
      byte[] after = last == null ? new byte[0] : RowNames.of(last.key());
      page =
          (RangeMessage.KeyList)
              get(replica.ask(new RangeMessage.ListKeys(1, RANGE, leaves, after)));
      all.addAll(page.keys());
    } while (page.more());
    return all;
  }

  private static List<KeyHash> hashesOf(List<KeySiblings> keys) {
    return keys.stream()
        .map(one ->
            new KeyHash(
                MerkleTree.leafOf(one.key().token(), 128, LEAVES),
                one.key(),
                KeyIndex.hash(RowNames.of(one.key()), one.siblings())))
        .sorted(Comparator.comparing(KeyHash::leaf).thenComparing(KeyHash::key))
        .toList();
  }

  private static List<KeySiblings> keys(int count, int counter, String value) {
    return IntStream.range(0, count)
        .mapToObj(i -> Key.of("bucket-" + i % 3, "key-" + i))
        .sorted()
        .map(key -> new KeySiblings(key, Writes.set(WRITER, counter, value)))
        .toList();
  }

  private void store(List<KeySiblings> keys) {
    for (int from = 0; from < keys.size(); from += 500) {
      List<KeySiblings> some = keys.subList(from, Math.min(keys.size(), from + 500));
      assertThat(get(replica.ask(new RangeMessage.StoreSiblings(1, RANGE, SENDER, some))))
          .isInstanceOf(EventualMessage.Stored.class);
    }
  }
}
