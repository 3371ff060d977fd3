package aitta.server.replica;

import aitta.core.codec.MalformedException;
import aitta.core.merkle.MerkleTree;
import aitta.core.version.SiblingsFormat;
import aitta.server.peer.RangeMessage.KeySiblings;
import aitta.server.storage.RowScan;
import aitta.server.storage.RowStore;
import aitta.server.storage.StorageException;
import aitta.server.storage.TableId;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the readable keys of a damaged table, leaf by leaf and key by key, so that only damaged
 * rows are lost. Waits for the disk.
 */
final class TableSalvage {
  private static final int BATCH_KEYS = 64;

  private final TableId table;
  private final RowStore store;
  private final int leaves;
  private int leaf;
  private long saved;
  private long unreadable;

  TableSalvage(TableId table, RowStore store, int ranges) {
    this.table = table;
    this.store = store;
    this.leaves = MerkleTree.leavesFor(ranges);
  }

  boolean isOver() {
    return leaf >= leaves;
  }

  /** Reads the next leaves: {@link #BATCH_KEYS} keys or somewhat more. */
  List<KeySiblings> next() {
    List<KeySiblings> found = new ArrayList<>();
    while (found.size() < BATCH_KEYS && !isOver()) {
      readLeaf(found);
    }
    saved += found.size();
    return found;
  }

  private void readLeaf(List<KeySiblings> found) {
    try (RowScan scan =
        store.scan(table, RowNames.listed(leaf, new byte[0]), RowNames.endOfListed(leaf))) {
      while (scan.next()) {
        read(RowNames.keyRowOfListed(scan.row()), found);
      }
    } catch (StorageException | MalformedException e) {
      unreadable++; // the rest of the leaf's list
    }
    leaf++;
  }

  private void read(byte[] row, List<KeySiblings> found) {
    try {
      byte[] value = store.get(table, row);
      if (value != null) {
        found.add(new KeySiblings(RowNames.keyOf(row), SiblingsFormat.decode(value)));
      }
    } catch (StorageException | MalformedException e) {
      unreadable++;
    }
  }

  @Override
  public String toString() {
    return saved + " keys of " + table + " were readable, " + unreadable + " places were not";
  }
}
