package aitta.server.cluster.engine;

import org.jspecify.annotations.Nullable;

/**
 * The point in a replica's change history up to which a continuous backup has saved the replica.
 *
 * @param part identifies the range and the storage engine; see {@link #part(int, boolean)}
 * @param taken identifies the replica's table; see {@link
 *     aitta.server.persistence.state.table.TableId}
 * @param start identifies the run of the replica, between two restarts, that numbered the changes.
 *     For a Raft replica, it is the {@link aitta.core.raft.Position#era} of the last applied entry
 * @param next the sequence number of the next change to save
 * @param collections the number of rounds of tombstone garbage collection that the replica had
 *     applied
 * @param isPartial whether a replica of eventual buckets had yet to catch up, or a Raft replica was
 *     incomplete or not an owner's
 */
public record SavedPosition(
    int part, int taken, long start, long next, long collections, boolean isPartial) {
  /**
   * Combines a range and a storage engine into one number. A backup file has one section ("part")
   * per range and engine, sorted by this number.
   */
  public static int part(int range, boolean isStrong) {
    return 2 * range + (isStrong ? 1 : 0);
  }

  /**
   * Returns a partial position that has not advanced. Without {@code saved}, it matches no table.
   */
  public static SavedPosition partial(int part, @Nullable SavedPosition saved) {
    return saved == null
        ? new SavedPosition(part, -1, 0, 0, 0, true)
        : new SavedPosition(part, saved.taken, saved.start, saved.next, saved.collections, true);
  }

  public static boolean isStrong(int part) {
    return part % 2 == 1;
  }
}
