package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;

/**
 * Lets a test wait for the Raft elections that follow the start of a node. On a slow machine, a
 * leader can be replaced during a write, and the HTTP API then reports an unknown outcome.
 */
final class Leaders {
  private Leaders() {}

  /**
   * Waits until every range is led by its first owner, so that no transfer of leadership is due.
   * All nodes must be running.
   *
   * @param strongBucket a bucket that is listed, because a range elects a leader on its first use
   */
  static void awaitPreferred(TestClient client, String strongBucket) {
    client.get(Paths.bucket(strongBucket) + "/keys").expect(200);
    JsonNode ring = client.get("/v1/cluster/ring").expect(200).json();
    await("the preferred leaders")
        .pollDelay(Duration.ZERO)
        .untilAsserted(
            () ->
                assertThat(
                        client
                            .get("/v1/cluster/leaders")
                            .expect(200)
                            .json()
                            .path("ranges")
                            .findValues("leader"))
                    .isEqualTo(
                        ring.findValues("owners").stream().map(owners -> owners.get(0)).toList()));
  }
}
