package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.client.FeedEvent.Change;
import aitta.client.FeedEvent.Mark;
import aitta.client.error.AnswerTooLargeException;
import aitta.client.error.BadAnswerException;
import aitta.client.error.CursorExpiredException;
import aitta.client.error.NoAnswerException;
import aitta.client.error.RefusedException;
import aitta.core.model.Key;
import aitta.testing.Background;
import aitta.testing.TestClients;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the client's change feed against scripted servers that send events, disconnect or reject
 * the request.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SEPARATE_THREAD)
class WatchTest {
  private static final int MAX = 1 << 16;

  private final CountDownLatch over = new CountDownLatch(1);

  private static void begin(OutputStream out, String... lines) throws IOException {
    RawNode.send(
        out,
        "HTTP/1.1 200 OK\r\nContent-Type: application/x-ndjson\r\n"
            + "Transfer-Encoding: chunked\r\n\r\n");
    for (String line : lines) {
      RawNode.send(out, RawNode.chunk(line + "\n"));
    }
  }

  private static void end(OutputStream out) throws IOException {
    RawNode.send(out, "0\r\n\r\n");
  }

  private static void refuse(OutputStream out, int status, String name) throws IOException {
    String body = "{\"type\":\"/problems/" + name + "\",\"status\":" + status + "}";
    RawNode.send(
        out,
        "HTTP/1.1 %d No\r\nContent-Type: application/problem+json\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(status, body.length(), body));
  }

  /** Keeps the connection open until the test is over. */
  private void hold() {
    try {
      over.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static String change(String key) {
    return "{\"key\":\"" + key + "\",\"etag\":\"1-1\",\"size\":1}";
  }

  private static String cursor(String text) {
    return "{\"cursor\":\"" + text + "\"}";
  }

  /**
   * Reads the next {@code count} events. Returns the key for a change event, and the cursor text
   * for a cursor event.
   */
  private static List<String> next(Changes changes, int count) {
    List<String> received = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      FeedEvent event = changes.next();
      received.add(
          event instanceof Change change ? change.key().encodedName() : ((Mark) event).cursor());
    }
    return received;
  }

  private static List<String> since(RawNode node) {
    return node.requestLines().stream()
        .map(line -> line.replaceFirst(".*[?&]since=([^& ]*).*", "$1"))
        .toList();
  }

  @Test
  void changeFeedDeliversEventsForValuesSiblingsDeletionsAndCursors() {
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out, cursor("c1"), "", "{\"key\":\"a%2Fb\",\"size\":1,\"value\":\"eA==\"}");
              hold();
            });
        AittaClient client = node.client(MAX)) {
      WatchOptions options =
          WatchOptions.DEFAULT
              .prefix("a/".getBytes(StandardCharsets.UTF_8))
              .sinceBeginning()
              .withValues()
              .part(1, 4);
      try (Changes changes = client.changes("b", options)) {
        assertThat(changes.next()).isEqualTo(new Mark("c1"));
        Change change = (Change) changes.next();
        assertThat(change.key()).isEqualTo(Key.of("b", "a/b"));
        assertThat(change.isDeleted()).isFalse();
        assertThat(change.values()).extracting(Value::asText).containsExactly("x");
      }
      over.countDown();
      assertThat(node.requestLines().get(0))
          .startsWith(
              "GET /v1/buckets/b/changes?prefix=a%2F&since=0&values=true&part=1%2F4&wait=1h ");
    }
    Change deleted =
        (Change)
            FeedEvent.of(
                "b", "{\"key\":\"%C3%A4\",\"deleted\":true}".getBytes(StandardCharsets.UTF_8));
    assertThat(deleted.key()).isEqualTo(Key.of("b", "ä"));
    assertThat(deleted.isDeleted()).isTrue();
    assertThat(deleted.values()).isEmpty();
    Change siblings =
        (Change)
            FeedEvent.of(
                "b",
                "{\"key\":\"k\",\"siblings\":[{\"value\":\"eA==\"},{\"deleted\":true},{\"value\":\"\"}]}"
                    .getBytes(StandardCharsets.UTF_8));
    assertThat(siblings.values()).extracting(Value::asText).containsExactly("x", "");
  }

  @Test
  void resumesFromTheLastCursorAfterTheConnectionBreaksOrCloses() {
    try (RawNode node =
            new RawNode((number, out) -> {
              if (number == 0) {
                begin(out, cursor("c1"), change("a"), cursor("c2"), change("b"));
                RawNode.breakOff(out);
              } else if (number == 1) {
                begin(out, change("b"), cursor("c3"));
                end(out);
              } else if (number == 2) {
                refuse(out, 503, "quorum-not-met");
              } else {
                begin(out, change("c"));
                hold();
              }
            });
        AittaClient client = node.client(MAX);
        Changes changes = client.changes("b")) {
      assertThat(next(changes, 7)).containsExactly("c1", "a", "c2", "b", "b", "c3", "c");
      assertThat(since(node)).containsExactly("now", "c2", "c3", "c3");
      over.countDown();
    }
  }

  @Test
  void changeFeedFailsOverToAnotherNodeWhenItsNodeStops() {
    CountDownLatch isRead = new CountDownLatch(1);
    RawNode first =
        new RawNode((number, out) -> {
          begin(out, cursor("c1"), change("a"));
          RawNode.breakOff(out);
          try {
            isRead.await();
          } catch (InterruptedException e) {
            return; // The node is shutting down.
          }
        });
    try (first;
        RawNode second =
            new RawNode((number, out) -> {
              begin(out, cursor("c2"), change("b"));
              RawNode.breakOff(out);
              hold();
            })) {
      AittaClient both =
          TestClients.builder().node(first.url()).node(second.url()).followRing(false).build();
      try (both;
          Changes changes = both.changes("b")) {
        List<String> received = new ArrayList<>(next(changes, 2));
        (first.requestLines().isEmpty() ? second : first).close();
        isRead.countDown();
        over.countDown();
        received.addAll(next(changes, 2));
        assertThat(received).containsExactlyInAnyOrder("c1", "a", "c2", "b");
      }
    }
  }

  @Test
  void changeFeedLeavesANodeThatStopsServingAlthoughItsConnectionWorks() {
    try (RawNode first =
            new RawNode((number, out) -> {
              begin(out, cursor("c1"));
              hold();
            });
        RawNode second =
            new RawNode((number, out) -> {
              begin(out, change("a"));
              hold();
            });
        AittaClient client =
            TestClients.builder()
                .node(first.url())
                .node(second.url())
                .followRing(false)
                .clock(() -> 0)
                .build()) {
      second.healthStatus = 503;
      Changes changes = client.changes("b");
      assertThat(next(changes, 1)).containsExactly("c1");

      second.healthStatus = 200;
      first.healthStatus = 503;

      assertThat(next(changes, 1)).containsExactly("a");
      assertThat(since(second)).containsExactly("c1");
    }
  }

  @Test
  void closedFeedsFreeTheirConnections() {
    AtomicInteger closed = new AtomicInteger();
    try (RawNode node =
            new RawNode((number, out) -> {
              try {
                begin(out, cursor("c1"));
                while (true) {
                  RawNode.send(out, RawNode.chunk("\n".repeat(10_000)));
                }
              } finally {
                closed.incrementAndGet();
              }
            });
        AittaClient client = node.client(MAX)) {
      for (int i = 0; i < 20; i++) {
        try (Changes changes = client.changes("b")) {
          next(changes, i % 2);
        }
      }
      await().until(() -> closed.get() == node.requestLines().size());
    }
  }

  @Test
  void changeFeedReconnectsAfterTheIdleTimeout() {
    AtomicLong nanos = new AtomicLong();
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out, cursor("c" + number));
              hold();
            });
        AittaClient client =
            TestClients.builder().node(node.url()).followRing(false).clock(nanos::get).build();
        Changes changes =
            new Changes(reader ->
                client.watch("b", WatchOptions.DEFAULT, Duration.ofMillis(200), reader))) {
      for (String cursor : List.of("c0", "c1", "c2")) {
        assertThat(next(changes, 1)).containsExactly(cursor);
        nanos.addAndGet(Duration.ofMillis(201).toNanos());
      }
      over.countDown();
    }
  }

  @Test
  void changeFeedEndsAfterTheExistingChangesIfLongPollingIsDisabled() {
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out, number == 0 ? cursor("c1") : change("a"));
              if (number == 1) {
                // Only the second response ends normally. The first response is cut off, which
                // must cause a reconnect instead of completing the feed.
                end(out);
              } else {
                RawNode.breakOff(out);
              }
            });
        AittaClient client = node.client(MAX);
        Changes changes = client.changes("b", WatchOptions.DEFAULT.sinceBeginning().waits(false))) {
      assertThat(next(changes, 2)).containsExactly("c1", "a");
      assertThat(changes.hasNext()).isFalse();
      assertThat(changes.hasNext()).isFalse();
      assertThat(node.requestLines()).hasSize(2).noneMatch(line -> line.contains("wait="));
    }
  }

  @ParameterizedTest
  @CsvSource({"400,invalid-request", "401,unauthenticated", "403,forbidden", "410,cursor-expired"})
  void changeFeedFailsIfTheServerRejectsTheFirstConnectionOrAReconnect(int status, String name) {
    AtomicInteger served = new AtomicInteger();
    try (RawNode node =
            new RawNode((number, out) -> {
              if (served.getAndDecrement() > 0) {
                begin(out, cursor("c1"));
                RawNode.breakOff(out);
              } else {
                refuse(out, status, name);
              }
            });
        AittaClient client = node.client(MAX)) {
      for (int before : new int[] {0, 1}) {
        served.set(before);
        try (Changes changes = client.changes("b")) {
          next(changes, before);
          assertThatThrownBy(changes::hasNext)
              .isInstanceOf(status == 410 ? CursorExpiredException.class : RefusedException.class)
              .extracting(failure -> ((RefusedException) failure).status())
              .isEqualTo(status);
          assertThatThrownBy(changes::next).isInstanceOf(RefusedException.class);
        }
      }
      assertThat(node.requestLines()).hasSize(3);
    }
  }

  @Test
  void subscriberIsNotifiedIfTheTokenSupplierThrowsAnErrorDuringAReconnect() {
    Error bug = new NoClassDefFoundError("a bug in the supplier");
    AtomicInteger tokens = new AtomicInteger();
    ClientBuilder builder =
        TestClients.builder()
            .followRing(false)
            .tokenSupplier(() -> {
              if (tokens.getAndIncrement() > 0) {
                throw bug;
              }
              return "secret";
            });
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out, cursor("c1"));
              RawNode.breakOff(out);
            });
        AittaClient client = builder.node(node.url()).build()) {
      Subscriber subscriber = new Subscriber();
      client.watch("b").subscribe(subscriber);
      subscriber.subscription.request(Long.MAX_VALUE);
      assertThat(subscriber.failure.join()).hasCauseInstanceOf(NoClassDefFoundError.class);
    }
  }

  @Test
  void changeFeedFailsToOpenIfNoNodeIsReachable() {
    AittaClient client = TestClients.builder().node("http://127.0.0.1:1").followRing(false).build();
    try (client;
        Changes changes = client.changes("b")) {
      assertThatThrownBy(changes::hasNext).isInstanceOf(NoAnswerException.class);
    }
    assertThatThrownBy(() -> client.watch("a/b")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void malformedOrOversizedLineFailsTheFeed() {
    for (String line : List.of("{}", "nonsense", "{\"key\":\"%\"}", "x".repeat(MAX + 1))) {
      try (RawNode node =
              new RawNode((number, out) -> {
                begin(out, line);
                end(out);
              });
          AittaClient client = node.client(MAX);
          Changes changes = client.changes("b")) {
        assertThatThrownBy(changes::hasNext)
            .isInstanceOf(
                line.length() > MAX ? AnswerTooLargeException.class : BadAnswerException.class);
        assertThat(node.requestLines()).hasSize(1);
      }
    }
  }

  @Test
  void slowConsumerAppliesBackpressureToTheNode() {
    AtomicInteger sent = new AtomicInteger();
    String thousand = (change("k".repeat(64)) + "\n").repeat(1000);
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out);
              for (int i = 0; i < 100_000; i++) { // Ten gigabytes in total.
                RawNode.send(out, RawNode.chunk(thousand));
                sent.incrementAndGet();
              }
            });
        AittaClient client = node.client(MAX);
        Changes changes = client.changes("b")) {
      next(changes, 5_000);
      assertThat(sent.get()).isLessThan(10_000);
    }
  }

  @Test
  void closingTheChangeFeedUnblocksAWaitingConsumer() {
    try (RawNode node =
        new RawNode((number, out) -> {
          begin(out, cursor("c1"));
          hold();
        })) {
      AittaClient client = node.client(MAX);
      Changes closed = client.changes("b");
      Changes left = client.changes("b");
      next(closed, 1);
      next(left, 1);
      CompletableFuture<Boolean> waiting = Background.supply(closed::hasNext);
      closed.close();
      assertThat(waiting.join()).isFalse();
      client.close();
      assertThatThrownBy(left::hasNext).isInstanceOf(IllegalStateException.class);
      over.countDown();
    }
  }

  /** A subscriber that records the events it receives. The test controls its demand. */
  private static final class Subscriber implements Flow.Subscriber<FeedEvent> {
    private final List<FeedEvent> received = new ArrayList<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private volatile Flow.Subscription subscription;

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
    }

    @Override
    public synchronized void onNext(FeedEvent event) {
      received.add(event);
      if (event.equals(new Mark("throw"))) {
        throw new IllegalStateException("a bug in the subscriber");
      }
    }

    synchronized int count() {
      return received.size();
    }

    @Override
    public void onError(Throwable why) {
      failure.complete(why);
    }

    @Override
    public void onComplete() {
      failure.complete(null);
    }
  }

  @Test
  void subscriberReceivesOnlyAsManyEventsAsItRequests() {
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out, cursor("c1"), cursor("c2"), cursor("c3"), cursor("throw"));
              hold();
            });
        AittaClient client = node.client(MAX)) {
      Flow.Publisher<FeedEvent> publisher = client.watch("b");
      Subscriber one = new Subscriber();
      Subscriber wrong = new Subscriber();
      publisher.subscribe(one);
      publisher.subscribe(wrong);
      one.subscription.request(2);
      await().until(() -> one.count() == 2);
      wrong.subscription.request(0);
      assertThat(wrong.failure.join()).isInstanceOf(IllegalArgumentException.class);
      assertThat(one.count()).isEqualTo(2);
      one.subscription.request(Long.MAX_VALUE);
      one.subscription.request(Long.MAX_VALUE);
      assertThat(one.failure.join()).hasMessage("a bug in the subscriber");
      assertThat(one.count()).isEqualTo(4);
      over.countDown();
    }
  }
}
