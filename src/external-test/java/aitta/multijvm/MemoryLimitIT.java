package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.CommandLineRun;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that nodes whose heap is sized for 512 MiB of memory stay within that amount. The test
 * reads the peak resident set size from Linux's {@code /proc}.
 */
@AcceptanceTest
@Tag("external")
class MemoryLimitIT {
  @Test
  void nodesStayWithin512MebibytesWhileLargeValuesAreWritten() throws IOException {
    try (TestCluster cluster =
        TestCluster.of("memory-limit", 3).config(SharedCluster.LENIENT_FAILURE_DETECTOR)) {
      cluster.with("JAVA_OPTS", TestCluster.FAST_STARTUP_OPTIONS + " -XX:MaxRAM=512m").start();
      cluster.awaitAllUp();
      String strong = "{\"consistency\":\"strong\"}";
      cluster
          .client(0)
          .put(Paths.bucket("strong"), strong, "Content-Type", "application/json")
          .expect(200);
      CommandLineRun aitta =
          new CommandLineRun(cluster.nodes().stream().map(TestNode::url).toArray(String[]::new));
      String load =
          "load --workload W --no-fill --conflicts keep --warmup 0s --duration 5m --quiet"
              + " --bucket %s --value-size %d --operations %d --connections %d --timeout %s";
      for (String bucket : new String[] {"eventual", "strong"}) {
        assertThat(aitta.run(load.formatted(bucket, 64 << 10, 2000, 8, "60s")))
            .as(aitta.err())
            .isZero();
        assertThat(aitta.run(load.formatted(bucket, 1 << 20, 100, 8, "60s")))
            .as(aitta.err())
            .isZero();
      }
      // The nodes may refuse any part of this flood, but they must survive it.
      String flood = load.formatted("strong", 1 << 20, 400, 64, "5s");
      assertThat(aitta.run(flood)).as(aitta.err()).isIn(0, 1);
      for (TestNode node : cluster.nodes()) {
        System.out.println(node.id() + " peaked at " + peakResidentKibibytes(node) + " KiB");
        assertThat(node.isRunning()).as("%s is running, see %s", node, node.log()).isTrue();
        assertThat(node.logSinceStart()).containsPattern("Memory budget .* heap 17\\dMiB");
        assertThat(peakResidentKibibytes(node)).as(node.id()).isLessThan(512 << 10);
      }
    }
  }

  private static long peakResidentKibibytes(TestNode node) throws IOException {
    String status = Files.readString(Path.of("/proc", Long.toString(node.pid()), "status"));
    return Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1"));
  }
}
