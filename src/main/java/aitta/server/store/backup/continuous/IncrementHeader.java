package aitta.server.store.backup.continuous;

import aitta.server.cluster.engine.SavedPlace;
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

  /** Places as they are written. */
  record Places(List<SavedPlace> places) {
    Places {
      places = List.copyOf(places);
    }
  }

  /**
   * What a file has of one replica; its keys follow.
   *
   * @param part see {@link SavedPlace#part(int, boolean)}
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
