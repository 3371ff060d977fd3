package aitta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.Reference;
import java.net.http.HttpClient;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class MainTest {
  /** Rests on how the JDK names a thread, which a newer one may change. */
  @Test
  void noThreadOfAnHttpClientHoldsUpTheExit() throws InterruptedException {
    ThreadGroup group = new ThreadGroup("verb"); // so that the clients of other tests go on
    AtomicReference<HttpClient> client = new AtomicReference<>();
    Thread verb = new Thread(group, () -> client.set(HttpClient.newHttpClient()));
    verb.start();
    verb.join();
    assertThat(group.activeCount()).isOne();

    Main.endHttpClients(group);

    await().until(() -> group.activeCount() == 0);
    Reference.reachabilityFence(client); // else its collection would end the thread, too
  }
}
