package aitta.server.cluster.engine;

/**
 * The position up to which a continuous backup has saved a replica.
 *
 * @param part identifies the range and the engine; see {@link #part(int, boolean)}
 * @param taken identifies the table; see {@link aitta.server.persistence.state.table.TableId}
 * @param start the id of the replica start that numbered the changes
 * @param next the sequence number of the next change to save
 * @param collections the number of tombstone collections that the replica had applied
 */
public record SavedPosition(int part, int taken, long start, long next, long collections) {
  /**
   * Returns the part number for one engine's data in one range. Backup files store their parts in
   * this order.
   */
  public static int part(int range, boolean isStrong) {
    return 2 * range + (isStrong ? 1 : 0);
  }

  public static boolean isStrong(int part) {
    return part % 2 == 1;
  }
}
