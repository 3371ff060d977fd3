package aitta.server.strong.table;

import aitta.server.persistence.state.table.TableId;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;

/**
 * Tracks the ranges whose Raft logs in this data directory are lost or may be stale. A range stays
 * in the set until its replica has recorded the loss in its own table. This class is thread-safe.
 *
 * <p>The persisted set lags behind by a few seconds. Each loss therefore has a number, which the
 * table records too, so that a replica that recovers and then crashes within those seconds is not
 * treated as lost again.
 */
public final class LostRaftLogs {
  private final Set<Integer> ranges = ConcurrentHashMap.newKeySet();
  private final ObjLongConsumer<Set<Integer>> disk;
  private final UnaryOperator<TableId> tables;
  private volatile long loss;
  private volatile boolean hasChanged;

  /**
   * Creates the set from its persisted state.
   *
   * @param loss the number of the newest loss. No table may have recorded this or a higher number
   *     before the ranges were lost
   * @param disk persists the ranges and the loss number, blocking until done; may throw an {@link
   *     UncheckedIOException}
   * @param tables drops a table and returns its replacement
   */
  public LostRaftLogs(
      Collection<Integer> ranges,
      long loss,
      ObjLongConsumer<Set<Integer>> disk,
      UnaryOperator<TableId> tables) {
    this.tables = tables;
    this.ranges.addAll(ranges);
    this.loss = loss;
    this.disk = disk;
  }

  /** Returns the ranges whose replicas have not recorded the loss yet. */
  public Set<Integer> ranges() {
    return Set.copyOf(ranges);
  }

  public boolean has(int range) {
    return ranges.contains(range);
  }

  /** Returns the number that identifies the most recent data loss. */
  public long loss() {
    return loss;
  }

  /** Removes a range from the set, after its replica has recorded the loss in its table. */
  public void noted(int range) {
    if (!ranges.isEmpty() && ranges.remove(range)) {
      hasChanged = true;
    }
  }

  /**
   * Drops a damaged table and returns its replacement. The loss is persisted first; otherwise,
   * after a crash, the replica could mistake itself for a new one. Blocks on disk I/O.
   *
   * @param begin creates the replacement before the damaged table is dropped, because a replica
   *     without any table would fall back to its first table id
   * @throws UncheckedIOException if the loss cannot be persisted; the damaged table is then kept
   */
  public synchronized TableId replace(TableId damaged, Consumer<TableId> begin) {
    // Use a new number: a crash may bring back the damaged table, which may have recorded the
    // previous one.
    loss++;
    ranges.add(damaged.range());
    disk.accept(Set.copyOf(ranges), loss);
    begin.accept(damaged.next());
    return tables.apply(damaged);
  }

  /** Persists the set if it has changed. Blocks on disk I/O. */
  public synchronized void persistIfChanged() {
    if (hasChanged) {
      hasChanged = false;
      disk.accept(Set.copyOf(ranges), loss);
    }
  }
}
