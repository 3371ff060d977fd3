package aitta.client.transport;

import aitta.api.ClusterReport;
import aitta.api.RingReport;
import aitta.api.text.Json;
import aitta.client.error.BadAnswerException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Keeps the client's view of the nodes and the ring up to date. A background refresh starts when a
 * call finds the view stale, and sooner after a node has failed. Calls never wait for a refresh or
 * fail because of one.
 *
 * <p>A refresh fetches the small cluster report first. It fetches the ring only if that report
 * shows a newer ring version.
 *
 * <p>From the client's machine, an advertised address may lead nowhere, to another cluster or to
 * another program. Calls use it only after it has returned a ring with the same id as a seed node.
 */
public final class TopologyRefresher {
  private static final Duration MIN_PAUSE = Duration.ofMillis(500);

  private final HttpTransport transport;
  private final NodeHealth health;
  private final ClientSettings settings;
  private final int salt;
  private final Duration limit;
  private final AtomicReference<Topology> known;
  private final AtomicBoolean running = new AtomicBoolean();
  private final AtomicInteger nextSeed = new AtomicInteger();
  // The value is false while the address is being verified.
  private final Map<URI, Boolean> verified = new ConcurrentHashMap<>();
  private volatile long lastNanos;
  private volatile boolean started;
  private volatile boolean suspected;

  public TopologyRefresher(
      HttpTransport transport, NodeHealth health, ClientSettings settings, int salt) {
    this.transport = transport;
    this.health = health;
    this.settings = settings;
    this.salt = salt;
    this.limit = HttpCall.DEFAULT_TIMEOUT.plus(settings.networkAllowance());
    this.known = new AtomicReference<>(Topology.unknown(settings.region()));
  }

  /** Returns the seed nodes and the verified addresses, in the order of {@link NodeOrder}. */
  List<URI> order(HttpCall call) {
    return order(call, salt);
  }

  private List<URI> order(HttpCall call, int start) {
    long now = System.nanoTime();
    return NodeOrder.order(
            call,
            Objects.requireNonNull(known.get()),
            settings.nodes(),
            start,
            node -> health.isHealthy(node, now))
        .stream()
        .filter(node -> verified.getOrDefault(node, false) || settings.nodes().contains(node))
        .toList();
  }

  /** Records that a node has failed, so that the topology is refreshed early. */
  void suspect() {
    suspected = true;
  }

  void refreshIfDue() {
    if (!settings.followsRing()
        || !isDue(System.nanoTime())
        || !running.compareAndSet(false, true)) {
      return;
    }
    lastNanos = System.nanoTime();
    started = true;
    suspected = false;
    refresh()
        .whenComplete((done, failure) -> verifyAddresses(Objects.requireNonNull(known.get())))
        .whenComplete((done, failure) -> running.set(false));
  }

  private void verifyAddresses(Topology topology) {
    if (topology.owners().isEmpty()) {
      return; // No seed node has reported the cluster's id yet.
    }
    verified.keySet().retainAll(topology.nodes().values());
    for (URI node : topology.nodes().values()) {
      if (!settings.nodes().contains(node) && verified.putIfAbsent(node, false) == null) {
        fetchRing(node)
            .thenApply(fetched -> verified.put(node, true))
            .exceptionally(failure -> verified.remove(node));
      }
    }
  }

  private boolean isDue(long now) {
    Duration age = Duration.ofNanos(now - lastNanos);
    return !started || age.compareTo(suspected ? MIN_PAUSE : settings.ringInterval()) >= 0;
  }

  private CompletableFuture<Void> refresh() {
    HttpCall call = HttpCall.read("/v1/cluster");
    // The first node that responds determines the client's region, so try the seeds in order.
    int start = Objects.requireNonNull(known.get()).home() == null ? nextSeed.get() : salt;
    URI node = order(call, start).get(0);
    return transport
        .send(node, call, limit)
        .thenCompose(
            reply -> {
              if (reply.status() != 200) {
                avoidIfBlamed(node, RetryPolicy.classify(reply));
                return CompletableFuture.completedFuture(null);
              }
              ClusterReport report = parsed(reply, ClusterReport.class);
              known.updateAndGet(topology -> topology.with(report, node.getScheme()));
              Topology topology = known.get();
              boolean old =
                  Objects.requireNonNull(topology).owners().isEmpty()
                      || report.ringVersion() > topology.version();
              return old ? fetchRing(node) : CompletableFuture.completedFuture(null);
            })
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                avoidIfBlamed(node, RetryPolicy.classify(HttpTransport.unwrapped(failure)));
              }
            });
  }

  /** Makes the next refresh come early and use another node, if this one is unavailable. */
  private void avoidIfBlamed(URI node, RetryPolicy.Verdict verdict) {
    if (verdict.blamesNode()) {
      health.failed(node, System.nanoTime());
      nextSeed.incrementAndGet();
      suspected = true;
    }
  }

  /**
   * Fetches and stores the ring. Fails unless the node returns the ring of this client's cluster.
   */
  private CompletableFuture<Void> fetchRing(URI node) {
    return transport
        .send(node, HttpCall.read("/v1/cluster/ring"), limit)
        .thenAccept(
            reply -> {
              RingReport ring = reply.status() == 200 ? parsed(reply, RingReport.class) : null;
              if (ring == null || !transport.bindTo(ring.id())) {
                throw new BadAnswerException(node + " did not return our ring", false, null);
              }
              known.updateAndGet(topology -> topology.with(ring));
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
