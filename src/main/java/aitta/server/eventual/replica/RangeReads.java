package aitta.server.eventual.replica;

import aitta.core.feed.FeedPosition;
import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.cluster.peer.Chunk;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.KeyIndex;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of anti-entropy and tombstone garbage collection from a replica's Merkle tree
 * and committed rows. Each request reads at most one page of results.
 */
public record RangeReads(TableId table, RowStore store, MerkleTree tree) {
  private static final byte[] NONE = new byte[0];

  /**
   * The maximum total size of the siblings in one round of tombstone garbage collection. Every
   * owner reads them in one step, which blocks the replica's other requests.
   */
  private static final long MAX_DEAD_READ_BYTES = 32L << 20;

  /**
   * The maximum total size of the keys in one round of tombstone garbage collection, so that the
   * list of keys fits into one message.
   */
  private static final long MAX_DEAD_KEY_BYTES = Chunk.BYTES / 2;

  /**
   * The dates at which versions may be garbage-collected, in ms since 1970.
   *
   * @param before a version that was deleted or expired by this time has had its grace period
   * @param horizon a tombstone with a later date is one of the {@link MisdatedTombstones}
   */
  record DeadDates(long before, long horizon) {
    boolean includeAllOf(Siblings held) {
      return !held.isEmpty() && held.versions().stream().allMatch(this::include);
    }

    private boolean include(Version version) {
      long written = version.lastModifiedMillis();
      return version.expiresAtMillis() != 0
          ? version.expiresAtMillis() <= before
          : version.deleted() && (written <= before || written > horizon);
    }
  }

  /** The keys found in one page of the index of deleted and expiring keys. */
  public record DeadPage(List<DeadKey> keys, byte @Nullable [] next) {}

  /**
   * Compares a peer's Merkle root with the local one. If the roots differ, the response includes
   * the branch hashes.
   *
   * @param at the change feed position after the last change that the Merkle tree reflects
   */
  RangeMessage.Compared compare(
      RangeMessage.Compare compare, ReplicaStatus status, long keys, FeedPosition at) {
    long[] branches = tree.branches();
    boolean same = MerkleTree.rootOf(branches) == compare.root();
    return new RangeMessage.Compared(compare.id(), status, keys, same ? new long[0] : branches, at);
  }

  /** Serves a request for leaf hashes, keys or siblings, and refuses any other request. */
  PeerMessage.PeerResponse respond(RangeMessage.RangeMaintenanceRequest request) {
    if (request instanceof RangeMessage.FetchLeaves fetch) {
      return leaves(fetch);
    } else if (request instanceof RangeMessage.ListKeys keys) {
      return listKeys(keys);
    } else if (request instanceof RangeMessage.FetchSiblings fetch) {
      return siblings(fetch);
    }
    return request.refusal(
        PeerMessage.Reason.NOT_OWNER,
        "a replica cannot serve a request of type " + request.getClass().getSimpleName());
  }

  private PeerMessage.PeerResponse leaves(RangeMessage.FetchLeaves fetch) {

    int branches = tree.leafCount() / MerkleTree.FAN_OUT;
    if (IntStream.of(fetch.branches()).anyMatch(branch -> branch >= branches)) {
      return fetch.refusal(
          PeerMessage.Reason.NOT_OWNER,
          "branch index out of range: this replica's Merkle tree has " + branches + " branches");
    }
    return new RangeMessage.Leaves(
        fetch.id(),
        IntStream.of(fetch.branches())
            .boxed()
            .flatMapToLong(branch -> Arrays.stream(tree.leavesOf(branch)))
            .toArray());
  }

  private PeerMessage.PeerResponse listKeys(RangeMessage.ListKeys request) {
    int leaves = tree.leafCount();
    if (IntStream.of(request.leaves()).anyMatch(leaf -> leaf >= leaves)) {
      return request.refusal(
          PeerMessage.Reason.NOT_OWNER,
          "leaf index out of range: this replica's Merkle tree has " + leaves + " leaves");
    }
    Page page = new Page();
    byte[] start = RowNames.leafIndexRow(0, NONE);
    // One scan serves all leaves, because opening a scan costs more than reading a leaf.
    try (RowScan scan = store.scan(table, start, RowNames.endOfLeafIndex(leaves - 1))) {
      for (int i = 0; i < request.leaves().length && !page.more; i++) {
        listLeaf(scan, request.leaves()[i], i == 0 ? request.after() : NONE, page);
      }
    }
    return new RangeMessage.KeyList(request.id(), page.keys, page.more);
  }

  private static final class Page {
    private final List<RangeMessage.KeyHash> keys = new ArrayList<>();
    private long nameBytes;
    private long readBytes;
    private boolean more;

    private boolean isFull() {
      return keys.size() == RangeMessage.MAX_KEYS
          || nameBytes >= RangeMessage.MAX_LISTED_NAME_BYTES
          || readBytes >= RangeMessage.MAX_LISTED_BYTES;
    }
  }

  /** A row of a leaf's index, with the hash that it holds. */
  private record Listed(byte[] keyRow, long hash) {}

  /**
   * Adds the keys of a Merkle leaf to the page, beginning after the row {@code after}.
   *
   * <p>A table may have inherited index rows from release 1.0.0, which neither stored the hashes of
   * keys nor updated them. The stored hashes are therefore used only if they add up to the hash of
   * the leaf. Otherwise they are computed from the keys' rows.
   */
  private void listLeaf(RowScan scan, int leaf, byte[] after, Page page) {
    List<Listed> listed = new ArrayList<>();
    long sum = 0;
    byte[] from = RowNames.leafIndexRow(leaf, NONE);
    byte[] end = RowNames.endOfLeafIndex(leaf);
    while (scan.seekFirst(from, end)) {
      byte[] row = scan.row();
      Listed key =
          new Listed(RowNames.keyRowOfLeafIndexRow(row), KeyIndex.listedHash(scan.value()));
      sum += key.hash();
      // One key more than a page can hold shows that the listing must continue.
      if (listed.size() <= RangeMessage.MAX_KEYS
          && Arrays.compareUnsigned(key.keyRow(), after) > 0) {
        listed.add(key);
      }
      from = successor(row);
    }
    for (Listed key : listed) {
      if (page.isFull()) {
        page.more = true;
        return;
      }
      long hash = sum == tree.leaf(leaf) ? key.hash() : computeHash(key.keyRow(), page);
      page.keys.add(new RangeMessage.KeyHash(leaf, RowNames.keyOf(key.keyRow()), hash));
      page.nameBytes += key.keyRow().length;
    }
  }

  private long computeHash(byte[] keyRow, Page page) {
    byte[] value = store.get(table, keyRow);
    page.readBytes += value == null ? 0 : value.length;
    return KeyIndex.hash(keyRow, decode(value));
  }

  private static byte[] successor(byte[] row) {
    return Arrays.copyOf(row, row.length + 1);
  }

  /**
   * Reads the next keys of the range with one sequential scan.
   *
   * @param collections the number of the last round of tombstone garbage collection
   * @param maxBytes this node's own size limit for a piece with several keys
   */
  RangeMessage.Piece piece(RangeMessage.FetchPiece fetch, long collections, long maxBytes) {
    List<RangeMessage.KeySiblings> keys = new ArrayList<>();
    long room = Math.min(fetch.maxBytes(), maxBytes);
    long lastBytes = 0;
    boolean isStart = Arrays.compareUnsigned(fetch.after(), RowNames.FIRST_KEY) < 0;
    byte[] from = isStart ? RowNames.FIRST_KEY : successor(fetch.after());
    try (RowScan scan = store.scan(table, from, null)) {
      while (scan.next()) {
        // Neighbouring keys tend to have similar sizes, so a large value is seldom read in vain.
        if (!keys.isEmpty() && lastBytes > room) {
          return new RangeMessage.Piece(fetch.id(), collections, lastBytes, keys);
        }
        RangeMessage.KeySiblings key =
            new RangeMessage.KeySiblings(RowNames.keyOf(scan.row()), decode(scan.value()));
        lastBytes = RangeMessage.Piece.bytesOf(key);
        if (lastBytes > (keys.isEmpty() ? fetch.maxBytes() : room)) {
          return new RangeMessage.Piece(fetch.id(), collections, lastBytes, keys);
        }
        keys.add(key);
        room -= lastBytes;
      }
    }
    return new RangeMessage.Piece(fetch.id(), collections, 0, keys);
  }

  private RangeMessage.SiblingsPage siblings(RangeMessage.FetchSiblings fetch) {
    List<RangeMessage.KeySiblings> page = new ArrayList<>();
    int bytes = 0;
    for (Key key : fetch.keys()) {
      Siblings siblings = stored(RowNames.of(key));
      bytes += SiblingsFormat.sizeBound(siblings);
      if (!page.isEmpty() && bytes > RangeMessage.MAX_PAGE_BYTES) {
        break;
      }
      page.add(new RangeMessage.KeySiblings(key, siblings));
    }
    return new RangeMessage.SiblingsPage(fetch.id(), page);
  }

  private Siblings stored(byte[] keyRow) {
    return decode(store.get(table, keyRow));
  }

  private static Siblings decode(byte @Nullable [] value) {
    return value == null ? Siblings.EMPTY : SiblingsFormat.decode(value);
  }

  /**
   * Decides which keys of a proposed round of tombstone garbage collection may be removed. A key is
   * approved if this replica has exactly the proposed versions and no pending write to the key.
   */
  RangeMessage.Approved approve(
      RangeMessage.ApproveCollection approve, DeadDates dates, Predicate<Key> isPending) {
    List<DeadKey> keys = approve.keys();
    return new RangeMessage.Approved(
        approve.id(),
        IntStream.range(0, keys.size())
            .filter(i -> !isPending.test(keys.get(i).key()) && isDead(keys.get(i), dates))
            .toArray());
  }

  private boolean isDead(DeadKey dead, DeadDates dates) {
    Siblings held = stored(RowNames.of(dead.key()));
    return dates.includeAllOf(held) && held.digest().equals(dead.digest());
  }

  /**
   * Lists the keys that were deleted or expired before the time {@code before}, oldest first. The
   * list is limited to what fits into one message and can be read in one step. The first key is
   * included even if it exceeds these size limits.
   *
   * @param from the first index row of the page, or null for the first page
   */
  public DeadPage deadKeys(byte @Nullable [] from, long before, int max) {
    byte[] first = from == null ? RowNames.deadKeys() : from;
    byte[] end = RowNames.dead(Math.max(0, before), NONE);
    return Arrays.compareUnsigned(first, end) < 0
        ? deadPage(first, end, max, held -> true)
        : new DeadPage(List.of(), null);
  }

  /**
   * Searches one page of the index for deleted keys that are dated beyond the horizon.
   *
   * @param from the first index row of the page, or null for the first page
   */
  DeadPage misdatedKeys(byte @Nullable [] from, DeadDates dates, int max) {
    return deadPage(
        from == null ? RowNames.dead(dates.horizon(), NONE) : from,
        RowNames.endOf(RowNames.deadKeys()),
        max,
        dates::includeAllOf);
  }

  private DeadPage deadPage(byte[] from, byte[] to, int max, Predicate<Siblings> wanted) {
    List<DeadKey> dead = new ArrayList<>();
    long readBytes = 0;
    long keyBytes = 0;
    try (RowScan scan = store.scan(table, from, to)) {
      for (int read = 0; scan.next(); read++) {
        if (read == max || readBytes >= MAX_DEAD_READ_BYTES || keyBytes >= MAX_DEAD_KEY_BYTES) {
          return new DeadPage(dead, scan.row());
        }
        byte[] row = RowNames.keyRowOfDead(scan.row());
        byte[] value = store.get(table, row);
        Siblings held = decode(value);
        if (wanted.test(held)) {
          dead.add(new DeadKey(RowNames.keyOf(row), held.digest()));
        }
        int bytes = value == null ? 0 : value.length;
        readBytes += bytes;
        // This is an upper bound for the size of the digest.
        keyBytes += row.length + bytes - held.valueBytes();
      }
    }
    return new DeadPage(dead, null);
  }
}
