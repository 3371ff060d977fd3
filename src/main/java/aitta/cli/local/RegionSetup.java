package aitta.cli.local;

import aitta.api.ProblemType;
import aitta.cli.option.WaitOptions;
import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;
import java.time.Duration;

/** Sets the replication plan of a local cluster whose nodes are ready. */
final class RegionSetup {
  /** A new cluster refuses plans until it has raised its feature level, which takes a moment. */
  private static final Duration RETRY_FOR = Duration.ofSeconds(15);

  private final ClusterPlan plan;
  private String outcome = "";

  RegionSetup(ClusterPlan plan) {
    this.plan = plan;
  }

  /** Sets the plan, and returns a message for the user. A failure leaves the cluster running. */
  String run() throws InterruptedException {
    String url = plan.list().get(0).http().toString();
    try (AittaClient client =
        AittaClient.builder().node(url).trust(plan.authorities()).followRing(false).build()) {
      WaitOptions.until(() -> attempt(client), RETRY_FOR);
    }
    return outcome;
  }

  /** Returns false if another attempt may succeed. */
  private boolean attempt(AittaClient client) {
    String command = "aitta replicas " + plan.regions();
    try {
      int changing = client.cluster().setReplicas(plan.regions().toString()).rangesChanging();
      outcome =
          "The replication plan is "
              + plan.regions()
              + (changing == 0 ? "." : ". To wait until the ranges have moved, run: " + command);
      return true;
    } catch (AittaException e) {
      outcome =
          String.format(
              "The replication plan could not be set: %s%nTo set it, run: %s",
              e.getMessage(), command);
      return !(e instanceof RefusedException refused
          && refused.type().filter(ProblemType.MEMBERSHIP_CONFLICT::equals).isPresent());
    }
  }
}
