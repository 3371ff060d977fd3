package aitta.server.store.sharding;

import aitta.api.DeletionReport;
import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Shares;
import aitta.core.fairness.Tenant;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Decides where each deletion by prefix that this node accepts will run. The dispatcher offers the
 * job to a {@link BulkDeletion} entity, and runs the job on this node if the entity does not
 * respond in time. Because one actor makes this decision once, a job has at most one runner.
 *
 * <p>The dispatcher also keeps the latest report of each job in memory, and serves it to nodes that
 * cannot reach the entity.
 */
public final class DeletionDispatcher extends AbstractBehavior<DeletionDispatcher.Command> {
  /** A deletion cannot be taken back, so a tenant within its share may exceed this limit. */
  static final int MAX_RUNNING = 4;

  static final int MAX_KEPT = 100;

  /** How long the dispatcher waits for the entity before it runs a job itself. */
  static final Duration ENTITY_TIMEOUT = Duration.ofSeconds(1);

  /**
   * If an entity sends no progress report for this long, its job's state is unknown, and the job no
   * longer counts towards {@link #MAX_RUNNING}.
   */
  static final Duration SILENCE = Duration.ofSeconds(10);

  /** Finds the entity of a deletion; see {@link ShardedEntities#bulkDeletion}. */
  public interface Entities {
    Optional<RecipientRef<BulkDeletion.Command>> of(String id);
  }

  public sealed interface Command {}

  /**
   * Starts a deletion.
   *
   * @param deadlineNanos the time on the monotonic clock after which the deletion must not start,
   *     because the client may have given up
   */
  public record Start(
      DeletionJob job, Tenant tenant, long deadlineNanos, ActorRef<StartResponse> replyTo)
      implements Command {}

  /** Requests the latest report of a deletion that this node accepted. */
  public record Find(String id, ActorRef<Optional<Found>> replyTo) implements Command {}

  private record EntityResponded(BulkDeletion.Response response) implements Command {}

  private record EntityTimedOut(String id) implements Command {}

  private record RunnerReported(DeletionReport report) implements Command {}

  private record RunnerStopped(String id) implements Command {}

  public sealed interface StartResponse {}

  public record Started(DeletionReport report) implements StartResponse {}

  /** The deletion has not started and never will. */
  public enum Refused implements StartResponse {
    TOO_MANY,
    TOO_LATE
  }

  /**
   * The latest report of a deletion.
   *
   * @param current false if the report may be stale, because the entity that ran the job has
   *     stopped reporting
   */
  public record Found(DeletionReport report, boolean current) {}

  private record Received(Start start, DeletionReport report, long atNanos) {}

  private final Entities entities;
  private final DeletionRunner.Access store;
  private final TimerScheduler<Command> timers;
  private final ActorRef<BulkDeletion.Response> entityResponses;
  private final ActorRef<DeletionReport> runnerReports;
  private final Map<String, Start> offered = new HashMap<>(); // by entity id
  private final Map<String, Received> jobs = new HashMap<>();
  private final Shares<Start> running; // includes the jobs that are offered
  private final Shares<String> kept = new Shares<>(MAX_KEPT, new ShareStatistics()); // by job id

  public static Behavior<Command> create(
      Entities entities, DeletionRunner.Access store, ShareStatistics statistics) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new DeletionDispatcher(context, timers, entities, store, statistics)));
  }

  private DeletionDispatcher(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Entities entities,
      DeletionRunner.Access store,
      ShareStatistics statistics) {
    super(context);
    context.setLoggerName(DeletionDispatcher.class);
    this.timers = timers;
    this.entities = entities;
    this.store = store;
    this.running = new Shares<>(MAX_RUNNING, statistics);
    this.entityResponses =
        context.messageAdapter(BulkDeletion.Response.class, EntityResponded::new);
    this.runnerReports = context.messageAdapter(DeletionReport.class, RunnerReported::new);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Start.class, this::onStart)
        .onMessage(EntityResponded.class, message -> onEntityResponse(message.response()))
        .onMessage(EntityTimedOut.class, message -> onEntityTimedOut(message.id()))
        .onMessage(RunnerReported.class, message -> onReport(message.report()))
        .onMessage(RunnerStopped.class, message -> onRunnerStopped(message.id()))
        .onMessage(Find.class, this::onFind)
        .build();
  }

  private Behavior<Command> onStart(Start start) {
    jobs.values().forEach(this::count); // Some jobs may have become silent.
    if (!running.claimOrOverdraw(start.tenant(), start)) {
      start.replyTo().tell(Refused.TOO_MANY);
      return this;
    }
    DeletionJob job = start.job().sharded();
    offered.put(job.id(), start);
    Optional<RecipientRef<BulkDeletion.Command>> entity = entities.of(job.id());
    if (entity.isEmpty()) {
      return onEntityTimedOut(job.id());
    }
    entity.get().tell(new BulkDeletion.Offer(job, entityResponses));
    timers.startSingleTimer(new EntityTimedOut(job.id()), ENTITY_TIMEOUT);
    return this;
  }

  private Behavior<Command> onEntityResponse(BulkDeletion.Response response) {
    switch (response) {
      case BulkDeletion.Ready ready -> {
        Start start = takeOffer(ready.id());
        if (start != null) {
          ready.entity().tell(BulkDeletion.Run.INSTANCE);
          started(start.job().sharded(), start);
        }
      }
      case BulkDeletion.Progress progress -> {
        return onReport(progress.report());
      }
      case BulkDeletion.Unknown _ -> {}
    }
    return this;
  }

  private Behavior<Command> onEntityTimedOut(String entityId) {
    Start start = takeOffer(entityId);
    if (start != null) {
      DeletionJob job = start.job();
      getContext()
          .getLog()
          .info("deletion {} runs on this node because its entity cannot be reached", job.id());
      var runner = getContext().spawnAnonymous(DeletionRunner.create(job, store, runnerReports));
      getContext().watchWith(runner, new RunnerStopped(job.id()));
      started(job, start);
    }
    return this;
  }

  /**
   * Removes and returns the pending start request of a job. If its deadline has passed, the request
   * is refused instead and the result is null. Later calls for the same job return null, so a job
   * starts at most once.
   */
  private @Nullable Start takeOffer(String entityId) {
    Start start = offered.remove(entityId);
    if (start != null && store.nanos().getAsLong() - start.deadlineNanos() > 0) {
      running.release(start);
      start.replyTo().tell(Refused.TOO_LATE);
      return null;
    }
    return start;
  }

  private void started(DeletionJob job, Start start) {
    jobs.put(job.id(), new Received(start, job.initialReport(), store.nanos().getAsLong()));
    kept.add(start.tenant(), job.id(), 1);
    if (kept.isOverdrawn()) {
      String oldest = kept.nextToGiveWay(id -> !isRunning(Objects.requireNonNull(jobs.get(id))));
      if (oldest != null) {
        forget(oldest);
      }
    }
    start.replyTo().tell(new Started(job.initialReport()));
  }

  private void forget(String id) {
    running.release(Objects.requireNonNull(jobs.remove(id)).start());
    kept.release(id);
    if (DeletionJob.isSharded(id)) {
      entities.of(id).ifPresent(entity -> entity.tell(BulkDeletion.Forget.INSTANCE));
    }
  }

  private Behavior<Command> onReport(DeletionReport report) {
    Received last = jobs.get(report.id());
    if (last != null) {
      Received latest = new Received(last.start(), report, store.nanos().getAsLong());
      jobs.put(report.id(), latest);
      count(latest);
    }
    return this;
  }

  private void count(Received job) {
    if (isRunning(job)) {
      running.add(job.start().tenant(), job.start(), 1);
    } else {
      running.release(job.start());
    }
  }

  private Behavior<Command> onRunnerStopped(String id) {
    Received last = jobs.get(id);
    return last == null || DeletionJob.isFinished(last.report())
        ? this
        : onReport(DeletionJob.interrupted(last.report()));
  }

  private Behavior<Command> onFind(Find find) {
    Received job = jobs.get(find.id());
    boolean isCurrent = job != null && (DeletionJob.isFinished(job.report()) || isRunning(job));
    find.replyTo().tell(Optional.ofNullable(job).map(one -> new Found(one.report(), isCurrent)));
    return this;
  }

  private boolean isRunning(Received job) {
    boolean isSilent =
        DeletionJob.isSharded(job.report().id())
            && store.nanos().getAsLong() - job.atNanos() > SILENCE.toNanos();
    return !DeletionJob.isFinished(job.report()) && !isSilent;
  }
}
