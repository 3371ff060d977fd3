package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.text.Json;
import aitta.core.model.BucketScope;
import aitta.core.request.ListOutcome;
import aitta.core.request.Outcome;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.syntax.LoggedPath;
import aitta.server.support.security.AuditEvent;
import aitta.server.support.security.BadCredentialsException;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Protection;
import aitta.server.support.security.Role;
import aitta.server.support.security.TokenTable;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensChanged;
import aitta.server.support.security.TokensFile;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Calls every endpoint in the OpenAPI document and the routes of the console, both with
 * insufficient and with sufficient permissions, and with a token that is revoked midway. {@link
 * OpenApiTest} proves that the document has every route.
 */
class EveryEndpointIsGuardedTest {
  private static final Random RANDOM = new Random(5);
  private static final Set<String> HEADERS_OF_A_REFUSAL =
      Set.of(
          "cache-control",
          "vary",
          "www-authenticate",
          "x-request-id",
          "date",
          "content-type",
          "content-length");

  private static final Queue<AuditEvent> audit = new ConcurrentLinkedQueue<>();
  private static final Map<String, String> lines = new ConcurrentHashMap<>(); // keyed by token id
  private static volatile TokenTable tokens;
  private static final AtomicInteger accessChecks = new AtomicInteger();
  private static final String READER = token("reader", new Grant(Role.READER, ""));
  private static final String WRITER = token("writer", new Grant(Role.WRITER, ""));
  private static final String ADMIN = token("admin", new Grant(Role.ADMIN, ""));
  private static final String ADMIN_ELSEWHERE = token("elsewhere", new Grant(Role.ADMIN, "other-"));

  @RegisterExtension
  static final TestHttpServer http =
      TestHttpServer.start(new Protection(EveryEndpointIsGuardedTest::lookUp, null, audit::add));

  private final CompletableFuture<ListOutcome> secondPage = new CompletableFuture<>();

  private static final List<Endpoint> endpoints = new ArrayList<>();

  /** One combination of HTTP method and path template. */
  private record Endpoint(String method, String template) {
    String request() {
      return request("b");
    }

    String request(String bucket) {
      return method
          + " "
          + template
              .replace("{bucket}", bucket)
              .replace("{key}", "k")
              .replace("{id}", "n1")
              .replace("{name}", "x")
              .replace("{scope}", "bucket=b")
              .replace("{file}", "main.js");
    }

    boolean isOpen() {
      return template.equals("/")
          || template.startsWith("/health/")
          || template.startsWith("/console/")
          || template.startsWith("/docs");
    }

    /** Returns the role that the endpoint requires, or null if any valid token is sufficient. */
    Role needed() {
      boolean reads = isRead();
      if (template.startsWith("/v1/buckets/{bucket}")) {
        boolean ofBucket = template.equals("/v1/buckets/{bucket}");
        return reads ? Role.READER : ofBucket ? Role.ADMIN : Role.WRITER;
      }
      boolean isOfAdmins =
          template.matches("/v1/cluster/(top|slow|settings|repair|scrub|backup|backup/.*)");
      return reads && !isOfAdmins || template.equals("/v1/batch") ? null : Role.ADMIN;
    }

    boolean isRead() {
      return method.equals("GET") || method.equals("HEAD");
    }
  }

  /** Returns the tokens, and counts the lookups that authorize a request, not just identify it. */
  private static TokenTable lookUp() {
    TokenTable current = tokens;
    if (StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("permits")))) {
      accessChecks.incrementAndGet();
    }
    return current;
  }

  private static String token(String id, Grant... grants) {
    String token = TokenText.fresh(id, RANDOM);
    grant(token, grants);
    return token;
  }

  /** Replaces the grants of a token. Without grants, the token is revoked. */
  private static void grant(String token, Grant... grants) {
    String id = token.substring(0, token.indexOf('.'));
    if (grants.length == 0) {
      lines.remove(id);
    } else {
      lines.put(id, TokensFile.line(id, TokenText.hash(token), List.of(grants)));
    }
    try {
      tokens = TokensFile.parse(String.join("\n", lines.values()));
    } catch (BadCredentialsException e) {
      throw new IllegalStateException(e);
    }
    TestHttpServer.SYSTEM.getEventStream().publish(TokensChanged.INSTANCE);
  }

  @BeforeAll
  static void readTheDocument() throws Exception {
    RawConnection.Response response = http.send("GET /v1/openapi.json", bearer(READER));
    for (Map.Entry<String, JsonNode> path :
        Json.MAPPER.readTree(response.body()).get("paths").properties()) {
      path.getValue()
          .fieldNames()
          .forEachRemaining(method ->
              endpoints.add(new Endpoint(method.toUpperCase(Locale.ROOT), path.getKey())));
    }
    assertThat(endpoints).hasSizeGreaterThan(25);
    for (String page : OpenApiTest.PAGES) {
      endpoints.addAll(List.of(new Endpoint("GET", page), new Endpoint("HEAD", page)));
    }
  }

  @BeforeEach
  void writeSecretValue() throws Exception {
    http.sendWithBody("PUT /v1/buckets/b/keys/k", "secret", bearer(WRITER));
    http.backend.requests.clear();
    http.storeCalls.clear();
    audit.clear();
  }

  private static String bearer(String token) {
    return "Authorization: Bearer " + token;
  }

  private static RawConnection.Response ask(Endpoint endpoint, String... headers) throws Exception {
    boolean takesBody = endpoint.method.equals("PUT") || endpoint.method.equals("POST");
    String body = takesBody ? "{}" : "";
    List<String> all = new ArrayList<>(List.of(headers));
    all.add("X-Request-Id: fixed");
    if (takesBody) {
      all.add("Content-Type: application/json");
    }
    return http.sendWithBody(endpoint.request(), body, all.toArray(String[]::new));
  }

  private static void changesAndRevealsNothing(Endpoint endpoint, RawConnection.Response response) {
    assertThat(http.storeCalls).as(endpoint.toString()).isEmpty();
    assertThat(new String(response.body(), StandardCharsets.UTF_8))
        .as(endpoint.toString())
        .doesNotContain("secret");
    Set<String> names =
        response.headers().stream()
            .map(header -> header.getKey().toLowerCase(Locale.ROOT))
            .collect(Collectors.toCollection(TreeSet::new));
    assertThat(HEADERS_OF_A_REFUSAL).as(endpoint.toString()).containsAll(names);
  }

  @Test
  void allProtectedEndpointsReturnTheSame401WithoutAValidToken() throws Exception {
    List<String[]> credentials =
        List.of(
            new String[0],
            new String[] {bearer("")},
            new String[] {bearer("reader")},
            new String[] {bearer(READER + "x")},
            new String[] {"Authorization: Basic " + ADMIN},
            new String[] {"Authorization: " + ADMIN},
            new String[] {bearer(ADMIN), bearer(READER)});
    for (String[] sent : credentials) {
      Set<String> bodies = new HashSet<>();
      for (Endpoint endpoint : endpoints) {
        RawConnection.Response response = ask(endpoint, sent);
        if (endpoint.isOpen()) {
          assertThat(response.status()).as(endpoint.toString()).isNotIn(401, 403);
          http.storeCalls.clear();
          continue;
        }
        assertThat(response.status()).as(endpoint.toString()).isEqualTo(401);
        assertThat(response.header("www-authenticate")).startsWith("Bearer realm=\"aitta\"");
        changesAndRevealsNothing(endpoint, response);
        if (!endpoint.method.equals("HEAD")) {
          bodies.add(new String(response.body(), StandardCharsets.UTF_8));
        }
      }
      assertThat(bodies).hasSize(1);
      assertThat(bodies.iterator().next()).contains("/problems/unauthenticated");
    }
    long refused = endpoints.stream().filter(endpoint -> !endpoint.isOpen()).count();
    assertThat(audit).hasSize((int) refused * credentials.size());
    assertThat(audit)
        .allSatisfy(event -> {
          assertThat(event.status()).isEqualTo(401);
          assertThat(event.principal()).isNull();
          assertThat(event.remote()).startsWith("127.0.0.1:");
          assertThat(event.requestId()).isEqualTo("fixed");
          assertThat(event.line()).doesNotContain(ADMIN.substring(ADMIN.indexOf('.')));
        });
  }

  @Test
  void insufficientRoleIsRefusedAndAudited() throws Exception {
    for (Endpoint endpoint : endpoints) {
      Role needed = endpoint.isOpen() ? null : endpoint.needed();
      List<String> tooSmall = new ArrayList<>();
      if (needed != null) {
        tooSmall.add(ADMIN_ELSEWHERE);
      }
      if (needed == Role.WRITER || needed == Role.ADMIN) {
        tooSmall.add(READER);
      }
      if (needed == Role.ADMIN) {
        tooSmall.add(WRITER);
      }
      for (String token : tooSmall) {
        audit.clear();
        RawConnection.Response response = ask(endpoint, bearer(token));
        String id = token.substring(0, token.indexOf('.'));
        assertThat(response.status()).as(endpoint + " " + id).isEqualTo(403);
        changesAndRevealsNothing(endpoint, response);
        assertThat(audit).hasSize(1);
        assertThat(audit.element().principal()).isEqualTo(id);
        assertThat(audit.element().method()).isEqualTo(endpoint.method);
        String path = endpoint.request().substring(endpoint.method.length() + 1);
        assertThat(audit.element().path()).isEqualTo(LoggedPath.of(path, true));
        assertThat(audit.element().status()).isEqualTo(403);
      }
    }
  }

  @Test
  void tokenWithTheRequiredRoleIsAccepted() throws Exception {
    for (Endpoint endpoint : endpoints) {
      Role needed = endpoint.needed();
      String token =
          needed == null
              ? ADMIN_ELSEWHERE
              : Map.of(Role.READER, READER, Role.WRITER, WRITER, Role.ADMIN, ADMIN).get(needed);
      audit.clear();
      assertThat(ask(endpoint, bearer(token)).status())
          .as(endpoint.toString())
          .isNotIn(401, 403, 405);
      assertThat(audit)
          .as(endpoint.toString())
          .hasSize(needed == Role.ADMIN && !endpoint.isRead() ? 1 : 0);
    }
  }

  @ParameterizedTest
  @CsvSource({"shop, shopping", "shop, shop-1", "shopping, shop", "redis-1, redis-10"})
  void noEndpointReadsOrAffectsABucketWithASimilarName(String own, String other) throws Exception {
    String token = token("team", new Grant(Role.ADMIN, BucketScope.bucket(own)));
    String object = "PUT /v1/buckets/" + other + "/keys/";
    for (String key : List.of("k", "secret", "secret")) { // The second key gets siblings.
      http.sendWithBody(object + key, "secret", bearer(ADMIN), "Aitta-Context: none");
    }
    http.backend.properties.put(other, BucketProperties.of(Map.of("ttl", "1h")));
    Map<String, BucketProperties> properties = Map.copyOf(http.backend.properties);
    http.backend.requests.clear();
    String batch = "{\"operations\":[{\"op\":\"delete\",\"bucket\":\"%s\",\"key\":\"k\"}]}";
    String named = "?bucket=" + other;

    for (Endpoint endpoint : endpoints.stream().filter(one -> !one.isOpen()).toList()) {
      for (String query :
          List.of("", named, named + "&key=k", "?include=size", "?atomic=true", "?all=true")) {
        String request = endpoint.request(other) + query;
        RawConnection.Response response =
            http.sendWithBody(
                request,
                endpoint.isRead() ? "" : batch.formatted(other),
                bearer(token),
                "Content-Type: application/json");
        if (endpoint.needed() != null) {
          assertThat(response.status()).as(request).isEqualTo(403);
        } else if (query.contains("key=") && !endpoint.template.equals("/metrics")) {
          assertThat(response.status()).as(request).isIn(400, 403);
        } else if (endpoint.isRead() && !endpoint.template.equals("/v1/openapi.json")) {
          assertThat(response.text()).as(request).doesNotContain("secret", '"' + other + '"');
        }
        assertThat(http.backend.requests).as(request).isEmpty();
        assertThat(http.backend.deletions).as(request).isEmpty();
        assertThat(http.backend.properties).as(request).isEqualTo(properties);
      }
    }
  }

  /**
   * Every endpoint waits for the end of a body, if only to discard it, so each can be held up. A
   * HEAD cannot have a body, but shares its route with a GET.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyEndpointEndsIfItsTokenIsRevokedOrLosesTheGrantMidway(boolean isRevoked)
      throws Exception {
    ConditionFactory briskly = await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1));
    for (Endpoint endpoint : endpoints) {
      if (endpoint.isOpen()
          || endpoint.method.equals("HEAD")
          || !isRevoked && endpoint.needed() == null) {
        continue;
      }
      String token = token("leaving", Grant.parse("admin"));
      String request =
          TestHttpServer.request(
              endpoint.request(), "{}", bearer(token), "Content-Type: application/json");
      try (RawConnection connection = http.connect()) {
        accessChecks.set(0);
        connection.send(request.substring(0, request.length() - 1));
        briskly.until(() -> accessChecks.get() > 0); // An earlier change would cause a refusal.
        grant(token, isRevoked ? new Grant[0] : new Grant[] {Grant.parse("admin:bucket=b2")});
        assertThat(connection.isAtEnd()).as(endpoint.toString()).isTrue();
      }
    }
  }

  @AfterEach
  void freeTheSlotOfTheSecondPage() {
    secondPage.complete(new ListOutcome.Page(List.of(), null));
  }

  /** Starts a streamed listing whose second page arrives only after the test. */
  private RawConnection stream(String path, String token, String pipelined) throws Exception {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    http.backend.listScript =
        request ->
            isFirst.getAndSet(false)
                ? CompletableFuture.completedFuture(
                    new ListOutcome.Page(List.of(), request.from() + "k"))
                : secondPage;
    RawConnection connection = http.connect();
    connection.send(
        TestHttpServer.request("GET " + path, "", bearer(token), "Accept: application/x-ndjson")
            + pipelined);
    assertThat(connection.read().status()).isEqualTo(200);
    return connection;
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/buckets/b/keys", "/v1/conflicts"})
  void streamEndsWithItsGrantEvenIfARequestOfAnotherTokenFollows(String path) throws Exception {
    String token = token("leaving", Grant.parse("reader:bucket=b"));
    String next = TestHttpServer.request("GET /v1/cluster", "", bearer(ADMIN));
    try (RawConnection connection = stream(path, token, next)) {
      grant(token, Grant.parse("reader:bucket=b2"));
      assertThat(connection.isAtEnd()).isTrue();
    }
  }

  @Test
  void slowDownloadEndsWithItsToken() throws Exception {
    int size = 16 << 20;
    http.backend.script =
        read -> CompletableFuture.completedFuture(FakeStore.valueOf(new byte[size]));
    String token = token("leaving", Grant.parse("reader"));
    try (RawConnection connection = http.connect()) {
      connection.send(TestHttpServer.request("GET /v1/buckets/b/keys/k", "", bearer(token)));
      assertThat(connection.readHead().status()).isEqualTo(200);
      grant(token);
      await().until(() -> http.server.bodyBytes() == 0);
      assertThat(connection.readToEnd().length()).isLessThan(size);
    }
  }

  @Test
  void batchStartsNoOperationAfterARevocation() throws Exception {
    CompletableFuture<Outcome> first = new CompletableFuture<>();
    http.backend.script = request -> first;
    String token = token("leaving", Grant.parse("reader"));
    String get = "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"k\"}";
    try (RawConnection connection = http.connect()) {
      connection.send(
          TestHttpServer.request(
              "POST /v1/batch",
              "{\"operations\":[" + get + "," + get + "]}",
              bearer(token),
              "Content-Type: application/json"));
      await().until(() -> !http.backend.requests.isEmpty());
      grant(token);
      assertThat(connection.isAtEnd()).isTrue();
      first.complete(FakeStore.valueOf(new byte[1]));
      await().until(() -> http.admission.usedSlots() == 0);
      assertThat(http.backend.requests).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"GET, 1", "GET, 300000", "HEAD, 300000"})
  void connectionOfAProxyOutlivesTheTokenOfAnEarlierRequest(String method, int bytes)
      throws Exception {
    Outcome value = FakeStore.valueOf(new byte[bytes]);
    http.backend.script = read -> CompletableFuture.completedFuture(value);
    String leaving = token("leaving", Grant.parse("reader"));
    String staying =
        token("staying", Grant.parse("reader:bucket=b"), Grant.parse("reader:bucket=c"));
    String path = " /v1/buckets/b/keys/k";
    try (RawConnection proxy = http.connect();
        RawConnection revoked = stream("/v1/buckets/b/keys", leaving, "")) {
      proxy.send(TestHttpServer.request(method + path, "", bearer(leaving)));
      assertThat((method.equals("GET") ? proxy.read() : proxy.readHead()).status()).isEqualTo(200);
      CompletableFuture<Outcome> second = new CompletableFuture<>();
      http.backend.script = read -> second;
      proxy.send(TestHttpServer.request("GET" + path, "", bearer(staying)));
      await().until(() -> http.backend.requests.size() == 2);

      grant(staying, Grant.parse("writer:bucket=b"), Grant.parse("reader:bucket=d"));
      grant(leaving);
      assertThat(revoked.isAtEnd()).isTrue(); // The port has checked its connections.
      second.complete(value);
      assertThat(proxy.read().body()).hasSize(bytes);
    }
  }

  @Test
  void unauthenticatedRequestGets401InsteadOf404Or405() throws Exception {
    for (String head :
        List.of(
            "GET /v1/nothing",
            "GET /v1",
            "GET /console/x/y",
            "GET /v1/buckets/b/keys/k/l",
            "PUT /v1/batch",
            "DELETE /health/live",
            "OPTIONS /v1/buckets",
            "OPTIONS *",
            "PUT /v1/buckets/%00/keys/k",
            "GET /v1/buckets/b/keys/k?nobody-knows=1",
            "GET //v1/buckets/b/keys/k",
            "GET /v1/buckets/b/keys/k/",
            "GET http://edge/v1/buckets/b/keys/k",
            "GET /%761/buckets/b/keys/k",
            "GET /health/../v1/buckets/b/keys/k",
            "GET /health/live/",
            "GET /health/%6cive")) {
      RawConnection.Response response = http.send(head);
      assertThat(response.status()).as(head).isEqualTo(401);
      assertThat(http.storeCalls).as(head).isEmpty();
    }
    assertThat(http.send("GET /v1/nothing", bearer(READER)).status()).isEqualTo(404);
    assertThat(http.send("PUT /v1/batch", bearer(READER)).status()).isEqualTo(405);
    assertThat(http.send("OPTIONS /v1/buckets", bearer(READER)).status()).isEqualTo(204);
  }

  @Test
  void encodingTricksInBucketNamesDoNotBypassAuthorization() throws Exception {
    String token = ADMIN_ELSEWHERE;
    for (String bucket :
        List.of("%62", "b%00other-", "other", "OTHER-", "other-/../b", "other-%2F..%2Fb")) {
      int status = http.send("GET /v1/buckets/" + bucket + "/keys/k", bearer(token)).status();
      assertThat(status).as(bucket).isIn(400, 403, 404);
      assertThat(http.storeCalls).as(bucket).isEmpty();
    }
    assertThat(http.send("GET /v1/buckets/%6Fther-x/keys/k", bearer(token)).status())
        .isEqualTo(404);
    assertThat(http.storeCalls).contains("submit");
  }

  @Test
  void authenticationPrecedesTheReadinessCheck() throws Exception {
    http.backend.notReady = "waiting for n2";
    assertThat(http.send("GET /v1/buckets/b/keys/k").status()).isEqualTo(401);
    assertThat(http.send("GET /v1/buckets/b/keys/k", bearer(READER)).status()).isEqualTo(503);
    assertThat(http.send("GET /health/ready").status()).isEqualTo(503);
  }

  @Test
  void unauthenticatedRequestGets401InsteadOf100Continue() throws Exception {
    try (RawConnection connection = http.connect()) {
      connection.send(
          "PUT /v1/buckets/b/keys/k HTTP/1.1\r\nHost: edge\r\nContent-Length: 90000\r\n"
              + "Expect: 100-continue\r\n\r\n");
      assertThat(connection.read().status()).isEqualTo(401);
    }
    assertThat(http.storeCalls).isEmpty();
  }

  @Test
  void bearerSchemeIgnoresCaseAndSurroundingSpaces() throws Exception {
    for (String header :
        List.of("authorization: bearer " + READER, "AUTHORIZATION: BEARER   " + READER + " ")) {
      assertThat(http.send("GET /v1/buckets/b/keys/k", header).status()).isEqualTo(200);
    }
  }
}
