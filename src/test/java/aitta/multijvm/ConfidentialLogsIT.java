package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.text.Json;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.server.frontend.redis.RespClient;
import aitta.server.support.security.Grant;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends a recognizable text as key, field, value, prefix, channel and script through slow, refused,
 * malformed and failing requests, and searches everything that the nodes log or let others read.
 */
@AcceptanceTest
@Tag("extended")
class ConfidentialLogsIT {
  private static final String SECRET = "HUNTERTWO";
  private static final String KEYS = "/v1/buckets/redis-0/keys";
  private static final String EVENTUAL = "/v1/buckets/shop/keys/" + SECRET;
  private static final String SHOP = TokenText.fresh("shop", new Random(1));
  private static final String BANK = TokenText.fresh("bank", new Random(2));
  private static final String MONITOR = TokenText.fresh("prometheus", new Random(3));

  @Test
  void noLogAlertOrMetricHoldsAKeyOrAValue(@TempDir Path folder) throws Exception {
    Path tokens =
        Files.write(
            folder.resolve("tokens"),
            List.of(
                line("shop", SHOP, "writer:bucket=shop", "writer:bucket=redis-0"),
                line("bank", BANK, "writer:bucket=bank"),
                line("prometheus", MONITOR, "monitor")));
    try (TestCluster cluster =
        TestCluster.of("confidential", 2)
            .with("AITTA_TOKENS_FILE", tokens.toString())
            .with("AITTA_LOG_LEVEL", "trace")
            .with("AITTA_LOG_FORMAT", "json")
            .with("AITTA_ZONE", "") // This causes a warning before the node starts.
            .config("aitta.log.slow-request = 1ms")
            .start()) {
      TestNode node = cluster.node(0);
      await("a slow request to be logged")
          .untilAsserted(() -> {
            node.client().put(EVENTUAL, SECRET, bearer(SHOP));
            assertThat(node.logSinceStart()).contains(locate(node) + " returned");
          });
      for (String token : List.of(SHOP, BANK, "shop.invalid")) {
        sendHttp(node, token);
        sendRedis(node, token);
      }
      cluster.node(1).kill();
      failWithoutQuorum(node);

      assertThat(node.client().get("/metrics", bearer(MONITOR)).text())
          .containsPattern(counted("requests", ""))
          .containsPattern(counted("received_bytes", ""))
          .containsPattern(counted("sent_bytes", ""))
          .containsPattern(counted("refusals", "cause=\"invalid\","))
          .doesNotContain(SECRET);
      assertThat(readableBy(node, BANK)).contains("bank").doesNotContain(SECRET, "shop");
      node.term();
      for (TestNode each : cluster.nodes()) {
        assertThat(logsOf(each))
            .isNotEmpty()
            .allSatisfy(ConfidentialLogsIT::isJsonWithoutTheSecret);
      }
      assertThat(Files.readString(node.dataDir().resolve("audit-refused.log")))
          .contains(Key.of("shop", SECRET).shortHash(), "\"method\":\"SET\"");
    }
  }

  @Test
  void invalidSettingIsReportedAsJson() throws Exception {
    try (TestCluster cluster =
        TestCluster.of("json-refusal", 1)
            .with("AITTA_LOG_FORMAT", "json")
            .with("AITTA_TRUSTED_PROXIES", "proxy.example")
            .prepare()) {
      TestNode node = cluster.node(0);
      node.start();

      assertThat(node.awaitExit()).isEqualTo(2);
      assertThat(Files.readAllLines(node.log()))
          .anyMatch(line -> line.contains("AITTA_TRUSTED_PROXIES"))
          .allSatisfy(ConfidentialLogsIT::isJsonWithoutTheSecret);
    }
  }

  private static void sendHttp(TestNode node, String token) throws IOException {
    for (String target :
        List.of(
            EVENTUAL,
            EVENTUAL + "?r=" + SECRET,
            EVENTUAL + "/" + SECRET,
            EVENTUAL + "%zz",
            EVENTUAL + "\u0001",
            EVENTUAL + SECRET.repeat(200),
            EVENTUAL + SECRET.repeat(2000),
            "/" + EVENTUAL,
            "http://localhost" + EVENTUAL,
            "/" + SECRET,
            "/v1/buckets/shop/" + SECRET,
            KEYS + "/" + SECRET + "/map/" + SECRET,
            KEYS + "/" + SECRET + "/add?by=" + SECRET,
            KEYS + "?prefix=" + SECRET + "&after=" + SECRET,
            KEYS + "?prefix=" + SECRET,
            "/v1/buckets/shop/changes?cursor=" + SECRET,
            "/v1/cluster/repair?key=" + SECRET,
            "/v1/batch")) {
      for (String method : List.of("PUT", "GET", "POST", "PATCH", "DELETE")) {
        try (RawHttpConnection connection = node.connect()) {
          connection.exchange(method, target, Key.utf8(SECRET), bearer(token));
        }
      }
    }
    // Pekko itself reports a broken chunk, and a success that is sent before the body has ended.
    for (String rest :
        List.of(
            "Transfer-Encoding: chunked\r\n\r\n" + SECRET + "\r\n",
            "Content-Length: 5\r\nExpect: 100-continue\r\n\r\n")) {
      for (String method : List.of("PUT", "DELETE")) {
        try (RawHttpConnection connection = node.connect()) {
          connection.send(
              "%s %s HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer %s\r\n%s"
                  .formatted(method, EVENTUAL, token, rest));
          connection.read();
        } catch (EOFException closed) {
          // Pekko may close the connection of a broken request without a response.
        }
      }
    }
  }

  private static void sendRedis(TestNode node, String token) {
    try (RespClient client = node.redis()) {
      client.ask("AUTH", SECRET);
      client.ask("AUTH", token);
      client.ask("SET", SECRET, SECRET);
      client.ask("INCRBYFLOAT", SECRET, SECRET);
      client.ask("HSET", SECRET, SECRET, SECRET);
      client.ask("RESTORE", SECRET, "0", SECRET, "REPLACE");
      client.ask("SET", SECRET.repeat(200), SECRET);
      client.ask("PUBLISH", SECRET, SECRET);
      client.ask(SECRET, SECRET);
      for (String script :
          List.of(
              "error(KEYS[1])",
              "return redis.error_reply(KEYS[1] .. ' is taken')",
              "redis.log(redis.LOG_WARNING, KEYS[1])",
              "return cjson.decode(KEYS[1])",
              SECRET + " (")) {
        client.ask("EVAL", script, "1", SECRET);
      }
    }
  }

  private static void failWithoutQuorum(TestNode node) {
    for (String path : List.of(EVENTUAL + "?w=all&strict=true&", KEYS + "/" + SECRET + "?")) {
      node.client().put(path + "timeout=100ms", SECRET, bearer(SHOP)).expect(503);
    }
    node.client().put(EVENTUAL + "?w=1", SECRET, bearer(SHOP)); // This write leaves a hint.
  }

  /** Returns the short form of the hash that {@code aitta locate} prints. */
  private static String locate(TestNode node) {
    String path = "/v1/cluster/locate?bucket=shop&key=" + SECRET;
    return "#"
        + node.client().get(path, bearer(SHOP)).json().path("hash").asText().substring(0, 12);
  }

  private static String readableBy(TestNode node, String token) {
    TestClient client = node.client();
    StringBuilder all = new StringBuilder();
    for (String path : List.of("/metrics", "/v1/cluster", "/v1/cluster/metrics")) {
      all.append(client.get(path, bearer(token)).expect(200).text());
    }
    try (RespClient redis = node.redis()) {
      redis.ask("AUTH", token);
      return all + redis.ask("INFO", "errorstats", "commandstats", "clients", "stats");
    }
  }

  private static List<String> logsOf(TestNode node) throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(node.log()));
    lines.addAll(Files.readAllLines(node.dataDir().resolve("audit.log")));
    lines.addAll(Files.readAllLines(node.dataDir().resolve("audit-refused.log")));
    return lines;
  }

  private static void isJsonWithoutTheSecret(String line) throws IOException {
    assertThat(Json.MAPPER.readTree(line).isObject()).as(line).isTrue();
    assertThat(line).doesNotContainIgnoringCase(SECRET, HexFormat.of().formatHex(Key.utf8(SECRET)));
  }

  private static String counted(String metric, String labels) {
    return "aitta_token_%s_total\\{%sprotocol=\"redis\",token=\"shop\"} [1-9]"
        .formatted(metric, labels);
  }

  private static String[] bearer(String token) {
    return new String[] {"Authorization", "Bearer " + token};
  }

  private static String line(String name, String token, String... grants) {
    return TokensFile.line(
        name, TokenText.hash(token), Stream.of(grants).map(Grant::parse).toList());
  }
}
