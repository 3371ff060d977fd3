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
   * Waits until every range has a leader whose followers have caught up. All nodes must be running.
   *
   * @param strongBucket a bucket in which one key per range is read, because a range elects a
   *     leader on its first use
   */
  static void awaitElections(TestClient client, String strongBucket) {
    JsonNode ranges = client.get("/v1/cluster/ring").expect(200).json().path("ranges");
    Map<Integer, String> paths = new HashMap<>();
    for (int i = 0; paths.size() < ranges.size(); i++) {
      String key = "absent-" + i;
      Reply located = client.get("/v1/cluster/locate?bucket=" + strongBucket + "&key=" + key);
      paths.put(located.expect(200).json().path("range").asInt(), Paths.key(strongBucket, key));
    }
    Workers.Task<Reply> read = range -> client.get(paths.get(range)).expect(404);
    Workers.inParallel(ranges.size(), read);
    await("all followers to catch up")
        .pollDelay(Duration.ZERO)
        .untilAsserted(
            () ->
                assertThat(client.get("/v1/cluster/leaders").expect(200).json().path("ranges"))
                    .isNotEmpty()
                    .allSatisfy(
                        range ->
                            assertThat(range.path("followers"))
                                .isNotEmpty()
                                .allMatch(follower -> follower.path("lag").asLong(-1) == 0)));
    // Each leader has now offered its range to the preferred owner, and reads wait for that
    // transfer.
    // The offer is made only once, so the preferred owner does not always end up leading.
    Workers.inParallel(ranges.size(), read);
  }
}
