package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.eventual.replica.table.Completeness;
import aitta.server.eventual.replica.table.KeyIndex;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.StoredSiblings;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the surviving keys of a damaged table, and tracks which other keys its replacement still
 * lacks. The table's {@link Holes} bound those keys. Where the Merkle index is intact, it names
 * each lost key and has the hash of its versions. The methods block on disk I/O, and throw while
 * the store has yet to isolate the damage. Not thread-safe.
 */
final class TableSalvage {
  private static final int BATCH_KEYS = 64;
  private static final int BATCH_BYTES = 4 << 20;
  private static final Holes ALL_KEYS = Holes.ALL.within(RowNames.FIRST_KEY, Holes.END);

  private final TableId table;
  private final boolean isReplacement;
  private final ReplicaSetup setup;
  private final RowStore store;
  private byte @Nullable [] resumeAt = RowNames.FIRST_KEY; // Null once all keys have been read.
  private Holes missing = Holes.NONE;
  // The index row at which the search for lost keys resumes. Null once all have been named.
  private byte @Nullable [] searchAt = RowNames.leafIndexRow();

  /**
   * Begins with the first key of a table.
   *
   * @param isReplacement whether the table was damaged while it replaced an older one, whose own
   *     salvage accounts for all earlier writes
   */
  TableSalvage(TableId table, boolean isReplacement, ReplicaSetup setup) {
    this.table = table;
    this.isReplacement = isReplacement;
    this.setup = setup;
    this.store = setup.store();
    distrustUnlessCaughtUp();
  }

  boolean isFinished() {
    return resumeAt == null;
  }

  /** Reads the next batch of keys. The last batch is empty, so all others are durable by then. */
  List<KeySiblings> next() {
    List<KeySiblings> found = new ArrayList<>();
    byte[] from = Objects.requireNonNull(resumeAt);
    long bytes = 0;
    try (RowScan scan = store.scanReadable(table, from, null)) {
      while (found.size() < BATCH_KEYS && bytes < BATCH_BYTES && scan.next()) {
        byte[] value = scan.value();
        bytes += value.length;
        from = Holes.Span.of(scan.row()).to();
        try {
          found.add(new KeySiblings(RowNames.keyOf(scan.row()), SiblingsFormat.decode(value)));
        } catch (MalformedException e) {
          missing = missing.with(Holes.Span.of(scan.row()));
        }
      }
    }
    if (bytes == 0) {
      findLostKeys();
    }
    resumeAt = bytes == 0 ? null : from;
    return found;
  }

  /** Names as many lost keys as {@link #missing} can tell apart. A later call continues. */
  private void findLostKeys() {
    Holes holes = store.holes(table);
    byte[] index = RowNames.leafIndexRow();
    if (holes.overlaps(index, RowNames.endOf(index))) {
      holes
          .within(RowNames.FIRST_KEY, Holes.END)
          .spans()
          .forEach(span -> missing = missing.with(span));
    } else if (!holes.isEmpty()) {
      try (RowScan listed =
              store.scan(table, Objects.requireNonNull(searchAt), RowNames.endOf(index));
          RowScan keys = store.scanReadable(table, RowNames.FIRST_KEY, null)) {
        while (listed.next()) {
          byte[] row = RowNames.keyRowOfLeafIndexRow(listed.row());
          if (holes.contains(row) && keys.get(row) == null) {
            if (isFull()) {
              searchAt = listed.row();
              return;
            }
            missing = missing.with(Holes.Span.of(row));
          }
        }
      }
    }
    searchAt = null;
  }

  private boolean isFull() {
    return missing.spans().size() >= Holes.MAX_SPANS;
  }

  /** Returns a key's siblings in the damaged table, unless they have been copied already. */
  Siblings uncopied(Key key) {
    return isFinished()
        ? Siblings.EMPTY
        : StoredSiblings.decode(store.get(table, RowNames.of(key))).siblings();
  }

  /** Returns the rows that the replacement may lack. A span of one row is a key that did exist. */
  Stream<Holes> missing() {
    return searchAt == null
        ? Stream.of(missing)
        : Stream.of(missing, store.holes(table).within(RowNames.FIRST_KEY, Holes.END));
  }

  /** Removes the keys that are back in the replacement from the {@link #missing} ones. */
  void update(TableId replacement) {
    distrustUnlessCaughtUp();
    removeRestored(replacement);
    while (searchAt != null && !isFull()) {
      findLostKeys();
      removeRestored(replacement);
    }
  }

  private void removeRestored(TableId replacement) {
    for (Holes.Span span : missing.spans()) {
      if (span.isOneRow() && isRestored(span.from(), replacement)) {
        missing = missing.without(span);
      }
    }
  }

  /** Stops waiting for a key, because a quorum of the other owners has it intact. */
  void settle(Key key) {
    missing = missing.without(Holes.Span.of(RowNames.of(key)));
  }

  /** Other versions than the lost ones do not restore a key, because they may be older. */
  private boolean isRestored(byte[] row, TableId replacement) {
    Siblings now = StoredSiblings.decode(store.get(replacement, row)).siblings();
    int leaf =
        MerkleTree.leafOf(
            RowNames.keyOf(row).token(), setup.ranges(), MerkleTree.leavesFor(setup.ranges()));
    byte[] listed = readable(RowNames.leafIndexRow(leaf, row));
    return !now.isEmpty()
        && listed != null
        && KeyIndex.listedHash(listed) == KeyIndex.hash(row, now);
  }

  /** A replica that was incomplete before its first damage may lack any key. */
  private void distrustUnlessCaughtUp() {
    ReplicaSet newest = setup.ownership().replicaSets().apply(table.range());
    boolean wasCaughtUp;
    try {
      wasCaughtUp =
          store.mark(table).isPresent()
              && (isReplacement
                  || RecoveryTracker.wasCaughtUpHere(
                      Completeness.ofRow(readable(RowNames.CAUGHT_UP_IN)), newest, setup));
    } catch (CorruptionException | MalformedException e) {
      wasCaughtUp = false;
    }
    missing = wasCaughtUp ? missing : ALL_KEYS;
  }

  private byte @Nullable [] readable(byte[] row) {
    try {
      return store.get(table, row);
    } catch (CorruptionException e) {
      return null;
    }
  }
}
