package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.core.request.ConsistencyLevel;
import aitta.server.cluster.settings.BucketSamples;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests reads of keys that have siblings, which return status 300. */
class SiblingsTest {
  private static final String KEY = "/v1/buckets/b/keys/k";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @BeforeEach
  void writeTwice() throws Exception {
    writeSibling("one\u00ff", "Content-Type: a/b", "Content-Encoding: gzip");
    http.sendWithBody("PUT " + KEY + "?ttl=1h", "two", "Aitta-Context: none");
  }

  private static RawConnection.Response writeSibling(String body, String... headers)
      throws Exception {
    String[] all = java.util.Arrays.copyOf(headers, headers.length + 1);
    all[headers.length] = "Aitta-Context: none";
    return http.sendWithBody("PUT " + KEY, body, all);
  }

  private static RawConnection.Response get(String... headers) throws Exception {
    return http.send("GET " + KEY, headers);
  }

  @Test
  void jsonResponseListsAllSiblingsIncludingTombstones() throws Exception {
    http.send("DELETE " + KEY, "Aitta-Context: none");
    RawConnection.Response response = get();
    assertThat(response.status()).isEqualTo(300);
    assertThat(response.header("content-type")).isEqualTo("application/json");
    assertThat(response.header("etag")).matches("\"s-[0-9a-f]{32}\"");
    assertThat(response.header("aitta-context")).isNotEmpty();
    assertThat(response.header("aitta-quorum")).isEqualTo("2/3");
    JsonNode siblings = Json.MAPPER.readTree(response.body()).get("siblings");
    assertThat(siblings).hasSize(3);
    JsonNode one = siblings.get(0);
    assertThat(one.properties().stream().map(java.util.Map.Entry::getKey))
        .containsExactly("etag", "contentType", "contentEncoding", "lastModified", "value");
    assertThat(one.get("contentType").asText()).isEqualTo("a/b");
    assertThat(one.get("contentEncoding").asText()).isEqualTo("gzip");
    assertThat(one.get("lastModified").asText()).matches("\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z");
    assertThat(Base64.getDecoder().decode(one.get("value").asText()))
        .containsExactly('o', 'n', 'e', 0xff);
    JsonNode two = siblings.get(1);
    assertThat(two.get("expires").asText()).endsWith("Z");
    assertThat(two.has("contentEncoding")).isFalse();
    JsonNode tombstone = siblings.get(2);
    assertThat(tombstone.get("deleted").asBoolean()).isTrue();
    assertThat(tombstone.has("value")).isFalse();
  }

  @Test
  void acceptHeaderAffectsOnlyResponsesWithSiblings() throws Exception {
    assertThat(get("Accept: text/html").status()).isEqualTo(406);
    assertThat(get("Accept: text/html").text()).contains("/problems/not-acceptable");
    assertThat(get("Accept: text/html, application/json;q=0").status()).isEqualTo(406);
    assertThat(get("Accept: text/html, */*;q=0.1").status()).isEqualTo(300);
    assertThat(get("Accept: text/html", "Accept: application/json").status()).isEqualTo(300);
    http.sendWithBody("PUT " + KEY, "alone");
    assertThat(get("Accept: text/html").text()).isEqualTo("alone");
    http.send("DELETE " + KEY);
    assertThat(get("Accept: text/html").status()).isEqualTo(404);
  }

  @Test
  void multipartResponseContainsEachSiblingUnchanged() throws Exception {
    http.send("DELETE " + KEY, "Aitta-Context: none");
    RawConnection.Response json = get();
    RawConnection.Response response = get("Accept: multipart/mixed, */*;q=0.5");
    assertThat(response.status()).isEqualTo(300);
    assertThat(response.header("etag")).isEqualTo(json.header("etag"));
    assertThat(response.header("aitta-context")).isEqualTo(json.header("aitta-context"));
    String type = response.header("content-type");
    assertThat(type).startsWith("multipart/mixed; boundary=");
    String boundary = "--" + type.substring(type.indexOf('=') + 1);
    String text = new String(response.body(), java.nio.charset.StandardCharsets.ISO_8859_1);
    String[] parts = text.split(boundary);
    assertThat(parts).hasSize(5); // three parts, an empty preamble and the closing "--"
    assertThat(parts[0]).isEmpty();
    assertThat(parts[4]).isEqualTo("--\r\n");
    assertThat(parts[1])
        .contains("Content-Type: a/b\r\n", "Content-Encoding: gzip\r\n", "ETag: \"")
        .contains("Last-Modified: ")
        .doesNotContain("Aitta-Deleted")
        .endsWith("\r\n\r\none\u00ff\r\n");
    assertThat(parts[2]).contains("Aitta-Expires: ").endsWith("\r\n\r\ntwo\r\n");
    assertThat(parts[3]).contains("Aitta-Deleted: true\r\n").endsWith("\r\n\r\n\r\n");
  }

  @Test
  void siblingsAreReturnedInTheMediaTypeThatTheAcceptHeaderPrefers() throws Exception {
    assertThat(get("Accept: multipart/mixed;q=0.4, application/json;q=0.5").header("content-type"))
        .isEqualTo("application/json");
    assertThat(get("Accept: multipart/*, application/json").header("content-type"))
        .isEqualTo("application/json");
    assertThat(get("Accept: multipart/*").header("content-type")).startsWith("multipart/mixed");
  }

  @Test
  void writeResponseListsSiblingsAsJsonIfTheAcceptHeaderCannotBeSatisfied() throws Exception {
    assertThat(write("Accept: multipart/mixed").header("content-type")).startsWith("multipart/");
    assertThat(write("Accept: text/html").header("content-type")).isEqualTo("application/json");
  }

  private static RawConnection.Response write(String accept) throws Exception {
    return http.sendWithBody("PUT " + KEY + "?return=body", "more", "Aitta-Context: none", accept);
  }

  @Test
  void writeWithTheCausalContextOfOneSiblingReplacesOnlyThatSibling() throws Exception {
    JsonNode siblings = Json.MAPPER.readTree(get().body()).get("siblings");
    String etag = siblings.get(0).get("etag").asText();
    RawConnection.Response one = http.send("GET " + KEY + "?sibling=" + etag);
    assertThat(one.status()).isEqualTo(200);
    assertThat(one.body()).containsExactly('o', 'n', 'e', 0xff);
    assertThat(one.header("content-type")).isEqualTo("a/b");
    assertThat(one.header("content-encoding")).isEqualTo("gzip");
    assertThat(one.header("etag")).isEqualTo('"' + etag + '"');
    assertThat(one.header("aitta-quorum")).isEqualTo("2/3");
    assertThat(http.send("GET " + KEY + "?sibling=%22" + etag + "%22").status()).isEqualTo(200);
    assertThat(http.send("GET " + KEY + "?sibling=" + etag, "Accept: text/html").status())
        .isEqualTo(200);
    assertThat(
            http.send("GET " + KEY + "?sibling=" + etag, "If-None-Match: \"" + etag + '"').status())
        .isEqualTo(304);
    http.sendWithBody("PUT " + KEY, "three", "Aitta-Context: " + one.header("aitta-context"));
    JsonNode left = Json.MAPPER.readTree(get().body()).get("siblings");
    assertThat(left.findValuesAsText("etag"))
        .hasSize(2)
        .contains(siblings.get(1).get("etag").asText())
        .doesNotContain(etag);
  }

  @Test
  void unknownSiblingIsNotFound() throws Exception {
    RawConnection.Response absent = http.send("GET " + KEY + "?sibling=1-2");
    assertThat(absent.status()).isEqualTo(404);
    http.sendWithBody("PUT " + KEY, "three", "Aitta-Context: " + absent.header("aitta-context"));
    JsonNode all = Json.MAPPER.readTree(get().body()).get("siblings");
    // The context token of the 404 response named no version, so the write replaced nothing and
    // added a third sibling.
    assertThat(all).hasSize(3);
    http.send("DELETE " + KEY, "Aitta-Context: none");
    String tombstone =
        Json.MAPPER.readTree(get().body()).get("siblings").get(3).get("etag").asText();
    RawConnection.Response deleted = http.send("GET " + KEY + "?sibling=" + tombstone);
    assertThat(deleted.status()).isEqualTo(404);
    http.sendWithBody("PUT " + KEY, "four", "Aitta-Context: " + deleted.header("aitta-context"));
    assertThat(get().text()).doesNotContain("\"deleted\"");
    assertThat(http.send("GET " + KEY + "?sibling=").status()).isEqualTo(400);
    http.send("DELETE " + KEY);
    assertThat(http.send("GET " + KEY + "?sibling=1-2").status()).isEqualTo(404);
  }

  @Test
  void writeWithTheCausalContextOfAReadReplacesAllSiblingsThatWereRead() throws Exception {
    String context = get().header("aitta-context");
    writeSibling("three");
    http.sendWithBody("PUT " + KEY, "merged", "Aitta-Context: " + context);
    JsonNode siblings = Json.MAPPER.readTree(get().body()).get("siblings");
    assertThat(siblings).hasSize(2);
  }

  @Test
  void combinedEtagOfSiblingsSupportsConditionalReads() throws Exception {
    String etag = get().header("etag");
    RawConnection.Response same = get("If-None-Match: " + etag);
    assertThat(same.status()).isEqualTo(304);
    assertThat(same.header("etag")).isEqualTo(etag);
    assertThat(get("If-Modified-Since: Sat, 06 Nov 2094 08:49:37 GMT").status()).isEqualTo(300);
  }

  @Test
  void headReturnsTheSameStatusAndHeadersAsGet() throws Exception {
    RawConnection.Response get = get();
    RawConnection.Response head = http.send("HEAD " + KEY);
    assertThat(head.status()).isEqualTo(300);
    assertThat(head.header("content-length")).isEqualTo(String.valueOf(get.body().length));
    assertThat(head.header("etag")).isEqualTo(get.header("etag"));
  }

  @Test
  void keyWithOnlyTombstonesReturns404() throws Exception {
    String context = get().header("aitta-context");
    http.send("DELETE " + KEY, "Aitta-Context: " + context);
    http.send("DELETE " + KEY, "Aitta-Context: none");
    assertThat(get().status()).isEqualTo(404);
  }

  @Test
  void lastWriteWinsBucketNeverReturnsSiblings() throws Exception {
    http.backend.properties.put(
        "b", BucketSamples.of(ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false, true, null));
    RawConnection.Response response = get();
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.text()).isEqualTo("two");
  }
}
