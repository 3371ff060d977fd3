package aitta.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.fairness.Tenant;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClusterStoreTest {
  /** The Redis command INFO lists the databases, and is answered before the node is ready. */
  @Test
  void listingIsIncompleteWhileTheNodeStarts() {
    Store starting =
        new ClusterStore(null, () -> null, null, null, (request, outcome) -> {}, cause -> {});
    ListRequest buckets =
        new ListRequest(ListRequest.Show.BUCKETS, "a", "b", 1, 1024, false, Duration.ofSeconds(1));
    assertThat(starting.list(buckets, Tenant.SYSTEM).toCompletableFuture().join())
        .isInstanceOf(ListOutcome.Incomplete.class);
  }
}
