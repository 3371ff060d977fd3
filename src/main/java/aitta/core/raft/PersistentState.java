package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.Map;

/**
 * The state that a replica loads from disk when it starts.
 *
 * @param log the stored entries, whose contents stay on disk
 * @param applied index of the last entry that was applied to the state machine
 * @param promises the last persisted value of {@link RaftProtocol#promises}
 */
public record PersistentState(
    HardState state, LogOutline log, long applied, Map<NodeId, Promise> promises) {

  /** Returns a copy that is marked as possibly stale. */
  public PersistentState lost(HardState.Loss how) {
    return new PersistentState(state.lost(how), log, applied, promises);
  }

  public PersistentState {
    promises = Map.copyOf(promises);
    if (applied < log.base().index() || applied > log.lastIndex()) {
      throw new IllegalArgumentException(
          "the applied index %s is outside the stored Raft log %s".formatted(applied, log));
    }
  }
}
