package aitta.server.backup.continuous;

import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.format.LogEnd;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.format.SavedRounds;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.util.List;

/**
 * The header of an {@link Increment} file.
 *
 * @param manifest a manifest that lists only this file
 */
record IncrementHeader(Manifest manifest, ClusterSecrets secrets, Contents contents) {

  /**
   * Describes the data in the file.
   *
   * @param places how far each replica has been backed up; the next incremental backup continues
   *     from there. A one-time backup lists only its partial Raft replicas
   * @param isOneTime whether the file is a one-time backup, which no other file follows
   * @param logs how current the strong data of each range is; empty in a continuous backup
   */
  record Contents(List<SavedPosition> places, boolean isOneTime, List<LogEnd> logs) {
    Contents {
      places = List.copyOf(places);
      logs = List.copyOf(logs);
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
   *     instead, or 0 in a one-time backup
   * @param forgotten the keys that the last round removed; empty if an earlier file lists them
   * @param era see {@link aitta.server.backup.format.SavedReplica#era}
   */
  record Section(
      int part, boolean isWhole, long collections, List<DeadKey> forgotten, Kind kind, long era) {
    /** What a section holds. The section of a replica is the last one of its part. */
    enum Kind {
      REPLICA,
      /**
       * The node's hints for the range, in no particular order. Only a one-time backup has them.
       */
      HINTS,
      /** One of the {@link SavedRounds} before the last, without rows. */
      ROUND
    }

    Section {
      forgotten = List.copyOf(forgotten);
    }

    /** Creates the header of a replica's section. */
    Section(int part, boolean isWhole, long collections, List<DeadKey> forgotten) {
      this(part, isWhole, collections, forgotten, Kind.REPLICA, 0);
    }
  }

  String fileName() {
    return manifest.files().get(0).path();
  }

  List<SavedPosition> places() {
    return contents.places();
  }
}
