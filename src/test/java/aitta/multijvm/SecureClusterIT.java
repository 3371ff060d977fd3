package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.Value;
import aitta.client.error.RefusedException;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.FreeTestPorts;
import aitta.cluster.SecureNodes;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.core.model.Key;
import aitta.server.frontend.redis.RespClient;
import aitta.server.support.security.TestAuthority;
import aitta.testing.Packaged;
import aitta.testing.TestLimits;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests real nodes that require tokens and TLS. Clients with both can use the cluster, and all
 * others are refused.
 */
@AcceptanceTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class SecureClusterIT {
  private static final String SECRET = "twelve sacks of rye";

  private static final String FROM_ALL = "GET /v1/buckets/barn/keys/rye?r=all&strict=true";

  @TempDir static Path folder;

  private static SecureNodes nodes;
  private static String admin;
  private static String shop;

  @BeforeAll
  static void start() {
    admin = token("ops", "admin");
    shop = token("shop", "writer:prefix=shop-", "reader:bucket=barn");
    nodes = new SecureNodes(TestCluster.of("secure", 3), folder, folder.resolve("tokens"));
  }

  @AfterAll
  static void stop() {
    if (nodes != null) {
      nodes.close();
    }
  }

  /** Creates a token with {@code aitta token}, as an operator would. */
  private static String token(String id, String... grants) {
    CommandLineRun aitta = new CommandLineRun();
    List<String> words = new ArrayList<>(List.of("token", id));
    words.addAll(List.of(grants));
    words.addAll(List.of("--file", folder.resolve("tokens").toString()));
    assertThat(aitta.run(words.toArray(String[]::new))).as(aitta.err()).isZero();
    return aitta.out().strip();
  }

  @Test
  @Order(1)
  void clientAndCommandLineWorkWithATokenAndTheCaCertificate() throws Exception {
    try (AittaClient client = nodes.client(admin)) {
      Key key = Key.of("barn", "rye");
      client.put(key, Value.text(SECRET));
      assertThat(client.get(key).values()).containsExactly(Value.text(SECRET));
    }
    // Reading from all replicas through every node shows that the nodes reach each other over TLS.
    for (TestNode node : nodes.cluster.nodes()) {
      assertThat(nodes.ask(node, FROM_ALL, shop))
          .contains("HTTP/1.1 200", SECRET, "Aitta-Quorum: 3/3");
    }
    assertThat(nodes.run(0, shop, "get barn rye")).isEqualTo(SECRET);
    nodes.run(0, shop, "put shop-1 cart x");
    nodes.run(7, shop, "put barn rye x");
    nodes.run(7, shop, "repair");
    nodes.run(0, admin, "repair");
    assertThat(nodes.run(0, shop, "bucket list -o raw").lines()).containsExactly("barn", "shop-1");
    String load =
        "load --workload A --keys 20 --operations 200 --connections 4 --duration 3m --timeout 60s";
    nodes.run(0, admin, load + " --warmup 0s --bucket shop-2 --quiet --conflicts latest");
    nodes.run(1, shop, load + " --warmup 0s --bucket barn --quiet --conflicts keep");
    await("all nodes to be up")
        .untilAsserted(() -> {
          JsonNode cluster = Json.MAPPER.readTree(nodes.run(0, shop, "status -o json"));
          assertThat(cluster.toString()).contains("\"up\"").doesNotContain("\"unreachable\"");
        });
  }

  @Test
  @Order(2)
  void requestsWithoutATokenOrTlsRevealNothing() throws Exception {
    TestNode node = nodes.cluster.node(1);
    assertThat(nodes.ask(node, "GET /v1/buckets/barn/keys/rye", null))
        .contains("HTTP/1.1 401", "WWW-Authenticate: Bearer")
        .doesNotContain(SECRET, "ETag", "Aitta-");
    assertThat(nodes.ask(node, "GET /v1/buckets/barn/keys/rye", admin + "x"))
        .contains("HTTP/1.1 401")
        .doesNotContain(SECRET);
    try (AittaClient client = nodes.client(null)) {
      assertThatThrownBy(() -> client.get(Key.of("barn", "rye")))
          .isInstanceOf(RefusedException.class);
    }
    assertThat(
            sendPlaintext(
                node, nodes.httpPort(node), "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n"))
        .doesNotContain("HTTP", "live");
  }

  /**
   * This test expects the list of buckets to stay the same. It must run before the Redis test,
   * whose new buckets reach the other nodes' lists with a delay.
   */
  @Test
  @Order(3)
  void everyEndpointRefusesUnauthorizedCallersDespiteSpoofedHeaders() throws Exception {
    new UnauthorizedAccessProbe(nodes, nodes.cluster.node(1), admin, SECRET).tryEverything(shop);
  }

  @Test
  @Order(4)
  void redisClientsUseTheSameTokensAndTlsAsHttpClients() throws Exception {
    TestNode node = nodes.cluster.node(2);
    for (int port : new int[] {node.redisPort(), node.redisClusterPort()}) {
      try (RespClient redis = new RespClient(nodes.connect(node, port))) {
        assertThat(redis.ask("GET", "rye")).startsWith("-NOAUTH");
        assertThat(redis.ask("AUTH", admin + "x")).startsWith("-WRONGPASS");
        assertThat(redis.ask("AUTH", admin)).isEqualTo("+OK");
        assertThat(redis.ask("SET", "rye", SECRET)).isEqualTo("+OK");
        assertThat(redis.ask("GET", "rye")).contains(SECRET);
      }
      sendPlaintext(node, port, "*2\r\n$3\r\nGET\r\n$3\r\nrye\r\n");
    }
  }

  /** Sends plaintext to a TLS port, and asserts that at most a TLS alert comes back. */
  private static String sendPlaintext(TestNode node, int port, String sent) {
    try (Socket socket = new Socket(node.host(), port)) {
      String answer = SecureNodes.exchange(socket, sent);
      assertThat(answer).hasSizeLessThan(16);
      return answer;
    } catch (IOException e) {
      return ""; // The node closed the connection without a response.
    }
  }

  @Test
  @Order(5)
  void peerPortRequiresACertificateFromTheClusterCa() throws Exception {
    TestNode node = nodes.cluster.node(0);
    String hello = "AKKA\u0001" + "\0".repeat(100);
    sendPlaintext(node, nodes.peerPort(node), hello);
    TestAuthority stranger = new TestAuthority(folder, "stranger");
    for (TestAuthority.Issued shown :
        new TestAuthority.Issued[] {null, stranger.issue("somebody")}) {
      try (SSLSocket socket =
          nodes.connect(node, nodes.peerPort(node), nodes.authority.client(shown))) {
        assertThatThrownBy(() -> SecureNodes.exchange(socket, hello))
            .isInstanceOf(IOException.class)
            .isNotInstanceOf(java.net.SocketTimeoutException.class);
      }
    }
  }

  @Test
  @Order(6)
  void certificatesAndTokensAreChangedUnderLoadWithoutAFailedRequest() throws Exception {
    AtomicBoolean closing = new AtomicBoolean();
    // Counts the completed requests of each worker.
    AtomicIntegerArray done = new AtomicIntegerArray(3);
    String first = token("first", "writer:shop-");
    awaitStatus(first, "200");
    AtomicReference<String> valid = new AtomicReference<>(first);
    try (AittaClient client = nodes.client(admin);
        Workers.Running<Integer> working =
            Workers.start(
                done.length(),
                worker -> {
                  for (int i = 0; !closing.get(); i++) {
                    Key key = Key.of("shop-1", worker + "-" + i % 20);
                    if (worker == 0) {
                      client.put(key, Value.text("" + i));
                      assertThat(client.get(key).values()).contains(Value.text("" + i));
                    } else {
                      TestNode node = nodes.cluster.node(i % 3);
                      String token = valid.get();
                      String path = "/v1/buckets/shop-1/keys/" + worker + "-" + i % 20;
                      assertThat(nodes.ask(node, "PUT " + path, token)).contains("HTTP/1.1 204");
                    }
                    done.incrementAndGet(worker);
                  }
                  return 0;
                })) {
      awaitMore(working, done);
      TestAuthority.Issued second = nodes.authority.issue("second");
      nodes.installCertificate(second);
      nodes.awaitShown(second.parsed());
      awaitMore(working, done);
      String next = token("first", "--replace", "--keep", "1h");
      awaitStatus(next, "200");
      valid.set(next);
      awaitMore(working, done); // After this wait, no request with the old token is in flight.
      String lines = Files.readString(nodes.tokens);
      String past = "\"until\":\"2026-01-01T00:00:00Z\"";
      Files.writeString(nodes.tokens, lines.replaceAll("\"until\":\"[^\"]*\"", past));
      awaitStatus(first, "401");
      awaitMore(working, done);
      closing.set(true);
      working.join();
    }
  }

  /**
   * Waits until each worker has completed 30 more requests, or one has failed. The failure is
   * thrown when the workers are joined.
   */
  private static void awaitMore(Workers.Running<Integer> working, AtomicIntegerArray done) {
    int[] targets = IntStream.range(0, done.length()).map(i -> done.get(i) + 30).toArray();
    await("requests to continue")
        .until(() ->
            working.futures().stream().anyMatch(Future::isDone)
                || IntStream.range(0, targets.length).allMatch(i -> done.get(i) >= targets[i]));
    if (working.isDone()) {
      working.join(); // Rethrows the worker's failure.
    }
  }

  private static void awaitStatus(String token, String status) {
    for (TestNode node : nodes.cluster.nodes()) {
      await(node + " to answer " + status)
          .until(() ->
              nodes
                  .ask(node, "GET /v1/cluster/locate?bucket=shop-1&key=b", token)
                  .startsWith("HTTP/1.1 " + status));
    }
  }

  @Test
  @Order(7)
  void invalidTokenAndCertificateFilesAreIgnoredAndReportedInMetrics() throws Exception {
    TestNode node = nodes.cluster.node(0);
    String before = Files.readString(nodes.tokens);
    Files.writeString(nodes.tokens, before + "{\"id\":\"half");
    Files.writeString(nodes.certificate, "no certificate");
    await("the node to report both invalid files")
        .until(
            () -> nodes.ask(node, "GET /metrics", shop).contains("aitta_security_stale_files 2.0"));
    assertThat(nodes.ask(node, "GET /metrics", shop))
        .containsPattern("aitta_security_certificate_expiry_seconds 77[0-9.E]+");
    assertThat(node.logSinceStart())
        .contains("Tokens could not be reloaded", "no certificate in PEM");
    Files.writeString(nodes.tokens, before);
    nodes.installCertificate(nodes.authority.issue("third"));
    await("the node to reload both files")
        .until(
            () -> nodes.ask(node, "GET /metrics", shop).contains("aitta_security_stale_files 0.0"));
  }

  @Test
  @Order(8)
  void restartedNodeRejoinsWithTheNewCertificate() throws Exception {
    TestNode node = nodes.cluster.node(2);
    assertThat(node.term()).isZero();
    node.start();
    await("the restarted node to read from all owners")
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() ->
            nodes.ask(node, FROM_ALL + "&" + SHORT_TIMEOUT, admin).contains("Aitta-Quorum: 3/3"));
  }

  @Test
  @Order(9)
  void expiredCertificateIsReportedAndCanBeReplacedWithoutARestart() throws Exception {
    TestNode node = nodes.cluster.node(0);
    Duration soon = Duration.ofSeconds(12);
    nodes.installCertificate(
        nodes.authority.issue(
            "short",
            new TestAuthority.CertificateOptions("EC", Duration.ofHours(-1), soon, false)));
    await("the node to log that its certificate expired")
        .until(() -> node.logSinceStart().contains("The certificate of this node expired at"));
    assertThat(node.logSinceStart()).contains("The certificate of this node expires at");
    assertThatThrownBy(() -> nodes.ask(node, "GET /metrics", shop))
        .isInstanceOf(javax.net.ssl.SSLException.class);
    CommandLineRun aitta = new CommandLineRun(nodes.url(0));
    String credentials = " --ca " + nodes.authority.authorities() + " --token " + shop;
    // On a slow machine the deadline may leave no time for even one attempt.
    await("the command line to report the expired certificate")
        .until(() ->
            aitta.run("get barn rye --deadline 2s" + credentials) == 6
                && aitta.err().contains("its certificate has expired"));
    // A scraper that skips certificate checks, like curl -k, can still read the expiry metric.
    assertThat(nodes.askWithoutVerification(node, "GET /metrics", shop))
        .containsPattern("aitta_security_certificate_expiry_seconds -[0-9]");
    TestAuthority.Issued fourth = nodes.authority.issue("fourth");
    nodes.installCertificate(fourth);
    nodes.awaitShown(fourth.parsed());
    assertThat(nodes.ask(node, FROM_ALL, shop)).contains("HTTP/1.1 200", "Aitta-Quorum: 3/3");
  }

  @Test
  @Order(10)
  void auditLogRecordsAdminActionsAndRefusalsButNoSecrets() throws Exception {
    List<JsonNode> events = new ArrayList<>();
    for (TestNode node : nodes.cluster.nodes()) {
      String log =
          Files.readString(node.dataDir().resolve("audit.log"))
              + Files.readString(node.dataDir().resolve("audit-refused.log"));
      assertThat(log).doesNotContain(SECRET, admin, shop, admin.substring(4, 20));
      for (String line : log.lines().toList()) {
        events.add(Json.MAPPER.readTree(line));
      }
    }
    String rye = "/v1/buckets/barn/keys/" + Key.of("barn", "rye").shortHash();
    assertThat(events).anyMatch(event -> is(event, "ops", "/v1/cluster/repair", "done"));
    assertThat(events).anyMatch(event -> is(event, "shop", "/v1/cluster/repair", "forbidden"));
    assertThat(events).anyMatch(event -> is(event, "shop", rye, "forbidden"));
    assertThat(events).anyMatch(event -> is(event, null, rye, "unauthenticated"));
    assertThat(events)
        .allSatisfy(event -> {
          assertThat(event.path("time").asText()).startsWith("20");
          assertThat(event.path("remote").asText()).startsWith("127.0.0.1:");
          assertThat(event.path("requestId").asText()).isNotEmpty();
        });
  }

  @Test
  @Order(11)
  void clusterSubcommandStartsNodesWithTokensAndTls() throws Exception {
    int http = FreeTestPorts.free();
    int peers = FreeTestPorts.free();
    Path said = folder.resolve("cluster.log");
    String line =
        "cluster --nodes 1 --heap 128m --http-port %d --port %d --data %s"
            .formatted(http, peers, folder.resolve("local"));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-jar", Packaged.JAR.toString()));
    command.addAll(List.of(line.split(" ")));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(said.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("AITTA_"));
    builder.environment().putAll(nodes.securityEnvironment());
    builder.environment().put("AITTA_RANGES", "16");
    builder.environment().put("AITTA_REDIS_PORT", "0");
    builder.environment().put("AITTA_REDIS_CLUSTER_PORT", "0");
    Process process = builder.start();
    try {
      await("the node to be ready")
          .until(() -> !process.isAlive() || Files.readString(said).contains("Ctrl-C stops all"));
      assertThat(said)
          .content()
          .contains("n1 is ready: https://127.0.0.1:" + http)
          .contains("--cacert " + nodes.authority.authorities(), "Bearer $AITTA_TOKEN");
      CommandLineRun aitta = new CommandLineRun("https://127.0.0.1:" + http);
      String credentials = " --ca " + nodes.authority.authorities() + " --token " + admin;
      assertThat(aitta.run("put barn rye x" + credentials)).as(aitta.err()).isZero();
      assertThat(aitta.run("get barn rye --ca " + nodes.authority.authorities())).isEqualTo(7);
    } finally {
      process.destroy();
      assertThat(process.waitFor(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
    }
  }

  @Test
  @Order(12)
  void sighupReopensTheAuditLogWithoutStoppingTheNode() throws Exception {
    TestNode node = nodes.cluster.node(0);
    Path log = node.dataDir().resolve("audit.log");
    Files.move(log, folder.resolve("rotated"));
    node.hangUp();
    await("a new audit log file").until(() -> Files.exists(log));
    assertThat(nodes.ask(node, "POST /v1/cluster/repair", admin)).startsWith("HTTP/1.1 202");
    await("the repair to appear in the audit log")
        .until(() -> Files.readString(log).contains("/v1/cluster/repair"));
    assertThat(node.isRunning()).isTrue();
  }

  private static boolean is(JsonNode event, String principal, String path, String outcome) {
    return event.path("path").asText().equals(path)
        && event.path("outcome").asText().equals(outcome)
        && (principal == null
            ? event.path("principal").isNull()
            : event.path("principal").asText().equals(principal));
  }
}
