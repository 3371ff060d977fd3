package aitta.server.backup.continuous;

import aitta.core.strong.SavedObjects;
import aitta.server.backup.format.BackupDamagedException;
import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.format.LogEnd;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.format.SavedReplica;
import aitta.server.backup.format.SavedRows;
import aitta.server.backup.format.TimeSpan;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.eventual.hint.SavedHints;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.strong.table.StrongRowNames;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files that one node contributed to a backup, as of a given point in time. Not
 * thread-safe.
 */
public final class IncrementShare implements AutoCloseable {
  /** The time allowed for an acknowledged write to reach the tables that the backup reads. */
  private static final Duration DELAY = Duration.ofMillis(1_300);

  private final IncrementFolder folder;
  private final List<Increment> path;
  private final Instant savedUntil;
  private final IncrementChain chain;

  private IncrementShare(IncrementFolder folder, List<Increment> path, Instant savedUntil)
      throws IOException {
    this.folder = folder;
    this.path = path;
    this.savedUntil = savedUntil;
    this.chain = new IncrementChain(folder.storage(), path);
  }

  /**
   * Opens one node's files as of the time {@code at}.
   *
   * @param share the folder that holds the node's files
   * @return null if the node had written no backup by then
   * @throws BackupDamagedException if a required file is missing or damaged
   */
  public static @Nullable IncrementShare open(BackupStorage share, Instant at) throws IOException {
    IncrementFolder folder = new IncrementFolder(share);
    List<Increment> all = new ArrayList<>(folder.list());
    List<Increment> path = folder.path(all, at);
    long reached = path.isEmpty() ? 0 : path.get(path.size() - 1).to();
    if (all.stream().anyMatch(one -> one.to() > reached && !one.until().isAfter(at))) {
      throw new BackupDamagedException(
          "the file %010d-… is missing or truncated; %s".formatted(reached, folder.describeSpan()));
    }
    if (path.isEmpty()) {
      return null;
    }
    Instant until = savedUntil(folder, all, path.get(path.size() - 1));
    return new IncrementShare(folder, path, until.isAfter(at) ? at : until);
  }

  /**
   * Returns the manifest of a node's first file in a continuous backup, or null if that file is
   * unfinished or has been compacted away.
   */
  public static @Nullable Manifest first(BackupStorage share) throws IOException {
    IncrementFolder folder = new IncrementFolder(share);
    for (Increment one : folder.list()) {
      if (one.isFirst() && folder.isComplete(one)) {
        return folder.header(one).manifest();
      }
    }
    return null;
  }

  /**
   * Returns the time up to which the files through {@code last} contain every write. The time in a
   * file's name is only an upper bound, because it is taken after all replicas have been opened.
   * The exact time is when the backup started, which the following file records. If later backups
   * found no changes, their marker file gives a later time.
   */
  private static Instant savedUntil(IncrementFolder folder, List<Increment> all, Increment last)
      throws IOException {
    Instant until = null;
    for (Increment next : Increment.byStart(all).getOrDefault(last.to(), List.of())) {
      Instant completeUntil = next.until();
      if (!next.isMarker()) {
        try {
          completeUntil = Instant.parse(folder.header(next).manifest().started());
        } catch (BackupDamagedException e) {
          continue; // This restore does not need the damaged file.
        }
      }
      until = until == null || completeUntil.isAfter(until) ? completeUntil : until;
    }
    return (until == null ? last.until() : until).minus(DELAY);
  }

  private boolean isOneTime() {
    return chain.header().contents().isOneTime();
  }

  public Manifest manifest() {
    return chain.header().manifest();
  }

  /** Returns the time up to which the backup contains all of this node's writes. */
  public Instant savedUntil() {
    return isOneTime() ? Instant.parse(manifest().started()) : savedUntil;
  }

  public ClusterSecrets secrets() {
    return chain.header().secrets();
  }

  /**
   * Returns the saved replicas of either the eventual or the strong data of one range. Callers must
   * request ascending values of {@code part}, and read each result before requesting the next.
   *
   * @param part identifies the range and the engine; see {@link SavedPosition#part(int, boolean)}
   */
  public List<SavedReplica> replicas(int part) throws IOException {
    return isOneTime() && SavedPosition.isStrong(part)
        ? List.of()
        : Stream.ofNullable(chain.replica(part)).toList();
  }

  /**
   * Returns the ends of the Raft logs in a one-time backup, at most one per range. A continuous
   * backup has none, and returns its strong data from {@link #replicas}.
   */
  public List<LogEnd> logs() {
    return chain.header().contents().logs();
  }

  /**
   * Returns, for each range with a Raft replica, whether it was saved as an owner's complete copy.
   */
  public Map<Integer, Boolean> strongRanges() {
    Map<Integer, Boolean> ranges = new HashMap<>();
    logs().forEach(log -> ranges.put(log.range(), log.isWhole()));
    chain.header().places().stream()
        .filter(saved -> SavedPosition.isStrong(saved.part()))
        .forEach(saved -> ranges.put(saved.part() / 2, !saved.isPartial()));
    return ranges;
  }

  /**
   * Visits the unexpired objects of a range whose Raft log is {@linkplain LogEnd#isWhole whole}.
   * This call counts as a request for the strong data of the range; see {@link #replicas}.
   */
  public void visitObjects(int range, SavedObjects.Visitor<IOException> visitor)
      throws IOException {
    SavedReplica replica = chain.replica(SavedPosition.part(range, true));
    if (replica == null) {
      throw new BackupDamagedException(this + " lacks the strong buckets of range " + range);
    }
    long now = System.currentTimeMillis();
    SavedRows.visit(
        replica.rows(),
        StrongRowNames::keyOf,
        (key, siblings) -> {
          if (siblings.hasLive(now)) {
            visitor.visit(key, SavedRows.withoutChangeId(siblings));
          }
        });
  }

  /**
   * Visits the hints that the node stored for the keys of a range. Call this method before
   * requesting the {@linkplain #replicas replicas} of the range.
   */
  public void hints(int range, SavedHints.Visitor<IOException> visitor) throws IOException {
    if (isOneTime()) {
      SavedRows.visit(chain.hints(range), RowNames::keyOf, visitor::visit);
    }
  }

  /**
   * Reads all of this node's backed-up data to check its integrity.
   *
   * @throws BackupDamagedException if a file is damaged; the message names the file
   */
  public void verify() throws IOException {
    for (Increment one : path) {
      IncrementReader.verify(folder.storage(), one);
    }
  }

  /**
   * Checks the integrity of the files that {@link #verify} skips: those needed only to restore
   * other points in time within the {@link #span}.
   *
   * @throws BackupDamagedException if a file is damaged; the message names the file
   */
  public void verifyOtherTimes() throws IOException {
    if (isOneTime()) {
      return;
    }
    Instant from = span().from();
    List<Increment> all = new ArrayList<>(folder.list());
    Set<Increment> needed = new HashSet<>(folder.path(all, from));
    for (Increment one : all) {
      if (!one.isMarker() && one.until().isAfter(from) && folder.isFinished(one)) {
        needed.add(one);
      }
    }
    path.forEach(needed::remove);
    for (Increment one : needed) {
      IncrementReader.verify(folder.storage(), one);
    }
  }

  /**
   * Returns the most recent time span in which every point in time can be restored. Only file names
   * and lengths are checked.
   */
  public TimeSpan span() throws IOException {
    TimeSpan span = isOneTime() ? new TimeSpan(savedUntil(), savedUntil()) : folder.span();
    if (span == null) {
      throw new BackupDamagedException(this + " has lost files while it was being read");
    }
    return span;
  }

  @Override
  public void close() throws IOException {
    chain.close();
  }

  @Override
  public String toString() {
    return folder.storage().toString();
  }
}
