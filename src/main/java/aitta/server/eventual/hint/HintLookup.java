package aitta.server.eventual.hint;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Looks up committed hints in the RocksDB table that stores them. */
record HintLookup(RowStore store, TableId table) {

  @Nullable Hint stored(HintId id) {
    byte[] row = store.get(table, id.row());
    return row == null ? null : Hint.decode(row);
  }

  /** Merges the siblings of a key from the hints that are held for the given owners. */
  static Siblings joined(Key key, List<NodeId> owners, Function<HintId, Hint> hints) {
    Siblings known = Siblings.EMPTY;
    for (NodeId owner : owners) {
      Hint hint = hints.apply(new HintId(owner, key));
      known = hint == null ? known : known.join(hint.siblings());
    }
    return known;
  }

  /** Counts the hints on disk for each target. */
  static Map<NodeId, Long> count(HintRows rows) {
    Map<NodeId, Long> counts = new TreeMap<>();
    rows.scan(
        new byte[0],
        null,
        (id, hint, bytes) -> {
          counts.merge(id.target(), 1L, Long::sum);
          return true;
        });
    return counts;
  }

  /** Returns whether any hint for one of the targets holds a live value in the given bucket. */
  static boolean hasLive(String bucket, Collection<NodeId> targets, HintRows rows, long nowMillis) {
    HintRows.Visitor untilLive = (id, hint, bytes) -> !hint.siblings().hasLive(nowMillis);
    return targets.stream()
        .map(target -> HintId.ofBucket(target, bucket))
        .anyMatch(from -> rows.scan(from, RowNames.endOf(from), untilLive) != null);
  }

  /** Returns whether a key has a hint for one of the targets. */
  boolean hasHint(Key key, Collection<NodeId> targets) {
    return targets.stream().anyMatch(target -> stored(new HintId(target, key)) != null);
  }

  /**
   * Returns the size of a hint in bytes, or 0 if there is none. A damaged hint also yields 0, so
   * that the damage cannot stop a replay of the event journal.
   */
  long sizeOf(HintId id) {
    try {
      Hint hint = stored(id);
      return hint == null ? 0 : hint.sizeBound();
    } catch (CorruptionException | MalformedException e) {
      return 0;
    }
  }
}
