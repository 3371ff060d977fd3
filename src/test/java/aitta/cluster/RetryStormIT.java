package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.frontend.redis.RespClient;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Floods all client ports of a node with clients that give up after 500 ms and reconnect. The node
 * runs one request at a time, so that a few hundred clients overload it on any machine.
 */
@AcceptanceTest
@Tag("extended")
class RetryStormIT {
  private static final int CLIENTS_PER_PORT = 300;
  private static final int MIN_WAVES = 4;
  private static final int MAX_WAVES = 30;
  private static final int CHECKED_PER_PORT = 200;
  private static final Duration CLIENT_TIMEOUT = Duration.ofMillis(500);

  private enum Port {
    HTTP,
    REDIS,
    REDIS_CLUSTER
  }

  private record Write(Port port, String key) {}

  private record Attempt(Write write, Socket socket) {}

  private final String bucket = Paths.fresh("storm");
  private final List<Write> dropped = new ArrayList<>(); // closed without a response

  @Test
  @FaultyCluster(
      nodes = 1,
      discardAfterTest = true,
      config = {"aitta.http.max-requests-in-flight = 1"})
  void nodeDropsTheWorkOfClientsThatLeftAndServesAPatientClient(Faults faults) throws IOException {
    TestNode node = faults.node(0);
    try (RespClient patient = node.redis();
        RespClient patientOfCluster = node.redisCluster()) {
      await().until(() -> patient.ask("SET", "a", "1").equals("+OK"));
      for (int wave = 0; wave < MIN_WAVES || wave < MAX_WAVES && !hasDroppedOnAllPorts(); wave++) {
        List<Attempt> attempts = sendWave(node, wave);
        patient.send("INCR", bucket);
        node.client().get("/health/ready").expect(200);
        Faults.sleep(CLIENT_TIMEOUT);
        giveUp(attempts);
        assertThat(patient.read()).isEqualTo(Integer.toString(wave + 1));
      }

      assertThat(hasDroppedOnAllPorts()).as("the node has dropped requests on all ports").isTrue();
      for (String key : droppedKeys(Port.HTTP)) {
        node.client().get(Paths.key(bucket, key)).expect(404);
      }
      for (String key : droppedKeys(Port.REDIS)) {
        assertThat(patient.ask("EXISTS", key)).as(key).isEqualTo("0");
      }
      for (String key : droppedKeys(Port.REDIS_CLUSTER)) {
        assertThat(patientOfCluster.ask("EXISTS", key)).as(key).isEqualTo("0");
      }
    }
    assertThat(node.isReady()).isTrue();
  }

  private List<Attempt> sendWave(TestNode node, int wave) throws IOException {
    List<Attempt> attempts = new ArrayList<>();
    for (int client = 0; client < CLIENTS_PER_PORT; client++) {
      for (Port port : Port.values()) {
        String key = port + "-" + wave + "-" + client;
        int number =
            switch (port) {
              case HTTP -> URI.create(node.url()).getPort();
              case REDIS -> node.redisPort();
              case REDIS_CLUSTER -> node.redisClusterPort();
            };
        Socket socket = new Socket(node.host(), number);
        socket.setSoTimeout(TestLimits.WAIT_MILLIS);
        socket
            .getOutputStream()
            .write(
                port == Port.HTTP
                    ? RawHttpConnection.request("PUT", Paths.key(bucket, key), new byte[1])
                    : RespClient.command("SET", key, "x"));
        attempts.add(new Attempt(new Write(port, key), socket));
      }
    }
    return attempts;
  }

  /** Closes only the sending sides first, so that the test sees what became of each request. */
  private void giveUp(List<Attempt> attempts) throws IOException {
    for (Attempt attempt : attempts) {
      attempt.socket().shutdownOutput();
    }
    for (Attempt attempt : attempts) {
      try (Socket socket = attempt.socket()) {
        String response =
            new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (response.isEmpty()) {
          dropped.add(attempt.write());
        }
      } catch (SocketException reset) {
        // A reset may have destroyed a response, so the outcome of this request is unknown.
      }
    }
  }

  private boolean hasDroppedOnAllPorts() {
    return dropped.stream().map(Write::port).distinct().count() == Port.values().length;
  }

  private List<String> droppedKeys(Port port) {
    return dropped.stream()
        .filter(write -> write.port() == port)
        .map(Write::key)
        .limit(CHECKED_PER_PORT)
        .toList();
  }
}
