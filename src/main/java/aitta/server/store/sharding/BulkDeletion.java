package aitta.server.store.sharding;

import aitta.api.DeletionReport;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * The sharded entity that runs one deletion by prefix and reports its progress to any node. The
 * entity id is the id of the deletion.
 *
 * <p>A deletion must never run twice or start late, because it would delete keys that were written
 * after it had finished (the "No late writes" guarantee). Cluster Sharding may buffer a message for
 * hours, so {@link Offer} starts nothing. The entity responds with {@link Ready}, and starts only
 * if {@link DeletionDispatcher} then sends {@link Run} directly to this actor instance. The
 * dispatcher either sends {@code Run} or runs the job itself, never both.
 *
 * <p>For the same reason the entity is neither persistent nor restarted. If its node stops, the
 * next instance of the entity responds with {@link Unknown}, and the client is asked to start the
 * deletion again.
 */
public final class BulkDeletion {
  public static final EntityTypeKey<Command> TYPE_KEY =
      EntityTypeKey.create(Command.class, "BulkDeletion");

  /** How long the entity accepts {@link Run} after it has responded {@link Ready}. */
  static final Duration OFFER_TIMEOUT = Duration.ofSeconds(10);

  /** How long the entity keeps its final report, unless it receives {@link Forget}. */
  static final Duration RETENTION = Duration.ofHours(1);

  public sealed interface Command {}

  /**
   * Offers a deletion job to the entity without starting it. The sender receives {@link Ready}, and
   * later {@link Progress} while the job runs.
   */
  record Offer(DeletionJob job, ActorRef<Response> replyTo)
      implements Command, ShardingSerializer.Message {}

  /** Starts the offered job. */
  enum Run implements Command, ShardingSerializer.Message {
    INSTANCE
  }

  /** Requests the progress. The response is {@link Progress} or {@link Unknown}. */
  record GetProgress(ActorRef<Response> replyTo) implements Command, ShardingSerializer.Message {}

  /** Passivates the entity unless its job is running. */
  enum Forget implements Command, ShardingSerializer.Message {
    INSTANCE
  }

  private record RunnerReported(DeletionReport report) implements Command {}

  private enum RunnerStopped implements Command {
    INSTANCE
  }

  sealed interface Response extends ShardingSerializer.Message {}

  record Ready(String id, ActorRef<Command> entity) implements Response {}

  record Progress(DeletionReport report) implements Response {}

  /** The job is not running, and this entity will never start it. */
  enum Unknown implements Response {
    INSTANCE
  }

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final ActorRef<ClusterSharding.ShardCommand> shard;
  private final DeletionRunner.Access store;

  static Behavior<Command> create(
      ActorRef<ClusterSharding.ShardCommand> shard, DeletionRunner.Access store) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new BulkDeletion(context, timers, shard, store).empty()));
  }

  private BulkDeletion(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ActorRef<ClusterSharding.ShardCommand> shard,
      DeletionRunner.Access store) {
    this.context = context;
    this.timers = timers;
    this.shard = shard;
    this.store = store;
  }

  private Behavior<Command> empty() {
    return Behaviors.receive(Command.class)

        // A node that is not ready ignores the offer, so the dispatcher runs the job itself.
        .onMessage(Offer.class, offer -> store.isReady().getAsBoolean(), this::offered)
        .onMessage(
            GetProgress.class,
            request -> {
              request.replyTo().tell(Unknown.INSTANCE);
              return passivate();
            })
        .onAnyMessage(other -> passivate())
        .build();
  }

  private Behavior<Command> offered(Offer offer) {
    // The timer is not enough: after a process pause, Run may be ahead of the timer's message in
    // the mailbox.
    long deadlineNanos = store.nanos().getAsLong() + OFFER_TIMEOUT.toNanos();
    timers.startSingleTimer(Forget.INSTANCE, OFFER_TIMEOUT);
    offer.replyTo().tell(new Ready(offer.job().id(), context.getSelf()));
    return Behaviors.receive(Command.class)
        .onMessageEquals(
            Run.INSTANCE,
            () -> store.nanos().getAsLong() - deadlineNanos < 0 ? run(offer) : passivate())
        .onMessage(GetProgress.class, request -> respond(request, offer.job().initialReport()))
        .onMessageEquals(Forget.INSTANCE, this::passivate)
        .build();
  }

  private Behavior<Command> run(Offer offer) {
    timers.cancel(Forget.INSTANCE);
    ActorRef<DeletionReport> reportTo =
        context.messageAdapter(DeletionReport.class, RunnerReported::new);
    context.watchWith(
        context.spawn(DeletionRunner.create(offer.job(), store, reportTo), "runner"),
        RunnerStopped.INSTANCE);
    return running(offer.job().initialReport(), offer.replyTo());
  }

  private Behavior<Command> running(DeletionReport report, ActorRef<Response> origin) {
    return Behaviors.receive(Command.class)
        .onMessage(GetProgress.class, request -> respond(request, report))
        .onMessage(RunnerReported.class, message -> update(message.report(), origin))
        .onMessageEquals(
            RunnerStopped.INSTANCE, () -> update(DeletionJob.interrupted(report), origin))
        .build();
  }

  private Behavior<Command> update(DeletionReport report, ActorRef<Response> origin) {
    origin.tell(new Progress(report));
    return DeletionJob.isFinished(report) ? finished(report) : running(report, origin);
  }

  private Behavior<Command> finished(DeletionReport report) {
    timers.startSingleTimer(Forget.INSTANCE, RETENTION);
    return Behaviors.receive(Command.class)
        .onMessage(GetProgress.class, request -> respond(request, report))
        .onMessageEquals(Forget.INSTANCE, this::passivate)
        .onMessageEquals(RunnerStopped.INSTANCE, Behaviors::same)
        .build();
  }

  private static Behavior<Command> respond(GetProgress request, DeletionReport report) {
    request.replyTo().tell(new Progress(report));
    return Behaviors.same();
  }

  private Behavior<Command> passivate() {
    shard.tell(new ClusterSharding.Passivate<>(context.getSelf()));
    return empty();
  }
}
