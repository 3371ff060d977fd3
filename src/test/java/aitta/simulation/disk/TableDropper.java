package aitta.simulation.disk;

import aitta.server.persistence.state.table.TableId;
import aitta.simulation.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Drops tables that are no longer needed. As in production, their journal events are deleted only
 * after the drop has been flushed to disk.
 */
public final class TableDropper {
  private static final long LOOK_NANOS = 1_000_000_000;

  private final OpenDisk disk;
  private final JournalWrites writes;
  private final Consumer<Runnable> later;
  private final List<TableId> dropped = new ArrayList<>();

  public TableDropper(OpenDisk disk, JournalWrites writes, Timeline timeline, Executor node) {
    this.disk = disk;
    this.writes = writes;
    this.later = what -> timeline.after(LOOK_NANOS, () -> node.execute(what));
  }

  void drop(TableId table) {
    if (!disk.isClosed()) {
      disk.drop(table);
      if (dropped.isEmpty()) {
        later.accept(this::forget);
      }
      dropped.add(table);
    }
  }

  private void forget() {
    if (!disk.isClosed()) {
      disk.flush();
      dropped.forEach(table -> writes.discard(table.persistenceId()));
      dropped.clear();
    }
  }
}
