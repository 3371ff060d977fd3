package aitta.server.store;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.request.CoordinatorStatistics;
import aitta.server.cluster.request.RequestActor;
import aitta.server.cluster.request.RequestPool;
import aitta.server.eventual.coordinator.CoordinatorActor;
import aitta.server.eventual.coordinator.CoordinatorContext;
import aitta.server.strong.routing.BlockingCommandTracker;
import aitta.server.strong.routing.LeaderCache;
import aitta.server.strong.routing.LeaderRouter;
import aitta.server.strong.routing.RoutingContext;
import aitta.server.support.concurrent.Spawner;
import aitta.server.support.memory.Account;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Routes each single-key request to the engine of its bucket: to a {@link CoordinatorActor} for an
 * eventual bucket, and to a {@link LeaderRouter} for a strong bucket. This class is thread-safe.
 */
public final class Engines {
  /**
   * The settings that both engines share.
   *
   * @param isStrong whether a bucket is strong
   * @param isClosed whether a bucket is switching engines, in which case no request to it may start
   * @param maxRequests maximum number of requests in progress. Writes that other nodes have
   *     forwarded have a separate limit of the same size
   * @param windowBytes how many bytes of large writes each engine replicates at once
   * @param poolSize number of actors per engine
   */
  public record Setup(
      Predicate<String> isStrong,
      Predicate<String> isClosed,
      int maxRequests,
      long windowBytes,
      int poolSize) {}

  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(10);
  private static final int MAX_ELECTIONS = 32;

  private final Predicate<String> isStrong;
  private final ActorSystem<?> system;
  private final Duration blockingTimeout;
  private final CoordinatorContext eventual;
  private final LeaderCache leaders;
  private final RequestPool coordinators;
  private final RequestPool leaderRouters;
  private final ActorRef<BlockingCommandTracker.Command> waitingClients;

  /** Spawns the actors that run requests. */
  public Engines(
      Spawner spawner,
      ActorSystem<?> system,
      Setup setup,
      CoordinatorContext eventual,
      LeaderCache leaders) {
    this.isStrong = setup.isStrong();
    this.system = system;
    // A blocking Redis command may have no timeout, so its ask timeout is close to the longest
    // delay that the scheduler accepts (8 months by default).
    this.blockingTimeout =
        system
            .settings()
            .config()
            .getDuration("pekko.scheduler.tick-duration")
            .multipliedBy(2_000_000_000L);
    this.eventual = eventual;
    this.leaders = leaders;
    Semaphore forwardedSlots = new Semaphore(setup.maxRequests());
    RoutingContext strong =
        new RoutingContext(
            eventual.peers(), eventual.clock(), eventual.routes(), eventual.health(), leaders);
    coordinators =
        RequestPool.spawn(
            spawner,
            CoordinatorActor.create(actorSetup(setup, forwardedSlots, false), eventual),
            "coordinator",
            setup.poolSize());
    int maxWaiting = Math.max(1, setup.maxRequests() / 2 / setup.poolSize());
    leaderRouters =
        RequestPool.spawn(
            spawner,
            LeaderRouter.create(actorSetup(setup, forwardedSlots, true), strong, maxWaiting),
            "leader-router",
            setup.poolSize());
    waitingClients =
        spawner.spawn(BlockingCommandTracker.create(strong, leaderRouters), "waiting-clients");
  }

  /**
   * Makes each actor check the bucket's engine again, because the bucket may have switched engines
   * since {@link #tell} routed the request.
   */
  private RequestActor.Setup actorSetup(Setup setup, Semaphore forwardedSlots, boolean strong) {
    return new RequestActor.Setup(
        eventual.peers(),
        eventual.clock(),
        forwardedSlots,
        new Account("write window", setup.windowBytes()),
        bucket -> !setup.isClosed().test(bucket) && setup.isStrong().test(bucket) == strong);
  }

  /** Starts a request and sends its outcome to {@code replyTo}. */
  public void tell(Request request, RequestScope scope, ActorRef<Outcome> replyTo) {
    if (isBlocking(request)) {
      waitingClients.tell(
          new BlockingCommandTracker.Submit(
              (Request.RunCommands) request, scope.tenant(), scope.trace(), replyTo));
    } else {
      actorFor(request.key()).tell(submission(request, scope, replyTo));
    }
  }

  /**
   * Runs a request for a caller that is not an actor. The returned stage never completes
   * exceptionally.
   */
  public CompletionStage<Outcome> submit(Request request, RequestScope scope) {
    CompletionStage<Outcome> asked =
        isBlocking(request)
            ? AskPattern.ask(
                waitingClients,
                replyTo ->
                    new BlockingCommandTracker.Submit(
                        (Request.RunCommands) request, scope.tenant(), scope.trace(), replyTo),
                blockingTimeout,
                system.scheduler())
            : AskPattern.ask(
                actorFor(request.key()),
                replyTo -> submission(request, scope, replyTo),
                request.timeout().plus(RequestActor.LOST_AFTER),
                system.scheduler());
    // The stage returned by ask runs dependent stages on the common pool. A direct executor avoids
    // that thread switch.
    return asked.handleAsync(
        (outcome, failure) -> failure == null ? outcome : RequestActor.aborted(eventual.self()),
        Runnable::run);
  }

  /**
   * Reads the keys, which makes their ranges elect a leader if they have none. The stage completes
   * after the last read, after the first one that fails, or at the timeout.
   */
  CompletionStage<Done> electLeaders(Stream<Key> keys, Duration timeout) {
    return Source.fromIterator(keys::iterator)
        .map(key -> new Request.Read(key, ConsistencyLevel.QUORUM, true, timeout))
        .mapAsyncUnordered(MAX_ELECTIONS, read -> submit(read, RequestScope.NONE))
        .takeWhile(Outcome.ReadDone.class::isInstance)
        .takeWithin(timeout)
        .run(system);
  }

  /** Returns what is left of a request's timeout, which is negative once it has passed. */
  Duration timeLeft(Request request, RequestScope scope) {
    long nowNanos = eventual.clock().nanos();
    return request.timeout().minusNanos(nowNanos - scope.startNanos().orElse(nowNanos));
  }

  /** Fixes the deadline now, so that a wait in an actor's mailbox cannot postpone it. */
  private RequestActor.Submit submission(
      Request request, RequestScope scope, ActorRef<Outcome> replyTo) {
    long startNanos = scope.startNanos().orElseGet(eventual.clock()::nanos);
    return new RequestActor.Submit(
        request,
        startNanos + request.timeout().toNanos(),
        scope.tenant(),
        scope.trace(),
        scope.reply(),
        replyTo);
  }

  private ActorRef<RequestActor.Command> actorFor(Key key) {
    return (isStrong.test(key.bucket()) ? leaderRouters : coordinators).actorFor(key);
  }

  private static boolean isBlocking(Request request) {
    return request instanceof Request.RunCommands commands && commands.waiter() != null;
  }

  /** Starts coordinating a write that another node has forwarded because this node owns the key. */
  public void accept(CoordinatorActor.Accept write) {
    coordinators.actorFor(write.forward().write().key()).tell(write);
  }

  /** Cancels the wait of a blocked client; see {@link Store#release}. */
  public void release(long client, boolean isGone) {
    waitingClients.tell(new BlockingCommandTracker.Release(client, isGone));
  }

  /** Returns a stage that completes once all requests that are now in flight have finished. */
  public CompletionStage<Void> settled() {
    return CompletableFuture.allOf(
        Stream.concat(coordinators.actors().stream(), leaderRouters.actors().stream())
            .map(actor ->
                AskPattern.<RequestActor.Command, Done>ask(
                        actor, RequestActor.Settle::new, SETTLE_TIMEOUT, system.scheduler())
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  public LeaderCache leaders() {
    return leaders;
  }

  public CoordinatorStatistics statistics() {
    return eventual.statistics();
  }
}
