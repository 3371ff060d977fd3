package aitta.server.cluster.membership.view;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.Route;
import aitta.server.support.concurrent.Derived;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Caches the route of each range. A route is computed once per cluster view and replica set epoch.
 * This class is thread-safe.
 */
public final class RouteTable implements Route.Routes {
  private record Table(Ring ring, Set<NodeId> reachable, AtomicReferenceArray<Route> routes) {}

  private final Owners owners;
  private final Function<String, Spread> spreads;
  private final Supplier<Table> current;

  /**
   * Creates a route table that follows the current view.
   *
   * @param spreads returns, for a bucket name, how the bucket's keys are distributed over the ring
   */
  public RouteTable(Supplier<ClusterView> views, Owners owners, Function<String, Spread> spreads) {
    this.owners = owners;
    this.spreads = spreads;
    this.current = new Derived<>(views, RouteTable::tableOf);
  }

  @Override
  public void learn(ReplicaSet replicaSet) {
    owners.learn(replicaSet);
  }

  @Override
  public Set<NodeId> reachable() {
    return current.get().reachable();
  }

  private static Table tableOf(ClusterView view) {
    Ring ring = view.knownRing();
    Set<NodeId> reachable = new HashSet<>(Set.of(view.self()));
    view.peers().keySet().stream().filter(view::isReachable).forEach(reachable::add);
    return new Table(ring, Set.copyOf(reachable), new AtomicReferenceArray<>(ring.ranges()));
  }

  @Override
  public Route of(Key key) {
    Table now = current.get();
    return routeOf(now, spreads.apply(key.bucket()).rangeOf(key, now.ring().ranges()));
  }

  public Route of(int range) {
    return routeOf(current.get(), range);
  }

  /** Returns how the keys of a bucket are distributed over the ring. */
  public Spread spreadOf(String bucket) {
    return spreads.apply(bucket);
  }

  /** Returns the routes of all ranges, ordered by range number. */
  public List<Route> all() {
    Table now = current.get();
    return IntStream.range(0, now.ring().ranges()).mapToObj(range -> routeOf(now, range)).toList();
  }

  private Route routeOf(Table table, int range) {
    Route route = table.routes().get(range);
    ReplicaSet replicaSet = owners.replicaSet(range);
    if (route == null || route.epoch() < replicaSet.epoch()) {
      route = Route.of(table.ring(), replicaSet, owners.self(), table.reachable());
      table.routes().set(range, route);
    }
    return route;
  }
}
