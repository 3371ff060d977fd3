package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.frontend.redis.RespClient;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a paused node, when it resumes, does not let requests whose clients have given up
 * meanwhile overwrite newer data.
 */
@AcceptanceTest
@Tag("extended")
class LateWriteIT {
  private static final int KEYS = 12;

  private final String bucket = Paths.fresh("late");

  @Test
  @FaultyCluster(nodes = 3)
  void abandonedWriteDoesNotReplaceANewerOne(Faults faults) throws IOException {
    TestNode paused = faults.node(0);
    TestClient other = faults.node(1).client();
    List<RawHttpConnection> abandoned = new ArrayList<>();
    try {
      for (int i = 0; i < KEYS; i++) {
        abandoned.add(paused.connect());
        abandoned.get(i).exchange("PUT", path(i), bytes("first")).expect(204);
      }
      paused.pause();
      for (int i = 0; i < KEYS; i++) {
        // Without a causal context, this write would replace all existing versions.
        abandoned.get(i).send(RawHttpConnection.request("PUT", path(i), bytes("late")));
        abandoned.get(i).finishSending();
      }
      TestCluster.awaitUnreachable(faults.node(1), List.of(paused));
      for (int i = 0; i < KEYS; i++) {
        other.put(path(i), "newer").expect(204);
      }

      paused.resume();
      for (RawHttpConnection connection : abandoned) {
        awaitEndOfRequest(connection);
      }
    } finally {
      for (RawHttpConnection connection : abandoned) {
        connection.close();
      }
    }

    faults.cluster().awaitHealthy();
    for (int i = 0; i < KEYS; i++) {
      Reply read = other.get(path(i) + "?r=all");
      assertThat(read.status() == 300 ? read.siblingTexts() : List.of(read.expect(200).text()))
          .as("values of key %d", i)
          .contains("newer");
    }
  }

  @Test
  @FaultyCluster(nodes = 3)
  void abandonedRedisCommandDoesNotReplaceANewerValue(Faults faults) {
    TestNode paused = faults.node(0);
    try (RespClient abandoned = paused.redis();
        RespClient other = faults.node(1).redis()) {
      set(abandoned, "first");
      paused.pause();
      abandoned.send("SET", bucket, "late").finish();
      TestCluster.awaitUnreachable(faults.node(1), List.of(paused));
      set(other, "newer");

      paused.resume();
      assertThat(abandoned.read()).isNotEqualTo("+OK");
      faults.cluster().awaitHealthy();
      assertThat(other.ask("GET", bucket)).isEqualTo("\"newer\"");
    }
  }

  /** Sets a key, and retries while its range is electing a leader. */
  private void set(RespClient client, String value) {
    await().until(() -> client.ask("SET", bucket, value).equals("+OK"));
  }

  private static void awaitEndOfRequest(RawHttpConnection connection) throws IOException {
    try {
      connection.read();
    } catch (EOFException | SocketException e) {
      // The node may close the connection instead of responding to a client that has left.
    }
  }

  private String path(int key) {
    return Paths.key(bucket, "k" + key);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
