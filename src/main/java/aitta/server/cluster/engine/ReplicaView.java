package aitta.server.cluster.engine;

import aitta.server.persistence.state.table.RowScan;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A replica of either engine at one moment, for readers that bypass its actor. A handoff can drop
 * or empty a table at any time, so a reader must take every row, and the table's mark, from this
 * one snapshot. Not thread-safe.
 *
 * @param rows the snapshot, which throws rather than miss a row of a dropped or damaged table
 * @param epoch the epoch in which the replica served as an owner's just before the snapshot was
 *     taken, or {@link #NO_EPOCH}
 * @param isComplete whether the snapshot holds a whole state of the range, which may be outdated
 */
public record ReplicaView(RowScan rows, int epoch, boolean isComplete) implements AutoCloseable {
  /** The epoch of a replica that does not count, such as that of a future or former owner. */
  public static final int NO_EPOCH = 0;

  /** Creates an object that reads a view, or returns null if it has no use for the view. */
  public interface Reader<T> {
    @Nullable T open(ReplicaView view);
  }

  /**
   * Takes over a scan that has just been opened.
   *
   * @param isComplete looks up the rows in which the engine records the table's completeness
   * @throws aitta.server.persistence.state.table.TableDroppedException if the table is gone
   */
  public static ReplicaView of(RowScan rows, int epoch, Predicate<RowScan> isComplete) {
    try {
      return new ReplicaView(rows, epoch, isComplete.test(rows));
    } catch (RuntimeException e) {
      rows.close();
      throw e;
    }
  }

  /** Returns whether this is the complete replica of an owner. */
  public boolean isAuthoritative() {
    return isComplete && epoch != NO_EPOCH;
  }

  /**
   * Passes this view to a reader, which must close it later. If {@code reader} fails or returns
   * null, the view is closed at once.
   */
  public <T> Optional<T> passTo(Reader<T> reader) {
    T opened = null;
    try {
      opened = reader.open(this);
      return Optional.ofNullable(opened);
    } finally {
      if (opened == null) {
        close();
      }
    }
  }

  @Override
  public void close() {
    rows.close();
  }
}
