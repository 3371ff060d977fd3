package aitta.server.store.backup.continuous;

import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import java.util.List;

/**
 * The header of an {@link Increment} file.
 *
 * @param manifest lists this file as its only file
 * @param places the position in each replica from which the next incremental backup continues
 */
public record IncrementHeader(
    Manifest manifest, ClusterSecrets secrets, List<SavedPosition> places) {

  /** The serialized form of the header's replica positions. */
  record Places(List<SavedPosition> places) {
    Places {
      places = List.copyOf(places);
    }
  }

  /**
   * The header of one replica's section in a backup file. The replica's keys follow it.
   *
   * @param part see {@link SavedPosition#part(int, boolean)}
   * @param isWhole whether the section holds all keys of the replica, so that earlier files are not
   *     needed
   * @param collections the number of tombstone garbage collections that the replica had applied.
   *     Strong buckets have none and store the id of their next change here
   * @param forgotten the keys that the last collection deleted; empty if an earlier file lists them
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
