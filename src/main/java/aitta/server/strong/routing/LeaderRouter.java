package aitta.server.strong.routing;

import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RequestActor;
import aitta.server.cluster.request.RunningRequest;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Routes requests on strong buckets to the Raft leaders of their ranges. A node has a small pool of
 * these actors, and each actor runs one {@link LeaderCoordinator} per request in flight. Ongaro,
 * 2014, section 6.2.
 *
 * <p>A request for a range without a reachable majority waits until its timeout, because the owners
 * may return. Only a limited number of requests wait in this way. During a partition, they would
 * otherwise occupy all slots of the admission queue and lock out the requests that can succeed.
 */
public final class LeaderRouter extends RequestActor {
  private final RoutingContext shared;
  private final int maxWaiting;

  private LeaderRouter(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Setup setup,
      RoutingContext shared,
      int maxWaiting) {
    super(context, timers, setup);
    context.setLoggerName(LeaderRouter.class);
    this.shared = shared;
    this.maxWaiting = maxWaiting;
  }

  /**
   * Creates the behavior of one actor.
   *
   * @param maxWaiting while the actor has this many requests in progress, it refuses further
   *     requests for ranges without a reachable majority
   */
  public static Behavior<Command> create(Setup setup, RoutingContext shared, int maxWaiting) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new LeaderRouter(context, timers, setup, shared, maxWaiting)));
  }

  @Override
  protected Coordinator begin(Request request, RunningRequest running) {
    if (unanswered() > maxWaiting) {
      Route route = shared.routes().of(request.key());
      int majority = route.quorum(true);
      if (route.owners().stream().filter(route.reachable()::contains).count() < majority) {
        String why =
            "this node cannot reach a majority of the owners "
                + route.owners()
                + " of range "
                + route.range();
        running.answer(Outcome.QuorumNotMet.withoutEffect(majority, why));
        return Coordinator.ENDED;
      }
    }
    return new LeaderCoordinator(shared, request, running);
  }
}
