package aitta.server.frontend.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.http.RawConnection;
import aitta.server.frontend.http.TestHttpServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicationRoutesTest {
  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  private static RawConnection.Response put(String query, String body) throws Exception {
    return http.sendWithBody(
        "PUT /v1/cluster/replicas" + query,
        body.replace('\'', '"'),
        "Content-Type: application/json");
  }

  @Test
  void changeReturns202AndADryRunReturns200() throws Exception {
    RawConnection.Response response = put("", "{'plan':'eu=3,us=3'}");
    assertThat(response.status()).isEqualTo(202);
    assertThat(response.text()).contains("\"replicas\":6");
    assertThat(http.send("GET " + response.header("location")).text()).contains("rangesChanging");
    assertThat(put("?dry-run=true", "{'plan':'eu=1'}").status()).isEqualTo(200);
    assertThat(http.backend.memberChanges).containsExactly("plan eu=3,us=3", "plan eu=1, dry");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{'plan':5}",
        "{'plan':'eu'}",
        "{'plan':'17'}",
        "{'plan':'5','dry-run':true}"
      })
  void malformedRequestChangesNothing(String body) throws Exception {
    assertThat(put("", body).status()).isEqualTo(400);
    assertThat(http.backend.memberChanges).isEmpty();
  }
}
