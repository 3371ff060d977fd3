package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Looks up hints, written or not. Used by the hint store's thread.
 *
 * @param table the table in use
 */
record HintLookup(RowStore store, TableId table, HintState state) {
  /** Returns the newest hint, written or not; null for none. */
  Hint newest(HintId id) {
    Hint pending = state.pending(id);
    return pending != null ? pending : stored(id);
  }

  /** Returns the hint on disk; null for none. */
  Hint stored(HintId id) {
    byte[] row = store.get(table, id.row());
    return row == null ? null : Hint.decode(row);
  }

  /** Joins a key's siblings from the hints for these owners. */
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
    rows.walk(
        new byte[0],
        null,
        (id, hint, bytes) -> {
          counts.merge(id.target(), 1L, Long::sum);
          return true;
        });
    return counts;
  }

  /** Whether a hint on disk has a live version of a bucket. Others are not acknowledged yet. */
  boolean hasLive(String bucket, HintRows rows, long nowMillis) {
    HintRows.Visitor untilLive = (id, hint, bytes) -> !hint.siblings().hasLive(nowMillis);
    return state.targets().stream()
        .map(target -> HintId.ofBucket(target, bucket))
        .anyMatch(from -> rows.walk(from, RowNames.endOf(from), untilLive) != null);
  }

  /** Finds which of the keys have a hint, for any target. */
  RangeMessage.HeldHints about(RangeMessage.HintsAbout question) {
    Collection<NodeId> targets = state.targets();
    List<Key> keys = question.keys();
    return new RangeMessage.HeldHints(
        question.id(),
        IntStream.range(0, keys.size()).filter(i -> isHeld(keys.get(i), targets)).toArray());
  }

  private boolean isHeld(Key key, Collection<NodeId> targets) {
    return targets.stream().anyMatch(target -> isHeld(new HintId(target, key)));
  }

  /** A deleted hint counts until its deletion is on disk. */
  private boolean isHeld(HintId id) {
    Hint hint = newest(id);
    return hint != null && !hint.isDeleted() || stored(id) != null;
  }
}
