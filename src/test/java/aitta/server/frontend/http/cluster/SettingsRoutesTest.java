package aitta.server.frontend.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.settings.TooManySettingsException;
import aitta.server.frontend.http.RawConnection;
import aitta.server.frontend.http.TestHttpServer;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsRoutesTest {
  private static final Map<String, String> BEFORE =
      Map.of("repair.rate", "16MiB", "repair.concurrency", "2");

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @BeforeEach
  void reset() {
    http.backend.administration.settings.clear();
    http.backend.administration.settings.putAll(BEFORE);
  }

  private static RawConnection.Response put(String body) throws Exception {
    return http.sendWithBody("PUT /v1/cluster/settings", body, "Content-Type: application/json");
  }

  @Test
  void returnsAllEffectiveSettings() throws Exception {
    RawConnection.Response response = http.send("GET /v1/cluster/settings");
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.text()).isEqualTo("{\"repair.concurrency\":2,\"repair.rate\":\"16MiB\"}\n");
  }

  @Test
  void partialUpdateReturnsAllSettings() throws Exception {
    RawConnection.Response response =
        put(
            "{\"repair.concurrency\":4,\"log.level\":\"debug\",\"log.level.aitta.hint\":\"trace\"}");
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.text())
        .isEqualTo(
            "{\"log.level\":\"debug\",\"log.level.aitta.hint\":\"trace\","
                + "\"repair.concurrency\":4,\"repair.rate\":\"16MiB\"}\n");
    put("{\"log.level.aitta.hint\":null}");
    assertThat(http.backend.administration.settings).containsEntry("log.level.aitta.hint", "");
    assertThat(put("{}").status()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{\"repair.rate\":\"16MB\"}",
        "{\"repair.rate\":16}",
        "{\"repair.rate\":\"1KiB\"}",
        "{\"handoff.rate\":\"11GiB\"}",
        "{\"repair.concurrency\":0}",
        "{\"repair.concurrency\":65}",
        "{\"repair.concurrency\":2.5}",
        "{\"repair.concurrency\":\"2\"}",
        "{\"hint.batch-count\":10001}",
        "{\"hint.batch-count\":true}",
        "{\"log.level\":\"INFO\"}",
        "{\"log.level\":\"loud\"}",
        "{\"log.level\":\"\"}",
        "{\"log.level.a b\":\"info\"}",
        "{\"log.level.\":\"info\"}",
        "{\"repair.interval\":\"1m\"}",
        "{\"repair.concurrency\":3,\"repair.speed\":1}",
        "{\"repair.concurrency\":3,\"repair.concurrency\":4}"
      })
  void invalidUpdateLeavesAllSettingsUnchanged(String body) throws Exception {
    RawConnection.Response response = put(body);
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.text()).contains("/problems/invalid-request");
    assertThat(http.backend.administration.settings).isEqualTo(BEFORE);
  }

  @Test
  void errorForTooManySettingsStatesTheLimit() throws Exception {
    http.backend.administration.changesFail = TooManySettingsException.ofNodes(77);
    RawConnection.Response response = put("{\"log.level.aitta.hint\":\"trace\"}");
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.text())
        .contains("/problems/invalid-request", "77 different runtime settings");
  }

  @Test
  void errorForAnUnknownSettingListsTheSupportedOnes() throws Exception {
    assertThat(put("{\"repair.speed\":1}").text())
        .contains("repair.speed", "hint.batch-count, hint.rate", "log.level.<logger>");
    assertThat(put("{\"repair.rate\":\"1KiB\"}").text()).contains("64KiB to 10GiB");
    assertThat(http.sendWithBody("PUT /v1/cluster/settings", "{}").status()).isEqualTo(415);
    assertThat(http.send("POST /v1/cluster/settings").status()).isEqualTo(405);
  }
}
