package aitta.server.frontend.http.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.core.request.ConsistencyLevel;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketSamples;
import aitta.server.cluster.settings.TooManySettingsException;
import aitta.server.frontend.http.RawConnection;
import aitta.server.frontend.http.TestHttpServer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BucketRoutesTest {
  private static final String BUCKET = "/v1/buckets/b";
  private static final String DEFAULTS = Json.text(BucketProperties.DEFAULT.json()) + "\n";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  private static RawConnection.Response put(String json) throws Exception {
    return http.sendWithBody("PUT " + BUCKET, json, "Content-Type: application/json");
  }

  @Test
  void unusedBucketHasTheDefaultProperties() throws Exception {
    RawConnection.Response response = http.send("GET " + BUCKET);
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.header("content-type")).isEqualTo("application/json");
    assertThat(response.header("vary")).isEqualTo("Accept");
    assertThat(response.text()).isEqualTo(DEFAULTS);
    assertThat(http.send("HEAD " + BUCKET).header("content-length"))
        .isEqualTo(String.valueOf(DEFAULTS.length()));
  }

  @Test
  void updatingSomeBucketPropertiesReturnsAllOfThem() throws Exception {
    RawConnection.Response response = put("{\"r\":\"one\",\"w\":3,\"ttl\":\"48h\"}");
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.text())
        .startsWith(
            "{\"r\":\"one\",\"w\":3,\"strict\":false,\"conflicts\":\"siblings\",\"ttl\":\"2d\"")
        .endsWith("}\n");
    put("{\"strict\":true,\"conflicts\":\"latest\",\"r\":\"2\"}");
    assertThat(http.backend.properties("b"))
        .isEqualTo(
            BucketSamples.of(
                new ConsistencyLevel(2), new ConsistencyLevel(3), true, true, Duration.ofDays(2)));
    put("{\"ttl\":null}");
    assertThat(http.backend.properties("b").ttl()).isNull();
    assertThat(put("{}").status()).isEqualTo(200);
    assertThat(http.backend.properties("b").strict()).isTrue();
  }

  @Test
  void deleteRestoresDefaultProperties() throws Exception {
    put("{\"r\":1}");
    assertThat(http.send("DELETE " + BUCKET).status()).isEqualTo(204);
    assertThat(http.send("GET " + BUCKET).text()).isEqualTo(DEFAULTS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '\0',
      value = {
        "{\"r\":4};property 'r'",
        "{\"r\":0};property 'r'",
        "{\"r\":1.5};property 'r'",
        "{\"w\":null};property 'w'",
        "{\"w\":\"most\"};property 'w'",
        "{\"w\":99999999999};property 'w'",
        "{\"strict\":\"true\"};property 'strict'",
        "{\"conflicts\":\"none\"};property 'conflicts'",
        "{\"conflicts\":1};property 'conflicts'",
        "{\"ttl\":\"0s\"};property 'ttl'",
        "{\"ttl\":60};property 'ttl'",
        "{\"r\":1,\"colour\":\"red\"};property 'colour'",
        "{\"r\":1,\"r\":1};line 1",
        "{\"r\":1;line 1, column",
        "{\"r\":1} x;line 1",
        "[];must be an object",
        "null;must be an object"
      })
  void invalidUpdateIsRejectedWithAnExplanation(String json, String explanation) throws Exception {
    RawConnection.Response response = put(json);
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.text().replace("\\\"", "'")).contains(explanation);
    assertThat(http.backend.properties).isEmpty();
  }

  @Test
  void rejectsInvalidUtf8AndDeeplyNestedJson() throws Exception {
    assertThat(put("{\"r\u00ff\":1}").status()).isEqualTo(400);
    assertThat(put("[".repeat(5_000)).status()).isEqualTo(400);
    assertThat(http.sendWithBody("PUT " + BUCKET, "", "Content-Type: application/json").status())
        .isEqualTo(400);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "X: y",
        "Content-Type: text/plain",
        "Content-Type: application/x-www-form-urlencoded",
        "Content-Type: application/json; charset=utf-16",
        "Content-Type: application/jsonx"
      })
  void nonJsonContentTypeReturns415(String header) throws Exception {
    RawConnection.Response response = http.sendWithBody("PUT " + BUCKET, "{\"r\":1}", header);
    assertThat(response.status()).isEqualTo(415);
    assertThat(response.text()).contains("/problems/unsupported-media-type");
    assertThat(http.backend.properties).isEmpty();
  }

  @Test
  void compressedJsonReturns415() throws Exception {
    RawConnection.Response response =
        http.sendWithBody(
            "PUT " + BUCKET, "\u001f", "Content-Type: application/json", "Content-Encoding: gzip");
    assertThat(response.status()).isEqualTo(415);
    assertThat(response.text()).contains("Content-Encoding gzip");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "application/json; charset=utf-8",
        "Application/JSON;charset=\"UTF-8\"",
        "application/json;"
      })
  void acceptsJsonWithAUtf8CharsetParameter(String type) throws Exception {
    assertThat(http.sendWithBody("PUT " + BUCKET, "{\"r\":1}", "Content-Type: " + type).status())
        .isEqualTo(200);
  }

  @Test
  void bucketPropertiesEndpointRejectsQueryParametersAndOversizedBodies() throws Exception {
    assertThat(http.send("GET " + BUCKET + "?r=1").text()).contains("parameter 'r' is unknown");
    assertThat(http.send("DELETE " + BUCKET + "?force=true").status()).isEqualTo(400);
    assertThat(put("{\"r\":1" + " ".repeat(70_000) + "}").status()).isEqualTo(413);
  }

  @Test
  void errorForTooManyBucketsStatesTheLimit() throws Exception {
    http.backend.changesFail = TooManySettingsException.ofBuckets(77);
    RawConnection.Response response = put("{\"r\":1}");
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.text()).contains("/problems/invalid-request", "77 buckets");
  }

  @Test
  void unreadyNodeReturns503() throws Exception {
    http.backend.notReady = "starting";
    assertThat(http.send("GET " + BUCKET).status()).isEqualTo(503);
    assertThat(put("{}").text()).contains("/problems/not-ready");
  }
}
