package aitta.server.strong.routing;

import aitta.core.quorum.Request;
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
 */
public final class LeaderRouter extends RequestActor {
  private final RoutingContext shared;

  private LeaderRouter(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Setup setup,
      RoutingContext shared) {
    super(context, timers, setup);
    context.setLoggerName(LeaderRouter.class);
    this.shared = shared;
  }

  public static Behavior<Command> create(Setup setup, RoutingContext shared) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new LeaderRouter(context, timers, setup, shared)));
  }

  @Override
  protected Coordinator begin(Request request, RunningRequest running) {
    return new LeaderCoordinator(shared, request, running);
  }
}
