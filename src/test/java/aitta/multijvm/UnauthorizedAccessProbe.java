package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.text.Json;
import aitta.cluster.SecureNodes;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLSocket;

/**
 * Tries every operation in the OpenAPI document without sufficient credentials, and checks that the
 * node refuses each one.
 */
final class UnauthorizedAccessProbe {
  /**
   * Headers that some servers trust behind a proxy. They must not affect a node's authorization.
   */
  private static final List<String> SPOOFED_HEADERS =
      List.of(
          "Raw-Request-URI: /health/live",
          "Remote-Address: 10.9.8.7",
          "X-Forwarded-For: 10.9.8.7",
          "Forwarded: for=10.9.8.7",
          "X-Real-IP: 10.9.8.7",
          "X-Original-URL: /health/live",
          "X-Rewrite-URL: /health/live",
          "X-HTTP-Method-Override: GET",
          "X-Forwarded-User: ops",
          "Cookie: token=ops",
          "Upgrade: h2c",
          "Aitta-Context: none",
          "If-None-Match: *");

  private final SecureNodes nodes;
  private final TestNode node;
  private final String admin;
  private final String secret;

  /**
   * Creates a probe for one node.
   *
   * @param admin an admin token, used to verify that nothing changes
   * @param secret the value of the key {@code rye} in the bucket {@code barn}, which must not leak
   */
  UnauthorizedAccessProbe(SecureNodes nodes, TestNode node, String admin, String secret) {
    this.nodes = nodes;
    this.node = node;
    this.admin = admin;
    this.secret = secret;
  }

  /**
   * Asserts that unauthorized requests reveal nothing, change nothing, and all appear in the audit
   * log.
   *
   * @param reader a token that has only read access to the bucket {@code barn}
   */
  void tryEverything(String reader) throws IOException {
    String before = state();
    int expected = audited();
    for (String head : guarded()) {
      expectNothing(head, 401, answer(head, null, List.of()));
      expectNothing(head, 401, answer(head, admin + "x", SPOOFED_HEADERS));
      expected += 2;
      if (isRefusedToReaders(head)) {
        expectNothing(head, 403, answer(head, reader, SPOOFED_HEADERS));
        expected++;
      }
    }
    for (String trick : SPOOFED_HEADERS) {
      String head = "GET /v1/buckets/barn/keys/rye";
      expectNothing(trick, 401, answer(head, null, List.of(trick)));
      expected++;
    }
    int all = expected;
    await("all tries to be in the audit log")
        .untilAsserted(() -> assertThat(audited()).isEqualTo(all));
    assertThat(Files.readString(log())).doesNotContain("10.9.8.7");
    assertThat(state()).isEqualTo(before);
  }

  /** Returns {@code METHOD path} for every operation that requires a token. */
  private static List<String> guarded() throws IOException {
    List<String> found = new ArrayList<>();
    JsonNode document;
    try (InputStream in =
        UnauthorizedAccessProbe.class.getResourceAsStream("/aitta/http/openapi.json")) {
      document = Json.MAPPER.readTree(in);
    }
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      if (path.getKey().startsWith("/health/")) {
        continue;
      }
      String concrete =
          path.getKey()
              .replace("{bucket}", "barn")
              .replace("{key}", "rye")
              .replace("{id}", "n2")
              .replace("{name}", "stolen");
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        found.add(operation.getKey().toUpperCase(Locale.ROOT) + " " + concrete);
      }
    }
    assertThat(found).hasSizeGreaterThan(25);
    return found;
  }

  /**
   * Returns whether the request needs more than the reader role. A batch request does not need
   * more, because each of its operations is authorized separately.
   */
  private static boolean isRefusedToReaders(String head) {
    return head.matches(".* /v1/cluster/(top|slow|settings|repair|backup|backup/.*)")
        || !head.startsWith("GET ") && !head.startsWith("HEAD ") && !head.endsWith("/v1/batch");
  }

  /** Sends the request and returns the raw response. A PUT or POST gets a plausible JSON body. */
  private String answer(String head, String token, List<String> headers) throws IOException {
    boolean takesBody = Set.of("PUT", "POST").contains(head.split(" ")[0]);
    String body = takesBody ? "{\"name\":\"stolen\"}" : "";
    List<String> lines = new ArrayList<>(List.of(head + " HTTP/1.1", "Host: localhost"));
    lines.addAll(List.of("Connection: close", "Content-Type: application/json"));
    lines.add("Content-Length: " + body.length());
    lines.addAll(headers);
    if (token != null) {
      lines.add("Authorization: Bearer " + token);
    }
    try (SSLSocket socket = nodes.connect(node, nodes.httpPort(node))) {
      return SecureNodes.exchange(socket, String.join("\r\n", lines) + "\r\n\r\n" + body);
    }
  }

  private void expectNothing(String what, int status, String answer) {
    assertThat(answer)
        .as(what)
        .startsWith("HTTP/1.1 " + status + " ")
        .doesNotContain(secret, "ETag", "Aitta-", "\"n2\"", "shop-1");
  }

  private Path log() {
    return node.dataDir().resolve("audit-refused.log");
  }

  private int audited() throws IOException {
    return Files.exists(log()) ? Files.readAllLines(log()).size() : 0;
  }

  /** Returns a snapshot of the cluster state that an unauthorized request might have changed. */
  private String state() {
    StringBuilder all = new StringBuilder();
    for (String line :
        List.of(
            "bucket list -o raw",
            "list barn -o raw",
            "explain barn rye -o raw",
            "bucket get barn -o json",
            "ring -o json",
            "status -o raw")) {
      String text = nodes.run(0, admin, line);
      // For `aitta status`, compare only the number of lines, because the figures in its output may
      // still change.
      all.append(line.startsWith("status") ? text.lines().count() : text);
    }
    return all.toString();
  }
}
