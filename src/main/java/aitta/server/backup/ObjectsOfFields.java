package aitta.server.backup;

import aitta.server.replica.RowNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the rows of objects for the saved fields of a range, which come before them. A cluster that
 * gets a field alone judges it by what it knows of the object: it may drop an addition as expired,
 * though the backup has prolonged the object. Reads the range a second time if it has fields, with
 * one row in memory. For one thread.
 */
final class ObjectsOfFields implements AutoCloseable {
  private final List<NodeShare> shares;
  private final int part;
  private SavedRows rows; // null before the first field
  private byte[] row = RowNames.FIRST_KEY; // where these are; null behind the last one

  /**
   * @param part see {@link IncrementHeader#part}
   */
  ObjectsOfFields(List<NodeShare> shares, int part) {
    this.shares = shares;
    this.part = part;
  }

  /**
   * Adds the row of its object to a field.
   *
   * @param entry the next in the order of rows
   */
  RestoreBatch.Entry with(RestoreBatch.Entry entry) throws IOException {
    if (!entry.key().isPart()) {
      return entry;
    }
    if (rows == null) {
      rows = open();
    }
    byte[] object = RowNames.of(entry.key().object());
    while (row != null && Arrays.compareUnsigned(row, object) < 0) {
      row = rows.next();
    }
    return Arrays.equals(row, object)
        ? new RestoreBatch.Entry(entry.key(), entry.siblings().withObject(rows.siblings()))
        : entry;
  }

  private SavedRows open() throws IOException {
    List<SavedReplica> replicas = new ArrayList<>();
    for (NodeShare share : shares) {
      replicas.addAll(share.replicasAgain(part));
    }
    return new SavedRange(replicas, warnedBefore -> {}).rows();
  }

  @Override
  public void close() {
    if (rows != null) {
      rows.close();
    }
  }
}
