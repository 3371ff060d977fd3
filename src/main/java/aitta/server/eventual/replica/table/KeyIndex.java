package aitta.server.eventual.replica.table;

import aitta.core.codec.Output;
import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.model.Md5;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.eventual.replica.ReplicaState;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Derives index rows from changed keys: leaf hashes of the Merkle tree, keys of each leaf, dead
 * keys. They are written with the keys and never rebuilt. Used by one thread.
 */
public final class KeyIndex {
  /** Time of death of a key with a version that does not expire. */
  public static final long NEVER = -1;

  private static final byte[] LISTED = new byte[0];

  private final int ranges;
  private final MerkleTree tree;

  /**
   * @param ranges Q
   */
  public KeyIndex(int ranges) {
    this.ranges = ranges;
    this.tree = new MerkleTree(MerkleTree.leavesFor(ranges));
  }

  /** Reads the Merkle tree of a table. */
  public void read(TableId table, RowStore store) {
    byte[] from = RowNames.leaves();
    try (RowScan scan = store.scan(table, from, RowNames.endOf(from))) {
      while (scan.next()) {
        tree.set(RowNames.leafOf(scan.row()), RowNames.hash(scan.value()));
      }
    }
  }

  /** Returns the Merkle tree, including the batch that is being written. */
  public MerkleTree tree() {
    return tree;
  }

  int leafOf(Key key) {
    return MerkleTree.leafOf(key.token(), ranges, tree.leafCount());
  }

  /**
   * Returns all row changes of a batch, and updates the tree.
   *
   * @param stored siblings of the batch as they will be stored
   */
  public List<RowChange> rows(ReplicaState.Batch batch, Map<Key, StoredSiblings> stored) {
    List<RowChange> rows = new ArrayList<>(5 * stored.size() + batch.otherRows().size());
    Map<Integer, Long> leaves = new HashMap<>();
    stored.forEach(
        (key, newest) -> {
          Siblings after = newest.siblings();
          byte[] row = RowNames.of(key);
          Siblings before = batch.before().get(key);
          int leaf = leafOf(key);
          leaves.put(leaf, tree.change(leaf, hash(row, before), hash(row, after)));
          rows.add(new RowChange(row, after.isEmpty() ? null : newest.encode()));
          if (before.isEmpty() != after.isEmpty()) {
            rows.add(new RowChange(RowNames.listed(leaf, row), after.isEmpty() ? null : LISTED));
          }
          addDead(row, deadFrom(before), deadFrom(after), rows);
        });
    leaves.forEach(
        (leaf, hash) ->
            rows.add(new RowChange(RowNames.leaf(leaf), hash == 0 ? null : RowNames.hash(hash))));
    rows.addAll(batch.otherRows());
    return rows;
  }

  private static void addDead(byte[] row, long before, long after, List<RowChange> rows) {
    if (before != after) {
      if (before != NEVER) {
        rows.add(new RowChange(RowNames.dead(before, row), null));
      }
      if (after != NEVER) {
        rows.add(new RowChange(RowNames.dead(after, row), LISTED));
      }
    }
  }

  /**
   * Returns when the last version dies, in ms since 1970: a tombstone when it is written, a value
   * when it expires.
   *
   * @return {@link #NEVER} if a version does not expire, or there is none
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
      from =
          Math.max(
              from, version.deleted() ? version.lastModifiedMillis() : version.expiresAtMillis());
    }
    return from;
  }

  /** Hashes a key for its leaf: name, context and versions, without values. */
  public static long hash(byte[] keyRow, Siblings siblings) {
    return siblings.isEmpty() ? 0 : hash(keyRow, siblings.digest());
  }

  private static long hash(byte[] keyRow, Digest digest) {
    Output out = new Output(keyRow.length + 128).putBytes(keyRow);
    digest.writeTo(out);
    return ByteBuffer.wrap(Md5.start().digest(out.toBytes())).getLong();
  }
}
