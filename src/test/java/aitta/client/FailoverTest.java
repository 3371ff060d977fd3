package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.error.RefusedException;
import aitta.testing.TestClients;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests probes, hedges and the retry budget with nodes that half work. */
class FailoverTest extends ScriptedClientTestBase {
  private static final ScriptedResponse NOT_SERVING = ScriptedResponse.problem(503, "not-ready");

  private ClientBuilder withOther() {
    return builder().node(other.url());
  }

  /** Lets the first request hang, on whichever node it arrives. */
  private void hangOnce(Consumer<ScriptedNode> onHang) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    for (ScriptedNode one : List.of(node, other)) {
      one.script(request -> {
        if (!isFirst.getAndSet(false)) {
          return serve(request);
        }
        onHang.accept(one);
        return ScriptedNode.neverRespond();
      });
    }
  }

  @Test
  void silentNodeGetsNoCallUntilItPassesAProbe() {
    Semaphore link = new Semaphore(0);
    other.health(() -> {
      link.acquireUninterruptibly();
      return FOUND;
    });
    List<AittaClient> clients = Stream.generate(() -> open(withOther())).limit(9).toList();

    clients.forEach(client -> client.put(KEY, VALUE));
    assertThat(other.requests()).isEmpty();

    link.release(100_000);
    node.health(() -> NOT_SERVING);
    await().until(() -> clients.get(0).put(KEY, VALUE) != null && !other.requests().isEmpty());
  }

  @Test
  void firstListingAvoidsAnIsolatedSeed() {
    try (MemoryCluster cluster = new MemoryCluster(3);
        AittaClient client = TestClients.of(cluster.node(0).url())) {
      cluster.node(0).health(() -> NOT_SERVING);

      assertThat(client.buckets().keys("b")).isEmpty();

      assertThat(cluster.node(0).lines()).allMatch(line -> line.startsWith("GET /v1/cluster"));
    }
  }

  @Test
  void isolatedNodeIsUsedIfNoOtherResponds() {
    node.health(() -> NOT_SERVING);
    other.health(() -> ScriptedResponse.DISCONNECT);
    AittaClient client = open(withOther());

    client.put(KEY, VALUE);

    assertThat(client.buckets().keys("b")).hasSize(1);
    assertThat(other.requests()).isEmpty();
  }

  @Test
  void slowReadIsHedgedAndLaterCallsAvoidItsNode() {
    hangOnce(slow -> {});
    AittaClient client = open(withOther().hedgeAfter(Duration.ZERO).clock(() -> 0));

    assertThat(client.get(KEY).single()).contains(VALUE);

    assertThat(attempts)
        .extracting(ClientListener.Attempt::isHedge)
        .containsExactlyInAnyOrder(true, false);
    await().until(() -> node.probes() > 1 && other.probes() > 1);
    client.put(KEY, VALUE);
    assertThat(attempts.get(2).node()).isEqualTo(attempts.get(0).node());
  }

  @Test
  void refusedHedgeLeavesTheOtherAttemptRunning() {
    AittaClient client = open(withOther().hedgeAfter(Duration.ZERO).clock(() -> 0));
    // An attempt is hedged again if its node has not passed a probe yet. A second probe shows that
    // the client has seen the result of the first.
    await().until(() -> client.put(KEY, VALUE) != null && node.probes() > 1 && other.probes() > 1);
    node.requests().clear();
    other.requests().clear();
    attempts.clear();

    Semaphore response = new Semaphore(0);
    AtomicBoolean isFirst = new AtomicBoolean(true);
    for (ScriptedNode one : List.of(node, other)) {
      one.script(request -> {
        if (!isFirst.getAndSet(false)) {
          return OVERLOADED;
        }
        response.acquireUninterruptibly();
        return FOUND;
      });
    }
    CompletionStage<ReadResult> read = client.async().get(KEY);
    await().until(() -> node.requests().size() + other.requests().size() > 1);
    int probes = node.probes();
    await().until(() -> node.probes() > probes + 1);

    response.release();

    assertThat(read.toCompletableFuture().join().single()).contains(VALUE);
    assertThat(attempts).hasSize(2);
  }

  /** A conditional write would not be retried after it was sent on a stale connection. */
  @Test
  void idleConnectionThatTheNodeHasClosedIsNotReused() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        AittaClient client = builder().node("http://127.0.0.1:" + server.getLocalPort()).build()) {
      for (int i = 0; i < 2; i++) {
        var write = client.async().delete(KEY, WriteOptions.DEFAULT.ifMatch("e"));
        try (Socket socket = server.accept()) {
          var input = new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII);
          BufferedReader request = new BufferedReader(input);
          assertThat(request.lines().takeWhile(line -> !line.isEmpty()).toList()).isNotEmpty();
          RawNode.send(socket.getOutputStream(), "HTTP/1.1 204 X\r\nAitta-Context: c\r\n\r\n");
          assertThat(write.toCompletableFuture().join().context()).isEqualTo("c");

          socket.shutdownOutput();

          assertThat(request.read()).as("the client closes its side too").isEqualTo(-1);
        }
      }
    }
  }

  @Test
  void listingIsHedgedOnceItsNodeFailsAProbe() {
    hangOnce(slow -> slow.health(() -> ScriptedResponse.DISCONNECT));
    assertThat(open(withOther().clock(() -> 0)).buckets().keys("b")).hasSize(1);
    assertThat(attempts.get(0).isHedge()).isTrue();
  }

  /** A frozen node could resume, and apply the first attempt after the caller's next write. */
  @Test
  void writeThatWasSentIsNeverHedged() {
    hangOnce(slow -> slow.health(() -> NOT_SERVING));
    open(withOther().hedgeAfter(Duration.ZERO)).async().put(KEY, VALUE);

    await().until(() -> node.requests().size() + other.requests().size() > 0);
    int probes = node.probes();
    await().until(() -> node.probes() > probes + 1);

    assertThat(node.requests().size() + other.requests().size()).isOne();
  }

  @Test
  void retriesStopWhenTheBudgetIsUsedUpAndResumeAfterSuccesses() {
    AittaClient client = open(builder().maxInFlight(16));
    node.script(request -> OVERLOADED);

    var storm =
        Stream.generate(() -> client.async().put(KEY, VALUE).toCompletableFuture())
            .limit(200)
            .toList();
    storm.forEach(
        call -> assertThatThrownBy(call::join).hasCauseInstanceOf(RefusedException.class));
    assertThat(node.requests()).hasSize(200 + 100);

    node.script(request ->
        ScriptedResponse.json(
            200,
            "{\"results\":[{\"status\":429,\"problem\":{\"type\":\"/problems/overloaded\",\"status\":429}}]}"));
    client.batch(List.of(BatchOperation.get(KEY)));
    assertThat(node.requests()).hasSize(301);

    node.script(request ->
        node.requests().size() > 310 && node.requests().size() % 2 == 1 ? OVERLOADED : FOUND);
    for (int i = 0; i < 12; i++) {
      assertThat(client.get(KEY).single()).contains(VALUE);
    }
  }

  @Test
  void nodeThatRefusesEverythingFailsNoCallOfABurst() {
    other.script(request -> OVERLOADED);
    AittaClient client = open(withOther().maxInFlight(16));
    // A second probe shows that the client has seen the result of the first.
    await().until(() -> client.put(KEY, VALUE) != null && node.probes() > 1);
    Stream.generate(() -> client.async().put(KEY, VALUE).toCompletableFuture())
        .limit(600)
        .toList()
        .forEach(CompletableFuture::join);
  }
}
