package aitta.server.store.backup.continuous;

import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import java.util.List;

/**
 * Beginning of an {@link Increment}.
 *
 * @param manifest names the file itself as its only one
 * @param places where the next save goes on
 */
public record IncrementHeader(Manifest manifest, ClusterSecrets secrets, List<SavedPlace> places) {
  /**
   * Numbers what is saved of a range by itself, in the order of files.
   *
   * @param isStrong for the objects of strong buckets
   */
  public static int part(int range, boolean isStrong) {
    return 2 * range + (isStrong ? 1 : 0);
  }

  static boolean isStrong(int part) {
    return part % 2 == 1;
  }

  /**
   * What is saved of a replica.
   *
   * @param part see {@link #part}
   * @param taken of its table, see {@link aitta.server.persistence.state.table.TableId}
   * @param start id of the start of its log that numbered the changes
   * @param next number of the next change to save
   * @param collections number of tombstone garbage collections applied by then
   */
  record SavedPlace(int part, int taken, long start, long next, long collections) {}

  /** Places as they are written. */
  record Places(List<SavedPlace> places) {
    Places {
      places = List.copyOf(places);
    }
  }

  /**
   * What a file has of one replica; its keys follow.
   *
   * @param part see {@link #part}
   * @param isWhole whether it has all keys of the replica, and earlier files do not matter
   * @param collections number of tombstone garbage collections that the replica had applied; for
   *     strong buckets that of the next change: they have none
   * @param forgotten keys that the last of them has deleted; none if an earlier file has them
   */
  record Section(int part, boolean isWhole, long collections, List<DeadKey> forgotten) {
    Section {
      forgotten = List.copyOf(forgotten);
    }
  }

  public IncrementHeader {
    places = List.copyOf(places);
  }
}
