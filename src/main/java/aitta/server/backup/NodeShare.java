package aitta.server.backup;

import aitta.core.strong.SavedObjects;
import aitta.server.hint.SavedHints;
import aitta.server.log.SavedLog;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Read-only access to one node's share of a backup. For one thread. */
interface NodeShare extends AutoCloseable {
  Manifest manifest();

  ClusterSecrets secrets();

  /**
   * Returns the replicas of a part, to be read before the next one. Parts have to come in their
   * order.
   *
   * @param part see {@link IncrementHeader#part}
   */
  List<? extends SavedReplica> replicas(int part) throws IOException;

  /** Logs of all ranges, with the objects of strong buckets. */
  List<SavedLog> logs();

  /** Visits the objects of a log that have not ended. */
  void visit(SavedLog log, SavedObjects.Visitor<IOException> visitor) throws IOException;

  /** Visits the hints that the node stored for others. */
  void hints(SavedHints.Visitor<IOException> visitor) throws IOException;

  /**
   * Reads the whole share to check it.
   *
   * @throws BackupDamagedException if a file is damaged; names it
   */
  void verify() throws IOException;

  /** Time up to which the share has everything. */
  Instant savedUntil();

  @Override
  void close() throws IOException;
}
