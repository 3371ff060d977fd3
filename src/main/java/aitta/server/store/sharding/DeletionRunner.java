package aitta.server.store.sharding;

import aitta.api.DeletionReport;
import aitta.api.DeletionReport.State;
import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketProperties;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Executes one {@link DeletionJob}: lists its keys page by page and deletes each key. The actor
 * sends regular progress reports, then a final report, and stops.
 *
 * <p>Listing and deleting use a strict quorum regardless of the bucket's defaults, because a delete
 * with a sloppy quorum can miss a version that its coordinator does not have. A successful run
 * deletes every matching write that a majority of the owners had stored when the run started. Keys
 * written during the run may or may not be deleted.
 */
public final class DeletionRunner extends AbstractBehavior<DeletionRunner.Command> {
  /**
   * A deletion fails if it makes no progress for this long, including time during which the process
   * was paused.
   */
  static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

  static final Duration RETRY_DELAY = Duration.ofMillis(500);
  static final int MAX_IN_FLIGHT = 16;

  private static final Duration REPORT_INTERVAL = Duration.ofMillis(500);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final int PAGE_KEYS = 500;
  private static final int PAGE_BYTES = 1024 * 1024;

  /**
   * The store operations that a deletion uses on its node.
   *
   * @param isReady whether the node serves requests; until then it may not know a bucket's
   *     properties
   * @param pace how many deletes may run at once without delaying other requests; at least 1
   * @param nanos the monotonic clock
   */
  public record Access(
      Function<ListRequest, CompletionStage<ListOutcome>> list,
      Function<Request, CompletionStage<Outcome>> submit,
      Function<String, BucketProperties> properties,
      BooleanSupplier isReady,
      IntSupplier pace,
      LongSupplier nanos) {}

  sealed interface Command {}

  private record Listed(ListOutcome.Page page) implements Command {}

  private enum Deleted implements Command {
    INSTANCE
  }

  private record Failed(Command retry, String error) implements Command {}

  private record RetryKey(Key key) implements Command {}

  private enum Timer implements Command {
    RETRY_PAGE,
    REPORT
  }

  private final DeletionJob job;
  private final Access store;
  private final ActorRef<DeletionReport> reportTo;
  private final TimerScheduler<Command> timers;
  private final Deque<Key> keys = new ArrayDeque<>(); // listed, but not yet being deleted
  private @Nullable String nextRow; // null after the last page
  private int inFlight; // requests, including those that wait for a retry
  private long deleted;
  private long progressNanos;
  private @Nullable String lastError; // null unless a request has failed since the last progress

  static Behavior<Command> create(
      DeletionJob job, Access store, ActorRef<DeletionReport> reportTo) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new DeletionRunner(context, timers, job, store, reportTo).proceed()));
  }

  private DeletionRunner(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      DeletionJob job,
      Access store,
      ActorRef<DeletionReport> reportTo) {
    super(context);
    context.setLoggerName(DeletionRunner.class);
    this.timers = timers;
    this.job = job;
    this.store = store;
    this.reportTo = reportTo;
    this.nextRow = job.bucket() + '\0' + job.prefix();
    this.progressNanos = store.nanos().getAsLong();
    timers.startTimerWithFixedDelay(Timer.REPORT, REPORT_INTERVAL);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Listed.class, message -> onListed(message.page()))
        .onMessageEquals(Deleted.INSTANCE, this::onDeleted)
        .onMessage(Failed.class, message -> retryLater(message.retry(), message.error()))
        .onMessageEquals(Timer.RETRY_PAGE, this::requestEnded)
        .onMessage(RetryKey.class, this::onRetryKey)
        .onMessageEquals(Timer.REPORT, this::onReport)
        .build();
  }

  private Behavior<Command> onListed(ListOutcome.Page page) {
    for (ListEntry entry : page.entries()) {
      String name = entry.name().substring(job.bucket().length() + 1);
      keys.add(Key.confidential(job.bucket(), name.getBytes(StandardCharsets.ISO_8859_1)));
    }
    nextRow = page.next();
    noteProgress();
    return requestEnded();
  }

  private Behavior<Command> onDeleted() {
    deleted++;
    noteProgress();
    return requestEnded();
  }

  private Behavior<Command> retryLater(Command retry, String error) {
    lastError = error;
    timers.startSingleTimer(retry, RETRY_DELAY);
    return this;
  }

  private Behavior<Command> onRetryKey(RetryKey message) {
    keys.addFirst(message.key());
    return requestEnded();
  }

  private Behavior<Command> onReport() {
    reportTo.tell(job.report(State.RUNNING, deleted, lastError));
    return this;
  }

  /**
   * Resets the stall timer after a successful request. Once the stall timeout has expired, a late
   * success no longer resets the timer, so the deletion still fails.
   */
  private void noteProgress() {
    if (!isStalled()) {
      progressNanos = store.nanos().getAsLong();
      lastError = null;
    }
  }

  private boolean isStalled() {
    return store.nanos().getAsLong() - progressNanos > STALL_TIMEOUT.toNanos();
  }

  private Behavior<Command> requestEnded() {
    inFlight--;
    return proceed();
  }

  /**
   * Sends the next requests. The final report waits until no request is in flight, so that no key
   * is deleted after the report.
   */
  private Behavior<Command> proceed() {
    if (inFlight == 0 && keys.isEmpty() && nextRow == null) {
      getContext().getLog().info("deletion {} is done: {} keys", job.id(), deleted);
      return finish(State.DONE, null);
    }
    if (isStalled()) {
      return inFlight == 0 ? fail() : this;
    }
    int limit = Math.min(MAX_IN_FLIGHT, store.pace().getAsInt());
    while (inFlight < limit && !keys.isEmpty()) {
      delete(keys.poll());
    }
    if (inFlight == 0) {
      listNextPage();
    }
    return this;
  }

  private Behavior<Command> fail() {
    String detail =
        "no progress for "
            + STALL_TIMEOUT.toMinutes()
            + " minutes; start the deletion again"
            + (lastError == null ? "" : ". The last error was: " + lastError);
    getContext().getLog().error("deletion {} has failed: {}", job.id(), detail);
    return finish(State.FAILED, detail);
  }

  private Behavior<Command> finish(State state, @Nullable String detail) {
    reportTo.tell(job.report(state, deleted, detail));
    return Behaviors.stopped();
  }

  private void listNextPage() {
    inFlight++;
    ListRequest request =
        new ListRequest(
            ListRequest.Show.KEYS,
            Objects.requireNonNull(nextRow),
            job.to(),
            PAGE_KEYS,
            PAGE_BYTES,
            isLatest(),
            REQUEST_TIMEOUT,
            ConsistencyLevel.QUORUM);
    getContext()
        .pipeToSelf(
            store.list().apply(request),
            (outcome, failure) ->
                outcome instanceof ListOutcome.Page page
                    ? new Listed(page)
                    : new Failed(Timer.RETRY_PAGE, describe(outcome, failure)));
  }

  private void delete(Key key) {
    inFlight++;
    Request.Write write =
        new Request.Write(
            key,
            null,
            Request.Supersedes.AllKnown.INSTANCE,
            null,
            ConsistencyLevel.QUORUM,
            true,
            isLatest(),
            REQUEST_TIMEOUT);
    getContext()
        .pipeToSelf(
            store.submit().apply(write),
            (outcome, failure) ->
                outcome instanceof Outcome.WriteDone
                    ? Deleted.INSTANCE
                    : new Failed(
                        new RetryKey(key), "key " + key + ": " + describe(outcome, failure)));
  }

  private boolean isLatest() {
    return store.properties().apply(job.bucket()).latest();
  }

  private static String describe(Object outcome, @Nullable Throwable failure) {
    if (outcome instanceof ListOutcome.Incomplete incomplete) {
      return incomplete.detail();
    }
    if (outcome instanceof Outcome.QuorumNotMet noQuorum) {
      return noQuorum.detail();
    }
    return String.valueOf(failure == null ? outcome : failure);
  }
}
