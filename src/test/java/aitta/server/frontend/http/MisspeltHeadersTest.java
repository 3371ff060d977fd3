package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.server.frontend.http.RawConnection.Response;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MisspeltHeadersTest {
  private static final String KEY = " /v1/buckets/b/keys/k";
  private static final String SHOP = "https://shop.example";

  @RegisterExtension
  static final TestHttpServer http =
      TestHttpServer.start(TestHttpServer.options().allowedOrigins(SHOP).build());

  @ParameterizedTest
  @CsvSource({
    "Aitta-Contex, Aitta-Context",
    "Aita-Context, Aitta-Context",
    "Aitta_Context, Aitta-Context",
    "AittaContext, Aitta-Context",
    "X-Aitta-Context, Aitta-Context",
    "X_AITA_CONTXET, Aitta-Context",
    "Atita-Cnotext, Aitta-Context",
    "Aitta-Expiry, Aitta-Expires",
    "aitta-clustre, Aitta-Cluster"
  })
  void misspellingIsRefusedBeforeTheRequestHasAnEffect(String name, String meant)
      throws IOException {
    for (Response response :
        List.of(
            http.sendWithBody("PUT" + KEY, "rye", name + ": none"),
            http.send("DELETE" + KEY, name + ": none"))) {
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.text()).contains(name + " is unknown; did you mean " + meant + "?");
    }
    assertThat(http.storeCalls).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Aitta-Client",
        "Aitta-Priority",
        "Aitta-Context-Id",
        "Aitta-Deleted",
        "Akka-Cluster",
        "Data-Context",
        "Context",
        "Expires",
        "X-"
      })
  void otherUnknownHeaderIsIgnored(String name) throws IOException {
    assertThat(http.sendWithBody("PUT" + KEY, "rye", name + ": 1").status()).isEqualTo(204);
  }

  @Test
  void noHeaderOfTheOpenApiDocumentIsAMisspelling() throws IOException {
    JsonNode document = Json.MAPPER.readTree(http.send("GET /v1/openapi.json").body());
    List<String> names = new ArrayList<>();
    document.findValues("headers").forEach(all -> all.fieldNames().forEachRemaining(names::add));
    document.findParents("in").stream()
        .filter(parameter -> parameter.get("in").asText().equals("header"))
        .forEach(parameter -> names.add(parameter.get("name").asText()));
    assertThat(names).contains("Aitta-Context", "Aitta-Quorum");
    for (String name : names.stream().distinct().toList()) {
      assertThat(http.send("GET /health/live", name + ": 1").text()).doesNotContain("did you mean");
    }
  }

  @Test
  void webPageCanReadTheSuggestion() throws IOException {
    String origin = "Origin: " + SHOP;
    Response preflight =
        http.send(
            "OPTIONS" + KEY,
            origin,
            "Access-Control-Request-Method: PUT",
            "Access-Control-Request-Headers: aitta-contex");
    assertThat(preflight.status()).isEqualTo(204);
    Response refusal = http.sendWithBody("PUT" + KEY, "rye", origin, "Aitta-Contex: none");
    assertThat(refusal.status()).isEqualTo(400);
    assertThat(refusal.header("access-control-allow-origin")).isEqualTo(SHOP);
  }
}
