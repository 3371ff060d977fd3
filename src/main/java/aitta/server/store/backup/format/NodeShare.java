package aitta.server.store.backup.format;

import aitta.core.model.Key;
import aitta.core.strong.SavedObjects;
import aitta.core.version.Siblings;
import aitta.server.strong.table.SavedRaftLog;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;

/** Read-only access to one node's share of a backup. Not thread-safe. */
public interface NodeShare extends AutoCloseable {
  Manifest manifest();

  ClusterSecrets secrets();

  /**
   * Returns the saved replicas of a part, which is the eventual or the strong data of one range.
   * Parts must be requested in ascending order, and each must be read before the next is requested.
   *
   * @param part see {@link aitta.server.cluster.engine.SavedPosition#part(int, boolean)}
   */
  List<? extends SavedReplica> replicas(int part) throws IOException;

  /** Returns the saved Raft logs of all ranges, which hold the objects of strong buckets. */
  List<SavedRaftLog> logs();

  /** Visits the unexpired objects in a saved Raft log. */
  void visit(SavedRaftLog log, SavedObjects.Visitor<IOException> visitor) throws IOException;

  /** Visits the hints that the node stored for the keys of a range. */
  void hints(int range, BiConsumer<Key, Siblings> visitor) throws IOException;

  /**
   * Reads the whole share to check its integrity.
   *
   * @throws BackupDamagedException naming the file, if a file is damaged
   */
  void verify() throws IOException;

  /**
   * Checks the files that are needed only to restore other points in time within the {@link #span}.
   *
   * @throws BackupDamagedException naming the file, if a file is damaged
   */
  void verifyOtherTimes() throws IOException;

  /**
   * Returns the most recent time span in which every point in time can be restored. Only file names
   * and lengths are checked.
   */
  TimeSpan span() throws IOException;

  /** Returns the time up to which the share contains all of the node's writes. */
  Instant savedUntil();

  @Override
  void close() throws IOException;
}
