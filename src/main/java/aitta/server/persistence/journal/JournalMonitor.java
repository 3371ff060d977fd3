package aitta.server.persistence.journal;

import aitta.server.persistence.journal.index.Segments;
import aitta.server.persistence.journal.segment.JournalException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * A Pekko extension through which the rest of the node reads the journal's statistics and health,
 * and deletes events. It has no data until the first persistent actor or {@code
 * pekko.persistence.journal.auto-start-journals} has started the journal. This class is
 * thread-safe.
 */
public final class JournalMonitor implements Extension {
  /** The configuration path of the journal plugin. */
  public static final String PLUGIN_ID = "aitta.journal";

  private static final Id ID = new Id();

  private static final class Id extends AbstractExtensionId<JournalMonitor> {
    @Override
    public JournalMonitor createExtension(ExtendedActorSystem system) {
      return new JournalMonitor();
    }
  }

  private final Map<String, JournalStore> open = new ConcurrentHashMap<>();
  private final Map<String, JournalException> failed = new ConcurrentHashMap<>();

  private volatile Map<String, Long> idsAtStartup = Map.of();
  private volatile Map<String, Long> highestAtStartup = Map.of();
  private volatile boolean isTailLost;

  private JournalMonitor() {}

  public static JournalMonitor get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  void opened(String pluginId, JournalStore store, boolean isEndLost) {
    failed.remove(pluginId);
    idsAtStartup = store.withEvents();
    highestAtStartup =
        idsAtStartup.keySet().stream().collect(Collectors.toMap(id -> id, store::highest));
    this.isTailLost = isEndLost;
    open.put(pluginId, store);
  }

  void failed(String pluginId, JournalException why) {
    failed.put(pluginId, why);
  }

  void closed(String pluginId) {
    open.remove(pluginId);
  }

  /** Returns the journal's statistics, or empty if the journal is not open. */
  public Optional<JournalStatistics> statistics() {
    return journal().map(JournalStore::statistics);
  }

  /**
   * Returns the total size of the segments that still contain undeleted events, or 0 if the journal
   * is not open. The call is cheap, so the checkpointer can poll it.
   */
  public long bytesInUse() {
    return journal().map(JournalStore::bytesInUse).orElse(0L);
  }

  /**
   * Returns the persistence ids that had events when the journal was opened. Each maps to the
   * sequence number up to which its events were deleted, or 0 if none were.
   */
  public Map<String, Long> idsAtStartup() {
    return idsAtStartup;
  }

  /**
   * Returns whether the journal is open. {@link #idsAtStartup} and {@link #isTailLost} are valid
   * only then.
   */
  public boolean isOpen() {
    return journal().isPresent();
  }

  /**
   * Returns whether the journal's newest events were missing when it was opened. In that case, the
   * journal does not respond to any actor.
   */
  public boolean isTailLost() {
    return isTailLost;
  }

  /** Returns the reason why the journal could not be opened, or empty if opening has not failed. */
  public Optional<JournalException> failure() {
    return Optional.ofNullable(failed.get(PLUGIN_ID));
  }

  /**
   * Returns whether the writer thread has died of an unexpected error. The journal then rejects all
   * events until it is reopened.
   */
  public boolean hasStopped() {
    return journal().map(JournalStore::hasStopped).orElse(false);
  }

  /**
   * Deletes all events of a persistence id, even corrupt ones, without resetting its sequence
   * numbers. This is needed to rebuild a replica from its peers: an actor with corrupt events
   * cannot recover, so it cannot delete them itself. On failure, the result completes with a {@link
   * JournalException}.
   */
  public CompletionStage<Done> discard(String persistenceId) {
    return delete(persistenceId, Long.MAX_VALUE);
  }

  /**
   * Deletes the events of a persistence id up to a sequence number. Call this only after the
   * RocksDB rows derived from these events have been flushed to disk. Pekko's own deletion API is
   * not used, because it needs a recovered actor or a snapshot. On failure, the result completes
   * with a {@link JournalException}.
   *
   * @param toSeqNr the last sequence number to delete
   */
  public CompletionStage<Done> delete(String persistenceId, long toSeqNr) {
    return submit(outcome -> new Submission.Delete(persistenceId, toSeqNr, outcome));
  }

  /**
   * Gives back most of the disk space that the journal has preallocated, after all earlier
   * deletions. On failure, the result completes with a {@link JournalException}.
   */
  public CompletionStage<Done> shrink() {
    return submit(Submission.Shrink::new);
  }

  /**
   * Continues in a new segment, so that the next checkpoint removes all current ones. On failure,
   * the result completes with a {@link JournalException}.
   */
  public CompletionStage<Done> rollOver() {
    return submit(Submission.RollOver::new);
  }

  /** Returns the segments in use by their files, or none if the journal is not open. */
  public Map<Path, Segments.Extent> segments() {
    return journal().map(JournalStore::segments).orElse(Map.of());
  }

  /** Returns whether a table at {@code seqNr} has all events that the journal held at startup. */
  public boolean isReplayed(String persistenceId, long seqNr) {
    return seqNr >= highestAtStartup.getOrDefault(persistenceId, 0L);
  }

  /** Returns a future that completes after all earlier submissions. It causes no disk write. */
  public CompletableFuture<Done> probe() {
    return submit(Submission.Probe::new);
  }

  private CompletableFuture<Done> submit(Function<CompletableFuture<Done>, Submission> submission) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    try {
      JournalStore store =
          journal().orElseThrow(() -> new IllegalStateException("the journal is not open"));
      store.submit(submission.apply(done));
    } catch (JournalException | IllegalStateException e) {
      done.completeExceptionally(e);
    }
    return done;
  }

  private Optional<JournalStore> journal() {
    return Optional.ofNullable(open.get(PLUGIN_ID));
  }
}
