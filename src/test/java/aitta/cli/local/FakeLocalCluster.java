package aitta.cli.local;

import aitta.testing.TestLimits;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs a local cluster of {@link FakeChildNode}s in a separate process that a test can kill. */
final class FakeLocalCluster {
  private FakeLocalCluster() {}

  /**
   * Runs the cluster.
   *
   * @param args the node count, first peer port, first HTTP port and data directory, followed by
   *     the arguments for the nodes
   */
  public static void main(String[] args) throws InterruptedException {
    ClusterPlan plan =
        new ClusterPlan(
            Integer.parseInt(args[0]),
            Integer.parseInt(args[1]),
            Integer.parseInt(args[2]),
            Path.of(args[3]));
    List<String> nodeArguments = Arrays.asList(args).subList(4, args.length);
    boolean hangs = nodeArguments.stream().anyMatch(order -> order.endsWith("=hang"));
    System.exit(
        new LocalCluster(
                plan,
                node -> java(FakeChildNode.class, nodeArguments),
                new PrintWriter(System.out, true),
                hangs ? Duration.ofSeconds(5) : TestLimits.WAIT)
            .run());
  }

  static List<String> java(Class<?> main, List<String> args) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(args);
    return command;
  }
}
