package aitta.server.frontend.redis;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Peer;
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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Binds the two optional Redis ports of a node. The plain port serves standalone and Sentinel
 * clients, and the cluster port serves Redis Cluster clients. Each node advertises its ports to the
 * other nodes as Pekko Cluster roles.
 */
public final class RedisPorts {
  private static final String PLAIN_ROLE = "redis=";
  private static final String CLUSTER_ROLE = "redis-cluster=";

  private final List<RedisServer> servers = new ArrayList<>();
  private final RedisTraffic traffic;

  private RedisPorts(RedisTraffic traffic) {
    this.traffic = traffic;
  }

  public RedisTraffic traffic() {
    return traffic;
  }

  /**
   * Returns the Pekko Cluster roles that advertise this node's Redis ports, such as {@code
   * redis=host:6379}.
   */
  public static Stream<String> roles(Settings settings) {
    return Map.of(PLAIN_ROLE, settings.redis().port(), CLUSTER_ROLE, settings.redis().clusterPort())
        .entrySet()
        .stream()
        .filter(role -> role.getValue() != 0)
        .map(role -> role.getKey() + new HostPort(settings.cluster().host(), role.getValue()));
  }

  private static HostPort clusterAddress(Settings settings) {
    return new HostPort(settings.cluster().host(), settings.redis().clusterPort());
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
    Cluster cluster = Cluster.get(system);
    Map<Integer, Supplier<ClusterNodes>> ports = new HashMap<>();
    ports.put(settings.redis().port(), null);
    if (settings.redis().clusterPort() != 0) {
      ports.put(
          settings.redis().clusterPort(),
          () -> nodes(view.get(), cluster, clusterAddress(settings), leaders.get()));
    }
    ports.remove(0);
    Sentinel sentinel =
        new Sentinel(
            settings.redis().sentinelMasterName(),
            () -> sentinelView(view.get(), cluster),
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

  private static ClusterNodes nodes(
      ClusterView view, Cluster cluster, HostPort own, List<NodeId> leaders) {
    Map<NodeId, HostPort> open = endpoints(view, cluster, CLUSTER_ROLE);
    open.put(view.self(), own); // Include this node even if it is not a Pekko cluster member yet.
    return new ClusterNodes(view.self(), List.copyOf(view.peers().keySet()), open, leaders);
  }

  private static Sentinel.View sentinelView(ClusterView view, Cluster cluster) {
    List<Sentinel.Endpoint> endpoints =
        endpoints(view, cluster, PLAIN_ROLE).entrySet().stream()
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
   * Returns the address that each reachable member advertises in its Pekko Cluster role with the
   * given prefix. The oldest member comes first.
   */
  private static Map<NodeId, HostPort> endpoints(ClusterView view, Cluster cluster, String prefix) {
    List<Member> members = new ArrayList<>();
    cluster.state().getMembers().forEach(members::add);
    members.sort(Member.ageOrdering());
    Map<NodeId, HostPort> endpoints = new LinkedHashMap<>();
    for (Member member : members) {
      MemberRoles roles = MemberRoles.of(member.getRoles()).orElse(null);
      Peer peer = roles == null ? null : view.peers().get(roles.node());
      if (peer == null || !view.isReachable(peer.id()) || peer.start() != roles.start()) {
        // After a node restarts, Pekko keeps listing its previous process as a member for a while.
        continue;
      }
      member.getRoles().stream()
          .filter(role -> role.startsWith(prefix))
          .forEach(
              role -> endpoints.put(peer.id(), HostPort.parse(role.substring(prefix.length()))));
    }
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
