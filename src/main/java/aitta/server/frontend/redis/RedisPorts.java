package aitta.server.frontend.redis;

import aitta.core.fairness.ShareStatistics;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.connection.ClientPort;
import aitta.server.frontend.connection.ClientTls;
import aitta.server.frontend.connection.HandshakeQueue;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.store.Store;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.HostPort;
import aitta.server.support.config.Settings;
import aitta.server.support.memory.Accounts;
import aitta.server.support.security.Protection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Binds the two optional Redis ports of a node. The plain port serves standalone and Sentinel
 * clients, and the cluster port serves Redis Cluster clients. Each node advertises its ports to the
 * other nodes in its {@link MemberRoles}.
 */
public final class RedisPorts {
  private static final Duration REVIEW_INTERVAL = Duration.ofMillis(500);

  /** TLS buffers several elements, so large replies reach it in pieces of this many bytes. */
  private static final int TLS_PIECE = 16 << 10;

  private record Bound(ClientPort port, Cancellable reviews) {}

  private final List<Bound> ports = new CopyOnWriteArrayList<>();
  private final RedisTraffic traffic;

  RedisPorts(RedisTraffic traffic) {
    this.traffic = traffic;
  }

  public RedisTraffic traffic() {
    return traffic;
  }

  /** See {@link ClientPort#transfers}. */
  public long transfers(Duration age) {
    return ports.stream().mapToLong(one -> one.port().transfers(age)).sum();
  }

  /** Returns the statistics of the connections, with the use of the fuller port. */
  public ShareStatistics connections() {
    return ShareStatistics.summaryOf(ports.stream().map(one -> one.port().statistics()).toList());
  }

  /**
   * Binds the Redis ports that the settings enable. The stage fails if one cannot be bound. Until
   * the node is ready, data commands fail with {@code LOADING}.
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
    int clusterPort = settings.redis().clusterPort();
    Supplier<ClusterNodes> nodes =
        () ->
            nodes(view.get(), new HostPort(settings.cluster().host(), clusterPort), leaders.get());
    Sentinel sentinel =
        new Sentinel(
            settings.redis().sentinelMasterName(),
            () -> sentinelView(view.get()),
            message -> channels.get().announceMaster(message));
    RedisPorts bound = new RedisPorts(new RedisTraffic(settings.memory(), accounts, meter));
    List<CompletableFuture<InetSocketAddress>> all = new ArrayList<>();
    for (int port : List.of(settings.redis().port(), clusterPort)) {
      if (port != 0) {
        CommandRunner runner =
            new CommandRunner(
                CommandTable.all(),
                settings,
                store,
                channels,
                admission,
                protection,
                bound.traffic,
                port == clusterPort ? nodes : null,
                sentinel,
                system.executionContext());
        all.add(bound.open(system, new InetSocketAddress(settings.cluster().bind(), port), runner));
      }
    }
    return Stages.all(all).thenApply(done -> bound);
  }

  /** Binds one port, and returns its actual address. */
  CompletableFuture<InetSocketAddress> open(
      ClassicActorSystemProvider provider, InetSocketAddress address, CommandRunner runner) {
    var system = provider.classicSystem();
    // Redis connection pools expect idle connections to stay open.
    ClientPort.Limits limits =
        new ClientPort.Limits(
            traffic.maxConnections(),
            ClientPort.Limits.NEVER,
            ClientPort.Limits.NEVER,
            runner.settings().request().timeLimits(),
            System::nanoTime,
            runner.admissionQueue()::unseenNanos);
    Runnable review = () -> review(runner);
    Scheduler timer = system.scheduler();
    return ClientPort.bind(system, address, limits, protocol(runner))
        .toCompletableFuture()
        .thenApply(port -> {
          Cancellable reviews =
              timer.scheduleWithFixedDelay(
                  REVIEW_INTERVAL, REVIEW_INTERVAL, review, system.dispatcher());
          ports.add(new Bound(port, reviews));
          return port.address();
        });
  }

  private void review(CommandRunner runner) {
    traffic.sample();
    if (runner.store().notReadyBecause() == null) {
      runner.sentinel().refresh();
      dismissClientsIfDeposed(runner.sentinel());
    }
  }

  /**
   * Makes the Sentinel clients of a deposed master look for the new one. They look like the other
   * clients of the port. A connection that is opened later stays open, for diagnosis, until a
   * command fails or it subscribes.
   */
  private void dismissClientsIfDeposed(Sentinel sentinel) {
    long deposedNanos = sentinel.deposedNanos();
    if (!sentinel.isDeposed()) {
      return;
    }
    for (Session session : traffic.sessions()) {
      if (!session.isClusterPort()
          && (session.wasOpenedBefore(deposedNanos) || !session.subscriptions().isEmpty())) {
        session.dismiss();
      }
    }
  }

  private static ClientPort.Protocol protocol(CommandRunner runner) {
    Supplier<SSLEngine> engines = runner.protection().tls();
    ClientPort.Protocol protocol =
        engines == null
            ? client -> RedisConnection.flow(runner, client)
            : new HandshakeQueue(client -> encrypted(runner, engines, client));
    return runner.protection().tokens() == null ? protocol.withAddressesAsTenants() : protocol;
  }

  private static Flow<ByteString, ByteString, NotUsed> encrypted(
      CommandRunner runner, Supplier<SSLEngine> engines, ClientConnection client) {
    return Flow.of(SslTlsInbound.class)
        .collectType(SessionBytes.class)
        .map(SessionBytes::bytes)
        .via(RedisConnection.flow(runner, client))
        .<ByteString>mapConcat(bytes -> () -> CollectionConverters.asJava(bytes.grouped(TLS_PIECE)))
        .<SslTlsOutbound>map(SendBytes::new)
        .join(ClientTls.layer(engines, client));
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
   * first.
   */
  private static Map<NodeId, HostPort> endpoints(
      ClusterView view, Function<MemberRoles, String> address) {
    Map<NodeId, HostPort> endpoints = new LinkedHashMap<>();
    view.members().current().values().stream()
        .filter(
            member -> view.isReachable(member.node()) && !address.apply(member.roles()).isEmpty())
        .sorted(
            Comparator.comparingLong((ObservedMember member) -> member.roles().startedAtMillis())
                .thenComparing(ObservedMember::node))
        .forEach(
            member -> endpoints.put(member.node(), HostPort.parse(address.apply(member.roles()))));
    return endpoints;
  }

  /**
   * Stops accepting connections and commands, waits for the commands in flight, and then closes all
   * connections. This method is idempotent.
   *
   * @param within the grace period, after which connections close even if commands are in flight
   */
  public CompletionStage<?> stop(Duration within) {
    traffic.stop();
    return Stages.all(ports.stream().map(bound -> stop(bound, within)).toList());
  }

  private static CompletableFuture<Done> stop(Bound bound, Duration within) {
    bound.reviews().cancel();
    CompletableFuture<Done> drained = new CompletableFuture<>();
    bound.port().unbind().thenAccept(drained::complete);
    return drained
        .completeOnTimeout(Done.getInstance(), within.toNanos(), TimeUnit.NANOSECONDS)
        .thenCompose(done -> bound.port().close());
  }
}
