package aitta.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.Paths;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.Reply;
import aitta.cluster.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A well-behaved client that continuously reads and writes over one connection, and records its
 * first failure. Tests use it to show that misbehaving clients do not affect other clients.
 */
public final class WellBehavedClient implements AutoCloseable {
  private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
  private final RawHttpConnection connection;
  private final String path = Paths.key("bystander", Paths.fresh("key"));
  private volatile Throwable firstFailure;
  private volatile int rounds;

  public WellBehavedClient(TestNode node) throws IOException {
    connection = node.connect();
    scheduler.scheduleWithFixedDelay(this::round, 0, 50, TimeUnit.MILLISECONDS);
  }

  private void round() {
    try {
      byte[] value = ("round " + rounds).getBytes(StandardCharsets.US_ASCII);
      connection.exchange("PUT", path, value).expect(204);
      Reply read = connection.exchange("GET", path, null).expect(200);
      assertThat(read.body()).as("%s", read).isEqualTo(value);
      connection.exchange("GET", "/health/ready", null).expect(200);
      rounds++;
    } catch (IOException | AssertionError e) {
      firstFailure = e;
      scheduler.shutdown();
    }
  }

  public int rounds() {
    return rounds;
  }

  public void assertNoFailure() {
    assertThat(firstFailure)
        .as("failure of the well-behaved client after %d rounds", rounds)
        .isNull();
  }

  @Override
  public void close() throws IOException {
    scheduler.shutdownNow();
    connection.close();
  }
}
