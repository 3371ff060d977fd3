package aitta.server.store.admin;

import aitta.api.Alert;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.control.Topic.Empty;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.strong.replica.RaftRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.commons.io.function.Uncheck;

/**
 * Reports this node's evidence that disks were rolled back, until an operator accepts the possible
 * loss. This class is thread-safe.
 *
 * @param blocking writes to the data directory
 */
public record Rollbacks(
    ControlPlane control, DataDirectory directory, RaftRouter logs, Executor blocking) {
  private static final Topic<Empty, Empty> ACCEPT_TOPIC =
      new Topic<>("accept-rollback", Codec.empty(""), Codec.empty("{}"));
  private static final int NODE_TIMEOUT_MILLIS = 1_000;

  /** Starts serving the requests of other nodes. */
  public Rollbacks {
    control.on(
        ACCEPT_TOPIC,
        request -> {
          // A survey of the owners misses a diverged replica whose range has moved away.
          logs.states().diverged().forEach(logs::acceptLoss);
          return CompletableFuture.runAsync(() -> Uncheck.run(directory::acceptRollback), blocking)
              .thenApply(done -> Empty.INSTANCE);
        });
  }

  /** Returns the alerts that only this node can raise. */
  public List<Alert> alerts() {
    String node = directory.node().value();
    List<Alert> alerts = new ArrayList<>();
    directory
        .rollback()
        .ifPresent(evidence -> {
          String text =
              "The disk of %s was rolled back without 'aitta mark-restored': %s. Acknowledged writes may be lost. Start all nodes, and then run 'aitta repair --accept-loss'.";
          alerts.add(Alert.critical("rolled-back", node, text.formatted(node, evidence)));
        });
    int ranges = logs.states().diverged().size();
    if (ranges > 0) {
      String text =
          "In %d ranges, %s has acknowledged writes that the other owners have lost, probably in a restore from snapshots. Its replicas are blocked until you run 'aitta repair --accept-loss', which discards the writes of one side. See the troubleshooting guide for how to save them first.";
      alerts.add(Alert.critical("diverged", node, text.formatted(ranges, node)));
    }
    return alerts;
  }

  /** Ends these alerts on all nodes. A node that does not respond keeps its alert. */
  CompletionStage<?> acceptAll() {
    return control.askAll(ACCEPT_TOPIC, Empty.INSTANCE, NODE_TIMEOUT_MILLIS, blocking);
  }
}
