package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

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
   * @param strongBucket a bucket in which one key per range is read, because a range elects a
   *     leader on its first use
   */
  static void awaitPreferred(TestClient client, String strongBucket) {
    JsonNode ranges = client.get("/v1/cluster/ring").expect(200).json().path("ranges");
    Map<Integer, String> paths = new HashMap<>();
    for (int i = 0; paths.size() < ranges.size(); i++) {
      String key = "absent-" + i;
      Reply located = client.get("/v1/cluster/locate?bucket=" + strongBucket + "&key=" + key);
      paths.put(located.expect(200).json().path("range").asInt(), Paths.key(strongBucket, key));
    }
    Workers.inParallel(ranges.size(), range -> client.get(paths.get(range)).expect(404));
    await("the preferred leaders")
        .pollDelay(Duration.ZERO)
        .untilAsserted(
            () ->
                assertThat(client.get("/v1/cluster/leaders").expect(200).json().path("ranges"))
                    .isNotEmpty()
                    .allSatisfy(
                        range ->
                            assertThat(range.path("leader"))
                                .isEqualTo(
                                    ranges.get(range.path("range").asInt()).at("/owners/0"))));
  }
}
