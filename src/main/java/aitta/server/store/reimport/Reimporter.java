package aitta.server.store.reimport;

import aitta.core.ring.Ring;
import aitta.server.cluster.membership.directory.OrphanedFolders;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.persistence.journal.ClosedJournal;
import aitta.server.persistence.state.SavedState;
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
 * Offers the orphaned data of a data directory to the owners of today, in a thread of its own,
 * which reads the disk and waits for owners. An interrupted run begins anew with the next start.
 */
public final class Reimporter {
  private static final Logger LOG = LoggerFactory.getLogger(Reimporter.class);
  private static final Duration STOPS_WITHIN = Duration.ofSeconds(2);

  /**
   * Parts and settings.
   *
   * @param bytesPerSecond limit for what is sent
   * @param keptSinceMillis tombstones written since then cannot have been collected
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

  /** Waits a moment for the thread to end. */
  public void stop() {
    thread.interrupt();
    try {
      thread.join(STOPS_WITHIN.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Counts the orphaned directories; reads the disk. */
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
      LOG.debug("Interrupted; orphaned data is offered again after the next start");
    } catch (IOException e) {
      LOG.error("Cannot look for orphaned data: {}", e.getMessage());
    }
  }

  private void offer(Path folder) throws InterruptedException {
    try {
      // This also refuses a folder in another format, before its state is opened.
      Optional<Ring> old = OrphanedFolders.ring(folder);
      if (old.isEmpty() || !old.get().isSameRing(shared.owners().ring())) {
        LOG.warn(
            "Orphaned data in {} is from another ring, and is not re-imported. Move the folder away"
                + " when nobody needs it",
            folder);
        return;
      }
      while (!shared.owners().members().contains(shared.self())) {
        TimeUnit.MILLISECONDS.sleep(Reimport.RETRY_MILLIS);
      }
      try (SavedState state = open(folder, old.get().ranges())) {
        UnclaimedData unclaimed = UnclaimedData.begin(OrphanedFolders.list(folder));
        Reimport reimport =
            new Reimport(shared, setup, limiter, state, unclaimed, old.get().ranges());
        reimport.run();
        tell(folder, reimport.toString(), unclaimed);
      }
    } catch (IOException | RuntimeException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      LOG.error(
          "Orphaned data in {} cannot be re-imported; writes that only this node took are nowhere"
              + " else",
          folder,
          e);
    }
  }

  /** Opens the state of an orphaned directory, after applying to it what only its journal has. */
  private SavedState open(Path folder, int ranges) throws InterruptedException {
    Path path = folder.resolve("state");
    ClosedJournal journal = ClosedJournal.open(folder.resolve("journal"), setup.system());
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
    return SavedState.open(path);
  }

  private static void tell(Path folder, String text, UnclaimedData unclaimed) throws IOException {
    OrphanedFolders.close(folder, text); // before the log line, whose reader may look at the folder
    if (unclaimed.count() > 0) {
      LOG.error(
          "Orphaned data in {}: {}. Keys that are left, such as {}, may have been deleted since;"
              + " they are in that folder alone. {} has a file of them for each bucket, for the"
              + " verb import",
          folder,
          text,
          unclaimed.examples(),
          OrphanedFolders.list(folder));
    } else {
      LOG.warn("Orphaned data in {} is re-imported, and can be deleted: {}", folder, text);
    }
  }
}
