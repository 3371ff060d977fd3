package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.restarting;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.server.cluster.membership.view.RouteTable;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.request.Caller;
import aitta.server.cluster.request.CoordinatorStatistics;
import aitta.server.cluster.request.PeerHealth;
import aitta.server.eventual.coordinator.CoordinatorContext;
import aitta.server.eventual.coordinator.CoordinatorContext.ServedBuckets;
import aitta.server.eventual.coordinator.CoordinatorPool;
import aitta.server.eventual.coordinator.Coordinators;
import aitta.server.eventual.coordinator.ReadMemory;
import aitta.server.eventual.coordinator.VersionAssigner;
import aitta.server.strong.routing.Leaders;
import aitta.server.strong.routing.WaitingClients;
import aitta.server.support.config.Settings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Creates the actors that see clients' requests through, and passes requests to them. */
final class Coordination {
  /** Part of the heap for values that are read; an answer takes as much again, or some more. */
  private static final int SHARE_OF_READS = 8;

  private final ThrottlingSources throttling;
  private final CoordinatorContext context;
  private final CoordinatorPool pool;
  private final ActorRef<WaitingClients.Command> waiting;

  Coordination(
      ActorContext<?> guardian,
      Settings settings,
      SharedContext shared,
      RouteTable routes,
      VersionAssigner assigner,
      ServedBuckets buckets,
      ThrottlingSources throttling) {
    this.throttling = throttling;
    context =
        new CoordinatorContext(
            shared.self(),
            shared.peers(),
            shared.clock(),
            routes,
            assigner,
            new PeerHealth(() -> ThreadLocalRandom.current().nextLong()),
            settings.request().hedgeAfterMin(),
            settings.request().fallbackAfter(),
            new CoordinatorStatistics(shared.clock()),
            ReadMemory.Budgets.of(Runtime.getRuntime().maxMemory() / SHARE_OF_READS),
            new Leaders(shared.owners().ranges()),
            buckets);
    pool =
        CoordinatorPool.start(
            context,
            settings.http().maxRequestsInFlight(),
            member -> guardian.spawnAnonymous(restarting(member)));
    waiting = guardian.spawnAnonymous(restarting(WaitingClients.create(context, pool::tell)));
  }

  /** Runs a client's request. Completes within its timeout; a long script has more. */
  CompletionStage<Outcome> submit(Request request, Caller caller) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    throttling.requested();
    if (request instanceof Request.RunCommands run && run.waiter() != null) {
      waiting.tell(new WaitingClients.Submit(run, caller, outcome::complete));
    } else {
      pool.tell(new Coordinators.Submit(request, caller, outcome::complete));
    }
    return outcome;
  }

  /** Lets a client wait no longer, see {@link WaitingClients.Release}. */
  void release(long client, boolean isGone) {
    waiting.tell(new WaitingClients.Release(client, isGone));
  }

  CoordinatorPool pool() {
    return pool;
  }

  Leaders leaders() {
    return context.leaders();
  }

  CoordinatorStatistics statistics() {
    return context.statistics();
  }
}
