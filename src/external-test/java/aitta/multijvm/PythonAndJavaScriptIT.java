package aitta.multijvm;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.ShellBlock;
import aitta.cli.CommandLineRun;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.FaultyProxy;
import aitta.cluster.FaultyProxy.AbortFeed;
import aitta.cluster.FaultyProxy.Forward;
import aitta.cluster.FaultyProxy.LoseResponse;
import aitta.cluster.FreeTestPorts;
import aitta.cluster.PastedBlock;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.SecureNodes;
import aitta.cluster.TestCluster;
import aitta.multijvm.ConsoleBrowser.Viewport;
import aitta.testing.TestLimits;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Installs the Python and JavaScript packages, and runs the programs of python-and-javascript.md
 * against one node that requires a token and TLS.
 */
@AcceptanceTest
@Tag("external")
class PythonAndJavaScriptIT {
  private static final Path PAGE = Path.of("src/site/markdown/python-and-javascript.md");

  /** A block of code whose first line is a comment with the name of its file. */
  private static final Pattern PROGRAM =
      Pattern.compile("(?ms)^```(?:python|js|html)\n(\\S+ (\\S+).*?)^```\n");

  /** The profile {@code external} copies the generator to this path. */
  private static final Path GENERATOR = Path.of("target", "tools", "openapi-generator-cli.jar");

  @TempDir static Path folder;

  private static HttpServer webServer;
  private static SecureNodes nodes;
  private static HttpClient http;
  private static String admin;
  private static String writer;
  private static String reader;

  @BeforeAll
  static void start() throws Exception {
    ClientPackages.install(Path.of("src/clients"), folder);
    for (MatchResult program : PROGRAM.matcher(Files.readString(PAGE)).results().toList()) {
      Files.writeString(folder.resolve(program.group(2)), program.group(1));
    }
    webServer = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    webServer.createContext("/", PythonAndJavaScriptIT::serveFile);
    webServer.start();

    admin = token("ops", "admin");
    writer = token("shop", "writer");
    reader = token("page", "reader:bucket=orders");
    TestCluster cluster =
        TestCluster.of("python-and-javascript", 1)
            .with("AITTA_ALLOWED_ORIGINS", origin("localhost"));
    nodes = new SecureNodes(cluster, folder, folder.resolve("tokens"));
    http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(nodes.authority.client(null))
            .build();
    makeStrong("events");
  }

  @AfterAll
  static void stop() {
    if (nodes != null) {
      nodes.close();
    }
    if (webServer != null) {
      webServer.stop(0);
    }
  }

  /** These commands generate and compile a client, which the test then uses. */
  @Test
  void commandsPrintTheDocumentedOutput() throws Exception {
    assertThat(GENERATOR).as("the generator; 'mvn -Pexternal verify' fetches it").exists();
    Files.copy(GENERATOR, folder.resolve(GENERATOR.getFileName()));
    ClientPackages.addTypeScript(folder);
    List<ShellBlock> blocks = ShellBlock.of(PAGE);
    // The first block sets the variables, for which this test has its own values.
    for (ShellBlock block : blocks.subList(1, blocks.size())) {
      assertThat(run(nodes.url(0), block.commands())).isEqualTo(block.expectedOutput().strip());
    }
    Files.copy(
        Path.of("src/external-test/resources/aitta/multijvm/photo.mjs"),
        folder.resolve("photo.mjs"));
    assertThat(run(nodes.url(0), "node photo.mjs").lines())
        .containsExactly("404", "300 ffd800 ffd801", "200 ffd802", "barn%2Fdoor.jpg");
  }

  @ParameterizedTest
  @CsvSource({"python, python3, readme.py", "js, node, readme.mjs"})
  void programInTheReadmeReadsItsWrite(String language, String interpreter, String file)
      throws Exception {
    Matcher block =
        Pattern.compile("(?ms)^```" + language + "\n(.*?)^```")
            .matcher(Files.readString(Path.of("README.md")));
    assertThat(block.find()).isTrue();
    Files.writeString(
        folder.resolve(file), block.group(1).replaceAll("http://127.0.0.1:\\d+", nodes.url(0)));

    assertThat(run(nodes.url(0), interpreter + " " + file))
        .isEqualToIgnoringWhitespace("['six sacks']");
  }

  @Test
  void flaskSessionKeepsParallelChangesAndStaysLoggedOut() throws Exception {
    Installed.requireFile(Path.of("/usr/lib/python3/dist-packages/flask"), "python3-flask");
    Files.writeString(
        folder.resolve("visit.py"),
        """
        import flask
        from shop import app, sessions

        browser = app.test_client(use_cookies=False)
        cookie = {"Cookie": browser.post("/login/dora").headers["Set-Cookie"].split(";")[0]}
        print(*browser.post("/cart/rye", headers=cookie).json)
        with app.test_request_context(headers=cookie):
            first, second = (sessions.open_session(app, flask.request) for _ in range(2))
        first["theme"], second["language"] = "dark", "fi"
        for session in first, second:
            sessions.save_session(app, session, flask.Response())
        with app.test_request_context(headers=cookie):
            print(*sorted(flask.session))
        print(browser.post("/logout", headers=cookie).status_code)
        sessions.save_session(app, first, flask.Response())
        print(browser.get("/cart", headers=cookie).status_code)
        """);

    assertThat(run(nodes.url(0), "python3 visit.py").lines())
        .containsExactly("rye", "language theme user", "204", "401");
  }

  @ParameterizedTest
  @ValueSource(strings = {"python3 cart.py", "node cart.mjs"})
  void cartMergesSiblingsAfterFailingOverFromAnUnreachableNode(String program) throws Exception {
    String customer = Paths.fresh("customer");
    String cart = "/v1/buckets/carts/keys/" + customer;
    send("PUT", cart, "äpfel\npears", "Aitta-Context", "none");
    String context =
        send("PUT", cart, "figs", "Aitta-Context", "none")
            .headers()
            .firstValue("Aitta-Context")
            .orElseThrow();
    send("PUT", cart, "pears\nplums", "Aitta-Context", "none");
    send("DELETE", cart, "", "Aitta-Context", context);
    assertThat(send("GET", cart, "").body()).contains("\"deleted\":true");

    run(
        "http://127.0.0.1:" + FreeTestPorts.free() + "," + nodes.url(0),
        program + " " + customer + " rye");

    assertThat(send("GET", cart, "").body()).isEqualTo("pears\nplums\nrye\näpfel");
  }

  @Test
  void bookingTakesOneSeatDespiteRivalsAndALostResponse() throws Exception {
    String event = Paths.fresh("event");
    String path = "/v1/buckets/events/keys/" + event;
    try (FaultyProxy proxy =
        new FaultyProxy(
            http,
            nodes.url(0),
            new Forward(),
            new Forward(() -> send("PUT", path, "[\"ben\"]")),
            new Forward(),
            new Forward(() -> send("PUT", path, "[\"ben\",\"cleo\"]")),
            new Forward(),
            new LoseResponse(),
            new Forward())) {
      assertThat(run(proxy.url(), "python3 book.py " + event + " anna"))
          .isEqualTo("anna has seat 3");
      assertThat(proxy.hasRunAllSteps()).isTrue();
    }
    assertThat(send("GET", path, "").body())
        .isEqualToIgnoringWhitespace("[\"ben\",\"cleo\",\"anna\"]");
  }

  @Test
  void feedReaderResumesAfterARestartAndABrokenConnection() throws Exception {
    String bucket = Paths.fresh("feed");
    String keys = "/v1/buckets/" + bucket + "/keys/";
    send("PUT", keys + "old", "1");
    // A feed from the beginning ends with a cursor that covers the key "old".
    List<String> caughtUp =
        send("GET", "/v1/buckets/" + bucket + "/changes?since=0", "").body().lines().toList();
    String cursor = saveCursor(bucket, caughtUp.get(caughtUp.size() - 1));
    send("PUT", keys + "while%20stopped", "2");

    AbortFeed[] always = Collections.nCopies(10_000, new AbortFeed()).toArray(AbortFeed[]::new);
    try (FaultyProxy proxy = new FaultyProxy(http, nodes.url(0), always)) {
      PastedBlock watch = start(proxy.url(), "python3 watch.py " + bucket);
      try {
        awaitOutput(watch, "changed while stopped");
        send("DELETE", keys + "while%20stopped", "");
        awaitOutput(watch, "deleted while stopped");
        await().until(() -> !Files.readString(cursorFile(bucket)).equals(cursor));
        assertThat(watch.output()).doesNotContain("old", "reset");
      } finally {
        watch.end();
      }
    }
  }

  @Test
  void feedReaderStartsFromScratchWhenItsCursorHasExpired() throws Exception {
    String bucket = Paths.fresh("feed");
    saveCursor(
        bucket,
        send("GET", "/v1/buckets/" + bucket + "/changes", "")
            .body()
            .lines()
            .findFirst()
            .orElseThrow());
    makeStrong(bucket); // This change expires all cursors of the bucket.
    send("PUT", "/v1/buckets/" + bucket + "/keys/rye", "1");

    PastedBlock watch = start(nodes.url(0), "python3 watch.py " + bucket);
    try {
      awaitOutput(watch, "reset\nchanged rye");
    } finally {
      watch.end();
    }
  }

  @Test
  void webPageOnAnAllowedOriginFollowsAFeedAndMergesSiblings() {
    send("PUT", "/v1/buckets/orders/keys/first", "1");
    send("PUT", "/v1/buckets/carts/keys/web", "rye", "Aitta-Context", "none");
    send("PUT", "/v1/buckets/carts/keys/web", "oats", "Aitta-Context", "none");
    try (ConsoleBrowser browser = ConsoleBrowser.start().ignoringCertificates()) {
      Page page = browser.open(origin("localhost"), Viewport.DESKTOP_LIGHT);
      page.navigate(origin("localhost") + "/watch.html");
      Locator status = page.locator("pre");
      follow(page, reader + "x");
      assertThat(status).containsText("RefusedError");
      follow(page, reader);
      assertThat(status).hasText("first");
      send("PUT", "/v1/buckets/orders/keys/second", "2");
      send("DELETE", "/v1/buckets/orders/keys/first", "");
      assertThat(status).hasText("second");

      String merge =
          """
          async ([url, token]) => {
            const client = new (await import('./node_modules/aitta/lib/index.js')).Client(url, { token });
            await client.update('carts', 'web', ({ values }) => values.map((value) => value.text()).sort().join(), { ttl: '1h' });
            await client.update('carts', 'web', (read) => read.single().text());
            const { value, expires } = await client.get('carts', 'web');
            return [value.text(), expires instanceof Date, await client.increment('events', 'visits', 2n ** 62n)].join(' ');
          }\
          """;
      assertThat(page.evaluate(merge, List.of(nodes.url(0), writer)))
          .isEqualTo("oats,rye true 4611686018427387904");

      // Under another host name, the same web server is an origin that the node does not allow.
      page.navigate(origin("127.0.0.1") + "/watch.html");
      String read =
          """
          ([url, token]) => fetch(url + '/v1/buckets', { headers: { Authorization: `Bearer ${token}` } })
            .then((response) => response.statusText, (error) => error.name)\
          """;
      assertThat(page.evaluate(read, List.of(nodes.url(0), writer))).isEqualTo("TypeError");
    }
  }

  private static void follow(Page page, String token) {
    page.getByLabel("Nodes").fill(nodes.url(0));
    page.getByLabel("Token").fill(token);
    page.keyboard().press("Enter");
  }

  private static String origin(String host) {
    return "http://" + host + ":" + webServer.getAddress().getPort();
  }

  private static void serveFile(HttpExchange exchange) throws IOException {
    try (exchange) {
      String name = exchange.getRequestURI().getPath().substring(1);
      if (!name.matches("[\\w/]+\\.(html|js)")) {
        exchange.sendResponseHeaders(404, -1);
        return;
      }
      byte[] content = Files.readAllBytes(folder.resolve(name));
      exchange
          .getResponseHeaders()
          .add("Content-Type", name.endsWith(".html") ? "text/html" : "text/javascript");
      exchange.sendResponseHeaders(200, content.length);
      exchange.getResponseBody().write(content);
    }
  }

  private static String token(String id, String grant) {
    CommandLineRun aitta = new CommandLineRun();
    String file = folder.resolve("tokens").toString();
    assertThat(aitta.run("token", id, grant, "--file", file)).as(aitta.err()).isZero();
    return aitta.out().strip();
  }

  private static void makeStrong(String bucket) {
    send(
        "PUT",
        "/v1/buckets/" + bucket,
        "{\"consistency\":\"strong\"}",
        "Content-Type",
        "application/json");
  }

  /** Sends a request with the admin token, and fails if the node responds with an error. */
  private static HttpResponse<String> send(
      String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(nodes.url(0) + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .header("Authorization", "Bearer " + admin)
            .timeout(TestLimits.WAIT);
    if (headers.length > 0) {
      request.headers(headers);
    }
    HttpResponse<String> response =
        http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    assertThat(response.statusCode())
        .as("%s %s: %s", method, path, response.body())
        .isLessThan(400);
    return response;
  }

  private static Path cursorFile(String bucket) {
    return folder.resolve(bucket + ".cursor");
  }

  /** Stores the cursor of a feed's line as an earlier run of a feed reader would have. */
  private static String saveCursor(String bucket, String line) throws IOException {
    String cursor = Reply.JSON.readTree(line).required("cursor").asText();
    Files.writeString(cursorFile(bucket), cursor);
    return cursor;
  }

  private static PastedBlock start(String urls, String commands) throws IOException {
    String ca = nodes.authority.authorities().toString();
    Map<String, String> environment = new HashMap<>(ClientPackages.environment(folder));
    environment.putAll(
        Map.of(
            "AITTA_URL",
            urls,
            "AITTA_TOKEN",
            writer,
            "AITTA_TLS_CA",
            ca,
            "NODE_EXTRA_CA_CERTS",
            ca));
    return PastedBlock.start(PastedBlock.Shell.BASH, folder, environment, commands + "\n");
  }

  private static String run(String urls, String commands) throws Exception {
    PastedBlock pasted = start(urls, commands);
    assertThat(pasted.await()).as("%s", pasted).isZero();
    return pasted.output();
  }

  private static void awaitOutput(PastedBlock program, String text) {
    await()
        .failFast(() -> assertThat(program.isRunning()).as("%s", program).isTrue())
        .untilAsserted(() -> assertThat(program.output()).contains(text));
  }
}
