package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.client.ListOptions.Include;
import aitta.client.error.AittaException;
import aitta.client.error.BadAnswerException;
import aitta.client.error.NoAnswerException;
import aitta.client.error.RefusedException;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests key listings that are streamed line by line in one response. */
@Execution(ExecutionMode.CONCURRENT)
class KeyStreamReaderTest {
  private static final int MAX = 1 << 16;

  private static void begin(OutputStream out) throws IOException {
    RawNode.send(
        out,
        "HTTP/1.1 200 OK\r\nContent-Type: application/x-ndjson\r\n"
            + "Transfer-Encoding: chunked\r\n\r\n");
  }

  private static void lines(OutputStream out, String... lines) throws IOException {
    for (String line : lines) {
      RawNode.send(out, RawNode.chunk(line + "\n"));
    }
  }

  private static void end(OutputStream out) throws IOException {
    RawNode.send(out, "0\r\n\r\n");
  }

  private static String key(Object name) {
    return "{\"key\":\"" + name + "\"}";
  }

  private static List<String> read(AittaClient client, ListOptions options) {
    try (Stream<ListedKey> keys = client.buckets().scan("b", options)) {
      return keys.map(listed -> listed.key().encodedName()).toList();
    }
  }

  @Test
  void parsesEachLineAsAKey() {
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out);
              RawNode.send(out, RawNode.chunk(key("a%2F") + "\n{\"key\":"));
              RawNode.send(out, RawNode.chunk("\"b\",\"etag\":\"e\",\"size\":3}\n"));
              end(out);
            });
        AittaClient client = node.client(MAX)) {
      ListOptions options =
          ListOptions.DEFAULT
              .prefix("a".getBytes(StandardCharsets.UTF_8))
              .after("x y".getBytes(StandardCharsets.UTF_8))
              .include(Include.META);
      List<ListedKey> keys = client.buckets().scan("b", options).toList();
      assertThat(keys).extracting(key -> key.key().encodedName()).containsExactly("a%2F", "b");
      assertThat(keys.get(1).size()).isEqualTo(3);
      assertThat(node.requestLines())
          .containsExactly("GET /v1/buckets/b/keys?prefix=a&after=x%20y&include=meta HTTP/1.1");
    }
  }

  @Test
  void interruptedStreamResumesAfterTheLastKey() {
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out);
              if (number == 0) {
                lines(out, key("a"), key("b"));
                RawNode.breakOff(out);
              } else if (number == 1) {
                lines(out, key("c"));
                RawNode.breakOff(out);
              } else {
                lines(out, key("d"));
                end(out);
              }
            });
        AittaClient client = node.client(MAX)) {
      assertThat(read(client, ListOptions.DEFAULT)).containsExactly("a", "b", "c", "d");
      assertThat(node.requestLines())
          .containsExactly(
              "GET /v1/buckets/b/keys HTTP/1.1",
              "GET /v1/buckets/b/keys?after=b HTTP/1.1",
              "GET /v1/buckets/b/keys?after=c HTTP/1.1");
    }
  }

  /**
   * This test runs many listings, because the client's threads may see the response headers and the
   * disconnect in either order.
   */
  @Tag("extended")
  @Test
  void disconnectRightAfterTheHeadersCountsAsAnInterruptedStream() {
    try (RawNode node = new RawNode((number, out) -> begin(out));
        AittaClient client = node.client(MAX)) {
      List<CompletableFuture<List<String>>> listings =
          Stream.generate(() ->
                  CompletableFuture.supplyAsync(
                      () -> read(client, ListOptions.DEFAULT), task -> new Thread(task).start()))
              .limit(40)
              .toList();
      for (CompletableFuture<List<String>> listing : listings) {
        assertThatThrownBy(listing::join).hasMessageContaining("interrupted repeatedly");
      }
      assertThat(node.requestLines()).hasSize(40 * 6);
    }
  }

  @Tag("extended")
  @Test
  void keyListingFailsAfterRepeatedDisconnectsThatDeliverNoNewKey() {
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out);
              if (number == 0) {
                lines(out, key("a"));
                RawNode.breakOff(out);
              }
            });
        AittaClient client = node.client(MAX)) {
      Iterator<ListedKey> keys = client.buckets().scan("b", ListOptions.DEFAULT).iterator();
      assertThat(keys.next().key().encodedName()).isEqualTo("a");
      assertThatThrownBy(keys::hasNext)
          .isInstanceOf(NoAnswerException.class)
          .hasMessageContaining("interrupted repeatedly");
      assertThat(node.requestLines()).hasSize(6);
    }
  }

  @Test
  void keyListingFallsBackToPaginationIfTheServerRefusesToStream() {
    try (MemoryCluster cluster = new MemoryCluster(1);
        AittaClient client = TestClients.of(cluster.urls())) {
      for (String key : List.of("a", "b", "c")) {
        client.put(Key.of("b", key), Value.text("x"));
      }
      cluster.intercept(request ->
          "application/x-ndjson".equals(request.header("Accept"))
              ? ScriptedNode.ScriptedResponse.problem(426, "upgrade-required")
              : null);
      ListOptions options = ListOptions.DEFAULT.pageSize(2).after(new byte[] {'a'});
      assertThat(read(client, options)).containsExactly("b", "c");
      assertThat(read(client, ListOptions.DEFAULT.pageSize(2))).containsExactly("a", "b", "c");
    }
  }

  @Test
  void slowConsumerOfAKeyListingAppliesBackpressureToTheServer() {
    AtomicInteger sent = new AtomicInteger();
    String thousand = (key("k".repeat(90)) + "\n").repeat(1000);
    try (RawNode node =
            new RawNode((number, out) -> {
              begin(out);
              for (int i = 0; i < 100_000; i++) { // Ten gigabytes in total.
                RawNode.send(out, RawNode.chunk(thousand));
                sent.incrementAndGet();
              }
            });
        AittaClient client = node.client(MAX);
        Stream<ListedKey> keys = client.buckets().scan("b", ListOptions.DEFAULT)) {
      Iterator<ListedKey> iterator = keys.iterator();
      iterator.next();
      // Backpressure lets the server send only what fits into the socket buffers before the stream
      // is closed.
      await().until(() -> sent.get() > 0);
      for (int i = 0; i < 5_000; i++) {
        iterator.next();
      }
      assertThat(sent.get()).isLessThan(10_000);
    }
  }

  @Test
  void keyListingFailsIfTheStreamedResponseIsMalformed() {
    List<String> bodies =
        List.of("{}", "{\"key\":\"%\"}", "nonsense", "x".repeat(MAX + 1), key("a") + "\n" + "[");
    for (String body : bodies) {
      try (RawNode node =
              new RawNode((number, out) -> {
                begin(out);
                RawNode.send(out, RawNode.chunk(body + "\n"));
                end(out);
              });
          AittaClient client = node.client(MAX)) {
        assertThatThrownBy(() -> read(client, ListOptions.DEFAULT))
            .isInstanceOf(AittaException.class);
      }
    }
    try (ScriptedNode node =
            ScriptedNode.answering(ScriptedNode.ScriptedResponse.json(200, "{\"keys\":[]}"));
        AittaClient client =
            TestClients.builder().node(node.url()).followRing(false).token(null).build()) {
      assertThatThrownBy(() -> read(client, ListOptions.DEFAULT))
          .isInstanceOf(BadAnswerException.class);
      node.script(request -> ScriptedNode.ScriptedResponse.problem(403, "forbidden"));
      assertThatThrownBy(() -> read(client, ListOptions.DEFAULT))
          .isInstanceOf(RefusedException.class);
    }
  }
}
