package aitta.server.store.backup.format;

import aitta.core.strong.SavedObjects;
import aitta.server.eventual.hint.SavedHints;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/**
 * Read-only access to the files that one node contributed to a backup, which are called the node's
 * <em>share</em>. Not thread-safe.
 */
public interface NodeShare extends AutoCloseable {
  Manifest manifest();

  ClusterSecrets secrets();

  /**
   * Returns the saved replicas of either the eventual or the strong data of one range. Callers must
   * request ascending values of {@code part}, and read each result before requesting the next.
   *
   * @param part identifies the range and the engine; see {@link
   *     aitta.server.cluster.engine.SavedPosition#part(int, boolean)}
   */
  List<? extends SavedReplica> replicas(int part) throws IOException;

  /**
   * Returns the ends of the Raft logs in a one-time backup, at most one per range. A continuous
   * backup has none, and returns its strong data from {@link #replicas}.
   */
  List<LogEnd> logs();

  /**
   * Visits the unexpired objects of a range whose Raft log is {@linkplain LogEnd#isWhole whole}.
   * This call counts as a request for the strong data of the range; see {@link #replicas}.
   */
  void visitObjects(int range, SavedObjects.Visitor<IOException> visitor) throws IOException;

  /**
   * Visits the hints that the node stored for the keys of a range. Call this method before
   * requesting the {@linkplain #replicas replicas} of the range.
   */
  void hints(int range, SavedHints.Visitor<IOException> visitor) throws IOException;

  /**
   * Reads all of this node's backed-up data to check its integrity.
   *
   * @throws BackupDamagedException if a file is damaged; the message names the file
   */
  void verify() throws IOException;

  /**
   * Checks the integrity of the files that {@link #verify} skips: those needed only to restore
   * other points in time within the {@link #span}.
   *
   * @throws BackupDamagedException if a file is damaged; the message names the file
   */
  void verifyOtherTimes() throws IOException;

  /**
   * Returns the most recent time span in which every point in time can be restored. Only file names
   * and lengths are checked.
   */
  TimeSpan span() throws IOException;

  /** Returns the time up to which the backup contains all of this node's writes. */
  Instant savedUntil();

  @Override
  void close() throws IOException;
}
