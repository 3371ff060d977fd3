package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.merkle.MerkleTree;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys that are still readable from a damaged table. It reads each Merkle leaf and each
 * key separately, so that only the damaged rows are lost. The methods block on disk I/O.
 */
final class TableSalvage {
  private static final int BATCH_KEYS = 64;
  private static final int BATCH_BYTES = 4 << 20;

  private final TableId table;
  private final RowStore store;
  private final int leaves;
  private int leaf;
  // The index row at which to resume within the leaf, or null to start at its first key.
  private byte @Nullable [] resumeAt;
  private long bytes; // The size of the current batch.
  private long saved;
  private long unreadable;

  TableSalvage(TableId table, RowStore store, int ranges) {
    this.table = table;
    this.store = store;
    this.leaves = MerkleTree.leavesFor(ranges);
  }

  boolean isFinished() {
    return leaf >= leaves;
  }

  /** Reads the next batch of keys. A batch may end in the middle of a Merkle leaf. */
  List<KeySiblings> next() {
    List<KeySiblings> found = new ArrayList<>();
    bytes = 0;
    while (!isFull(found) && !isFinished()) {
      readLeaf(found);
    }
    saved += found.size();
    return found;
  }

  private boolean isFull(List<KeySiblings> found) {
    return found.size() >= BATCH_KEYS || bytes >= BATCH_BYTES;
  }

  private void readLeaf(List<KeySiblings> found) {
    byte[] from = resumeAt == null ? RowNames.leafIndexRow(leaf, new byte[0]) : resumeAt;
    resumeAt = null;
    try (RowScan scan = store.scan(table, from, RowNames.endOfLeafIndex(leaf))) {
      while (scan.next()) {
        if (isFull(found)) {
          resumeAt = scan.row();
          return;
        }
        read(RowNames.keyRowOfLeafIndexRow(scan.row()), found);
      }
    } catch (StorageException | MalformedException e) {
      unreadable++; // The remaining keys of this leaf are skipped.
    }
    leaf++;
  }

  private void read(byte[] row, List<KeySiblings> found) {
    try {
      byte[] value = store.get(table, row);
      if (value != null) {
        bytes += value.length;
        found.add(new KeySiblings(RowNames.keyOf(row), SiblingsFormat.decode(value)));
      }
    } catch (StorageException | MalformedException e) {
      unreadable++;
    }
  }

  @Override
  public String toString() {
    return saved + " keys recovered from " + table + ", " + unreadable + " reads failed";
  }
}
