package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.server.frontend.http.RawConnection.Response;
import aitta.server.support.security.AuditEvent;
import aitta.server.support.security.BadCredentialsException;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Protection;
import aitta.server.support.security.Role;
import aitta.server.support.security.TokenTable;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensFile;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests nodes on which {@code aitta.http.allowed-origins} is set, with and without tokens. */
class CorsTest {
  private static final String SHOP = "https://shop.example";
  private static final String FROM_SHOP = "Origin: " + SHOP;
  private static final String ASKS_TO_PUT = "Access-Control-Request-Method: PUT";
  private static final String KEY = "/v1/buckets/b/keys/k";
  private static final String TOKEN = TokenText.fresh("shop", new Random(1));
  private static final String BEARER = "Authorization: Bearer " + TOKEN;
  private static final Queue<AuditEvent> audit = new ConcurrentLinkedQueue<>();

  @RegisterExtension
  static final TestHttpServer secured =
      TestHttpServer.start(
          TestHttpServer.options().allowedOrigins(SHOP, "capacitor://localhost").build(),
          new Protection(CorsTest::tokens, null, audit::add));

  @RegisterExtension
  static final TestHttpServer open =
      TestHttpServer.start(TestHttpServer.options().allowedOrigins(SHOP).build());

  private static TokenTable tokens() {
    List<Grant> grants = List.of(new Grant(Role.WRITER, "b"));
    try {
      return TokensFile.parse(TokensFile.line("shop", TokenText.hash(TOKEN), grants));
    } catch (BadCredentialsException e) {
      throw new IllegalStateException(e);
    }
  }

  @BeforeEach
  void clearAuditLog() {
    audit.clear();
  }

  private static List<String> values(Response response, String header) {
    return response.headers().stream()
        .filter(one -> one.getKey().equals(header))
        .map(Map.Entry::getValue)
        .flatMap(value -> List.of(value.split(", ")).stream())
        .toList();
  }

  private static void expectReadableByShop(int status, Response response) {
    assertThat(response.status()).isEqualTo(status);
    assertThat(values(response, "access-control-allow-origin")).containsExactly(SHOP);
    assertThat(values(response, "access-control-expose-headers")).contains("Aitta-Context");
    assertThat(values(response, "access-control-allow-credentials")).isEmpty();
    assertThat(values(response, "vary")).contains("Origin");
  }

  private static void expectUnreadable(int status, Response response) {
    assertThat(response.status()).isEqualTo(status);
    assertThat(response.headers()).noneMatch(one -> one.getKey().startsWith("access-control-"));
    assertThat(values(response, "vary")).containsExactlyInAnyOrder("Accept", "Origin");
  }

  @Test
  void preflightNeedsNoTokenAndIsNotAudited() throws Exception {
    Response response = secured.send("OPTIONS " + KEY, FROM_SHOP, ASKS_TO_PUT);
    expectReadableByShop(204, response);
    assertThat(values(response, "access-control-allow-methods")).contains("PUT", "DELETE");
    assertThat(secured.storeCalls).isEmpty();
    assertThat(audit).isEmpty();
  }

  @Test
  void allowedOriginDoesNotReplaceTheToken() throws Exception {
    expectReadableByShop(401, secured.send("OPTIONS " + KEY, FROM_SHOP));
    expectReadableByShop(401, secured.send("DELETE " + KEY, FROM_SHOP, ASKS_TO_PUT));
    expectReadableByShop(403, secured.send("GET /v1/buckets/other/keys/k", FROM_SHOP, BEARER));
    assertThat(secured.storeCalls).isEmpty();
    assertThat(audit).extracting(AuditEvent::status).containsExactly(401, 401, 403);
  }

  @Test
  void pageCanReadValuesSiblingsAndErrors() throws Exception {
    expectReadableByShop(404, secured.send("GET " + KEY, FROM_SHOP, BEARER));
    expectReadableByShop(204, secured.sendWithBody("PUT " + KEY, "rye", FROM_SHOP, BEARER));
    expectReadableByShop(200, secured.send("GET " + KEY, FROM_SHOP, BEARER));
    expectReadableByShop(304, secured.send("GET " + KEY, FROM_SHOP, BEARER, "If-None-Match: *"));
    secured.sendWithBody("PUT " + KEY, "oats", BEARER, "Aitta-Context: none");
    expectReadableByShop(300, secured.send("GET " + KEY, FROM_SHOP, BEARER));
    expectReadableByShop(405, secured.send("PUT /v1/batch", FROM_SHOP, BEARER));
    secured.backend.notReady = "waiting for n2";
    expectReadableByShop(503, secured.send("GET " + KEY, FROM_SHOP, BEARER));
    String events = "Accept: text/event-stream";
    expectReadableByShop(200, secured.send("GET /v1/buckets/b/changes", FROM_SHOP, BEARER, events));
  }

  @Test
  void pageMaySendAnyHeaderAndReadEveryHeaderOfTheOpenApiDocument() throws Exception {
    JsonNode document = Json.MAPPER.readTree(open.send("GET /v1/openapi.json").body());
    List<String> received = new ArrayList<>(List.of("Retry-After", "X-Request-Id"));
    document.findValues("headers").forEach(all -> all.fieldNames().forEachRemaining(received::add));
    received.removeIf("Last-Modified"::equals); // Browsers always expose this header.

    Response response = open.send("OPTIONS " + KEY, FROM_SHOP, ASKS_TO_PUT);
    assertThat(values(response, "access-control-allow-headers"))
        .containsExactly("Authorization", "*");
    assertThat(values(response, "access-control-expose-headers")).containsAll(received);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://shop.example",
        "https://shop.example:8443",
        "https://shop.example.evil.example",
        "https://evil.shop.example",
        "null"
      })
  void otherOriginsAreStillRefused(String origin) throws Exception {
    String from = "Origin: " + origin;
    expectUnreadable(401, secured.send("OPTIONS " + KEY, from, ASKS_TO_PUT));
    assertThat(audit).hasSize(1);
    expectUnreadable(403, open.send("OPTIONS " + KEY, from, ASKS_TO_PUT));
    expectUnreadable(403, open.sendWithBody("POST " + KEY, "rye", from));
    assertThat(open.storeCalls).isEmpty();
  }

  @Test
  void responseToARequestWithoutAnOriginStillVariesByOrigin() throws Exception {
    expectUnreadable(404, open.send("GET " + KEY));
  }

  @Test
  void nodeWithoutTokensAcceptsAnAllowedOriginButStillChecksTheHost() throws Exception {
    expectReadableByShop(204, open.sendWithBody("PUT " + KEY, "rye", FROM_SHOP));
    try (RawConnection connection = open.connect()) {
      connection.send(
          "GET " + KEY + " HTTP/1.1\r\nHost: shop.example\r\n" + FROM_SHOP + "\r\n\r\n");
      assertThat(connection.read().status()).isEqualTo(403);
    }
  }

  @Test
  void overloadedNodeAnswersThePreflightSoThatThePageSeesThe429() throws Exception {
    open.unseen = Duration.ofHours(1);
    expectReadableByShop(204, open.send("OPTIONS " + KEY, FROM_SHOP, ASKS_TO_PUT));
    expectReadableByShop(429, open.send("PUT " + KEY, FROM_SHOP));
    expectUnreadable(429, open.send("OPTIONS " + KEY, "Origin: https://evil.example", ASKS_TO_PUT));
  }

  @Test
  void originOfAWebViewCanBeAllowed() throws Exception {
    Response response =
        secured.send("OPTIONS " + KEY, "Origin: capacitor://localhost", ASKS_TO_PUT);
    assertThat(values(response, "access-control-allow-origin"))
        .containsExactly("capacitor://localhost");
  }
}
