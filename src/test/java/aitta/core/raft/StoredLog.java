package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** An in-memory model of the Raft state on a replica's disk. */
record StoredLog(
    HardState state,
    Position base,
    List<Entry> entries,
    long applied,
    Map<NodeId, Promise> promises) {
  static final StoredLog EMPTY =
      new StoredLog(HardState.fresh(), Position.START, List.of(), 0, Map.of());
  static final StoredLog LOST =
      new StoredLog(HardState.fresh().lost(), Position.START, List.of(), 0, Map.of());

  /**
   * Returns the contents of the disk after a write.
   *
   * @param nowApplied index of the last entry whose effects are on disk after this write
   */
  StoredLog with(Write write, long nowApplied, Map<NodeId, Promise> nowPromised) {
    long base = write.base().index();
    List<Entry> now = new ArrayList<>(entries);
    now.removeIf(entry -> entry.at().index() <= base || entry.at().index() > write.keep());
    now.addAll(write.entries());
    return new StoredLog(write.state(), write.base(), now, nowApplied, nowPromised);
  }

  /** Returns a copy that is marked as possibly stale. */
  StoredLog lost() {
    return new StoredLog(state.lost(), base, entries, applied, promises);
  }

  Position last() {
    return entries.isEmpty() ? base : entries.get(entries.size() - 1).at();
  }

  PersistentState saved() {
    return new PersistentState(state, base, entries, applied, promises);
  }
}
