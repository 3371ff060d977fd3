package aitta.client;

import static aitta.client.ScriptedNode.neverRespond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import aitta.api.ProblemType;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.error.AittaException;
import aitta.client.error.BadAnswerException;
import aitta.client.error.NoAnswerException;
import aitta.client.error.PreconditionFailedException;
import aitta.client.error.QuorumNotMetException;
import aitta.client.error.RefusedException;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the results, retries and failures of single calls against scripted nodes. */
class AittaClientTest {
  private static final Key KEY = Key.of("b", "k");
  private static final ScriptedResponse WRITTEN =
      ScriptedResponse.of(204).with("ETag", "\"e1\"").with("Aitta-Context", "c1");
  private static final ScriptedResponse FOUND =
      ScriptedResponse.of(200)
          .with("ETag", "\"e1\"")
          .with("Aitta-Context", "c1")
          .with("Content-Type", "text/plain; charset=utf-8")
          .with("Last-Modified", "Sun, 06 Nov 1994 08:49:37 GMT")
          .with("Aitta-Expires", "Sun, 06 Nov 2044 08:49:37 GMT")
          .body("rye");
  private static final ScriptedResponse NO_QUORUM = ScriptedResponse.problem(503, "quorum-not-met");

  private final AtomicLong nanos = new AtomicLong();
  private ScriptedNode node;
  private AittaClient client;

  @AfterEach
  void stop() {
    if (node != null) {
      node.close();
    }
    if (client != null) {
      client.close();
    }
  }

  private void start(ScriptedResponse... responses) {
    node = ScriptedNode.answering(responses);
    client = plain().node(node.url()).build();
  }

  /** Starts a node, and a client whose clock moves only when the test moves it. */
  private void startWithManualClock(IntFunction<ScriptedResponse> responseToRequestNumber) {
    AtomicInteger requests = new AtomicInteger();
    node = new ScriptedNode(received -> responseToRequestNumber.apply(requests.incrementAndGet()));
    client = plain().node(node.url()).clock(nanos::get).build();
  }

  /** Moves the clock so that the first call has this much time left, and returns the response. */
  private ScriptedResponse withMillisLeft(long millis, ScriptedResponse response) {
    nanos.set(TestLimits.WAIT.minusMillis(millis).toNanos());
    return response;
  }

  private static ClientBuilder plain() {
    return TestClients.builder().followRing(false).token(null);
  }

  @Test
  void getReturnsTheValueWithItsMetadata() {
    start(FOUND);
    ReadResult.Found found = (ReadResult.Found) client.get(KEY);
    assertThat(found.value()).isEqualTo(Value.text("rye"));
    assertThat(found.context()).isEqualTo("c1");
    assertThat(found.version().etag()).isEqualTo("e1");
    assertThat(found.version().lastModified()).isEqualTo(Instant.parse("1994-11-06T08:49:37Z"));
    assertThat(found.version().expires()).isEqualTo(Instant.parse("2044-11-06T08:49:37Z"));
    assertThat(found.single()).contains(Value.text("rye"));
    assertThat(node.lines()).containsExactly("GET /v1/buckets/b/keys/k");
  }

  @Test
  void concurrentVersionsAreReturnedAsSiblings() {
    start(
        ScriptedResponse.json(
                300,
                "{\"siblings\":[{\"etag\":\"a\",\"contentType\":\"text/plain\",\"lastModified\":"
                    + "\"1994-11-06T08:49:37.123Z\",\"value\":\"cnll\"},"
                    + "{\"etag\":\"b\",\"contentEncoding\":\"gzip\",\"value\":\"\",\"new\":1},"
                    + "{\"etag\":\"d\",\"deleted\":true}]}")
            .with("Aitta-Context", "c2")
            .with("ETag", "\"set\""));
    ReadResult.Siblings found = (ReadResult.Siblings) client.get(KEY);
    assertThat(found.etag()).isEqualTo("set");
    assertThat(found.context()).isEqualTo("c2");
    assertThat(found.values())
        .containsExactly(
            Value.of("rye".getBytes(StandardCharsets.UTF_8), "text/plain"),
            new Value(new byte[0], Value.OCTET_STREAM, "gzip"));
    assertThat(found.versions())
        .extracting(StoredVersion::isDeleted)
        .containsExactly(false, false, true);
    assertThatThrownBy(found::single).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void missingKeyIsReturnedAsAResultInsteadOfAnException() {
    start(ScriptedResponse.problem(404, "not-found").with("Aitta-Context", "c0"));
    assertThat(client.get(KEY)).isEqualTo(new ReadResult.Missing("c0"));
    assertThat(client.get(KEY).single()).isEmpty();
  }

  @Test
  void writeOptionsAreSentAsParametersAndHeaders() {
    start(WRITTEN);
    Duration second = Duration.ofSeconds(1);
    client.put(
        Key.of("b", "a/b c"),
        new Value(new byte[] {1}, "image/png", "br"),
        WriteOptions.DEFAULT.after("ctx").w(2).strictly().timeout(second).ttl(second));
    client.put(KEY, Value.text(""), WriteOptions.DEFAULT.beside());
    client.put(KEY, Value.text("x"), WriteOptions.DEFAULT.ifAbsent());
    client.put(KEY, Value.text("x"), WriteOptions.DEFAULT.ifMatch("e1", "e2"));
    client.delete(KEY, WriteOptions.DEFAULT.ifMatch().w("all"));
    client.touch(KEY, Duration.ofDays(2));
    assertThat(node.lines())
        .containsExactly(
            "PUT /v1/buckets/b/keys/a%2Fb%20c?w=2&strict=true&timeout=1s&ttl=1s",
            "PUT /v1/buckets/b/keys/k",
            "PUT /v1/buckets/b/keys/k",
            "PUT /v1/buckets/b/keys/k",
            "DELETE /v1/buckets/b/keys/k?w=all",
            "POST /v1/buckets/b/keys/k/touch?ttl=2d");
    List<ScriptedNode.RecordedRequest> received = node.requests();
    assertThat(received.get(0).header("Aitta-Context")).isEqualTo("ctx");
    assertThat(received.get(0).header("Content-Type")).isEqualTo("image/png");
    assertThat(received.get(0).header("Content-Encoding")).isEqualTo("br");
    assertThat(received.get(0).body()).containsExactly(1);
    assertThat(received.get(1).header("Aitta-Context")).isEqualTo("none");
    assertThat(received.get(1).header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
    assertThat(received.get(2).header("If-None-Match")).isEqualTo("*");
    assertThat(received.get(3).header("If-Match")).isEqualTo("\"e1\", \"e2\"");
    assertThat(received.get(4).header("If-Match")).isEqualTo("*");
    assertThat(received).noneMatch(request -> request.headers().containsKey("authorization"));
  }

  @Test
  void keysMadeOfDotsOrBinaryBytesArePercentEncodedInTheUrlPath() {
    start(FOUND);
    client.get(Key.of("b", ".."));
    client.get(new Key("b", new byte[] {0, '%', (byte) 0xff}));
    assertThat(node.lines())
        .containsExactly("GET /v1/buckets/b/keys/%2E%2E", "GET /v1/buckets/b/keys/%00%25%FF");
  }

  @Test
  void tokenIsSentInTheAuthorizationHeader() {
    node = ScriptedNode.answering(FOUND);
    client = plain().node(node.url()).token("secret").build();
    client.get(KEY, ReadOptions.DEFAULT.r("all").strictly());
    assertThat(node.requests().get(0).header("Authorization")).isEqualTo("Bearer secret");
    assertThat(node.requests().get(0).target()).endsWith("?r=all&strict=true");
  }

  @Test
  void readsAreRetriedAfterAnyTransientFailure() {
    start(
        ScriptedResponse.DISCONNECT,
        NO_QUORUM,
        ScriptedResponse.problem(429, "overloaded"),
        ScriptedResponse.of(502),
        FOUND);
    assertThat(client.get(KEY).single()).contains(Value.text("rye"));
    assertThat(node.requests()).hasSize(5);
  }

  @Test
  void idempotentWritesAreRetriedUnchanged() {
    start(NO_QUORUM, ScriptedResponse.DISCONNECT, WRITTEN);
    assertThat(client.put(KEY, Value.text("x"))).isEqualTo(new WriteResult("e1", "c1"));
    assertThat(node.requests()).hasSize(3);
    node.script(scripted(ScriptedResponse.DISCONNECT, NO_QUORUM, WRITTEN));
    client.delete(KEY, WriteOptions.DEFAULT.after("seen"));
    assertThat(node.requests()).hasSize(6);
    assertThat(node.requests().subList(3, 6))
        .allSatisfy(received -> assertThat(received.header("Aitta-Context")).isEqualTo("seen"));
  }

  @Test
  void conditionalWritesAreNotRetriedIfTheyMayHaveTakenEffect() {
    start(NO_QUORUM, WRITTEN);
    for (WriteOptions options :
        List.of(
            WriteOptions.DEFAULT.ifAbsent(),
            WriteOptions.DEFAULT.ifMatch("e"),
            WriteOptions.DEFAULT.beside())) {
      node.script(scripted(NO_QUORUM, WRITTEN));
      QuorumNotMetException refused =
          catchThrowableOfType(
              QuorumNotMetException.class, () -> client.put(KEY, Value.text("x"), options));
      assertThat(refused.mayHaveTakenEffect()).isTrue();
      node.script(scripted(ScriptedResponse.DISCONNECT, WRITTEN));
      NoAnswerException lost =
          catchThrowableOfType(
              NoAnswerException.class, () -> client.put(KEY, Value.text("x"), options));
      assertThat(lost.mayHaveTakenEffect()).isTrue();
    }
    assertThat(node.requests()).hasSize(6);
  }

  @Test
  void conditionalWriteIsRetriedIfItWasCertainlyNotApplied() {
    start(
        ScriptedResponse.problem(429, "overloaded"),
        ScriptedResponse.problem(503, "not-ready"),
        WRITTEN);
    client.put(KEY, Value.text("x"), WriteOptions.DEFAULT.ifAbsent());
    assertThat(node.requests()).hasSize(3);
  }

  @Test
  void failedConditionalWriteReportsTheCurrentEtagAndCausalContext() {
    start(
        ScriptedResponse.problem(412, "precondition-failed")
            .with("ETag", "\"now\"")
            .with("Aitta-Context", "c9"));
    PreconditionFailedException failed =
        catchThrowableOfType(
            PreconditionFailedException.class,
            () -> client.put(KEY, Value.text("x"), WriteOptions.DEFAULT.ifAbsent()));
    assertThat(failed.etag()).isEqualTo("now");
    assertThat(failed.context()).isEqualTo("c9");
    assertThat(failed.mayHaveTakenEffect()).isFalse();
  }

  @Test
  void nonRetryableServerErrorIsThrownAfterOneAttempt() {
    start(ScriptedResponse.problem(403, "forbidden"));
    RefusedException refused = catchThrowableOfType(RefusedException.class, () -> client.get(KEY));
    assertThat(refused.type()).contains(ProblemType.FORBIDDEN);
    assertThat(refused).hasMessage("T: D");
    assertThat(node.requests()).hasSize(1);
    node.script(received -> ScriptedResponse.problem(418, "of-a-newer-node"));
    refused = catchThrowableOfType(RefusedException.class, () -> client.get(KEY));
    assertThat(refused.type()).isEmpty();
    assertThat(refused.status()).isEqualTo(418);
  }

  @Test
  void callGivesUpAfterThreeInternalErrors() {
    start(ScriptedResponse.problem(500, "internal-error"));
    RefusedException refused =
        catchThrowableOfType(RefusedException.class, () -> client.put(KEY, Value.text("x")));
    assertThat(refused.type()).contains(ProblemType.INTERNAL_ERROR);
    assertThat(refused.mayHaveTakenEffect()).isTrue();
    assertThat(node.requests()).hasSize(3);
  }

  @Test
  void retriesStopAtTheDeadlineAndReportTheLastError() {
    startWithManualClock(number -> number < 3 ? NO_QUORUM : withMillisLeft(0, NO_QUORUM));
    assertThatThrownBy(() -> client.get(KEY))
        .isInstanceOf(QuorumNotMetException.class)
        .hasMessageContaining("T: D");
    assertThat(node.requests()).hasSize(3);
  }

  @Test
  void firstCallIsRetriedEvenIfItsFirstAttemptFailsSlowly() {
    startWithManualClock(number ->
        number == 1
            ? withMillisLeft(TestLimits.WAIT_MILLIS / 2, ScriptedResponse.DISCONNECT)
            : WRITTEN);
    assertThat(client.put(KEY, Value.text("x"))).isEqualTo(new WriteResult("e1", "c1"));
  }

  @Test
  void attemptEndsAfterItsTimeoutAndTheNetworkAllowance() {
    node = new ScriptedNode(received -> neverRespond());
    client =
        plain()
            .node(node.url())
            .deadline(Duration.ofHours(9))
            .networkAllowance(Duration.ZERO)
            .build();
    WriteOptions brief = WriteOptions.DEFAULT.ifAbsent().timeout(Duration.ofMillis(1));
    assertThatThrownBy(() -> client.put(KEY, Value.text("x"), brief))
        .hasMessageContaining("no answer in time");
  }

  @Test
  void explicitCallTimeoutOverridesAShorterClientDeadline() {
    node =
        new ScriptedNode(received -> {
          if (!received.target().contains("timeout=")) {
            return neverRespond();
          }
          LockSupport.parkNanos(Duration.ofMillis(400).toNanos());
          return FOUND;
        });
    client = plain().node(node.url()).deadline(Duration.ofMillis(100)).build();
    assertThatThrownBy(() -> client.get(KEY)).isInstanceOf(NoAnswerException.class);
    ReadOptions longTimeout = ReadOptions.DEFAULT.timeout(TestLimits.REQUEST);
    assertThat(client.get(KEY, longTimeout).single()).isPresent();
  }

  @Test
  void creationOfAStrongBucketOutlastsOnlyTheDefaultDeadline() {
    node =
        new ScriptedNode(received ->
            nanos.getAndAdd(Duration.ofSeconds(10).toNanos()) == 0
                ? NO_QUORUM
                : ScriptedResponse.of(200).body("{\"consistency\":\"strong\"}"));
    ClientBuilder builder =
        AittaClient.builder()
            .followRing(false)
            .connectTimeout(TestLimits.WAIT)
            .node(node.url())
            .clock(nanos::get);
    try (AittaClient byDefault = builder.build()) {
      assertThat(byDefault.buckets().createStrong("b").properties())
          .containsEntry("consistency", "strong");
    }
    nanos.set(0);
    client = builder.deadline(Duration.ofSeconds(10)).build();
    assertThatThrownBy(() -> client.buckets().createStrong("b")).isInstanceOf(AittaException.class);
  }

  @Test
  void evenTheShortestDeadlineAllowsOneAttempt() {
    node = ScriptedNode.answering(NO_QUORUM);
    client = plain().node(node.url()).deadline(Duration.ofNanos(1)).build();
    assertThatThrownBy(() -> client.put(KEY, Value.text("x")))
        .isInstanceOf(AittaException.class)
        .hasMessageNotContaining("0 attempts");
  }

  @Test
  void callToAnUnresponsiveNodeFailsAtTheDeadline() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 16, InetAddress.getLoopbackAddress())) {
      client =
          plain()
              .node("http://127.0.0.1:" + silent.getLocalPort())
              .deadline(Duration.ofMillis(200))
              .build();
      WriteOptions brief = WriteOptions.DEFAULT.timeout(Duration.ofMillis(1));
      NoAnswerException none =
          catchThrowableOfType(
              NoAnswerException.class, () -> client.put(KEY, Value.text("x"), brief));
      assertThat(none).hasMessageContaining("PUT /v1/buckets/b/keys/k").hasMessageContaining("127");
    }
  }

  @Tag("extended")
  @Test
  void exceptionIncludesTheErrorOfAnEarlierAttemptIfTheLastRetryTimesOut() {
    startWithManualClock(number -> number == 1 ? withMillisLeft(150, NO_QUORUM) : neverRespond());
    NoAnswerException none = catchThrowableOfType(NoAnswerException.class, () -> client.get(KEY));
    assertThat(none).hasMessageContaining("no answer in time").hasMessageContaining("503, T: D");
    assertThat(none.getSuppressed()).hasAtLeastOneElementOfType(QuorumNotMetException.class);
  }

  @Tag("extended")
  @Test
  void exceptionIncludesTheErrorOfAnEarlierAttemptIfTheLastRetryIsDisconnected() {
    startWithManualClock(
        number -> number == 1 ? NO_QUORUM : withMillisLeft(0, ScriptedResponse.DISCONNECT));
    assertThatThrownBy(() -> client.get(KEY))
        .isInstanceOf(NoAnswerException.class)
        .hasMessageContaining("no usable answer")
        .hasMessageContaining("503, T: D");
  }

  @Test
  void nodesThatAreDownAreSkipped() {
    node = ScriptedNode.answering(WRITTEN);
    String down = "http://127.0.0.1:1";
    client = plain().node(down).node(node.url()).build();
    for (int i = 0; i < 20; i++) {
      client.put(Key.of("b", "k" + i), Value.text("x"), WriteOptions.DEFAULT.ifAbsent());
    }
    assertThat(node.requests()).hasSize(20);
    node.close();
    AittaClient late = plain().node(down).build();
    NoAnswerException none =
        catchThrowableOfType(NoAnswerException.class, () -> late.put(KEY, Value.text("x")));
    assertThat(none.mayHaveTakenEffect()).isFalse();
  }

  /** The server never answers the TLS handshake, so each attempt ends with a connect timeout. */
  @Test
  void firstCallIsRetriedAfterAConnectTimeout() throws IOException {
    try (ServerSocket slow = new ServerSocket(0, 16, InetAddress.getLoopbackAddress())) {
      slow.setSoTimeout(TestLimits.WAIT_MILLIS);
      client =
          plain()
              .node("https://127.0.0.1:" + slow.getLocalPort())
              .connectTimeout(Duration.ofMillis(250))
              .clock(nanos::get)
              .build();
      client.async().put(KEY, Value.text("x"), WriteOptions.DEFAULT.ifAbsent());
      try (Socket first = slow.accept();
          Socket second = slow.accept()) {
        assertThat(second.getPort()).isNotEqualTo(first.getPort());
      }
    }
  }

  /** The deadline is nine hours, so the test would hang if the client waited for it. */
  @Test
  void callFailsImmediatelyIfOnlyOneOfClientAndServerUsesTls() throws IOException {
    try (ServerSocket open = new ServerSocket(0, 16, InetAddress.getLoopbackAddress())) {
      Thread refusing =
          new Thread(() -> {
            while (!open.isClosed()) {
              try (Socket socket = open.accept()) {
                socket.getInputStream().read(new byte[4096]);
                RawNode.send(socket.getOutputStream(), "HTTP/1.1 400 Bad Request\r\n\r\n");
              } catch (IOException e) {
                continue; // The client or the test closed the socket.
              }
            }
          });
      refusing.start();
      String url = "https://127.0.0.1:" + open.getLocalPort();
      try (AittaClient secure = plain().node(url).deadline(Duration.ofHours(9)).build()) {
        assertThatThrownBy(() -> secure.get(KEY)).hasMessageContaining("speaks http, not https");
      }
    }
    try (RawNode encrypted =
            new RawNode((number, out) -> out.write(new byte[] {21, 3, 3, 0, 2, 2, 80}));
        AittaClient open = encrypted.client(1 << 20)) {
      assertThatThrownBy(() -> open.get(KEY)).hasMessageContaining("does it speak https?");
    }
  }

  @Test
  void clientThrowsIfTheResponseComesFromAnUnrelatedWebServer() {
    start(ScriptedResponse.of(200).with("Content-Type", "text/html").body("<html>hello"));
    assertThatThrownBy(() -> client.get(KEY))
        .isInstanceOf(BadAnswerException.class)
        .hasMessageContaining("<html>hello");
    assertThatThrownBy(() -> client.cluster().status()).isInstanceOf(BadAnswerException.class);
    node.script(received -> ScriptedResponse.of(404).body("not here"));
    assertThatThrownBy(() -> client.get(KEY)).isInstanceOf(BadAnswerException.class);
    // A 404 without an Aitta-Context header means an unknown URL path, not a missing key.
    node.script(received -> ScriptedResponse.problem(404, "not-found"));
    assertThatThrownBy(() -> client.get(KEY)).isInstanceOf(BadAnswerException.class);
    assertThatThrownBy(() -> client.delete(KEY)).isInstanceOf(BadAnswerException.class);
    node.script(received -> ScriptedResponse.of(301).with("Location", "http://127.0.0.1:1/"));
    assertThatThrownBy(() -> client.put(KEY, Value.text("x")))
        .isInstanceOf(BadAnswerException.class);
    node.script(received ->
        ScriptedResponse.json(300, "{\"siblings\":[{\"lastModified\":\"?\"}]}")
            .with("Aitta-Context", "c"));
    assertThatThrownBy(() -> client.get(KEY)).isInstanceOf(BadAnswerException.class);
    node.script(received -> FOUND.with("Last-Modified", "yesterday"));
    assertThatThrownBy(() -> client.get(KEY)).isInstanceOf(BadAnswerException.class);
  }

  @Test
  void invalidSettingsAreRejected() {
    assertThatThrownBy(() -> AittaClient.of()).hasMessageContaining("at least one node");
    for (String url :
        List.of("127.0.0.1:8080", "ftp://h:1", "http://", "http://h:1?x", "http://a b")) {
      assertThatThrownBy(() -> AittaClient.of(url))
          .hasMessageContaining("is not the address of a node");
    }
    ClientBuilder builder = plain().node("http://h:1/");
    assertThatThrownBy(() -> builder.maxInFlight(0).build()).hasMessageContaining("maxInFlight");
    assertThatThrownBy(() -> client("bad\ntoken").get(KEY))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static AittaClient client(String token) {
    return plain().node("http://127.0.0.1:1").token(token).build();
  }

  @Test
  void closedClientRejectsCalls() {
    start(FOUND);
    client.close();
    assertThatThrownBy(() -> client.get(KEY)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void blockingCallFailsIfTheCallingThreadIsInterrupted() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 16, InetAddress.getLoopbackAddress())) {
      client = plain().node("http://127.0.0.1:" + silent.getLocalPort()).build();
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> client.get(KEY)).isInstanceOf(NoAnswerException.class);
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  private static Function<ScriptedNode.RecordedRequest, ScriptedResponse> scripted(
      ScriptedResponse... responses) {
    Iterator<ScriptedResponse> next = List.of(responses).iterator();
    return received -> next.next();
  }
}
