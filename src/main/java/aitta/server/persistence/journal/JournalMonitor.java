package aitta.server.persistence.journal;

import aitta.server.persistence.journal.segment.JournalException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Gives other parts of a node access to the journal: statistics, damage, deletions. Empty until the
 * first persistent actor or {@code pekko.persistence.journal.auto-start-journals} has started the
 * journal. For any thread.
 */
public final class JournalMonitor implements Extension {
  /** Path of the plugin in the configuration. */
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

  private volatile Map<String, Long> found = Map.of();
  private volatile boolean isEndLost;

  private JournalMonitor() {}

  public static JournalMonitor get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  void opened(String pluginId, JournalStore store, boolean isEndLost) {
    failed.remove(pluginId);
    found = store.withEvents();
    this.isEndLost = isEndLost;
    open.put(pluginId, store);
  }

  void failed(String pluginId, JournalException why) {
    failed.put(pluginId, why);
  }

  void closed(String pluginId) {
    open.remove(pluginId);
  }

  /** Statistics of the journal; empty while it is not open. */
  public Optional<JournalStatistics> statistics() {
    return journal().map(JournalStore::statistics);
  }

  /**
   * Bytes of records in segments with undeleted events; 0 while the journal is not open. Cheap:
   * checkpoints are triggered by it.
   */
  public long bytesInUse() {
    return journal().map(JournalStore::bytesInUse).orElse(0L);
  }

  /**
   * Ids that had events when the journal was opened, each with the last sequence number deleted
   * before them; 0 for none.
   */
  public Map<String, Long> found() {
    return found;
  }

  /** Whether the journal is open, so that {@link #found} and {@link #isEndLost} are known. */
  public boolean isOpen() {
    return journal().isPresent();
  }

  /** Whether the newest events were lost when the journal was opened; it answers no actor then. */
  public boolean isEndLost() {
    return isEndLost;
  }

  /** Reason why the journal could not be opened, if so. */
  public Optional<JournalException> failure() {
    return Optional.ofNullable(failed.get(PLUGIN_ID));
  }

  /** Whether the journal takes no events until it is opened again, after a defect. */
  public boolean hasStopped() {
    return journal().map(JournalStore::hasStopped).orElse(false);
  }

  /**
   * Deletes all events of an id, damaged or not; its sequence numbers continue. For a replica that
   * is rebuilt from its peers: an id with damaged events cannot recover, so it cannot delete them
   * itself. Fails with a {@link JournalException}.
   */
  public CompletionStage<Done> discard(String persistenceId) {
    return delete(persistenceId, Long.MAX_VALUE);
  }

  /**
   * Deletes the events of an id up to a sequence number, once the state on disk includes them.
   * Pekko itself would need a recovered actor for that, or a snapshot. Fails with a {@link
   * JournalException}.
   *
   * @param toSeqNr inclusive
   */
  public CompletionStage<Done> delete(String persistenceId, long toSeqNr) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    try {
      JournalStore store =
          journal().orElseThrow(() -> new IllegalStateException("the journal is not open"));
      store.submit(
          new Submission.Delete(
              persistenceId,
              toSeqNr,
              new Submission.Outcome() {
                @Override
                public void done() {
                  done.complete(Done.getInstance());
                }

                @Override
                public void failed(JournalException why) {
                  done.completeExceptionally(why);
                }
              }));
    } catch (JournalException | IllegalStateException e) {
      done.completeExceptionally(e);
    }
    return done;
  }

  private Optional<JournalStore> journal() {
    return Optional.ofNullable(open.get(PLUGIN_ID));
  }
}
