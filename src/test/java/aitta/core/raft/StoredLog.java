package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Disk of an owner, as a shell would keep it. */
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
   * @param nowApplied entries whose effects the write's event brings to disk, or earlier ones did
   */
  StoredLog with(Write write, long nowApplied, Map<NodeId, Promise> nowPromised) {
    long base = write.base().index();
    List<Entry> now = new ArrayList<>(entries);
    now.removeIf(entry -> entry.at().index() <= base || entry.at().index() > write.keep());
    now.addAll(write.entries());
    return new StoredLog(write.state(), write.base(), now, nowApplied, nowPromised);
  }

  /** The same of an owner who knows that it may have had a newer state. */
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
