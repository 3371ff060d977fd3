package aitta.multijvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.HostileRequests;
import aitta.cluster.InSeparateProcesses;
import aitta.cluster.Paths;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.Reply;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.multijvm.workload.WellBehavedClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends malformed and abusive raw HTTP while a well-behaved client keeps working. No input may
 * crash the node or affect any other connection.
 */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class HostileInputIT {
  private static final int MEBIBYTE = 1 << 20;

  private TestNode node;
  private WellBehavedClient bystander;

  @BeforeEach
  void start(TestCluster cluster) throws IOException {
    node = cluster.node(0);
    bystander = new WellBehavedClient(node);
  }

  @AfterEach
  void nodeAndBystanderAreUnharmed() throws IOException {
    try (WellBehavedClient client = bystander) {
      assertThat(node.isRunning()).as("the node runs").isTrue();
      assertThat(node.isReady()).as("the node is ready").isTrue();
      int before = client.rounds();
      await("the well-behaved client to make progress")
          .until(() -> {
            client.assertNoFailure();
            return client.rounds() > before;
          });
    }
    assertThat(node.log()).content().doesNotContain("OutOfMemoryError");
  }

  @Test
  void oversizedValueWithContentLengthGetsA413Response() throws IOException {
    // The 413 response races with the rest of the upload, so try several times.
    for (int tries = 0; tries < 10; tries++) {
      try (RawHttpConnection connection = node.connect()) {
        byte[] body = new byte[3 * MEBIBYTE];
        connection.sendInBackground(
            RawHttpConnection.request("PUT", Paths.key("h", "large"), body));
        Reply reply = connection.read().expectProblem(413, "value-too-large");
        assertThat(reply.json().path("limit").asInt()).isEqualTo(MEBIBYTE);
      }
    }
  }

  @Test
  void valueOverTheLimitIsRefusedBeforeItIsSent() throws IOException {
    try (RawHttpConnection connection = node.connect()) {
      connection.send(
          "PUT "
              + Paths.key("h", "large")
              + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99999999999\r\n\r\n");
      connection.read().expectProblem(413, "value-too-large");
    }
    try (RawHttpConnection connection = node.connect()) {
      connection.send(
          "PUT "
              + Paths.key("h", "large")
              + " HTTP/1.1\r\n"
              + "Host: localhost\r\n"
              + "Expect: 100-continue\r\n"
              + "Content-Length: 2000000\r\n\r\n");
      Reply first = connection.read();
      // The node may send 100 Continue first, but must reject without waiting for the body.
      Reply last = first.status() == 100 ? connection.read() : first;
      last.expectProblem(413, "value-too-large");
    }
  }

  @Test
  void oversizedChunkedValueGetsA413Response() throws IOException {
    for (int tries = 0; tries < 10; tries++) {
      try (RawHttpConnection connection = node.connect()) {
        StringBuilder request = new StringBuilder(3 * MEBIBYTE);
        request.append("PUT ").append(Paths.key("h", "large"));
        request.append(" HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n");
        for (int chunk = 0; chunk < 40; chunk++) {
          request.append("10000\r\n").append("x".repeat(0x10000)).append("\r\n");
        }
        connection.sendInBackground(request.append("0\r\n\r\n").toString().getBytes(ISO_8859_1));
        connection.read().expectProblem(413, "value-too-large");
      }
    }
  }

  @Test
  void valueOfExactlyTheSizeLimitIsAcceptedWithOrWithoutChunking() throws IOException {
    byte[] body = new byte[MEBIBYTE];
    new Random(1).nextBytes(body);
    String path = Paths.key("h", "just");
    node.client().put(path + "?timeout=60s", body).expect(204);
    assertThat(node.client().get(path + "?timeout=60s").expect(200).body()).isEqualTo(body);
    try (RawHttpConnection connection = node.connect()) {
      connection.send(
          "PUT "
              + path
              + "?timeout=60s HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n");
      connection.send("100000\r\n");
      connection.send(body);
      connection.send("\r\n0\r\n\r\n");
      connection.read().expect(204);
    }
    assertThat(node.client().get(path).expect(200).body()).isEqualTo(body);
  }

  @Test
  void truncatedRequestsWriteNothing() throws IOException {
    String path = Paths.key("h", "half");
    for (String half :
        List.of(
            "",
            "P",
            "PUT " + path,
            "PUT " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Le",
            "PUT " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100\r\n\r\nabc",
            "PUT "
                + path
                + " HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nab")) {
      for (int i = 0; i < 10; i++) {
        try (RawHttpConnection connection = node.connect()) {
          connection.send(half);
          if (i % 2 == 0) {
            connection.finishSending();
          }
        }
      }
    }
    node.client().get(path).expectProblem(404, "not-found");
  }

  @ParameterizedTest(
      name = "{index}") // The input itself would put control characters into the report.
  @ValueSource(
      strings = {
        "GET / HTTP/9.9\r\nHost: localhost\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: localhost\r\nno colon here\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: localhost\r\nbad name: x\r\n\r\n",
        "PUT /v1/buckets/h/keys/x HTTP/1.1\r\nHost: localhost\r\nContent-Length: -5\r\n\r\n",
        "PUT /v1/buckets/h/keys/x HTTP/1.1\r\nHost: localhost\r\nContent-Length: five\r\n\r\nabcde",
        "PUT /v1/buckets/h/keys/x HTTP/1.1\r\n"
            + "Host: localhost\r\n"
            + "Content-Length: 3\r\n"
            + "Content-Length: 4\r\n\r\n"
            + "abcd",
        "PUT /v1/buckets/h/keys/x HTTP/1.1\r\n"
            + "Host: localhost\r\n"
            + "Transfer-Encoding: chunked\r\n\r\n"
            + "zz\r\n"
            + "ab\r\n",
        "get\r\n\r\n",
        "\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001\u00fc\u0003\u0003\r\n\r\n",
        "\u0000\u0000\u0000\u0000\u0000\u0000\r\n\r\n"
      })
  void malformedHttpIsRejectedOrDisconnected(String rubbish) throws IOException {
    try (RawHttpConnection connection = node.connect()) {
      connection.send(rubbish);
      connection.finishSending();
      Reply reply;
      try {
        reply = connection.read();
      } catch (IOException e) {
        return; // The node may close this connection without a response.
      }
      assertThat(reply.status()).as("%s", reply).isBetween(400, 505);
      HostileRequests.expectProblem(reply);
    }
    node.client().get("/v1/buckets/h/keys/x").expectProblem(404, "not-found");
  }

  @Test
  void contentLengthWithChunkedEncodingCannotSmuggleARequest() throws IOException {
    String hidden = "DELETE /v1/buckets/h/keys/smuggled HTTP/1.1\r\nHost: localhost\r\n\r\n";
    node.client().put("/v1/buckets/h/keys/smuggled", "here").expect(204);
    try (RawHttpConnection connection = node.connect()) {
      connection.send(
          "PUT /v1/buckets/h/keys/both HTTP/1.1\r\n"
              + "Host: localhost\r\n"
              + "Transfer-Encoding: chunked\r\n"
              + "Content-Length: 5\r\n\r\n"
              + "0\r\n\r\n"
              + hidden);
      connection.finishSending();
      // The node either rejects the request, or honours the chunks and then closes the connection
      // (RFC 9112, section 6.3). It must not execute the hidden request.
      HostileRequests.readToEnd(connection);
    }
    node.client().get("/v1/buckets/h/keys/smuggled").expect(200);
  }

  @Test
  void requestsWithAForeignHostOrOriginAreForbidden() throws IOException {
    String path = "/v1/buckets/h/keys/page";
    for (String line :
        List.of("Host: evil.example", "Host: localhost\r\nOrigin: http://evil.example")) {
      for (String head :
          List.of(
              "POST " + path, "GET /v1/cluster", "POST /v1/cluster/nodes/n3/remove?force=true")) {
        try (RawHttpConnection connection = node.connect()) {
          connection.send(head + " HTTP/1.1\r\n" + line + "\r\nContent-Length: 0\r\n\r\n");
          connection.read().expectProblem(403, "forbidden");
        }
      }
    }
    node.client().get(path).expectProblem(404, "not-found");
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws IOException {
    try (RawHttpConnection connection = node.connect()) {
      StringBuilder many = new StringBuilder();
      for (int i = 0; i < 50; i++) {
        String path = Paths.key("h", "pipe-" + i);
        many.append("PUT ")
            .append(path)
            .append(" HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\n\r\n");
        many.append(String.format("%03d", i));
        many.append("GET ")
            .append(Paths.key("h", "none-" + i))
            .append(" HTTP/1.1\r\nHost: localhost\r\n\r\n");
      }
      connection.sendInBackground(many.toString().getBytes(ISO_8859_1));
      for (int i = 0; i < 50; i++) {
        connection.read().expect(204);
        connection.read().expect(404);
      }
      for (int i = 0; i < 50; i++) {
        assertThat(connection.exchange("GET", Paths.key("h", "pipe-" + i), null).text())
            .isEqualTo(String.format("%03d", i));
      }
    }
  }

  @Test
  @Tag("extended")
  @InSeparateProcesses
  void thousandsOfIdleConnectionsDoNotBlockNewClients() throws IOException {
    List<RawHttpConnection> idle = new ArrayList<>();
    try {
      for (int i = 0; i < 4200; i++) { // This exceeds the node's connection limit.
        idle.add(node.connect());
        if (i % 2 == 0) {
          idle.get(i).send("GET /health/li"); // Half of the connections have an incomplete request.
        }
      }
      assertThat(node.client().get("/health/ready").status()).isEqualTo(200);
      try (RawHttpConnection another = node.connect()) {
        another.exchange("PUT", Paths.key("h", "beside"), new byte[1]).expect(204);
      }
    } finally {
      for (RawHttpConnection connection : idle) {
        connection.close();
      }
    }
  }

  @Test
  @Tag("extended")
  @InSeparateProcesses
  void slowUploadsDoNotBlockOtherWrites() throws IOException {
    byte[] head = RawHttpConnection.request("PUT", Paths.key("h", "slow"), new byte[MEBIBYTE]);
    List<RawHttpConnection> slow = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) { // The declared body sizes add up to more than a node buffers.
        slow.add(node.connect());
        slow.get(i).send(Arrays.copyOf(head, head.length - MEBIBYTE + 1));
      }
      for (int i = 0; i < 20; i++) {
        String path = Paths.key("h", "beside") + "?timeout=60s";
        node.client().put(path, new byte[MEBIBYTE]).expect(204);
      }
    } finally {
      for (RawHttpConnection connection : slow) {
        connection.close();
      }
    }
  }

  @Test
  @Tag("extended")
  @InSeparateProcesses
  void clientsThatStopReadingDoNotBlockOtherClients() throws IOException {
    String path = Paths.key("h", "big");
    node.client().put(path + "?timeout=60s", new byte[MEBIBYTE]).expect(204);
    byte[] ask = RawHttpConnection.request("GET", path, null);
    byte[] askOften = new byte[ask.length * 50];
    for (int i = 0; i < 50; i++) {
      System.arraycopy(ask, 0, askOften, i * ask.length, ask.length);
    }
    List<RawHttpConnection> nonReading = new ArrayList<>();
    try {
      for (int i = 0; i < 10; i++) {
        nonReading.add(node.connect());
        nonReading.get(i).sendInBackground(askOften);
      }
      for (int i = 0; i < 20; i++) {
        byte[] read = node.client().get(path + "?timeout=60s").expect(200).body();
        assertThat(Arrays.equals(read, new byte[MEBIBYTE])).isTrue();
      }
    } finally {
      for (RawHttpConnection connection : nonReading) {
        connection.close();
      }
    }
  }

  @Test
  @Tag("extended")
  @InSeparateProcesses
  void stalledUploadGetsA408Response() throws IOException {
    try (RawHttpConnection stalled = node.connect(Duration.ofSeconds(60))) {
      stalled.send(
          "PUT "
              + Paths.key("h", "stalled")
              + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\nhalf");
      stalled.read().expectProblem(408, "request-timeout");
    }
  }
}
