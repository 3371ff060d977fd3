package aitta.cli.local;

import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import java.util.Objects;

/** Sets the replication plan of a local cluster whose nodes are ready. */
final class RegionSetup {
  private RegionSetup() {}

  /** Sets the plan, and returns a message for the user. A failure leaves the cluster running. */
  static String run(ClusterPlan plan) {
    String url = plan.list().get(0).http().toString();
    String command = "aitta replicas " + plan.regions();
    try (AittaClient client =
        AittaClient.builder().node(url).trust(plan.authorities()).followRing(false).build()) {
      int changing =
          client
              .cluster()
              .setReplicas(Objects.requireNonNull(plan.regions()).toString())
              .rangesChanging();
      return "The replication plan is "
          + plan.regions()
          + (changing == 0 ? "." : ". To wait until the ranges have moved, run: " + command);
    } catch (AittaException e) {
      return String.format(
          "The replication plan could not be set: %s%nTo set it, run: %s", e.getMessage(), command);
    }
  }
}
