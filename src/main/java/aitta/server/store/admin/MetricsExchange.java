package aitta.server.store.admin;

import aitta.api.MetricsReport;
import aitta.api.text.Json;
import aitta.core.model.NodeId;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.request.NodeReply;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;

/**
 * Lets any node fetch the recent metrics of any other node, for the console. This class is
 * thread-safe.
 */
public final class MetricsExchange {
  private static final String TOPIC = "metrics";
  private static final int TIMEOUT_MILLIS = 4_000;

  private final ControlPlane control;

  /**
   * Starts serving this node's metrics to the other nodes.
   *
   * @param own takes a count, and returns that many of the latest samples; runs on {@code blocking}
   */
  public MetricsExchange(ControlPlane control, IntFunction<MetricsReport> own, Executor blocking) {
    this.control = control;
    control.on(TOPIC, blocking, count -> own.apply(Integer.parseInt(count)));
  }

  CompletionStage<NodeReply<MetricsReport>> of(NodeId node, int count) {
    return control
        .ask(node, TOPIC, Integer.toString(count), TIMEOUT_MILLIS)
        .thenApply(
            report ->
                report == null
                    ? new NodeReply.NotReady<>(
                        "node " + node + " is not responding; try again later")
                    : new NodeReply.Given<>(Json.parse(report, MetricsReport.class)));
  }
}
