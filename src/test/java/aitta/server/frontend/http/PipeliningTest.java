package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.Outcome;
import aitta.core.request.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests HTTP pipelining, in which a client sends several requests before it reads the first
 * response.
 */
class PipeliningTest {
  private static final int ROUNDS = 30;
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @Test
  void pipelinedRequestsAreExecutedInOrder() throws Exception {
    http.backend.script = this::writesTakeAWhile;
    StringBuilder all = new StringBuilder();
    for (int i = 0; i < ROUNDS; i++) {
      all.append(TestHttpServer.request("PUT /v1/buckets/b/keys/k", "value " + i));
      all.append(TestHttpServer.request("GET /v1/buckets/b/keys/k", ""));
    }
    try (RawConnection connection = http.connect()) {
      connection.send(all.toString());
      for (int i = 0; i < ROUNDS; i++) {
        assertThat(connection.read().status()).isEqualTo(204);
        assertThat(connection.read().text()).isEqualTo("value " + i);
      }
    }
  }

  private CompletionStage<Outcome> writesTakeAWhile(Request request) {
    return request instanceof Request.Read
        ? CompletableFuture.completedFuture(http.backend.execute(request))
        : CompletableFuture.supplyAsync(() -> http.backend.execute(request), LATER);
  }

  @Test
  void errorForAMalformedRequestFollowsTheEarlierResponses() throws Exception {
    http.backend.script = this::writesTakeAWhile;
    try (RawConnection connection = http.connect()) {
      connection.send(
          TestHttpServer.request("PUT /v1/buckets/b/keys/k", "x")
              + TestHttpServer.request("DELETE /v1/buckets/b/keys/k", "")
              + "NONSENSE / HTTP/1.1\r\n\r\n");
      assertThat(connection.read().status()).isEqualTo(204);
      assertThat(connection.read().status()).isEqualTo(204);
      assertThat(connection.read().status()).isEqualTo(501);
      assertThat(connection.isAtEnd()).isTrue();
    }
  }
}
