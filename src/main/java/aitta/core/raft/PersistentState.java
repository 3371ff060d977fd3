package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.Map;

/**
 * The state that a replica loads from disk when it starts.
 *
 * @param base position before the first entry
 * @param applied index of the last entry that was applied to the state machine
 * @param promises the last persisted value of {@link RaftProtocol#promises}
 */
public record PersistentState(
    HardState state,
    Position base,
    List<Entry> entries,
    long applied,
    Map<NodeId, Promise> promises) {
  /** Returns the persistent state of a replica with an empty log. */
  public static PersistentState of(HardState state) {
    return new PersistentState(state, Position.START, List.of(), 0, Map.of());
  }

  /**
   * Returns a copy that is marked as possibly stale, for example after the disk was restored from a
   * backup.
   */
  public PersistentState lost() {
    return new PersistentState(state.lost(), base, entries, applied, promises);
  }

  public PersistentState {
    entries = List.copyOf(entries);
    promises = Map.copyOf(promises);
    if (applied < base.index() || applied > base.index() + entries.size()) {
      throw new IllegalArgumentException(
          "the applied index %s is outside the stored Raft log (base=%s, entries=%s)"
              .formatted(applied, base, entries));
    }
  }
}
