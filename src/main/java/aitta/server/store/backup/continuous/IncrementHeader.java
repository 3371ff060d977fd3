package aitta.server.store.backup.continuous;

import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import java.util.List;

/**
 * The header of an {@link Increment} file.
 *
 * @param manifest a manifest that lists only this file
 * @param places how far each replica has been backed up; the next incremental backup continues from
 *     there
 */
public record IncrementHeader(
    Manifest manifest, ClusterSecrets secrets, List<SavedPosition> places) {

  /** The serialized form of the list that records how far each replica has been backed up. */
  record Places(List<SavedPosition> places) {
    Places {
      places = List.copyOf(places);
    }
  }

  /**
   * The header of one replica's section in a backup file. The replica's keys follow the header.
   *
   * @param part identifies the range and the engine; see {@link SavedPosition#part(int, boolean)}
   * @param isWhole whether the section holds all keys of the replica, so that earlier files are not
   *     needed
   * @param collections the number of rounds of tombstone garbage collection that the replica had
   *     applied. A Raft replica has no such rounds, and stores the id of its next change here
   *     instead
   * @param forgotten the keys that the last round removed; empty if an earlier file lists them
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
