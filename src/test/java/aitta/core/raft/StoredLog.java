package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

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
      new StoredLog(HardState.fresh().lost(Loss.SUSPECTED), Position.START, List.of(), 0, Map.of());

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
    return new StoredLog(state.lost(Loss.COPIED), base, entries, applied, promises);
  }

  /** Returns what the repair of a damaged log leaves, which ends with the last applied entry. */
  StoredLog damaged() {
    Position at = saved().log().at(applied);
    return new StoredLog(state.damaged(at), at, List.of(), applied, promises);
  }

  Position last() {
    return entries.isEmpty() ? base : entries.get(entries.size() - 1).at();
  }

  PersistentState saved() {
    LogOutline log =
        LogOutline.sample(base, last().index(), index -> between(index - 1, index).get(0));
    return new PersistentState(state, log, applied, promises);
  }

  /** Returns the entries from index {@code after} (exclusive) to {@code upTo} (inclusive). */
  List<Entry> between(long after, long upTo) {
    return entries.subList((int) (after - base.index()), (int) (upTo - base.index()));
  }

  /**
   * Returns a reader of a disk that changes.
   *
   * @param applying the most entries that it loads at once to be applied
   * @param sending the most entries that it loads for one append
   */
  static StoredEntries reader(Supplier<StoredLog> disk, int applying, int sending) {
    return new StoredEntries() {
      @Override
      public List<Entry> loadToApply(Request request) {
        return load(request, applying);
      }

      @Override
      public List<Entry> loadToSend(NodeId follower, Request request) {
        return load(request, sending);
      }

      private List<Entry> load(Request request, int most) {
        return disk.get()
            .between(request.after(), Math.min(request.upTo(), request.after() + most));
      }

      @Override
      public long inTransitUpTo(NodeId follower, long index) {
        return 0;
      }
    };
  }
}
