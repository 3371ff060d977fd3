package aitta.cli.data;

import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.MemoryCluster;
import aitta.testing.TestClients;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a node in memory, and a command line and a client that use it. */
abstract class WithMemoryCluster {
  @TempDir Path folder;
  final MemoryCluster cluster = new MemoryCluster(1);
  final AittaClient client = TestClients.of(cluster.urls());
  final CommandLineRun aitta = new CommandLineRun(cluster);

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }
}
