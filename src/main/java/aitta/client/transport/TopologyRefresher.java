package aitta.client.transport;

import aitta.api.ClusterReport;
import aitta.api.RingReport;
import aitta.api.text.Json;
import aitta.client.error.BadAnswerException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the client's view of the nodes and the ring up to date. A background refresh starts when a
 * call finds the view stale, and sooner after a node has failed. Calls never fail because of a
 * refresh. This class is confined to the event loop.
 *
 * <p>A refresh fetches the small cluster report first. It fetches the ring only if that report
 * shows a newer ring version.
 *
 * <p>From the client's machine, an advertised address may lead nowhere, to another cluster or to
 * another program. Calls use it only after it has returned a ring with the same id as a seed node.
 */
final class TopologyRefresher {
  private static final Logger LOG = LoggerFactory.getLogger(TopologyRefresher.class);
  private static final Duration MIN_PAUSE = Duration.ofMillis(500);

  private final HttpTransport transport;
  private final NodeHealth health;
  private final ClientSettings settings;
  private final int salt = ThreadLocalRandom.current().nextInt(1 << 20);
  private final Duration limit;
  private final Set<URI> verifying = new HashSet<>();
  private Topology known;
  private Map<String, String> headers = Map.of();
  private int nextSeed;
  private long lastNanos;
  private boolean isRunning;
  private boolean isSuspected = true;

  TopologyRefresher(HttpTransport transport, NodeHealth health, ClientSettings settings) {
    this.transport = transport;
    this.health = health;
    this.settings = settings;
    limit = HttpCall.DEFAULT_TIMEOUT.plus(settings.networkAllowance());
    known = Topology.unknown(settings.region());
    lastNanos = System.nanoTime() - MIN_PAUSE.toNanos();
  }

  /** Returns seed nodes and verified addresses, in the order of {@link NodeOrder}. */
  List<URI> order(HttpCall call) {
    return NodeOrder.order(call, known, settings.nodes(), salt, health);
  }

  /** Records that a node has failed, so that the topology is refreshed early. */
  void suspect() {
    isSuspected = true;
  }

  /**
   * Starts a refresh with the token of the given call, if one is due.
   *
   * @return a stage that completes normally once that refresh has verified the new addresses
   */
  CompletableFuture<?> refreshIfDue(HttpCall cause) {
    Duration age = Duration.ofNanos(System.nanoTime() - lastNanos);
    if (!settings.followsRing()
        || isRunning
        || age.compareTo(isSuspected ? MIN_PAUSE : settings.ringInterval()) < 0) {
      return CompletableFuture.completedFuture(null);
    }
    String token = cause.headers().get("Authorization");
    headers = token == null ? Map.of() : Map.of("Authorization", token);
    lastNanos = System.nanoTime();
    isRunning = true;
    isSuspected = false;
    return refresh()
        .handle((done, failure) -> {
          isRunning = false;
          if (failure != null) {
            LOG.debug("Cannot refresh the ring: {}", failure.getMessage());
          }
          return verifyAddresses();
        })
        .thenCompose(verified -> verified);
  }

  private CompletableFuture<Void> verifyAddresses() {
    health.retain(node -> settings.nodes().contains(node) || known.nodes().containsValue(node));
    List<CompletableFuture<?>> checks = new ArrayList<>();
    for (URI node : known.nodes().values()) {
      // Without a ring, no seed node has reported the cluster's id yet.
      if (!known.owners().isEmpty() && health.state(node) == null && verifying.add(node)) {
        checks.add(
            fetchRing(node)
                .thenRun(() -> health.add(node))
                .handle((done, failure) -> verifying.remove(node)));
      }
    }
    return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> refresh() {
    HttpCall call = HttpCall.read("/v1/cluster").withHeaders(headers);
    // The first node that responds determines the client's region, so try the seeds in order.
    URI node = known.nodes().isEmpty() ? settings.nodes().get(nextSeed) : order(call).get(0);
    nextSeed = (nextSeed + 1) % settings.nodes().size();
    return transport
        .fetch(node, call, limit)
        .whenComplete((reply, failure) ->
            isSuspected |= reply == null || RetryPolicy.classify(reply).blamesNode())
        .thenCompose(reply -> {
          if (reply.status() != 200) {
            throw Failures.failure(call, reply, false);
          }
          ClusterReport report = parsed(reply, ClusterReport.class);
          known = known.with(report, node.getScheme());
          boolean isOld = known.owners().isEmpty() || report.ringVersion() > known.version();
          return isOld ? fetchRing(node) : CompletableFuture.completedFuture(null);
        });
  }

  /**
   * Fetches and stores the ring. Fails unless the node returns the ring of this client's cluster.
   */
  private CompletableFuture<Void> fetchRing(URI node) {
    return transport
        .fetch(node, HttpCall.read("/v1/cluster/ring").withHeaders(headers), limit)
        .thenAccept(reply -> {
          RingReport ring = reply.status() == 200 ? parsed(reply, RingReport.class) : null;
          if (ring == null || !transport.bindTo(ring.id())) {
            throw new BadAnswerException(node + " did not return our ring", false, null);
          }
          known = known.with(ring);
        });
  }

  private static <T> T parsed(HttpReply reply, Class<T> type) {
    try {
      return Json.MAPPER.readValue(reply.body(), type);
    } catch (IOException e) {
      throw new BadAnswerException(
          "cannot parse the response as a " + type.getSimpleName(), false, e);
    }
  }
}
