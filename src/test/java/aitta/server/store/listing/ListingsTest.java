package aitta.server.store.listing;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.VirtualTime;
import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests listings while owners are changing, stale or unreachable. */
class ListingsTest {
  private static final NodeId SELF = new NodeId("a");
  private static final NodeId OTHER = new NodeId("b");
  private static final Duration LONG = Duration.ofMinutes(1);

  private final ActorTestKit kit =
      ActorTestKit.create(VirtualTime.config().withFallback(ConfigFactory.load()));
  private final VirtualTime time = VirtualTime.of(kit.system());
  private final NodeClock clock = time.clock();
  private final AtomicInteger asked = new AtomicInteger();
  private final List<NodeId> askedNodes = new CopyOnWriteArrayList<>();
  private Map<NodeId, Long> lacking = Map.of();
  private ConsistencyLevel r = ConsistencyLevel.ONE;
  private volatile Map<Integer, Integer> epochs;
  private Peers peers;

  @AfterEach
  void assertNoRequestIsLeftOpen() {
    kit.shutdownTestKit();
    assertThat(peers.openCount()).isZero();
  }

  /**
   * Requests one page of a ring that has a single range.
   *
   * @param refusals the number of initial requests whose responses report the range as missing
   */
  private ListOutcome list(NodeId owner, int refusals, Duration timeout) {
    return list(
        new Route(0, List.of(owner), 1, Set.of(SELF), List.of(), Set.of()), refusals, timeout);
  }

  private ListOutcome list(Route route, int refusals, Duration timeout) {
    peers =
        new Peers(
            SELF,
            clock,
            (from, listRows, deadline, reply) -> {
              epochs = ((ListingMessage.ListRows) listRows).epochs();
              boolean refuses = asked.getAndIncrement() < refusals;
              reply.tell(
                  new ListingMessage.Rows(
                      listRows.id(),
                      refuses ? List.of() : List.of(new ListEntry("b\0k", List.of(), List.of())),
                      "",
                      refuses ? List.of(0) : List.of(),
                      List.of()));
            },
            (to, envelope) -> {
              askedNodes.add(to);
              return true;
            },
            DirectRef::of);
    var listings =
        kit.spawn(
            Listings.create(
                new Listings.Setup(
                    new SharedContext(clock, new Random(), peers, null),
                    () -> List.of(route),
                    () -> lacking,
                    bucket -> Spread.APART,
                    range -> null,
                    request -> null),
                new ShareStatistics()));
    CompletableFuture<ListOutcome> outcome = new CompletableFuture<>();
    var request = new ListRequest(ListRequest.Show.KEYS, "", "", 10, 1 << 20, false, timeout, r);
    listings.tell(new Listings.Submit(request, Tenant.SYSTEM, DirectRef.of(outcome::complete)));
    return time.get(outcome);
  }

  @Test
  void listingRetriesARangeWhileItsOwnersAreChanging() {
    assertThat(list(SELF, 3, LONG)).isInstanceOf(ListOutcome.Page.class);
    assertThat(asked).hasValue(4);
  }

  @Test
  void pageFailsAtTheDeadlineIfNoOwnerServesARange() {
    ListOutcome outcome = list(SELF, Integer.MAX_VALUE, Duration.ofMillis(300));
    // The message depends on whether the deadline falls between two attempts or while a request is
    // outstanding.
    assertThat(((ListOutcome.Incomplete) outcome).detail()).containsAnyOf("range 0", "owners [a]");
  }

  /** A stale owner was down for a while, so its listing would omit the writes that it missed. */
  @Test
  void staleOwnerIsQueriedLastEvenIfTheOthersAreRemote() {
    Route both =
        new Route(0, List.of(OTHER, SELF), 1, Set.of(SELF, OTHER), List.of(), Set.of(OTHER));
    assertThat(list(both, 0, LONG)).isInstanceOf(ListOutcome.Page.class);
    assertThat(askedNodes).isEmpty();
    lacking = Map.of(SELF, 2L, OTHER, 1L);
    assertThat(list(both, 0, Duration.ofSeconds(4))).isInstanceOf(ListOutcome.Page.class);
    // This node is asked only after OTHER has failed to respond.
    assertThat(askedNodes).containsExactly(OTHER);
  }

  @Test
  void listingFailsImmediatelyIfAllOwnersOfARangeAreDown() {
    assertThat(list(OTHER, 0, LONG)).isInstanceOf(ListOutcome.Incomplete.class);
    assertThat(asked).hasValue(0);
  }

  @Test
  void onlyAStrictListingNamesTheEpochOfEachRange() {
    list(SELF, 0, LONG);
    assertThat(epochs).isEmpty();
    r = ConsistencyLevel.QUORUM;
    list(SELF, 0, LONG);
    assertThat(epochs).isEqualTo(Map.of(0, 1));
  }

  @Test
  void scannerGivesUpAPageForAnotherTenantAndIsRefusedUntilThereIsRoom() {
    // The owner never responds, so the pages run until they are ended.
    peers =
        new Peers(
            SELF, clock, (from, rows, deadline, reply) -> {}, (to, any) -> true, DirectRef::of);
    ShareStatistics statistics = new ShareStatistics();
    Route route = new Route(0, List.of(SELF), 1, Set.of(SELF), List.of(), Set.of());
    var listings =
        kit.spawn(
            Listings.create(
                new Listings.Setup(
                    new SharedContext(clock, new Random(), peers, null),
                    () -> List.of(route),
                    Map::of,
                    bucket -> Spread.APART,
                    range -> null,
                    request -> null),
                statistics));
    var request = new ListRequest(ListRequest.Show.VALUES, "", "", 10, 1 << 20, false, LONG, r);
    List<CompletableFuture<ListOutcome>> pages = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      CompletableFuture<ListOutcome> page = new CompletableFuture<>();
      pages.add(page);
      Tenant tenant = new Tenant(i == 8 ? "quiet" : "scanner");
      listings.tell(new Listings.Submit(request, tenant, DirectRef.of(page::complete)));
    }
    time.settle();

    assertThat(pages.subList(1, 9)).noneMatch(CompletableFuture::isDone);
    assertThat(List.of(pages.get(0), pages.get(9)))
        .allMatch(page -> page.getNow(null) instanceof ListOutcome.Overloaded);
    assertThat(List.of(statistics.used(), statistics.displaced(), statistics.refused()))
        .containsExactly(64L, 1L, 1L);
  }
}
