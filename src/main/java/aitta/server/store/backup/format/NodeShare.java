package aitta.server.store.backup.format;

import aitta.core.model.Key;
import aitta.core.strong.SavedObjects;
import aitta.core.version.Siblings;
import aitta.server.strong.table.SavedRaftLog;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;

/** Read-only access to one node's share of a backup. For one thread. */
public interface NodeShare extends AutoCloseable {
  Manifest manifest();

  ClusterSecrets secrets();

  /**
   * Returns the replicas of a part, to be read before the next one. Parts have to come in their
   * order.
   *
   * @param part see {@link aitta.server.cluster.engine.SavedPlace#part(int, boolean)}
   */
  List<? extends SavedReplica> replicas(int part) throws IOException;

  /** Logs of all ranges, with the objects of strong buckets. */
  List<SavedRaftLog> logs();

  /** Visits the objects of a log that have not ended. */
  void visit(SavedRaftLog log, SavedObjects.Visitor<IOException> visitor) throws IOException;

  /** Visits the hints that the node stored for the keys of a range. */
  void hints(int range, BiConsumer<Key, Siblings> visitor) throws IOException;

  /**
   * Reads the whole share to check it.
   *
   * @throws BackupDamagedException if a file is damaged; names it
   */
  void verify() throws IOException;

  /**
   * Reads the files that only other times in the {@link #span} need.
   *
   * @throws BackupDamagedException if a file is damaged; names it
   */
  void verifyOtherTimes() throws IOException;

  /**
   * The most recent span in which any time can be restored, according to file names and lengths.
   */
  TimeSpan span() throws IOException;

  /** Time up to which the share has everything. */
  Instant savedUntil();

  @Override
  void close() throws IOException;
}
