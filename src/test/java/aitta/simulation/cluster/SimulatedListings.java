package aitta.simulation.cluster;

import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.engine.ListingScan;
import aitta.server.cluster.membership.view.RouteTable;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.table.EventualListing;
import aitta.server.node.EngineWiring;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.store.RequestScope;
import aitta.server.store.admin.NodeReports;
import aitta.server.store.listing.Listings;
import aitta.server.store.listing.RowLister;
import aitta.server.store.sharding.DeletionDispatcher;
import aitta.server.store.sharding.DeletionRunner;
import aitta.server.strong.replica.RaftListing;
import aitta.server.strong.table.RaftTables;
import aitta.testing.DirectRef;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * The production actors for listings and bulk deletions on one node. This class also sends the
 * status reports from which nodes learn which owners are missing writes. It exists only in runs
 * with listings.
 */
public final class SimulatedListings {
  private final SimulatedNode node;
  private final SimulatedCluster cluster;
  private final EngineWiring parts;
  private final SharedContext shared;
  private final RouteTable routes;
  private final NodeReports reports;
  private final ActorRef<RowLister.Command> lister;
  private final ActorRef<Listings.Submit> listings;
  private final ActorRef<DeletionDispatcher.Command> deletions;

  SimulatedListings(
      ActorContext<?> context,
      SimulatedNode node,
      SimulatedCluster cluster,
      SharedContext shared,
      EngineWiring parts,
      RowStore store) {
    this.node = node;
    this.cluster = cluster;
    this.parts = parts;
    this.shared = shared;
    this.routes = parts.routes();
    this.reports = new NodeReports(node.clock::nanos);
    ReplicaStatistics replicas = parts.local().router().statistics();
    EventualListing eventual =
        new EventualListing(
            store,
            range -> replicas.tableOf(range, node.id),
            replicas::epochOf,
            node.clock::millis);
    lister =
        context.spawnAnonymous(
            RowLister.create(
                node.clock,
                // A range that the run does not use has no replica.
                (range, request) ->
                    isUsed(range) ? eventual.open(range, request) : Optional.of(ListingScan.EMPTY),
                new RaftListing(
                    parts.logs(),
                    new RaftTables(store, TableId::log, parts::raftEpoch),
                    range -> false)));
    listings =
        context.spawnAnonymous(
            Listings.create(
                new Listings.Setup(
                    shared,
                    this::routes,
                    () ->
                        cluster.bug().tracksStaleOwners()
                            ? reports.staleness(node.view())
                            : Map.of(),
                    bucket -> Spread.APART,
                    range -> null,
                    this::submit),
                new ShareStatistics()));
    DeletionRunner.Access access =
        new DeletionRunner.Access(
            request ->
                SimulatedListings.<ListOutcome>outcome(done -> list(request, done))
                    .thenApply(cluster.bug()::page),
            this::submit,
            bucket -> BucketProperties.DEFAULT,
            () -> true,
            () -> Integer.MAX_VALUE,
            node.clock::nanos);
    // The simulation has no Cluster Sharding, so deletions run on the node that accepts them.
    deletions =
        context.spawnAnonymous(
            DeletionDispatcher.create(id -> Optional.empty(), access, new ShareStatistics()));
    reportLater();
  }

  private static <T> CompletionStage<T> outcome(Consumer<Consumer<T>> asks) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    asks.accept(outcome::complete);
    return outcome;
  }

  private CompletionStage<Outcome> submit(Request request) {
    return outcome(done -> parts.engines().tell(request, RequestScope.NONE, DirectRef.of(done)));
  }

  private boolean isUsed(int range) {
    return IntStream.of(cluster.ranges()).anyMatch(used -> used == range);
  }

  private List<Route> routes() {
    List<NodeId> self = List.of(node.id);
    return IntStream.range(0, SimulatedCluster.RANGES)
        .mapToObj(range ->
            isUsed(range)
                ? routes.of(range)
                : new Route(range, self, 1, Set.copyOf(self), List.of(), Set.of()))
        .toList();
  }

  private void reportLater() {
    cluster
        .timeline()
        .after(
            NodeReports.INTERVAL.toNanos(),
            () ->
                node.run(() -> {
                  if (node.isUp() && node.process().listings() == this) {
                    report();
                    reportLater();
                  }
                }));
  }

  private void report() {
    if (cluster.bug().tracksStaleOwners()) {
      Set<NodeId> hinted = reports.hintCounts(node.view()).keySet();
      parts.repair().compareReturned(hinted);
    }
    Map<NodeId, Long> toCompare = parts.repair().toCompare();
    NodeReport report =
        new NodeReport(
            0,
            0,
            0,
            node.process().state().hintCounts(),
            toCompare,
            0,
            false,
            0,
            List.of(),
            0,
            "",
            "",
            0,
            0,
            0,
            List.of(),
            0,
            0,
            0,
            Map.of());
    for (NodeId other : node.view().peers().keySet()) {
      if (node.view().isReachable(other)) {
        shared.peers().ask(other, report, 0);
      }
    }
  }

  void list(ListRequest request, Consumer<ListOutcome> done) {
    listings.tell(new Listings.Submit(request, Tenant.SYSTEM, DirectRef.of(done)));
  }

  public ActorRef<DeletionDispatcher.Command> deletions() {
    return deletions;
  }

  void answer(
      NodeId from,
      PeerMessage.PeerRequest request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> reply) {
    if (request instanceof NodeReport report) {
      reports.put(from, report);
    } else if (request instanceof ListingMessage.ListRows rows) {
      lister.tell(new RowLister.ReadRows(rows, deadlineNanos, reply));
    }
  }
}
