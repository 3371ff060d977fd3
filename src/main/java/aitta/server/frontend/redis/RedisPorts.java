package aitta.server.frontend.redis;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.store.Store;
import aitta.server.support.config.HostPort;
import aitta.server.support.config.Settings;
import aitta.server.support.memory.Accounts;
import aitta.server.support.security.Protection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Binds the two optional Redis ports of a node. The plain port serves standalone and Sentinel
 * clients, and the cluster port serves Redis Cluster clients. Each node advertises its ports to the
 * other nodes in its {@link MemberRoles}.
 */
public final class RedisPorts {
  private final List<RedisServer> servers = new ArrayList<>();
  private final RedisTraffic traffic;

  private RedisPorts(RedisTraffic traffic) {
    this.traffic = traffic;
  }

  public RedisTraffic traffic() {
    return traffic;
  }

  /**
   * Binds the Redis ports that the settings enable. The stage fails if one cannot be bound.
   *
   * @param admission the queue that all client ports of the node share
   * @param leaders the node that is believed to lead each key range; empty until the ring exists
   */
  public static CompletionStage<RedisPorts> bind(
      ActorSystem<?> system,
      Settings settings,
      Accounts accounts,
      Store store,
      AdmissionQueue admission,
      Supplier<Channels> channels,
      Protection protection,
      Supplier<ClusterView> view,
      Supplier<List<NodeId>> leaders,
      RedisTraffic.Meter meter) {
    Map<Integer, Supplier<ClusterNodes>> ports = new HashMap<>();
    ports.put(settings.redis().port(), null);
    if (settings.redis().clusterPort() != 0) {
      ports.put(
          settings.redis().clusterPort(),
          () ->
              nodes(
                  view.get(),
                  new HostPort(settings.cluster().host(), settings.redis().clusterPort()),
                  leaders.get()));
    }
    ports.remove(0);
    Sentinel sentinel =
        new Sentinel(
            settings.redis().sentinelMasterName(),
            () -> sentinelView(view.get()),
            message -> channels.get().announceMaster(message));
    RedisPorts bound = new RedisPorts(new RedisTraffic(settings.memory(), accounts, meter));
    CompletionStage<?> all = CompletableFuture.completedStage(null);
    for (int port : ports.keySet()) {
      InetSocketAddress address = new InetSocketAddress(settings.cluster().bind(), port);
      CompletionStage<RedisServer> next =
          RedisServer.bind(
              system,
              address,
              settings,
              store,
              admission,
              channels,
              protection,
              ports.get(port),
              sentinel,
              bound.traffic);
      all = all.thenCompose(earlier -> next).thenAccept(bound.servers::add);
    }
    return all.thenApply(done -> bound);
  }

  private static ClusterNodes nodes(ClusterView view, HostPort own, List<NodeId> leaders) {
    Map<NodeId, HostPort> open = endpoints(view, MemberRoles::redisCluster);
    open.put(view.self(), own); // Include this node even before the first view is published.
    return new ClusterNodes(view.self(), List.copyOf(view.peers().keySet()), open, leaders);
  }

  private static Sentinel.View sentinelView(ClusterView view) {
    List<Sentinel.Endpoint> endpoints =
        endpoints(view, MemberRoles::redis).entrySet().stream()
            .map(entry -> new Sentinel.Endpoint(entry.getKey(), entry.getValue()))
            .toList();
    if (view.ring().isPresent() && view.knownRing().plan().hasRegions()) {
      return Sentinel.View.ofRegions(view.self(), endpoints, view.knownRing(), view::isReachable);
    }
    return new Sentinel.View(
        view.self(),
        endpoints,
        (int) view.peers().keySet().stream().filter(view::isReachable).count(),
        view.peers().size());
  }

  /**
   * Returns the address that each reachable node advertises. The node that started first comes
   * first. Nodes of release 1.1 announce no start time, and are ordered by their age in Pekko.
   */
  private static Map<NodeId, HostPort> endpoints(
      ClusterView view, Function<MemberRoles, String> address) {
    Map<NodeId, HostPort> endpoints = new LinkedHashMap<>();
    view.members().current().values().stream()
        .filter(
            member -> view.isReachable(member.node()) && !address.apply(member.roles()).isEmpty())
        .sorted(
            Comparator.comparingLong(
                    (ObservedMember member) ->
                        member.roles().knowsOutsiders()
                            ? member.roles().startedAtMillis()
                            : member.age())
                .thenComparing(ObservedMember::node))
        .forEach(
            member -> endpoints.put(member.node(), HostPort.parse(address.apply(member.roles()))));
    return endpoints;
  }

  public CompletionStage<Done> stop(Duration within) {
    CompletionStage<Done> stopped = CompletableFuture.completedStage(Done.getInstance());
    for (RedisServer server : servers) {
      stopped = stopped.thenCombine(server.stop(within), (one, other) -> other);
    }
    return stopped;
  }

  /** Closes the ports and all connections, without a grace period. Idempotent. */
  public void close() {
    servers.forEach(RedisServer::close);
  }
}
