package aitta.server.strong.table;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.Members;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;

/**
 * Tracks the ranges whose Raft logs in this data directory are lost or may be stale. A range stays
 * in the set until its replica has recorded the loss in its own table. This class is thread-safe.
 *
 * <p>A removal from the set is persisted only after a few seconds. A replica that recovers and then
 * crashes within those seconds must not be treated as lost again. Each data loss therefore has a
 * sequence number, and the replica's table records the number that it has handled.
 */
public final class LostRaftLogs {
  private final Set<Integer> ranges = ConcurrentHashMap.newKeySet();
  private final ObjLongConsumer<Set<Integer>> disk;
  private final long loss;
  private final Loss evidence;
  private volatile boolean hasChanged;

  /**
   * Creates the set from its persisted state.
   *
   * @param loss the sequence number of the newest data loss. It must be higher than every number
   *     that a table recorded before that loss
   * @param disk persists the ranges and the loss number, blocking until done; may throw an {@link
   *     UncheckedIOException}
   */
  public LostRaftLogs(
      Collection<Integer> ranges, long loss, Loss evidence, ObjLongConsumer<Set<Integer>> disk) {
    this.ranges.addAll(ranges);
    this.loss = loss;
    this.evidence = evidence;
    this.disk = disk;
  }

  /** Returns the ranges whose replicas have not recorded the loss yet. */
  public Set<Integer> ranges() {
    return Set.copyOf(ranges);
  }

  public boolean has(int range) {
    return ranges.contains(range);
  }

  /** Returns whether the directory may be a copy, whose ring lacks the later changes of owners. */
  public boolean mayBeCopy() {
    return evidence != Loss.SUSPECTED;
  }

  /** Returns whether this node may have joined a range, and voted, after the copy was made. */
  public boolean mayPredate(Members members, NodeId self) {
    return mayBeCopy()
        && members.epoch() > 1
        && members.all().contains(self)
        && !members.wasSoleOwner(self);
  }

  /** Returns the number that identifies the most recent data loss. */
  public long loss() {
    return loss;
  }

  public Loss evidence(int range) {
    return has(range) ? evidence : Loss.COPIED;
  }

  /** Removes a range from the set, after its replica has recorded the loss in its table. */
  public void noted(int range) {
    if (!ranges.isEmpty() && ranges.remove(range)) {
      hasChanged = true;
    }
  }

  /** Persists the set if it has changed. Blocks on disk I/O. */
  public synchronized void persistIfChanged() {
    if (hasChanged) {
      hasChanged = false;
      disk.accept(Set.copyOf(ranges), loss);
    }
  }
}
