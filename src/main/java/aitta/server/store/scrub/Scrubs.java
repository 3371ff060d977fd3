package aitta.server.store.scrub;

import aitta.api.ScrubReport;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.control.Topic;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lets any node start and inspect the scrubs of all nodes. */
public record Scrubs(ControlPlane control, Scrubber own) {
  private static final Topic<Boolean, ScrubReport.Node> TOPIC =
      Topic.json("scrub", Boolean.class, ScrubReport.Node.class);
  private static final int TIMEOUT_MILLIS = 3_000;

  public Scrubs {
    control.on(
        TOPIC,
        starts -> {
          if (starts) {
            own.request();
          }
          return CompletableFuture.completedFuture(own.report());
        });
  }

  /** Asks all reachable nodes for their state, and with {@code starts} also for a new pass. */
  public CompletionStage<ScrubReport> ask(boolean starts) {
    return control
        .askAll(TOPIC, starts, TIMEOUT_MILLIS, Runnable::run)
        .thenApply(all -> new ScrubReport(List.copyOf(all.byNode().values()), all.missing()));
  }
}
