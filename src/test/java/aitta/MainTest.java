package aitta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.Reference;
import java.net.http.HttpClient;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class MainTest {
  /** This relies on the name of a JDK thread, which a newer JDK may change. */
  @Test
  void stopsHttpClientThreadsThatWouldDelayTheExit() throws InterruptedException {
    // A separate group protects the HTTP clients of other tests.
    ThreadGroup group = new ThreadGroup("subcommand");
    AtomicReference<HttpClient> client = new AtomicReference<>();
    Thread subcommand = new Thread(group, () -> client.set(HttpClient.newHttpClient()));
    subcommand.start();
    subcommand.join();
    assertThat(group.activeCount()).isOne();

    Main.stopHttpSelectorThreads(group);

    await().until(() -> group.activeCount() == 0);
    // Garbage collection of the client would also stop its thread.
    Reference.reachabilityFence(client);
  }
}
