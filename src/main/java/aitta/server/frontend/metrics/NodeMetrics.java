package aitta.server.frontend.metrics;

import aitta.api.Build;
import aitta.api.MetricsReport;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.frontend.http.request.RequestKind;
import aitta.server.frontend.http.request.Telemetry;
import aitta.server.frontend.redis.RedisTraffic;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.support.metrics.FailingSeconds;
import aitta.server.support.metrics.FailureCause;
import aitta.server.support.metrics.MetricsHistory;
import aitta.server.support.metrics.ScrapeBuilder;
import aitta.server.support.metrics.TenantSeries;
import aitta.server.support.metrics.TokenUsage;
import aitta.server.support.security.Credentials;
import aitta.server.support.security.Principal;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Collects all metrics of a process. This object survives restarts of the actor system, so counters
 * are never reset while the process runs. This class is thread-safe.
 */
public final class NodeMetrics implements Telemetry, RedisTraffic.Meter, AutoCloseable {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gc = new JvmGcMetrics();
  private final RequestMeters requests = new RequestMeters(registry);
  private final Counter droppedWrites =
      Counter.builder("aitta.writes.dropped")
          .description("Writes that admission control refused before they started")
          .register(registry);
  private final FailingSeconds failing = new FailingSeconds(System::nanoTime);
  private final MetricsHistory history = new MetricsHistory();
  private final Duration slowRequest;
  private final TokenUsage tokenUsage;
  private volatile Supplier<ScrapeBuilder> readings = ScrapeBuilder::new;
  private volatile Executor executor = Runnable::run;
  // This object's monitor guards the following fields.
  private CompletableFuture<String> lastScrape = CompletableFuture.completedFuture("");
  private boolean isScrapeQueued;

  /**
   * Creates the registry, including the JVM's metrics.
   *
   * @param slowRequest requests that take longer than this are logged
   * @param credentials this node's credentials, for metrics on tokens, certificate expiry and stale
   *     files
   */
  public NodeMetrics(Duration slowRequest, Credentials credentials) {
    this.slowRequest = slowRequest;
    this.tokenUsage = new TokenUsage(credentials.tokens());
    Gauge.builder("aitta.build.info", () -> 1)
        .description("The version and commit of this node")
        .tags("version", Build.CURRENT.version(), "commit", Build.CURRENT.commit())
        .register(registry);
    Gauge.builder("aitta.security.stale.files", credentials, Credentials::staleFiles)
        .description("Changed credential files that cannot be loaded")
        .register(registry);
    Gauge.builder(
            "aitta.security.certificate.expiry.seconds",
            credentials,
            Credentials::certificateSeconds)
        .description("Time until this node's certificate expires")
        .strongReference(true)
        .register(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    gc.bindTo(registry);
    registry.getPrometheusRegistry().register((MultiCollector) () -> readings.get().build());
    registry.getPrometheusRegistry().register((MultiCollector) tokenUsage::collect);
    registry.getPrometheusRegistry().register((Collector) tokenUsage::collectAdmissionRefusals);
    registry.getPrometheusRegistry().register((Collector) failing::collect);
  }

  /**
   * Sets the source of metrics that are read at each scrape.
   *
   * @param readOn runs the reads, which take some milliseconds and may wait for the disk
   */
  public void observe(Supplier<ScrapeBuilder> source, Executor readOn) {
    readings = source;
    executor = readOn;
  }

  /** Counts a completed client request by its kind and outcome. */
  public void ended(Request request, Outcome outcome) {
    requests.ended(request, outcome);
  }

  @Override
  public void failed(FailureCause cause) {
    failing.add(cause);
  }

  @Override
  public void answered(RequestKind kind, int status, long nanos) {
    requests.answered(kind, status).record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void ended(CommandFamily family, RedisTraffic.Result result, long nanos) {
    requests.command(family, result).record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void droppedWrite() {
    droppedWrites.increment();
  }

  @Override
  public CompletionStage<String> text(Principal client) {
    return sharedScrape().thenApply(text -> TenantSeries.visibleTo(client, text));
  }

  /**
   * Returns a scrape that has not begun yet. Scrapes run serially, and all waiting clients share
   * the next one. A flood of requests would otherwise occupy all threads for blocking work.
   */
  private synchronized CompletionStage<String> sharedScrape() {
    if (!isScrapeQueued || lastScrape.isDone()) {
      isScrapeQueued = true;
      lastScrape = lastScrape.handleAsync((text, failure) -> scrape(), executor);
    }
    return lastScrape;
  }

  private String scrape() {
    synchronized (this) {
      isScrapeQueued = false;
    }
    return registry.scrape();
  }

  @Override
  public TokenUsage tokenUsage() {
    return tokenUsage;
  }

  /**
   * Adds a snapshot of the metrics to the history, which every token may read. Takes a few
   * milliseconds and may block on disk.
   */
  public void remember() {
    history.add(TenantSeries.removedFrom(registry.scrape()), System.currentTimeMillis());
  }

  /** Returns the last readings of the metrics that the console plots. */
  public MetricsReport history(int count) {
    return history.last(count, System.currentTimeMillis());
  }

  @Override
  public Duration slowRequest() {
    return slowRequest;
  }

  @Override
  public void close() {
    gc.close();
    registry.close();
  }
}
