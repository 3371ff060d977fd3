package aitta.cli;

import aitta.api.Build;
import aitta.cli.local.ChildJvm;
import aitta.cli.local.ClusterPlan;
import aitta.cli.local.Heap;
import aitta.cli.local.LocalCluster;
import aitta.cli.subcommand.Subcommand;
import aitta.core.ring.ReplicationPlan;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code aitta cluster}: starts a trial cluster on this machine, with one process per node. */
@Command(
    name = "cluster",
    description = {
      "Start a trial cluster on this machine.",
      "Each node runs in its own process and listens on the loopback interface. Ctrl-C"
          + " stops all nodes. Running the same command again reuses their data."
    })
final class ClusterCommand extends Subcommand {
  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "Number of nodes, 1 to 9 (default: as in the last run, or 3). Their ids are n1, n2, ...")
  private @Nullable Integer nodes;

  @Option(
      names = "--regions",
      paramLabel = "PLAN",
      description = "Set this replication plan, such as eu=3,us=3, and start one node per replica.")
  private @Nullable String regions;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      defaultValue = "512m",
      description = "Heap of each node, such as 512m or 2g (default: ${DEFAULT-VALUE}).")
  private String heap;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      defaultValue = "8080",
      description =
          "HTTP port of n1; the other nodes use the following ports (default:"
              + " ${DEFAULT-VALUE}).")
  private int httpPort;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "7600",
      description =
          "Peer port of n1; the other nodes use the following ports (default:"
              + " ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "data/cluster",
      description =
          "Directory for the nodes' data and logs, in DIR/n1 and so on (default:"
              + " ${DEFAULT-VALUE}).")
  private Path data;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (regions != null && nodes != null) {
      throw usageError("--regions determines the number of nodes, so omit --nodes");
    }
    Path folder = data.toAbsolutePath().normalize();
    ClusterPlan plan;
    ChildJvm jvm;
    try {
      plan =
          regions == null
              ? new ClusterPlan(
                  nodes == null ? ClusterPlan.defaultNodes(folder) : nodes, port, httpPort, folder)
              : ClusterPlan.inRegions(ReplicationPlan.parse(regions), port, httpPort, folder);
      jvm = ChildJvm.likeThisOne(Heap.parse(heap));
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
    plan = plan.withSettingsFrom(System.getenv()).withFreeRedisPorts(System.getenv());
    PrintWriter out = spec.commandLine().getOut();
    out.println(Build.CURRENT + ", heap " + heap + " per node, data in " + data);
    return new LocalCluster(plan, jvm::command, out).run();
  }
}
