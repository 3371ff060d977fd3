package aitta.server.store;

import aitta.core.model.Key;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.server.cluster.request.Admission;
import aitta.server.cluster.request.Caller;
import aitta.server.cluster.request.CoordinatorStatistics;
import aitta.server.cluster.request.RequestActor;
import aitta.server.cluster.request.RequestPool;
import aitta.server.eventual.coordinator.CoordinatorActor;
import aitta.server.eventual.coordinator.CoordinatorContext;
import aitta.server.strong.routing.LeaderRouter;
import aitta.server.strong.routing.Leaders;
import aitta.server.strong.routing.RoutingContext;
import aitta.server.strong.routing.WaitingClients;
import aitta.server.support.concurrent.Spawner;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * Passes each request on a key to the engine of its bucket: an eventual bucket's to a {@link
 * CoordinatorActor}, a strong bucket's to a {@link LeaderRouter}. Thread-safe.
 */
public final class Engines {
  /**
   * @param isStrong whether a bucket is strong
   * @param isClosed whether a bucket is moving between the engines, so that no request may begin
   * @param maxRunning limit of requests in progress, of both engines together
   * @param poolSize number of actors for each engine
   */
  public record Setup(
      Predicate<String> isStrong, Predicate<String> isClosed, int maxRunning, int poolSize) {}

  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(10);

  private final Predicate<String> isStrong;
  private final Scheduler scheduler;
  private final Duration askTimeout;
  private final CoordinatorContext eventual;
  private final Leaders leaders;
  private final RequestPool coordinators;
  private final RequestPool leaderRouters;
  private final ActorRef<WaitingClients.Command> waitingClients;

  /** Spawns the actors that run requests. */
  public Engines(
      Spawner spawner,
      ActorSystem<?> system,
      Setup setup,
      CoordinatorContext eventual,
      Leaders leaders) {
    this.isStrong = setup.isStrong();
    this.scheduler = system.scheduler();
    // The actors enforce the timeouts of requests, and a blocking Redis command may have none. So
    // the
    // ask gets about the longest delay that the scheduler accepts, which is 8 months by default.
    this.askTimeout =
        system
            .settings()
            .config()
            .getDuration("pekko.scheduler.tick-duration")
            .multipliedBy(2_000_000_000L);
    this.eventual = eventual;
    this.leaders = leaders;
    Admission admission = new Admission(setup.maxRunning());
    RoutingContext strong =
        new RoutingContext(
            eventual.peers(), eventual.clock(), eventual.routes(), eventual.health(), leaders);
    coordinators =
        RequestPool.spawn(
            spawner,
            CoordinatorActor.create(actorSetup(setup, admission, false), eventual),
            "coordinator",
            setup.poolSize());
    leaderRouters =
        RequestPool.spawn(
            spawner,
            LeaderRouter.create(actorSetup(setup, admission, true), strong),
            "leader-router",
            setup.poolSize());
    waitingClients = spawner.spawn(WaitingClients.create(strong, leaderRouters), "waiting-clients");
  }

  /** An actor checks the bucket again, since it may have moved after {@link #tell} has looked. */
  private RequestActor.Setup actorSetup(Setup setup, Admission admission, boolean strong) {
    return new RequestActor.Setup(
        eventual.peers(),
        eventual.clock(),
        eventual.statistics(),
        admission,
        bucket -> !setup.isClosed().test(bucket) && setup.isStrong().test(bucket) == strong);
  }

  /** Starts a request, whose outcome goes to {@code replyTo}. */
  public void tell(Request request, Caller caller, ActorRef<Outcome> replyTo) {
    if (isBlocking(request)) {
      waitingClients.tell(
          new WaitingClients.Submit((Request.RunCommands) request, caller, replyTo));
    } else {
      actorFor(request.key()).tell(new RequestActor.Submit(request, caller, replyTo));
    }
  }

  /** Runs a request for a caller that is not an actor. The stage never fails. */
  public CompletionStage<Outcome> submit(Request request, Caller caller) {
    CompletionStage<Outcome> asked =
        isBlocking(request)
            ? AskPattern.ask(
                waitingClients,
                replyTo ->
                    new WaitingClients.Submit((Request.RunCommands) request, caller, replyTo),
                askTimeout,
                scheduler)
            : AskPattern.ask(
                actorFor(request.key()),
                replyTo -> new RequestActor.Submit(request, caller, replyTo),
                askTimeout,
                scheduler);
    // The stage of an ask would run each dependent stage on the common pool, at a thread hop.
    return asked.handleAsync(
        (outcome, failure) -> failure == null ? outcome : RequestActor.aborted(eventual.self()),
        Runnable::run);
  }

  private ActorRef<RequestActor.Command> actorFor(Key key) {
    return (isStrong.test(key.bucket()) ? leaderRouters : coordinators).actorFor(key);
  }

  private static boolean isBlocking(Request request) {
    return request instanceof Request.RunCommands commands && commands.waiter() != null;
  }

  /** Starts a write that another node has forwarded to this owner. */
  public void accept(CoordinatorActor.Accept write) {
    coordinators.actorFor(write.forward().write().key()).tell(write);
  }

  /** See {@link Store#release}. */
  public void release(long client, boolean isGone) {
    waitingClients.tell(new WaitingClients.Release(client, isGone));
  }

  /** Completes once all requests that are running now have their outcome. */
  public CompletionStage<Void> settled() {
    return CompletableFuture.allOf(
        Stream.concat(coordinators.actors().stream(), leaderRouters.actors().stream())
            .map(
                actor ->
                    AskPattern.<RequestActor.Command, Done>ask(
                            actor, RequestActor.Settle::new, SETTLE_TIMEOUT, scheduler)
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  public Leaders leaders() {
    return leaders;
  }

  public CoordinatorStatistics statistics() {
    return eventual.statistics();
  }
}
