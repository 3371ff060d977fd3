package aitta.server.strong.table;

import aitta.core.feed.FeedPosition;
import aitta.core.model.Key;
import aitta.core.strong.BucketSize;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.SavedObjects;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.persistence.state.table.TableRows;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of the objects in a running Raft replica's table, as of one applied entry.
 * Backups use it to read without involving the replica's actor. Not thread-safe.
 */
public final class TableObjects implements AutoCloseable {
  private final RowScan scan;
  private final Rows rows =
      new Rows() {
        @Override
        public byte @Nullable [] get(byte[] row) {
          return scan.seekFirst(row, Layout.next(row)) ? scan.value() : null;
        }

        @Override
        public @Nullable Row first(byte[] from, byte[] to) {
          return scan.seekFirst(from, to) ? new Row(scan.row(), scan.value()) : null;
        }

        @Override
        public @Nullable Row last(byte[] from, byte[] to) {
          return scan.seekLast(from, to) ? new Row(scan.row(), scan.value()) : null;
        }
      };

  public TableObjects(TableRows store, TableId table) {
    scan = store.scan(table, new byte[0], null);
  }

  /**
   * Returns whether the table has all objects of its range.
   *
   * @see RaftTables#isWhole
   */
  public static boolean isWhole(RowStore store, TableId table) {
    return new RaftTables(store, range -> table).isWhole(table.range())
        && store.get(table, Layout.REBUILD) == null;
  }

  /**
   * Returns the number that the table's next change will have in the change feed. Change numbers
   * are the same on all owners.
   */
  public static long next(TableMark mark) {
    return FeedPosition.firstNumberAfter(RaftTable.appliedAt(mark));
  }

  /** See {@link ChangeIndex#isCompleteSince}. */
  boolean hasChangesSince(long next) {
    return ChangeIndex.isCompleteSince(rows, next);
  }

  /** See {@link ChangeIndex#since}. */
  void changedSince(long next, Consumer<Key> keys) {
    ChangeIndex.since(rows, next, keys);
  }

  /** Returns the number of objects in all buckets. */
  long count() {
    long count = 0;
    for (Row size : Scan.of(rows, Layout.SIZES)) {
      count += BucketSize.decode(size.value()).keys();
    }
    return count;
  }

  /** Visits one object as {@link SavedObjects#visitForJoin} does. */
  <E extends Exception> void visit(Key object, SavedObjects.Visitor<E> visitor) throws E {
    SavedObjects.visitForJoin(rows, object, visitor);
  }

  /** Visits all objects as {@link SavedObjects#visitForJoin} does. */
  public <E extends Exception> void visitAll(SavedObjects.Visitor<E> visitor) throws E {
    SavedObjects.visitAllForJoin(rows, visitor);
  }

  @Override
  public void close() {
    scan.close();
  }
}
