package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.api.Build;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.FreeTestPorts;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.testing.Packaged;
import aitta.testing.TestLimits;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.commons.io.file.PathUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the Spring Boot example against the installed client, and runs its tests and its jar. */
@AcceptanceTest
@Tag("external")
class ShopExampleIT {
  private static final Path EXAMPLE = Path.of("src/examples/shop");

  private static TestCluster cluster;

  private final TestNode node = cluster.nodes().get(0);
  private final Map<Path, Process> started = new LinkedHashMap<>();
  @TempDir private Path project;

  @BeforeAll
  static void startNode() {
    cluster = TestCluster.of("shop", 1).config("aitta.log.slow-request = 1ms");
    cluster.start();
  }

  @AfterAll
  static void stopNode() {
    cluster.close();
  }

  @AfterEach
  void stopProcesses() throws IOException {
    for (Process process : started.values()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
    for (Path log : started.keySet()) {
      System.out.println(Packaged.readOutput(log));
    }
  }

  @Test
  void exampleKeepsCartsAndSessions() throws Exception {
    check(Files.readString(EXAMPLE.resolve("pom.xml")));
  }

  /**
   * The BOM of Spring Boot 3.2 pins Jackson 2.15 and HttpClient 5.2. That release cannot package an
   * application whose own classes are compiled for Java 25.
   */
  @Test
  void clientWorksWithTheOlderLibrariesOfSpringBoot3() throws Exception {
    check(
        Files.readString(EXAMPLE.resolve("pom.xml"))
            .replaceFirst("<version>[^<]+", "<version>3.2.12")
            .replace("<java.version>25", "<java.version>21")
            .replace("starter-webmvc", "starter-web"));
  }

  /** The side without the marker refreshes the session last, and still loses after the heal. */
  @Test
  @FaultyCluster(nodes = 4, separate = true)
  void logoutWinsAgainstRefreshesOnTheOtherSideOfAPartition(Faults faults) throws Exception {
    TestCluster split = faults.cluster();
    Path jar = build(Files.readString(EXAMPLE.resolve("pom.xml")), "-DskipTests");
    String bucket = Paths.fresh("sessions");
    TestClient left = startShop(jar, split.node(0), bucket, false);
    TestClient right = startShop(jar, split.node(2), bucket, false);
    String leaving = cookie(left.post("/session?user=anna", ""));
    String staying = cookie(left.post("/session?user=bob", ""));
    for (String cookie : List.of(leaving, staying)) {
      String everywhere = sessionPath(bucket, cookie) + "?explain=true";
      await("all owners to have the session")
          .untilAsserted(() ->
              assertThat(split.client(0).get(everywhere).expect(200).json().get("replicas"))
                  .filteredOn(replica -> !replica.get("fallback").asBoolean())
                  .hasSize(3)
                  .allSatisfy(replica -> assertThat(replica.get("versions")).isNotEmpty()));
    }

    split.network().cut(Set.of(0, 1), Set.of(2, 3));
    TestCluster.awaitUnreachable(split.node(0), split.nodes().subList(2, 4));
    TestCluster.awaitUnreachable(split.node(2), split.nodes().subList(0, 2));
    left.delete("/session", "Cookie", leaving).expect(200);
    left.get("/session", "Cookie", leaving).expect(401);
    right.put("/session/language/fi", "", "Cookie", leaving).expect(200);
    right.put("/session/language/sv", "", "Cookie", staying).expect(200);
    left.get("/session", "Cookie", staying).expect(200);

    split.network().heal();
    split.awaitAllUp();
    split.awaitHintsDelivered();
    String refreshed = sessionPath(bucket, leaving) + "?r=all&strict=true";
    await("the refresh to survive the delete")
        .untilAsserted(() -> split.client(0).get(refreshed).expect(300));
    for (TestClient shop : List.of(right, left)) {
      await()
          .untilAsserted(() -> {
            shop.put("/session/language/en", "", "Cookie", leaving).expect(401);
            JsonNode visitor = shop.get("/session", "Cookie", staying).expect(200).json();
            assertThat(visitor.get("language").asText()).isEqualTo("sv");
          });
    }
  }

  private void check(String pom) throws Exception {
    Path jar = build(pom, "-DfailIfNoTests");
    TestClient shop = startShop(jar, node, "sessions", true);
    checkTraceReachesTheLogOfTheNode(shop);
    checkConcurrentAddsLoseNothing(shop);
    checkHttpSessionFromLoginToLogout(shop);
    checkCallsAreTimed(shop);
  }

  private TestClient startShop(Path jar, TestNode seed, String sessions, boolean followsRing)
      throws IOException {
    int port = FreeTestPorts.free();
    Path log = project.resolve("shop-" + port + ".log");
    Process service =
        start(
            log,
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-jar",
            jar.toString(),
            "--server.port=" + port,
            "--shop.nodes=" + seed.url(),
            "--shop.follow-ring=" + followsRing,
            "--shop.deadline=" + TestLimits.WAIT,
            "--shop.connect-timeout=" + TestLimits.WAIT,
            "--shop.sessions.bucket=" + sessions,
            "--shop.sessions.idle-timeout=6h");
    await("the service to start")
        .until(() -> !service.isAlive() || Packaged.readOutput(log).contains("Started Shop"));
    assertThat(service.isAlive()).as("the service is running").isTrue();
    return new TestClient("127.0.0.1", port);
  }

  private Path build(String pom, String testOption) throws Exception {
    Installed.requireProgram("mvn", "maven");
    Files.writeString(project.resolve("pom.xml"), pom);
    PathUtils.copyDirectory(EXAMPLE.resolve("src").toAbsolutePath(), project.resolve("src"));
    Path log = project.resolve("maven.log");
    Process maven = start(log, "mvn", "-B", "-q", "package", testOption);
    String hint = "The example needs the current client, which 'mvn -DskipTests install' installs.";
    assertThat(maven.waitFor()).as("%s%n%s", hint, Packaged.readOutput(log)).isZero();
    Path jar = project.resolve("target/shop.jar");
    try (FileSystem files = FileSystems.newFileSystem(jar)) {
      assertThat(files.getPath("BOOT-INF/lib/aitta-client-" + Build.CURRENT.version() + ".jar"))
          .as(hint)
          .hasSameBinaryContentAs(Packaged.JAR.resolveSibling("aitta-client.jar"));
    }
    return jar;
  }

  /** Repeats the request, because the log is rate-limited and omits fast requests. */
  private void checkTraceReachesTheLogOfTheNode(TestClient shop) {
    String trace = "00-" + UUID.randomUUID().toString().replace("-", "") + "-0123456789abcdef-01";
    await()
        .untilAsserted(() -> {
          shop.put("/carts/traced/articles/rye", "", "traceparent", trace).expect(200);
          assertThat(node.logSinceStart()).contains("(traceparent " + trace + ")");
        });
  }

  private void checkConcurrentAddsLoseNothing(TestClient shop) {
    String cart = "/carts/" + Paths.fresh("anna");
    List<String> added =
        Workers.inParallel(
            8,
            worker -> {
              String article = "sack-" + worker;
              shop.put(cart + "/articles/" + article, "").expect(200);
              return article;
            });
    assertThat(shop.get(cart).expect(200).json().get("articles"))
        .extracting(JsonNode::asText)
        .containsExactlyInAnyOrderElementsOf(added);
  }

  private void checkHttpSessionFromLoginToLogout(TestClient shop) {
    String first = cookie(shop.post("/session?user=guest", ""));
    shop.put("/session/language/fi", "", "Cookie", first).expect(200);
    node.client().get(sessionPath("sessions", first)).requireHeader("Aitta-Expires");

    String second = cookie(shop.post("/session?user=anna", "", "Cookie", first));
    shop.get("/session", "Cookie", first).expect(401);
    assertThat(shop.get("/session", "Cookie", second).expect(200).json())
        .extracting(JsonNode::asText)
        .containsExactlyInAnyOrder("anna", "fi");

    shop.delete("/session", "Cookie", second).expect(200);
    shop.put("/session/language/sv", "", "Cookie", second).expect(401);
  }

  private static String cookie(Reply login) {
    return login.expect(200).requireHeader("Set-Cookie").replaceFirst(";.*", "");
  }

  private static String sessionPath(String bucket, String cookie) {
    byte[] id = Base64.getDecoder().decode(cookie.substring("SESSION=".length()));
    return "/v1/buckets/" + bucket + "/keys/session:" + new String(id, StandardCharsets.UTF_8);
  }

  private void checkCallsAreTimed(TestClient shop) {
    for (String timer : List.of("aitta.calls?tag=failed:false", "aitta.attempts")) {
      JsonNode metric = shop.get("/actuator/metrics/" + timer).expect(200).json();
      assertThat(metric.at("/measurements/0/value").asDouble()).isPositive();
    }
  }

  /** The example's own tests find the command {@code aitta} on the PATH. */
  private Process start(Path log, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(project.toFile());
    builder.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    builder.environment().put("PATH", Packaged.LAUNCHER.getParent() + ":" + System.getenv("PATH"));
    Process process =
        ChildProcesses.start(builder.redirectErrorStream(true).redirectOutput(log.toFile()));
    started.put(log, process);
    return process;
  }
}
