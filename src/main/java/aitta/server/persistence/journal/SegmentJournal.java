package aitta.server.persistence.journal;

import aitta.server.persistence.journal.index.JournalExpectation;
import aitta.server.persistence.journal.segment.FileDisk;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalPluginSettings;
import aitta.server.persistence.journal.segment.RecordHeader;
import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Function0;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.concurrent.package$;

/**
 * The Pekko Persistence journal plugin, selected by {@code pekko.persistence.journal.plugin =
 * "aitta.journal"}.
 *
 * <p>If the directory cannot be opened, the actor still runs and fails each request with the
 * reason, so that callers need not wait for a timeout.
 *
 * <p>If the plugin is given a {@link JournalExpectation} and finds that its newest events are lost,
 * it responds to no request until it is reopened without an expectation. This gives the node time
 * to record the loss: no actor proceeds with incomplete state, and no new write hides the loss from
 * the next startup.
 */
public final class SegmentJournal extends AsyncWriteJournal {
  private static final Logger log = LoggerFactory.getLogger(SegmentJournal.class);

  private final String pluginId;
  private final JournalPluginSettings settings;
  private final EventCodec codec;
  private final JournalMonitor monitor;
  private final Executor replays;
  // Maps each persistence id to its recovering actor, from the recovery request until the replay
  // begins.
  private final Map<String, ActorRef> recovering = new ConcurrentHashMap<>();
  private @Nullable JournalStore store;
  private @Nullable JournalException unavailable;
  private boolean tailLost;

  public SegmentJournal(Config config, String pluginId) {
    this.pluginId = pluginId;
    this.settings = JournalPluginSettings.from(config);
    ExtendedActorSystem system = (ExtendedActorSystem) context().system();
    this.codec = new EventCodec(system);
    this.monitor = JournalMonitor.get(system);
    this.replays = system.dispatchers().lookup(config.getString("replay-dispatcher"));
  }

  @Override
  public void preStart() throws Exception {
    super.preStart();
    try {
      store = blocking(() -> JournalStore.open(settings, new FileDisk(), context().dispatcher()));
      tailLost =
          context()
              .system()
              .settings()
              .setup()
              .get(JournalExpectation.class)
              .map(store::isTailLost)
              .orElse(false);
      monitor.opened(pluginId, store, tailLost);
    } catch (JournalException e) {
      log.error("Cannot open the event journal: {}", e.getMessage());
      unavailable = e;
      monitor.failed(pluginId, e);
    }
  }

  @Override
  public void postStop() throws Exception {
    if (store != null) {
      monitor.closed(pluginId);
      JournalStore open = store;
      blocking(() -> {
        open.close();
        return open;
      });
    }
    super.postStop();
  }

  /** Lets a fork-join dispatcher add a thread while this one blocks. */
  private static JournalStore blocking(Function0<JournalStore> work) throws Exception {
    return package$.MODULE$.blocking(work);
  }

  /**
   * Returns a future that never completes. A failed future is not used, because the caller could
   * mistake the failure for corrupt events.
   */
  private static <T> Future<T> noResponse() {
    return Futures.<T>promise().future();
  }

  private JournalStore store() {
    if (unavailable != null) {
      throw unavailable;
    }
    return Objects.requireNonNull(store);
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    if (tailLost) {
      return noResponse();
    }

    store(); // Fails if the journal could not be opened.
    List<Submission.Events> records = new ArrayList<>();
    List<Optional<Exception>> results = new ArrayList<>();
    boolean rejected = false;
    boolean mustSync = false;
    boolean isDeferrable = true;
    for (AtomicWrite write : messages) {
      Optional<Exception> rejection = encode(write, records);
      rejected |= rejection.isPresent();
      results.add(rejection);
      mustSync |= write.payload().exists(event -> event.payload() instanceof SyncedEvent);
      isDeferrable &=
          write
              .payload()
              .forall(
                  event -> event.payload() instanceof DeferrableEvent one && one.isDeferrable());
    }
    // An empty list means that nothing was rejected.
    Iterable<Optional<Exception>> result = rejected ? results : List.of();
    return records.isEmpty()
        ? Futures.successful(result)
        : submit(
            new Submission.Write(records, mustSync, isDeferrable, new CompletableFuture<>()),
            () -> result);
  }

  private Optional<Exception> encode(AtomicWrite write, List<Submission.Events> records) {
    try {
      Submission.Events events = codec.encode(write);
      int limit = settings.maxRecordBytes() - RecordHeader.FIXED_BYTES - RecordHeader.MAX_ID_BYTES;
      if (events.bodyBytes() > limit) {
        throw new JournalException(
            String.format(
                "an atomic write of %s has %s bytes, but a journal segment holds at most %s;"
                    + " raise segment-size",
                events.id(), events.bodyBytes(), limit));
      }
      records.add(events);
      return Optional.empty();
    } catch (Exception e) { // Serializers are third-party code, so any exception rejects the write.
      log.error(
          "Rejected an event of {} that cannot be serialized or is too large",
          write.persistenceId(),
          e);
      return Optional.of(e);
    }
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    if (tailLost) {
      return noResponse();
    }

    return submit(
        new Submission.Delete(persistenceId, toSequenceNr, new CompletableFuture<>()), () -> null);
  }

  /**
   * Reads the highest sequence number after all writes in progress have completed. Otherwise, an
   * actor that restarted during its own write could use a sequence number twice.
   */
  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    if (tailLost) {
      return noResponse();
    }
    JournalStore journal = store();
    // Every recovery starts with this call, and the sender of the current message is the recovering
    // actor. Remember that actor, so that the replay can be throttled to its speed.
    recovering.put(persistenceId, context().sender());
    return submit(
        new Submission.Barrier(new CompletableFuture<>()), () -> journal.highest(persistenceId));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replayCallback) {
    JournalStore journal = store();
    Promise<Void> promise = Futures.promise();
    ReplayThrottle throttle =
        new ReplayThrottle(
            recovering.remove(persistenceId),
            settings.replayWindowBytes(),
            settings.replayTimeout());
    Replay replay = new Replay(codec, throttle, fromSequenceNr, toSequenceNr, max, replayCallback);
    replays.execute(() -> {
      try {
        replay.run(journal, persistenceId);
        promise.success(null);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        promise.failure(e);
        // Deserializers are third-party code and may throw anything.
      } catch (Exception | LinkageError e) {
        promise.failure(e);
      }
    });
    return promise.future();
  }

  /** Queues a submission, and computes the result once it has succeeded. */
  private <T extends @Nullable Object> Future<T> submit(Submission submission, Supplier<T> result) {
    Promise<T> promise = Futures.promise();
    CompletableFuture<Done> outcome = submission.outcome();
    outcome.whenComplete((done, failure) -> {
      if (failure == null) {
        promise.success(result.get());
      } else {
        promise.failure(failure);
      }
    });
    store().submit(submission);
    return promise.future();
  }
}
