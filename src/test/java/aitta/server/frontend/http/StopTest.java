package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.request.Outcome;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.testing.TestLimits;
import java.net.BindException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StopTest {
  private static final String GET = TestHttpServer.request("GET /v1/buckets/b/keys/k", "");

  @RegisterExtension final TestHttpServer http = TestHttpServer.start().forOneTest();

  @Test
  void shutdownCompletesPendingRequestsBeforeClosingConnections() throws Exception {
    CompletableFuture<Outcome> late = new CompletableFuture<>();
    http.backend.script = request -> late;
    try (RawConnection busy = http.connect();
        RawConnection idle = http.connect()) {
      idle.send(TestHttpServer.request("GET /health/live", ""));
      assertThat(idle.read().header("connection")).isNull();
      busy.send(GET);
      Awaitility.await().until(() -> http.server.open() == 1);
      CompletionStage<Done> stopped = http.server.stop(Duration.ofHours(1));
      Awaitility.await().untilAsserted(() -> assertThatThrownBy(http::connect).isNotNull());
      idle.send(TestHttpServer.request("GET /health/live", ""));
      RawConnection.Response last = idle.read();
      assertThat(last.status()).isEqualTo(200);
      assertThat(last.header("connection")).isEqualTo("close");
      assertThat(stopped.toCompletableFuture()).isNotDone();
      late.complete(new Outcome.QuorumNotMet(2, 1, "late"));
      RawConnection.Response response = busy.read();
      assertThat(response.status()).isEqualTo(503);
      assertThat(response.header("connection")).isEqualTo("close");
      assertThat(busy.isAtEnd()).isTrue();
      stopped.toCompletableFuture().get(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  @Test
  void shutdownFailsRequestsThatAreStillPendingAtTheDeadline() throws Exception {
    http.backend.script = request -> new CompletableFuture<>();
    try (RawConnection read = http.connect();
        RawConnection write = http.connect()) {
      read.send(GET);
      write.send(TestHttpServer.request("PUT /v1/buckets/b/keys/k", "x"));
      Awaitility.await().until(() -> http.server.open() == 2);
      http.server
          .stop(Duration.ofMillis(300))
          .toCompletableFuture()
          .get(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
      assertThat(read.read().text()).contains("/problems/not-ready");
      assertThat(write.read().text()).contains("/problems/quorum-not-met", "may still take effect");
    }
  }

  @Test
  void httpServerFailsToStartIfItsPortIsInUse() {

    int port = http.server.address().getPort();
    HttpServerSettings same = TestHttpServer.options().port(port).build();
    assertThatThrownBy(() -> TestHttpServer.start(same))
        .hasRootCauseInstanceOf(BindException.class);
  }
}
