package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.TopReport;
import aitta.api.text.Json;
import aitta.core.feed.FeedCursors;
import aitta.core.feed.FeedCursors.FeedCursor;
import aitta.core.feed.FeedPart;
import aitta.core.feed.FeedPosition;
import aitta.core.model.Key;
import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.version.Dot;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.store.feed.Feed;
import aitta.server.store.feed.FeedOutcome;
import aitta.server.store.feed.FeedRequest;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Protection;
import aitta.server.support.security.Role;
import aitta.server.support.security.TokenTable;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensFile;
import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.event.Logging;
import org.apache.pekko.stream.BackpressureTimeoutException;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how change feed requests are parsed and how changes are streamed to the client. */
class FeedTest {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static final String PATH = "/v1/buckets/b/changes";
  private static final FeedCursor CURSOR =
      new FeedCursor(false, FeedPart.WHOLE, Collections.nCopies(128, new FeedPosition(7, 9)));

  private static final AtomicReference<TokenTable> tokens = new AtomicReference<>();

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @RegisterExtension static final TestHttpServer stopping = TestHttpServer.start();

  @RegisterExtension
  static final TestHttpServer guarded =
      TestHttpServer.start(new Protection(tokens::get, null, e -> {}));

  /**
   * A fake feed that first returns the given batches of changes. After those, {@code next} returns
   * the future {@code end}.
   */
  private static final class ScriptedFeed implements Feed {
    private final List<Batch> news;
    private final CompletableFuture<Batch> end;
    volatile boolean isClosed;

    ScriptedFeed(CompletableFuture<Batch> end, Batch... news) {
      this.news = new ArrayList<>(List.of(news));
      this.end = end;
    }

    @Override
    public synchronized CompletionStage<Batch> next() {
      return news.isEmpty() ? end : CompletableFuture.completedFuture(news.remove(0));
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  private static Changed value(String key, int bytes) {
    Version version =
        new Version(new Dot(1, 2), 1L << 40, false, false, 0, "a/b", "", new byte[bytes]);
    return new Changed(
        Key.of("b", key), ListEntry.of("b\0" + key, List.of(version), ListRequest.Show.VALUES));
  }

  private static Changed deleted(Key key) {
    return new Changed(key, new ListEntry("b\0" + key.encodedName(), List.of(), List.of()));
  }

  /** Builds a batch of changes, followed by a cursor unless {@code cursor} is null. */
  private static Feed.Batch news(boolean isLast, FeedCursor cursor, Changed... changes) {
    List<Feed.Line> lines = new ArrayList<>();
    List.of(changes).forEach(change -> lines.add(new Feed.Change(change)));
    if (cursor != null) {
      lines.add(new Feed.Checkpoint(cursor));
    }
    return new Feed.Batch(lines, isLast);
  }

  private static ScriptedFeed serve(TestHttpServer by, Feed.Batch... news) {
    return serve(by, new CompletableFuture<>(), news);
  }

  private static ScriptedFeed serve(
      TestHttpServer by, CompletableFuture<Feed.Batch> end, Feed.Batch... news) {
    ScriptedFeed feed = new ScriptedFeed(end, news);
    by.backend.feeds = request -> new FeedOutcome.Opened(feed);
    return feed;
  }

  private static HttpResponse<String> get(String query, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + http.server.address().getPort() + PATH + query));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void reservedMemoryIsReleasedIfChangeEventsArriveWhileTheClientDisconnects() throws Exception {
    CompletableFuture<Void> requests = new CompletableFuture<>();
    CompletableFuture<Feed.Batch> last = new CompletableFuture<>();
    Feed feed =
        new Feed() {
          @Override
          public CompletionStage<Batch> next() {
            return requests.complete(null) ? last : new CompletableFuture<>();
          }

          @Override
          public void close() {
            last.complete(news(false, null, value("k", 90_000)));
          }
        };
    http.backend.feeds = request -> new FeedOutcome.Opened(feed);
    try (RawConnection client = http.connect()) {
      client.send(TestHttpServer.request("GET " + PATH + "?values=true", ""));
      assertThat(client.read().status()).isEqualTo(200);
      await().until(requests::isDone);
    }
    await().until(last::isDone);
    await().during(Duration.ofMillis(500)).until(() -> http.server.bodyBytes() == 0);
  }

  @Test
  void streamsChangesAsJsonLinesFollowedByACursor() throws Exception {
    serve(http, news(false, null, value("k/1", 3)), news(true, CURSOR, deleted(Key.of("b", "k2"))));
    HttpResponse<String> answer = get("");
    assertThat(answer.headers().firstValue("content-type")).hasValue("application/x-ndjson");
    List<String> lines = answer.body().lines().toList();
    assertThat(Json.MAPPER.readTree(lines.get(0)).properties())
        .extracting(Map.Entry::getKey)
        .containsExactly("key", "etag", "lastModified", "size");
    assertThat(lines.get(0)).startsWith("{\"key\":\"k%2F1\"");
    assertThat(lines.get(1)).isEqualTo("{\"key\":\"k2\",\"deleted\":true}");
    String cursor = Json.MAPPER.readTree(lines.get(2)).get("cursor").asText();
    assertThat(http.backend.feedCursors().decode("b", cursor)).isEqualTo(CURSOR);
  }

  @Test
  void feedCountsAsTrafficOfItsBucketWhileItIsOpen() throws Exception {
    serve(http, news(false, null, value("k", 90_000)));
    try (RawConnection client = http.connect()) {
      client.send(TestHttpServer.request("GET /v1/buckets/followed/changes?values=true", ""));
      await()
          .untilAsserted(() ->
              assertThat(
                      http.backend
                          .activity()
                          .traffic()
                          .top(TopReport.Order.BYTES, key -> 0)
                          .buckets())
                  .anyMatch(
                      entry -> "followed".equals(entry.bucket()) && entry.bytesPerSecond() > 0));
    }
  }

  @Test
  void includesValuesAndContentTypesWhenRequested() throws Exception {
    serve(http, news(true, CURSOR, value("k", 3)));
    JsonNode line = Json.MAPPER.readTree(get("?values=true").body().lines().findFirst().get());
    assertThat(line.get("value").asText()).isEqualTo("AAAA");
    assertThat(line.get("contentType").asText()).isEqualTo("a/b");
  }

  @Test
  void serverSentEventsResumeFromLastEventId() throws Exception {
    List<FeedRequest> requests = new ArrayList<>();
    ScriptedFeed feed = new ScriptedFeed(null, news(true, CURSOR, deleted(Key.of("b", "k"))));
    http.backend.feeds =
        request -> {
          requests.add(request);
          return new FeedOutcome.Opened(feed);
        };
    String cursor = http.backend.feedCursors().encode("b", CURSOR);
    HttpResponse<String> answer =
        get("?since=0&wait=1h", "Accept", "text/event-stream", "Last-Event-ID", cursor);
    assertThat(answer.headers().firstValue("content-type").get()).startsWith("text/event-stream");
    assertThat(answer.body())
        .isEqualTo("data: {\"key\":\"k\",\"deleted\":true}\n\nid: " + cursor + "\n\n");
    assertThat(requests.get(0).places()).isEqualTo(CURSOR.positions());
    assertThat(requests.get(0).quiet()).hasHours(1);
  }

  @Test
  void rejectsInvalidFeedRequests() throws Exception {
    String ofC = http.backend.feedCursors().encode("c", CURSOR);
    String ofPart =
        http.backend
            .feedCursors()
            .encode("b", new FeedCursor(false, new FeedPart(1, 2), CURSOR.positions()));
    for (String wrong :
        List.of(
            "since=1",
            "since=",
            "since=" + ofC,
            "since=" + ofPart,
            "wait=61m",
            "wait=1",
            "part=0/2",
            "part=3/2",
            "part=1/129",
            "part=x",
            "values=yes",
            "limit=3",
            "prefix=" + "a".repeat(1025))) {
      assertThat(get("?" + wrong).statusCode()).as(wrong).isEqualTo(400);
    }
    assertThat(get("?since=" + ofPart).body()).contains("part=1/2");
    assertThat(get("", "Accept", "application/json").statusCode()).isEqualTo(406);
    assertThat(http.send("POST " + PATH).status()).isEqualTo(405);
    try (RawConnection old = http.connect()) {
      old.send("GET " + PATH + " HTTP/1.0\r\nHost: edge\r\n\r\n");
      assertThat(old.read().status()).isEqualTo(426);
    }
  }

  @Test
  void changeFeedSpanningTooManyKeyRangesMustBeRequestedInParts() throws Exception {
    http.backend.ranges = 8192;
    assertThat(get("").body()).contains("'part' is missing", "32 to 8192 parts", "part=1/32");
    assertThat(get("?part=1/31").statusCode()).isEqualTo(400);
    List<FeedRequest> requests = new ArrayList<>();
    http.backend.feeds =
        request -> {
          requests.add(request);
          return FeedOutcome.Expired.INSTANCE;
        };
    get("?part=3/32");
    assertThat(requests.get(0).ranges()).hasSize(256).startsWith(512).endsWith(767);
    http.backend.properties.put(
        "b", BucketProperties.of(Map.of("consistency", "strong", "together", "true")));
    get("");
    assertThat(requests.get(1).ranges()).hasSize(1);
  }

  @Test
  void failureToOpenAFeedReturnsTheMatchingErrorStatus() throws Exception {
    http.backend.feeds = request -> FeedOutcome.Expired.INSTANCE;
    assertThat(get("?since=0").statusCode()).isEqualTo(410);
    assertThat(get("").body()).contains("/problems/cursor-expired", "since=0");
    http.backend.feeds = request -> new FeedOutcome.Incomplete("no owner of range 17");
    assertThat(get("").statusCode()).isEqualTo(503);
    http.backend.feeds = request -> new FeedOutcome.Overloaded("too many");
    assertThat(get("").statusCode()).isEqualTo(429);
  }

  @Test
  void serverSentEventsClientIsToldToReconnectAfterATemporaryFailure() throws Exception {
    http.backend.feeds = request -> new FeedOutcome.Incomplete("no owner of range 17");
    assertAsksBrowserToReconnect();
    http.backend.feeds = request -> new FeedOutcome.Overloaded("too many");
    assertAsksBrowserToReconnect();
    serve(http, CompletableFuture.failedFuture(new Feed.CutException("this node is stopping")));
    assertAsksBrowserToReconnect();
    http.backend.notReady = "this node is starting";
    assertAsksBrowserToReconnect();
  }

  private static void assertAsksBrowserToReconnect() throws Exception {
    HttpResponse<String> response = get("", "Accept", "text/event-stream");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("content-type").get()).startsWith("text/event-stream");
    assertThat(response.body()).isEqualTo("retry: 1000\n\n");
  }

  @Test
  void serverSentEventsClientReceivesAnErrorStatusForAPermanentFailure() throws Exception {
    http.backend.feeds = request -> FeedOutcome.Expired.INSTANCE;
    assertThat(get("?since=0", "Accept", "text/event-stream").statusCode()).isEqualTo(410);
    assertThat(get("?since=1", "Accept", "text/event-stream").statusCode()).isEqualTo(400);
  }

  @Test
  void cursorIssuedByAnotherClusterIsReportedAsExpired() throws Exception {
    byte[] otherSecret = new byte[32];
    new Random(1).nextBytes(otherSecret);
    String cursor = new FeedCursors(otherSecret).encode("b", CURSOR);
    assertThat(get("?since=" + cursor).statusCode()).isEqualTo(410);
  }

  @Test
  void changeFeedCursorExpiresWhenTheBucketBecomesStronglyConsistent() throws Exception {
    http.backend.properties.put("b", BucketProperties.of(Map.of("consistency", "strong")));
    String cursor = http.backend.feedCursors().encode("b", CURSOR);
    assertThat(get("?since=" + cursor).statusCode()).isEqualTo(410);
  }

  @Test
  void serverAbortsTheConnectionIfTheChangeFeedFailsMidStream() throws Exception {
    CompletableFuture<Feed.Batch> end = new CompletableFuture<>();
    ScriptedFeed feed = serve(http, end, news(false, null, value("k", 1)));
    try (RawConnection connection = http.connect()) {
      connection.send(TestHttpServer.request("GET " + PATH, ""));
      assertThat(connection.read().status()).isEqualTo(200);
      connection.line(); // This is the size of the chunk.
      assertThat(connection.line()).contains("\"k\"");
      // The failure comes only now, because in a stream it can overtake a buffered change.
      end.completeExceptionally(new Feed.CutException("for a test"));
      assertThat(connection.readToEnd()).doesNotEndWith("0\r\n\r\n");
    }
    await().until(() -> feed.isClosed);
  }

  @Test
  void stopAsksABrowserToReconnectButDoesNotLetJsonLinesSeemComplete() throws Exception {
    try (RawConnection events = stopping.connect();
        RawConnection lines = stopping.connect();
        RawConnection busy = stopping.connect()) {
      serve(stopping);
      String get = "GET " + PATH + "?wait=1h";
      events.send(
          TestHttpServer.request(get, "", "Accept: text/event-stream", "Connection: close"));
      lines.send(TestHttpServer.request(get, ""));
      assertThat(events.read().status()).isEqualTo(200);
      assertThat(lines.read().status()).isEqualTo(200);

      // A pending request keeps the connections open, so that the test does not depend on timing.
      CompletableFuture<Outcome> late = new CompletableFuture<>();
      stopping.backend.script = request -> late;
      busy.send(TestHttpServer.request("GET /v1/buckets/b/keys/k", ""));
      await().until(() -> !stopping.backend.requests.isEmpty());

      stopping.server.stop(Duration.ofHours(1));

      assertThat(events.readToEnd()).contains("retry:").endsWith("0\r\n\r\n");
      late.complete(new Outcome.QuorumNotMet(2, 1, "late"));
      assertThat(lines.readToEnd()).doesNotEndWith("0\r\n\r\n");
    }
  }

  @Test
  void onlyAnUnexpectedFailureOfAFeedIsLoggedAsAnError() throws Exception {
    TestKit errors = new TestKit(TestHttpServer.SYSTEM);
    TestHttpServer.SYSTEM.getEventStream().subscribe(errors.getRef(), Logging.Error.class);
    abortFeedWith(new Feed.CutException("no owner responds"));
    abortFeedWith(new BackpressureTimeoutException("the client reads nothing"));
    abortFeedWith(new IllegalStateException("a bug"));
    assertThat(errors.expectMsgClass(Logging.Error.class).cause()).hasMessageContaining("a bug");
    TestHttpServer.SYSTEM.stop(errors.getRef());
  }

  private static void abortFeedWith(Exception failure) throws Exception {
    ScriptedFeed feed = serve(http, CompletableFuture.failedFuture(failure), news(false, CURSOR));
    try (RawConnection connection = http.connect()) {
      connection.send(TestHttpServer.request("GET " + PATH, ""));
      assertThat(connection.readToEnd()).doesNotEndWith("0\r\n\r\n");
    }
    await().until(() -> feed.isClosed);
  }

  @Test
  void closesTheFeedWhenTheClientDisconnects() throws Exception {
    ScriptedFeed feed = serve(http, news(false, CURSOR));
    try (RawConnection connection = http.connect()) {
      connection.send(TestHttpServer.request("GET " + PATH + "?wait=1h", ""));
      assertThat(connection.read().status()).isEqualTo(200);
      assertThat(feed.isClosed).isFalse();
    }
    await().until(() -> feed.isClosed);
  }

  @Test
  void clientDisconnectIsNotLoggedAsAnError() throws Exception {
    CompletableFuture<Void> requested = new CompletableFuture<>();
    CompletableFuture<Feed.Batch> pending = new CompletableFuture<>();
    Feed feed =
        new Feed() {
          @Override
          public CompletionStage<Batch> next() {
            requested.complete(null);
            return pending;
          }

          @Override
          public void close() {
            pending.completeExceptionally(new Feed.CutException("closed on disconnect"));
          }
        };
    http.backend.feeds = request -> new FeedOutcome.Opened(feed);
    TestKit errors = new TestKit(TestHttpServer.SYSTEM);
    TestHttpServer.SYSTEM.getEventStream().subscribe(errors.getRef(), Logging.Error.class);
    try (RawConnection connection = http.connect()) {
      connection.send(TestHttpServer.request("GET " + PATH + "?wait=1h", ""));
      assertThat(connection.read().status()).isEqualTo(200);
      await().until(requested::isDone);
    }
    await().until(pending::isDone);
    errors.expectNoMessage(Duration.ofMillis(300));
    TestHttpServer.SYSTEM.stop(errors.getRef());
  }

  @Test
  void revokingAnAccessTokenAbortsTheChangeFeedsOpenedWithIt() throws Exception {
    String token = TokenText.fresh("reader", new Random(5));
    List<Grant> grants = List.of(new Grant(Role.READER, "b"));
    String line = TokensFile.line("reader", TokenText.hash(token), grants);
    tokens.set(TokensFile.parse(line));
    ScriptedFeed feed = serve(guarded, news(false, CURSOR));
    try (RawConnection connection = guarded.connect()) {
      connection.send(
          TestHttpServer.request("GET " + PATH + "?wait=1h", "", "Authorization: Bearer " + token));
      assertThat(connection.read().status()).isEqualTo(200);
      tokens.set(TokensFile.parse(line + "\n")); // a new token table that still has this token
      await().pollDelay(java.time.Duration.ZERO).until(() -> !feed.isClosed);
      String other = TokensFile.line("other", TokenText.hash(token), grants);
      tokens.set(TokensFile.parse(other));
      assertThat(connection.readToEnd()).doesNotEndWith("0\r\n\r\n");
    }
    await().until(() -> feed.isClosed);
  }
}
