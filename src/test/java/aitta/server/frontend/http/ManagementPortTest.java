package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.connection.ClientPort;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Protection;
import aitta.server.support.security.Role;
import aitta.server.support.security.TokenTable;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensFile;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManagementPortTest {
  private static final String LIVE = TestHttpServer.request("GET /health/live", "");

  private static int statusOf(ClientPort port, String head) throws IOException {
    try (RawConnection probe = new RawConnection(port.address())) {
      return probe.send(TestHttpServer.request(head, "")).read().status();
    }
  }

  private static ClientPort bind(TestHttpServer http) {
    return http.server.bindManagement(0).toCompletableFuture().join();
  }

  private static void stop(TestHttpServer http, ClientPort management) {
    assertThat(management.close()).succeedsWithin(TestLimits.WAIT);
    http.afterAll(null);
  }

  @Test
  void servesOnlyProbesAndMetricsEvenWhileTheHttpPortIsFull() throws IOException {
    TestHttpServer http = TestHttpServer.start(TestHttpServer.options().maxConnections(1).build());
    ClientPort management = bind(http);
    try (RawConnection first = http.connect();
        RawConnection second = http.connect()) {
      assertThat(first.send(LIVE).read().status()).isEqualTo(200);
      assertThat(second.send(LIVE).read().status()).isEqualTo(200);

      for (String path :
          new String[] {"health/live", "health/ready", "health/serving", "metrics"}) {
        assertThat(statusOf(management, "GET /" + path)).as(path).isEqualTo(200);
      }
      for (String head : new String[] {"PUT /v1/buckets/b/keys/k", "GET /v1/cluster", "GET /"}) {
        assertThat(statusOf(management, head)).as(head).isEqualTo(404);
      }
      assertThat(http.backend.requests).isEmpty();
    } finally {
      stop(http, management);
    }
  }

  /** The server's clock stands still, so no timeout can make room. */
  @ParameterizedTest
  @ValueSource(strings = {"", "GET /health/li", "GET /metrics HTTP/1.1\r\nHost: edge\r\n\r\n"})
  void probeGetsThroughAnyNumberOfClientsThatHaveFallenSilent(String sent) throws IOException {
    TestHttpServer http = TestHttpServer.start(TestHttpServer.options().maxConnections(1).build());
    ClientPort management = bind(http);
    List<RawConnection> crowd = new ArrayList<>();
    try {
      while (crowd.size() < 3 * management.statistics().limit()) {
        crowd.add(new RawConnection(management.address()).send(sent));
      }
      assertThat(statusOf(management, "GET /health/live")).isEqualTo(200);
      assertThat(http.server.managementConnections().displaced()).isPositive();
    } finally {
      for (RawConnection client : crowd) {
        client.close();
      }
      stop(http, management);
    }
  }

  @Test
  void metricsNeedATokenAsOnTheHttpPort() throws Exception {
    String line =
        TokensFile.line("ops", TokenText.hash("secret"), List.of(new Grant(Role.ADMIN, "")));
    TokenTable tokens = TokensFile.parse(line);
    TestHttpServer http = TestHttpServer.start(new Protection(() -> tokens, null, event -> {}));
    ClientPort management = bind(http);
    try {
      assertThat(statusOf(management, "GET /metrics")).isEqualTo(401);
      assertThat(statusOf(management, "GET /health/live")).isEqualTo(200);
    } finally {
      stop(http, management);
    }
  }
}
