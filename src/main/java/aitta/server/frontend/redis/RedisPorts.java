package aitta.server.frontend.redis;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.store.Store;
import aitta.server.support.config.HostPort;
import aitta.server.support.config.Settings;
import aitta.server.support.security.Protection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Ports of a node for clients of Redis: one for those that know a single server, one for those that
 * know a cluster; either may be missing. Where the latter reach it, each node tells the others by a
 * role of its Pekko member.
 */
public final class RedisPorts {
  private static final String ROLE = "redis=";

  private final List<RedisServer> servers = new ArrayList<>();
  private final RedisTraffic traffic;

  private RedisPorts(RedisTraffic traffic) {
    this.traffic = traffic;
  }

  public RedisTraffic traffic() {
    return traffic;
  }

  /** Roles that tell the other nodes where clients of a cluster reach this one. */
  public static Stream<String> roles(Settings settings) {
    return settings.redis().clusterPort() == 0
        ? Stream.empty()
        : Stream.of(ROLE + clusterAddress(settings));
  }

  private static HostPort clusterAddress(Settings settings) {
    return new HostPort(settings.cluster().host(), settings.redis().clusterPort());
  }

  /**
   * @param leaders the likely leader of each range; none before there is a ring
   */
  public static RedisPorts bind(
      ActorSystem<?> system,
      Settings settings,
      Store backend,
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
    RedisPorts bound = new RedisPorts(new RedisTraffic(settings.http(), meter));
    ports.forEach(
        (port, nodes) -> {
          InetSocketAddress address = new InetSocketAddress(settings.cluster().bind(), port);
          try {
            bound.servers.add(
                RedisServer.bind(
                    system,
                    address,
                    settings,
                    backend,
                    channels,
                    protection,
                    nodes,
                    bound.traffic));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return bound;
  }

  private static ClusterNodes nodes(
      ClusterView view, Cluster cluster, HostPort own, List<NodeId> leaders) {
    Map<NodeId, HostPort> open = others(view, cluster);
    open.put(view.self(), own); // also while it is no member, and serves alone
    return new ClusterNodes(view.self(), List.copyOf(view.peers().keySet()), open, leaders);
  }

  /** Where clients reach the other nodes, as far as this one reaches them. */
  private static Map<NodeId, HostPort> others(ClusterView view, Cluster cluster) {
    Map<Address, HostPort> addresses = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      for (String role : member.getRoles()) {
        if (role.startsWith(ROLE)) {
          addresses.put(member.address(), HostPort.parse(role.substring(ROLE.length())));
        }
      }
    }
    Map<NodeId, HostPort> others = new HashMap<>();
    for (Peer peer : view.peers().values()) {
      HostPort at = addresses.get(peer.address());
      if (peer.reachable() && at != null && !peer.id().equals(view.self())) {
        others.put(peer.id(), at);
      }
    }
    return others;
  }

  public CompletionStage<Done> stop(Duration within) {
    CompletionStage<Done> stopped = CompletableFuture.completedStage(Done.getInstance());
    for (RedisServer server : servers) {
      stopped = stopped.thenCombine(server.stop(within), (one, other) -> other);
    }
    return stopped;
  }
}
