package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.ExplainReport;
import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExplainTest {
  private static final String KEY = "/v1/buckets/b/keys/%2F%ff";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @Test
  void replicaDiagnosticsReportHasTheDocumentedJsonFields() throws Exception {
    RawConnection.Response response = http.send("GET " + KEY + "?explain=true&timeout=3s");
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.header("content-type")).isEqualTo("application/json");
    JsonNode report = Json.MAPPER.readTree(response.body());
    assertThat(names(report)).containsExactly("key", "range", "replicas");
    assertThat(report.get("key").asText()).isEqualTo("%2F%FF");
    JsonNode replica = report.get("replicas").get(0);
    assertThat(names(replica))
        .containsExactly("node", "role", "answered", "catchingUp", "versions", "fallback");
    assertThat(report.findValuesAsText("fallback")).containsExactly("false", "true");
    assertThat(report.get("replicas").findValuesAsText("role"))
        .containsExactly("owner", "stand-in");
    assertThat(names(replica.get("versions").get(0)))
        .containsExactly("etag", "deleted", "lastModified", "size", "dot");
    assertThat(replica.get("versions").get(0).get("size").asInt())
        // The fake store reports the request's timeout in milliseconds as the size.
        .isEqualTo(3000);
    assertThat(Json.MAPPER.readValue(response.body(), ExplainReport.class).replicas()).hasSize(2);
  }

  @Test
  void onlyTheRawFormatKeepsTheDeprecatedRole() {
    CommandLineRun aitta =
        new CommandLineRun("http://127.0.0.1:" + http.server.address().getPort());
    assertThat(aitta.run("explain barn rye")).isZero();
    assertThat(aitta.out()).containsPattern("n2 +fallback");
    assertThat(aitta.run("explain barn rye -o raw")).isZero();
    assertThat(aitta.out()).contains("n2\tstand-in\t");
  }

  private static Iterable<String> names(JsonNode object) {
    return object.properties().stream().map(Map.Entry::getKey).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"explain=yes", "explain=true&r=1", "explain=true&sibling=1-1", "explain=true&x=1"})
  void explainRequestWithInvalidOrIncompatibleQueryParametersReturns400(String query)
      throws Exception {
    assertThat(http.send("GET " + KEY + "?" + query).status()).isEqualTo(400);
  }

  @Test
  void getWithTheExplainParameterSetToFalseIsAnOrdinaryRead() throws Exception {
    assertThat(http.send("GET " + KEY + "?explain=false").status()).isEqualTo(404);
    assertThat(http.send("PUT " + KEY + "?explain=true").status()).isEqualTo(400);
  }
}
