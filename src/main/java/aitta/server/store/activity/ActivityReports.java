package aitta.server.store.activity;

import aitta.api.MetricsReport;
import aitta.api.SlowReport;
import aitta.api.TopReport;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.control.NodeResponses;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.control.Topic.Empty;
import aitta.server.cluster.request.NodeReply;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/** Reports the {@link Activity} and the metrics of all nodes. This class is thread-safe. */
public final class ActivityReports {
  private static final Topic<TopReport.Order, TopReport> TOP =
      new Topic<>(
          "top",
          new Codec<>(TopReport.Order::name, TopReport.Order::valueOf),
          Codec.json(TopReport.class));
  private static final Topic<Empty, SlowReport> SLOW =
      new Topic<>("slow", Codec.empty(""), Codec.json(SlowReport.class));
  private static final Topic<Integer, MetricsReport> METRICS =
      Topic.json("metrics", Integer.class, MetricsReport.class);
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final int METRICS_TIMEOUT_MILLIS = 4_000;

  private final ControlPlane control;
  private final Executor executor;

  /**
   * Starts serving this node's activity to the other nodes.
   *
   * @param metrics takes a count, and returns that many of the latest samples
   * @param rangeOf returns the range of a key
   * @param executor builds the reports, which takes a few milliseconds
   */
  public ActivityReports(
      ControlPlane control,
      Activity own,
      IntFunction<MetricsReport> metrics,
      ToIntFunction<Key> rangeOf,
      Executor executor) {
    this.control = control;
    this.executor = executor;
    control.on(TOP, executor, order -> own.traffic().top(order, rangeOf));
    control.on(SLOW, executor, none -> new SlowReport(own.slow().entries(), List.of()));
    control.on(METRICS, executor, metrics::apply);
  }

  /** Returns the traffic of the whole cluster, with at most {@code limit} entries per list. */
  public CompletionStage<TopReport> top(TopReport.Order order, int limit) {
    return control
        .askAll(TOP, order, TIMEOUT_MILLIS, executor)
        .thenApply(nodes -> merge(nodes, order, limit));
  }

  static TopReport merge(NodeResponses<TopReport> nodes, TopReport.Order order, int limit) {
    Collection<TopReport> all = nodes.byNode().values();
    Function<Function<TopReport, List<TopReport.Entry>>, List<TopReport.Entry>> merged =
        list ->
            TrafficSampler.busiest(
                all.stream().map(list).flatMap(List::stream), one -> one.at(0, 0), order, limit);
    return new TopReport(
        all.stream().mapToDouble(TopReport::requestsPerSecond).sum(),
        all.stream().mapToDouble(TopReport::bytesPerSecond).sum(),
        merged.apply(TopReport::keys),
        merged.apply(TopReport::buckets),
        merged.apply(TopReport::ranges),
        merged.apply(TopReport::clients),
        nodes.missing());
  }

  /** Returns the slow requests of all nodes. */
  public CompletionStage<SlowReport> slow() {
    Comparator<SlowReport.Request> byTime = Comparator.comparing(one -> Instant.parse(one.time()));
    return control
        .askAll(SLOW, Empty.INSTANCE, TIMEOUT_MILLIS, executor)
        .thenApply(nodes ->
            new SlowReport(
                nodes.byNode().values().stream()
                    .flatMap(node -> node.requests().stream())
                    .sorted(byTime.reversed())
                    .toList(),
                nodes.missing()));
  }

  /** Fetches the latest {@code count} samples of a node's metrics, for the console. */
  public CompletionStage<NodeReply<MetricsReport>> metrics(NodeId node, int count) {
    return control
        .ask(node, METRICS, count, METRICS_TIMEOUT_MILLIS)
        .thenApply(outcome ->
            outcome instanceof ControlOutcome.Responded<MetricsReport> report
                ? new NodeReply.Given<>(report.value())
                : new NodeReply.NotReady<>(
                    "node " + outcome.asMissing(node) + "; try again later"));
  }
}
