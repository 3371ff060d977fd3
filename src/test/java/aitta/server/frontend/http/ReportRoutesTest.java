package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.ClusterReport;
import aitta.api.LocateReport;
import aitta.api.RingReport;
import aitta.api.text.Json;
import aitta.core.model.Key;
import aitta.server.cluster.peer.Phase;
import aitta.testing.TestLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests of health and cluster reports. */
class ReportRoutesTest {

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @Test
  void servesClusterAndRingReportsAsJson() throws Exception {
    RawConnection.Response cluster = http.send("GET /v1/cluster");
    assertThat(cluster.status()).isEqualTo(200);
    assertThat(cluster.header("content-type")).isEqualTo("application/json");
    assertThat(cluster.header("cache-control")).isEqualTo("no-cache");
    assertThat(Json.MAPPER.readValue(cluster.body(), ClusterReport.class).nodes()).hasSize(1);
    RawConnection.Response ring = http.send("GET /v1/cluster/ring");
    assertThat(Json.MAPPER.readValue(ring.body(), RingReport.class).version()).isEqualTo(7);
    assertThat(http.send("GET /v1/cluster?x=1").status()).isEqualTo(400);
  }

  @Test
  void keyLocationEndpointDecodesItsKeyParameterAsUrlEncodedFormData() throws Exception {
    Key key = new Key("b", new byte[] {'a', ' ', '+', (byte) 0xff, '/'});
    RawConnection.Response response = http.send("GET /v1/cluster/locate?key=a+%2B%FF/&bucket=b");
    LocateReport report = Json.MAPPER.readValue(response.body(), LocateReport.class);
    assertThat(report.hash()).isEqualTo(key.token().toString());
    assertThat(report.range()).isEqualTo(key.range(128));
  }

  @Test
  void keyLocationEndpointRequiresTheBucketAndKeyParameters() throws Exception {
    assertThat(http.send("GET /v1/cluster/locate?bucket=b").text()).contains("'key' is missing");
    assertThat(http.send("GET /v1/cluster/locate?key=b").text()).contains("'bucket' is missing");
    assertThat(http.send("GET /v1/cluster/locate?key=&bucket=b").status()).isEqualTo(400);
    assertThat(http.send("GET /v1/cluster/locate?key=k&bucket=.b").status()).isEqualTo(400);
    assertThat(http.send("GET /v1/cluster/locate?key=k&bucket=b&r=1").status()).isEqualTo(400);
  }

  @Test
  void nodeWithASlowDiskFailsReadinessButKeepsServing() throws Exception {
    http.backend.phase = Phase.SLOW_DISK;
    try {
      assertThat(http.send("GET /health/ready").text()).contains("503", "disk is slow");
      assertThat(http.send("GET /v1/cluster/locate?key=k&bucket=b").status()).isEqualTo(200);
    } finally {
      http.backend.phase = Phase.SERVING;
    }
  }

  @Test
  void unreadyNodePassesLivenessButFailsReadiness() throws Exception {
    assertThat(http.send("GET /health/live").status()).isEqualTo(200);
    assertThat(http.send("HEAD /health/ready").status()).isEqualTo(200);
    http.backend.notReady = "this node waits for 2 more members";
    assertThat(http.send("GET /health/live").status()).isEqualTo(200);
    RawConnection.Response ready = http.send("GET /health/ready");
    assertThat(ready.status()).isEqualTo(503);
    assertThat(ready.text()).contains("waits for 2 more members");
    assertThat(http.send("GET /v1/cluster/ring").status()).isEqualTo(503);
    assertThat(http.send("GET /v1/cluster").status()).isEqualTo(200);
  }

  @ParameterizedTest
  @EnumSource(names = {"WARMING_UP", "SLOW_DISK", "DRAINING"})
  void nodeThatIsNotServingTurnsBalancersAwayButAnswersRequests(Phase phase) throws Exception {
    assertThat(http.send("GET /health/serving").status()).isEqualTo(200);
    http.backend.phase = phase;
    assertThat(http.send("GET /health/serving").text()).contains("503", phase.description());
    assertThat(http.send("GET /health/ready").status())
        .isEqualTo(phase == Phase.SLOW_DISK ? 503 : 200);
    RawConnection.Response read = http.send("GET /v1/buckets/b/keys/k");
    assertThat(read.status()).isEqualTo(404);
    assertThat(read.header("connection")).isEqualTo(phase == Phase.DRAINING ? "close" : null);
  }

  @Test
  void drainDoesNotMakeANodeWithASlowDiskReady() throws Exception {
    http.backend.hasSlowDisk = true;
    http.backend.phase = Phase.DRAINING;
    assertThat(http.send("GET /health/ready").status()).isEqualTo(503);
  }

  @Test
  void isolatedNodeIsReadyButNotServing() throws Exception {
    http.backend.reachesQuorums = false;
    assertThat(http.send("GET /health/serving").text()).contains("503", "too few owners");
    assertThat(http.send("GET /health/ready").status()).isEqualTo(200);
  }

  @Test
  void resumedNodeIsNotServingWhileItRefusesRequests() throws Exception {
    http.unseen = TestLimits.REQUEST;
    assertThat(http.send("GET /v1/buckets/b/keys/k").status()).isEqualTo(429);
    assertThat(http.send("GET /health/serving").text()).contains("503", "pause");
    http.unseen = TestLimits.REQUEST.dividedBy(2);
    assertThat(http.send("GET /health/serving").status()).isEqualTo(200);
  }
}
