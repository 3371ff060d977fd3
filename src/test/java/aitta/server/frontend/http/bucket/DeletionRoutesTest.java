package aitta.server.frontend.http.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.server.frontend.http.RawConnection;
import aitta.server.frontend.http.TestHttpServer;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests of deletion by prefix. */
class DeletionRoutesTest {
  private static final String KEYS = "/v1/buckets/b/keys";
  private static final String ALL = "DELETE " + KEYS + "?all=true";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @Test
  void deletionReturns202WithTheUrlOfItsProgressReport() throws Exception {
    RawConnection.Response begun = http.send("DELETE " + KEYS + "?prefix=a%FF");
    assertThat(begun.status()).isEqualTo(202);
    assertThat(begun.header("location")).isEqualTo("/v1/buckets/b/deletions/n1.0");
    RawConnection.Response progress = http.send("GET " + begun.header("location"));
    assertThat(progress.status()).isEqualTo(200);
    JsonNode report = Json.MAPPER.readTree(progress.body());
    assertThat(report.properties().stream().map(Map.Entry::getKey))
        .containsExactly("id", "bucket", "prefix", "state", "deleted", "started");
    assertThat(report.get("state").asText()).isEqualTo("running");
    assertThat(http.backend.deletions.get("n1.0").prefix()).isEqualTo("a\u00ff");
  }

  @Test
  void deletingEveryKeyOfABucketRequiresAnExplicitQueryParameter() throws Exception {
    for (String query : List.of("", "?prefix=", "?all=false", "?all=true&prefix=a", "?all=")) {
      RawConnection.Response response = http.send("DELETE " + KEYS + query);
      assertThat(response.status()).as(query).isEqualTo(400);
    }
    assertThat(http.send("DELETE " + KEYS + "?prefix=").text()).contains("all=true");
    assertThat(http.backend.deletions).isEmpty();
    assertThat(http.send(ALL).status()).isEqualTo(202);
    assertThat(http.backend.deletions.get("n1.0").prefix()).isEmpty();
  }

  @Test
  void nodeRefusesToStartABulkDeletionShortlyAfterAProcessPause() throws Exception {
    http.backend.pausedReason = "it may be old";
    RawConnection.Response response = http.send(ALL);
    assertThat(response.status()).isEqualTo(503);
    assertThat(response.text()).contains("/problems/not-ready", "it may be old");
  }

  @Test
  void invalidBulkDeletionRequestsAreRejected() throws Exception {
    assertThat(http.send("DELETE " + KEYS + "?limit=1").status()).isEqualTo(400);
    assertThat(http.send("DELETE " + KEYS + "?prefix=" + "p".repeat(1025)).status()).isEqualTo(400);
    assertThat(http.send("DELETE /v1/buckets/.b/keys").status()).isEqualTo(400);
    assertThat(http.send("GET /v1/buckets/b/deletions/n1.9").status()).isEqualTo(404);
    assertThat(http.backend.deletions).isEmpty();
    http.send(ALL);
    assertThat(http.send("GET /v1/buckets/c/deletions/n1.0").status()).isEqualTo(404);
    assertThat(http.send("DELETE /v1/buckets/b/deletions/n1.0").status()).isEqualTo(405);
    for (int i = 1; i < 4; i++) {
      http.send(ALL);
    }
    assertThat(http.send(ALL).status()).isEqualTo(429);
  }

  @Test
  void causalContextIsRefusedBecauseItWouldProtectNothing() throws Exception {
    assertThat(http.send("DELETE /v1/buckets/b/keys?all=true", "Aitta-Context: none").status())
        .isEqualTo(400);
  }
}
