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
 * Ranges whose logs this data directory has lost, or may have in an older state. Each is named here
 * until its log has noted that in its own table. Safe for use by many threads.
 *
 * <p>The disk has a name for some seconds more. So a loss has a number, which the table notes, too:
 * a log that has caught up, and crashes in these seconds, is not lost again.
 */
public final class LostRaftLogs {
  private final Set<Integer> ranges = ConcurrentHashMap.newKeySet();
  private final ObjLongConsumer<Set<Integer>> disk;
  private final UnaryOperator<TableId> tables;
  private volatile long loss;
  private volatile boolean hasChanged;

  /**
   * @param loss number that no table has noted before these ranges were lost, nor those after it
   * @param disk stores the ranges with that number, and blocks until they are stored; may throw an
   *     {@link UncheckedIOException}
   * @param tables drops a table, and returns the one that takes its place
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

  /** Those whose logs have not noted it yet. */
  public Set<Integer> ranges() {
    return Set.copyOf(ranges);
  }

  public boolean has(int range) {
    return ranges.contains(range);
  }

  /** Number of the newest loss. */
  public long loss() {
    return loss;
  }

  /** Reports that the table of a log knows it. */
  public void noted(int range) {
    if (!ranges.isEmpty() && ranges.remove(range)) {
      hasChanged = true;
    }
  }

  /**
   * Gives up the damaged table of a log, and returns an empty one. The loss is on disk first: else
   * the log could take itself for a new one after a crash. Blocks on the disk.
   *
   * @param begin makes the next table, before this one is dropped: a log without any would go back
   *     to its first
   * @throws UncheckedIOException if that fails; the table stays
   */
  public synchronized TableId replace(TableId damaged, Consumer<TableId> begin) {
    loss++; // a crash may bring the damaged table back, which may have noted the last one
    ranges.add(damaged.range());
    disk.accept(Set.copyOf(ranges), loss);
    begin.accept(damaged.next());
    return tables.apply(damaged);
  }

  /** Stores what has changed. Blocks on the disk. */
  public synchronized void keep() {
    if (hasChanged) {
      hasChanged = false;
      disk.accept(Set.copyOf(ranges), loss);
    }
  }
}
