package aitta.server.frontend.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.http.RawConnection;
import aitta.server.frontend.http.TestHttpServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberRoutesTest {
  @RegisterExtension static final TestHttpServer edge = TestHttpServer.start();

  @ParameterizedTest
  @ValueSource(strings = {"leave", "remove"})
  void membershipChangeReturns202WithTheUrlOfTheClusterReport(String what) throws Exception {
    RawConnection.Response answer = edge.send("POST /v1/cluster/nodes/n%31/" + what);
    assertThat(answer.status()).isEqualTo(202);
    assertThat(answer.header("location")).isEqualTo("/v1/cluster");
    assertThat(edge.send("POST /v1/cluster/nodes/alive/" + what + "?force=true").status())
        .isEqualTo(202);
    assertThat(edge.backend.memberChanges).containsExactly(what + " n1", what + " alive by force");
  }

  @ParameterizedTest
  @ValueSource(strings = {"leave", "remove"})
  void dryRunReportsThePlannedMoves(String what) throws Exception {
    RawConnection.Response answer =
        edge.send("POST /v1/cluster/nodes/n1/" + what + "?dry-run=true&force=false");
    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.text())
        .isEqualTo(
            "{\"moves\":[{\"range\":3,\"from\":\"n1\",\"to\":\"n2\"},"
                + "{\"range\":4,\"from\":null,\"to\":\"n2\"}]}\n");
    assertThat(edge.backend.memberChanges).containsExactly(what + " n1, dry");
  }

  @ParameterizedTest
  @ValueSource(strings = {"leave", "remove"})
  void refusedChangeNamesItsReason(String what) throws Exception {
    RawConnection.Response unknown = edge.send("POST /v1/cluster/nodes/nobody/" + what);
    assertThat(unknown.status()).isEqualTo(404);
    assertThat(unknown.text()).contains("/problems/not-found", "nobody");
    RawConnection.Response conflict = edge.send("POST /v1/cluster/nodes/alive/" + what);
    assertThat(conflict.status()).isEqualTo(409);
    assertThat(conflict.text()).contains("/problems/membership-conflict", "it is alive");
  }

  @Test
  void membershipChangeRequiresPostValidParametersAndAReadyNode() throws Exception {
    assertThat(edge.send("GET /v1/cluster/nodes/n1/leave").status()).isEqualTo(405);
    assertThat(edge.send("DELETE /v1/cluster/nodes/n1/remove").status()).isEqualTo(405);
    assertThat(edge.send("POST /v1/cluster/nodes/n1/stay").status()).isEqualTo(404);
    assertThat(edge.send("POST /v1/cluster/nodes/n1/leave?force=yes").status()).isEqualTo(400);
    assertThat(edge.send("POST /v1/cluster/nodes/n1/leave?dry=true").status()).isEqualTo(400);
    edge.backend.notReady = "this node waits for 2 more members";
    assertThat(edge.send("POST /v1/cluster/nodes/n1/remove").status()).isEqualTo(503);
    assertThat(edge.backend.memberChanges).isEmpty();
  }
}
