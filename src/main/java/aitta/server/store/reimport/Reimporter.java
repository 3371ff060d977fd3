package aitta.server.store.reimport;

import aitta.core.ring.Ring;
import aitta.server.cluster.membership.directory.OrphanedFolders;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.persistence.journal.OfflineJournal;
import aitta.server.persistence.state.CheckpointReader;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.store.backup.restore.RestoreIntake;
import aitta.server.support.throttle.RateLimiter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Re-imports orphaned data, which this node stored before it was removed from the cluster, into the
 * current owners. It runs on its own thread, because it reads the disk and waits for the owners. An
 * interrupted run starts from scratch when the node next starts.
 */
public final class Reimporter {
  private static final Logger LOG = LoggerFactory.getLogger(Reimporter.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The dependencies and settings of a re-import.
   *
   * @param bytesPerSecond the rate limit for data sent to the owners
   * @param keptSinceMillis supplies a time such that all tombstones written after it still exist
   */
  public record Setup(
      Path directory,
      ClassicActorSystemProvider system,
      StateSettings state,
      RestoreIntake intake,
      LongSupplier bytesPerSecond,
      LongSupplier keptSinceMillis) {}

  private final SharedContext shared;
  private final Setup setup;
  private final RateLimiter limiter;
  private final Thread thread = new Thread(this::run, "aitta-reimport");

  private Reimporter(SharedContext shared, Setup setup) {
    this.shared = shared;
    this.setup = setup;
    this.limiter = new RateLimiter(setup.bytesPerSecond()::getAsLong, System.nanoTime());
  }

  public static Reimporter start(SharedContext shared, Setup setup) {
    Reimporter reimporter = new Reimporter(shared, setup);
    reimporter.thread.setDaemon(true);
    reimporter.thread.start();
    return reimporter;
  }

  /** Interrupts the re-import, and waits briefly for its thread to exit. */
  public void stop() {
    thread.interrupt();
    try {
      thread.join(STOP_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Counts the orphaned directories. This method blocks on the disk. */
  public OrphanedFolders.Count count() {
    try {
      return OrphanedFolders.count(setup.directory());
    } catch (IOException e) {
      LOG.debug("Cannot look for orphaned data", e);
      return OrphanedFolders.Count.NONE;
    }
  }

  private void run() {
    try {
      for (Path folder : OrphanedFolders.open(setup.directory())) {
        offer(folder);
      }
    } catch (InterruptedException e) {
      LOG.debug(
          "The re-import of orphaned data was interrupted; it restarts when the node next starts");
    } catch (IOException e) {
      LOG.error("Cannot scan the data directory for orphaned data: {}", e.getMessage());
    }
  }

  private void offer(Path folder) throws InterruptedException {
    try {
      // Read the folder's ring file first, so that a folder in an unknown format is rejected before
      // its state store is opened.
      Optional<Ring> old = OrphanedFolders.ring(folder);
      if (old.isEmpty() || !old.get().isSameRing(shared.owners().ring())) {
        LOG.warn(
            "Orphaned data in {} is not re-imported, because it does not belong to this cluster's"
                + " ring. Move the folder out of the data directory once you no longer need it",
            folder);
        return;
      }
      while (!shared.owners().members().contains(shared.self())) {
        TimeUnit.MILLISECONDS.sleep(Reimport.RETRY_MILLIS);
      }
      try (CheckpointReader state = open(folder, old.get().ranges())) {
        UnclaimedData unclaimed = UnclaimedData.begin(OrphanedFolders.list(folder));
        Reimport reimport =
            new Reimport(shared, setup, limiter, state, unclaimed, old.get().ranges());
        reimport.run();
        report(folder, reimport.toString(), unclaimed);
      }
    } catch (IOException | RuntimeException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      LOG.error(
          "Orphaned data in {}, which this node stored before it was removed from the cluster,"
              + " cannot be re-imported. Keep the folder, because it may hold writes that no other"
              + " node has. The node tries again when it next starts",
          folder,
          e);
    }
  }

  /**
   * Opens the state store of an orphaned directory, after replaying the journal events that the
   * store does not contain yet.
   */
  private CheckpointReader open(Path folder, int ranges) throws InterruptedException {
    Path path = folder.resolve("state");
    OfflineJournal journal = OfflineJournal.open(folder.resolve("journal"), setup.system());
    try (StateStore store = StateStore.open(path, setup.state())) {
      for (String id : journal.ids()) {
        TableId table = TableId.parse(id);
        if (table.kind() == TableId.RANGE) {
          RangeReplica.replay(journal, table, store, ranges);
        } else if (table.kind() == TableId.HINTS) {
          HintStore.replay(journal, table, store);
        }
      }
    }
    return CheckpointReader.open(path);
  }

  private static void report(Path folder, String text, UnclaimedData unclaimed) throws IOException {
    // Mark the folder as done before logging, because an operator who sees the log line may inspect
    // the folder.
    OrphanedFolders.close(folder, text);
    if (unclaimed.count() > 0) {
      LOG.error(
          "Orphaned data in {}, which this node stored before it was removed from the cluster, was"
              + " only partly re-imported: {}. The keys that are left, such as {}, have values"
              + " that the cluster lacks. Clients may have deleted those values after the"
              + " node's removal, and re-importing them would undo the deletes. The values are"
              + " saved in {}, one file per bucket. To review them, load each file into a new"
              + " bucket with 'aitta import'; importing into the original bucket would overwrite"
              + " its current values",
          folder,
          text,
          unclaimed.examples(),
          OrphanedFolders.list(folder));
    } else {
      LOG.warn(
          "Orphaned data in {} has been re-imported into the cluster ({}). You can delete the folder",
          folder,
          text);
    }
  }
}
