package aitta.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.fairness.Tenant;
import aitta.core.model.Key;
import aitta.core.model.Spread;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListRequest;
import aitta.core.request.Request;
import aitta.core.request.Request.Content;
import aitta.core.request.Request.Supersedes;
import aitta.core.version.ClientContext;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsistencyCheckTest {
  private static final int RANGES = 128;
  private static final Key KEY = Key.of("carts", "anna");
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Returns the placements of the bucket with which a node accepts the request. */
  private static List<Spread> acceptedWith(PeerMessage.PeerRequest request) {
    return Stream.of(Spread.values())
        .filter(spread -> new ConsistencyCheck(RANGES, bucket -> spread).test(request))
        .toList();
  }

  private static PeerMessage.PeerRequest feed(boolean isStrong) {
    return new RangeMessage.FetchChanges(
        1, 0, 1, isStrong, "carts", new byte[0], null, 1, false, false);
  }

  private static PeerMessage.PeerRequest listing(ListRequest.Show show, boolean isStrong) {
    return new ListingMessage.ListRows(
        1, List.of(0), "carts\0", "", 1, 1, show, false, isStrong, Map.of());
  }

  @Test
  void eventualRequestsAreRefusedForAStrongBucket() {
    Content content = new Content(new byte[1], "text/plain", "", 0);
    Request.Write write =
        new Request.Write(
            KEY,
            content,
            Supersedes.AllKnown.INSTANCE,
            null,
            ConsistencyLevel.ONE,
            false,
            false,
            TIMEOUT);
    assertThat(
            List.of(
                new EventualMessage.Fetch(1, KEY, true),
                new EventualMessage.FetchContext(1, KEY, 1),
                new EventualMessage.Store(1, KEY, Siblings.EMPTY),
                new EventualMessage.Forward(1, write, 0, ClientContext.NOTHING),
                new EventualMessage.StoreHint(1, KEY, Set.of(), Siblings.EMPTY),
                new EventualMessage.FetchHint(1, KEY, List.of(), true),
                feed(false),
                listing(ListRequest.Show.KEYS, false)))
        .allSatisfy(request -> assertThat(acceptedWith(request)).containsExactly(Spread.APART));
  }

  @Test
  void strongRequestIsRefusedForAnEventualBucketAndInTheWrongRange() {
    Request read = new Request.Read(KEY, ConsistencyLevel.QUORUM, true, TIMEOUT);
    for (Spread assumed : Spread.values()) {
      var request =
          new StrongMessage.ForwardToLeader(
              1, assumed.rangeOf(KEY, RANGES), read, null, Tenant.SYSTEM);
      assertThat(acceptedWith(request))
          .isEqualTo(assumed == Spread.APART ? List.of() : List.of(assumed));
    }
  }

  @Test
  void strongFeedsAndListingsAreRefusedForAnEventualBucket() {
    assertThat(acceptedWith(feed(true))).containsExactly(Spread.BY_TAG, Spread.TOGETHER);
    assertThat(acceptedWith(listing(ListRequest.Show.KEYS, true)))
        .containsExactly(Spread.BY_TAG, Spread.TOGETHER);
  }

  @Test
  void listingOfBucketsMayStartInAnyBucket() {
    assertThat(acceptedWith(listing(ListRequest.Show.BUCKETS, false)))
        .containsExactly(Spread.values());
  }
}
