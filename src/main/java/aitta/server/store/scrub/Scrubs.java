package aitta.server.store.scrub;

import aitta.api.ScrubReport;
import aitta.api.text.Json;
import aitta.server.cluster.control.ControlPlane;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lets any node start and inspect the scrubs of all nodes. */
public record Scrubs(ControlPlane control, Scrubber own) {
  private static final String TOPIC = "scrub";
  private static final int TIMEOUT_MILLIS = 3_000;

  public Scrubs {
    control.on(
        TOPIC,
        starts -> {
          if (Boolean.parseBoolean(starts)) {
            own.request();
          }
          return CompletableFuture.completedFuture(Json.text(own.report()));
        });
  }

  /** Asks all reachable nodes for their state, and with {@code starts} also for a new pass. */
  public CompletionStage<ScrubReport> ask(boolean starts) {
    return control
        .askAll(
            TOPIC, Boolean.toString(starts), ScrubReport.Node.class, TIMEOUT_MILLIS, Runnable::run)
        .thenApply(all -> new ScrubReport(List.copyOf(all.byNode().values()), all.missing()));
  }
}
