package aitta.server.eventual.replica.table;

import aitta.core.codec.Output;
import aitta.core.merkle.MerkleTree;
import aitta.core.model.Md5;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.persistence.EventSourcedTable;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Derives index rows from changed keys: the leaf hashes of the Merkle tree, the keys of each leaf
 * with their hashes, the deleted or expiring ("dead") keys, and the keys with several siblings. The
 * index rows are committed together with the keys. Not thread-safe.
 */
public final class KeyIndex {
  /** The result of {@link #deadFrom} for a key that has a value without an expiry time. */
  public static final long NEVER = -1;

  private final int ranges;
  private final MerkleTree tree;
  private final ExpiringKeys expiring = new ExpiringKeys();
  private final ExpiringSiblings expiringSiblings = new ExpiringSiblings();
  private long sum;

  private KeyIndex(int ranges) {
    this.ranges = ranges;
    this.tree = new MerkleTree(MerkleTree.leavesFor(ranges));
  }

  /** Reads the Merkle tree of a table, in a ring of {@code ranges} ranges. */
  static KeyIndex read(TableId table, RowStore store, int ranges) {
    KeyIndex index = new KeyIndex(ranges);
    byte[] from = RowNames.leaves();
    try (RowScan scan = store.scan(table, from, RowNames.endOf(from))) {
      while (scan.next()) {
        index.sum += index.tree.set(RowNames.leafOf(scan.row()), RowNames.hash(scan.value()));
      }
    }
    return index;
  }

  MerkleTree tree() {
    return tree;
  }

  /** Returns the sum of the hashes of all keys. */
  long sum() {
    return sum;
  }

  ExpiringKeys expiring() {
    return expiring;
  }

  ExpiringSiblings expiringSiblings() {
    return expiringSiblings;
  }

  /** Stages the index rows for the changes of one event, and updates the Merkle tree. */
  void stage(List<KeyChange> changes, EventSourcedTable<?> rows) {
    Map<Integer, Long> leaves = new HashMap<>();
    for (KeyChange change : changes) {
      byte[] row = change.row();
      Siblings before = change.before().siblings();
      Siblings after = change.after().siblings();
      int leaf = MerkleTree.leafOf(change.key().token(), ranges, tree.leafCount());
      long hash = hash(row, after);
      long replaced = hash(row, before);
      sum += hash - replaced;
      leaves.put(leaf, tree.change(leaf, replaced, hash));
      rows.stage(
          new RowChange(
              RowNames.leafIndexRow(leaf, row), after.isEmpty() ? null : RowNames.hash(hash)));
      if (hasSiblings(after)) {
        rows.stage(RowChange.put(RowNames.conflict(row), expiringSiblings.listed(after)));
      } else if (hasSiblings(before)) {
        rows.stage(RowChange.delete(RowNames.conflict(row)));
      }
      stageDead(row, before, after, rows);
    }
    leaves.forEach((leaf, hash) ->
        rows.stage(new RowChange(RowNames.leaf(leaf), hash == 0 ? null : RowNames.hash(hash))));
  }

  /** Returns the hash in the value of a leaf index row, or 0 if release 1.0.0 wrote the row. */
  public static long listedHash(byte[] value) {
    return value.length == 0 ? 0 : RowNames.hash(value);
  }

  private static boolean hasSiblings(Siblings siblings) {
    return siblings.versions().size() > 1;
  }

  private void stageDead(byte[] row, Siblings before, Siblings after, EventSourcedTable<?> rows) {
    long was = deadFrom(before);
    long now = deadFrom(after);
    if (was != NEVER && was != now) {
      rows.stage(RowChange.delete(RowNames.dead(was, row)));
    }
    if (now != NEVER) {
      rows.stage(expiring.listed(RowNames.dead(now, row), after.holdsValues()));
    }
  }

  /**
   * Returns the time, in ms since 1970, from which a key has no live version. That is the latest of
   * its tombstones' write times and its values' expiry times.
   *
   * @return {@link #NEVER} if a value never expires or the key has no versions
   */
  public static long deadFrom(Siblings siblings) {
    if (siblings.isEmpty()) {
      return NEVER;
    }
    long from = 0;
    for (Version version : siblings.versions()) {
      if (!version.deleted() && version.expiresAtMillis() == 0) {
        return NEVER;
      }
      long expiry = version.expiresAtMillis();
      from = Math.max(from, expiry != 0 ? expiry : version.lastModifiedMillis());
    }
    return from;
  }

  /**
   * Returns a key's contribution to its Merkle leaf. The hash covers the name, the causal context
   * and the version metadata, but not the values.
   */
  public static long hash(byte[] keyRow, Siblings siblings) {
    return siblings.isEmpty() ? 0 : hash(keyRow, siblings.digest());
  }

  /** Returns the {@linkplain #hash(byte[], Siblings) hash} of a key from its digest. */
  public static long hash(byte[] keyRow, Digest digest) {
    Output out = new Output(keyRow.length + 128).putBytes(keyRow);
    digest.writeTo(out);
    return ByteBuffer.wrap(Md5.of(out.toBytes())).getLong();
  }
}
