package aitta.server.store.listing;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.VirtualTime;
import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ListingMessage.ListRows;
import aitta.server.cluster.peer.message.ListingMessage.Rows;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which ranges a listing of a strong bucket queries, and with which requests. Only this node
 * responds.
 */
class StrongListingsTest {
  private static final NodeId SELF = new NodeId("a");
  private static final NodeId SILENT = new NodeId("b");
  private static final int RANGES = 128;

  private final ActorTestKit kit =
      ActorTestKit.create(VirtualTime.config().withFallback(ConfigFactory.load()));
  private final VirtualTime time = VirtualTime.of(kit.system());
  private final List<ListRows> asked = new CopyOnWriteArrayList<>();
  private List<NodeId> owners = List.of(SELF);
  private Duration timeout = Duration.ofMinutes(1);
  private Function<ListRows, List<Integer>> missing = listRows -> List.of();

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private ListOutcome list(Spread spread, Show show) {
    NodeClock clock = time.clock();
    Peers peers =
        new Peers(
            SELF,
            clock,
            (from, listRows, deadline, reply) -> {
              ListRows rows = (ListRows) listRows;
              asked.add(rows);
              reply.tell(new Rows(rows.id(), List.of(), "", missing.apply(rows), List.of()));
            },
            (to, envelope) -> true,
            DirectRef::of);
    List<Route> routes =
        IntStream.range(0, RANGES)
            .mapToObj(range -> new Route(range, owners, 1, Set.copyOf(owners), List.of(), Set.of()))
            .toList();
    CompletableFuture<ListOutcome> outcome = new CompletableFuture<>();
    ListRequest request = new ListRequest(show, "seats\0", "", 10, 1 << 20, false, timeout);
    kit.spawn(
            Listings.create(
                new Listings.Setup(
                    new SharedContext(clock, new Random(1), peers, null),
                    () -> routes,
                    Map::of,
                    bucket -> spread,
                    range -> null,
                    any -> null),
                new ShareStatistics()))
        .tell(new Listings.Submit(request, Tenant.SYSTEM, DirectRef.of(outcome::complete)));
    return time.get(outcome);
  }

  @Test
  void listingOfAStrongBucketReadsOnlyFromRaftLeaders() {
    assertThat(list(Spread.BY_TAG, Show.KEYS)).isEqualTo(new ListOutcome.Page(List.of(), null));
    assertThat(asked).singleElement().matches(ListRows::ledOnly);
    assertThat(asked.get(0).ranges()).hasSize(RANGES);
  }

  @Test
  void listingQueriesOnlyOneRangeIfTheBucketIsStoredInOneRange() {
    assertThat(list(Spread.TOGETHER, Show.META)).isInstanceOf(ListOutcome.Page.class);
    assertThat(asked)
        .extracting(ListRows::ranges)
        .containsExactly(Spread.TOGETHER.rangesOf("seats", RANGES));
  }

  @Test
  void listingOfBucketSizesQueriesAllRangesEvenIfThePageStartsAtASingleRangeBucket() {
    list(Spread.TOGETHER, Show.SIZES);
    assertThat(asked).singleElement().matches(rows -> !rows.ledOnly());
    assertThat(asked.get(0).ranges()).hasSize(RANGES);
  }

  /**
   * Each hedge restarts the page. With repeated hedging, a leader that needs a third of the timeout
   * would never get to respond.
   */
  @Test
  void requestToASlowLeaderIsHedgedAtMostOnce() {
    owners = List.of(SILENT, SELF);
    missing = ListRows::ranges;
    timeout = Duration.ofSeconds(1);
    assertThat(list(Spread.TOGETHER, Show.KEYS)).isInstanceOf(ListOutcome.Incomplete.class);
    assertThat(asked).hasSizeLessThan(2);
  }

  /**
   * If the listing never responded, a consistency change that waits for it would block the bucket
   * forever.
   */
  @Test
  void listingRespondsEvenIfItsCoordinatorCrashes() {
    missing =
        listRows -> {
          throw new IllegalStateException("simulated bug");
        };
    assertThat(list(Spread.TOGETHER, Show.KEYS)).isInstanceOf(ListOutcome.Incomplete.class);
  }
}
