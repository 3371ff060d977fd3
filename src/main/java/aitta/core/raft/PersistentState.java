package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.Map;

/**
 * What an owner has on disk when it starts.
 *
 * @param base position before the first entry
 * @param applied index of the last entry whose effects the table has
 * @param promises what {@link RaftProtocol#promises} was
 */
public record PersistentState(
    HardState state,
    Position base,
    List<Entry> entries,
    long applied,
    Map<NodeId, Promise> promises) {
  /** Nothing but a state: that of an owner without entries. */
  public static PersistentState of(HardState state) {
    return new PersistentState(state, Position.START, List.of(), 0, Map.of());
  }

  /** The same of an owner whose disk may have had a newer state. */
  public PersistentState lost() {
    return new PersistentState(state.lost(), base, entries, applied, promises);
  }

  public PersistentState {
    entries = List.copyOf(entries);
    promises = Map.copyOf(promises);
    if (applied < base.index() || applied > base.index() + entries.size()) {
      throw new IllegalArgumentException(
          "entry " + applied + " is applied, but " + entries + " follow " + base);
    }
  }
}
