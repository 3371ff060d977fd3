package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepairRoutesTest {

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @Test
  void startsRepairOfOneRangeOrAllRanges() throws Exception {
    assertThat(http.send("POST /v1/cluster/repair").status()).isEqualTo(202);
    assertThat(http.send("POST /v1/cluster/repair?range=127").status()).isEqualTo(202);
    RawConnection.Response loss = http.send("POST /v1/cluster/repair?range=0&accept-loss=true");
    assertThat(loss.status()).isEqualTo(202);
    assertThat(loss.text())
        .isEqualTo("{\"accepted\":1,\"silent\":[\"n3\"],\"lost\":[\"range 3: b/k\"]}\n");
    assertThat(http.send("POST /v1/cluster/repair?accept-loss=false").status()).isEqualTo(202);
    assertThat(http.backend.repairs).containsExactly("-1", "127", "0 accept loss", "-1");
  }

  @Test
  void dryRunListsKeyRangesWithDataLossWithoutStartingARepair() throws Exception {
    String request = "POST /v1/cluster/repair?accept-loss=true&dry-run=true";
    for (String query : new String[] {"", "&range=7"}) {
      RawConnection.Response response = http.send(request + query);
      assertThat(response.status()).isEqualTo(200);
      assertThat(Json.MAPPER.readTree(response.body()).at("/ranges/0/range").asInt())
          .isEqualTo(query.isEmpty() ? -1 : 7);
    }
    assertThat(http.backend.repairs).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "range=128",
        "range=-1",
        "range=",
        "range=one",
        "range=1&range=2",
        "range=99999999999",
        "accept-loss=",
        "accept-loss=yes",
        "dry-run=true",
        "loss=true"
      })
  void invalidRequestStartsNoRepair(String query) throws Exception {
    RawConnection.Response response = http.send("POST /v1/cluster/repair?" + query);
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.text()).contains("/problems/invalid-request");
    assertThat(http.backend.repairs).isEmpty();
  }

  @Test
  void progressIsReportedRangeByRange() throws Exception {
    RawConnection.Response response = http.send("GET /v1/cluster/repair");
    assertThat(response.status()).isEqualTo(200);
    JsonNode ranges = Json.MAPPER.readTree(response.body()).path("ranges");
    assertThat(ranges.get(0).toString())
        .isEqualTo(
            "{\"range\":0,\"lastRun\":\"2026-11-22T10:00:00Z\",\"keysCompared\":7,"
                + "\"keysRepaired\":2,\"inSync\":true,\"waitingFor\":[]}");
    assertThat(ranges.get(1).path("lastRun").isNull()).isTrue();
    assertThat(http.send("GET /v1/cluster/repair?range=1").status()).isEqualTo(400);
  }

  @Test
  void rejectsUnsupportedMethodsAndRequestsToAnUnreadyNode() throws Exception {
    RawConnection.Response response = http.send("DELETE /v1/cluster/repair");
    assertThat(response.status()).isEqualTo(405);
    assertThat(response.header("allow")).isEqualTo("GET, HEAD, POST, OPTIONS");
    http.backend.notReady = "this node waits for 2 more members";
    assertThat(http.send("POST /v1/cluster/repair").status()).isEqualTo(503);
    assertThat(http.send("GET /v1/cluster/repair").status()).isEqualTo(503);
    assertThat(http.backend.repairs).isEmpty();
  }
}
