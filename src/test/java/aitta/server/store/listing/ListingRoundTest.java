package aitta.server.store.listing;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.server.cluster.peer.message.ListingMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListingRoundTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");

  private static ListingRound round(int limit, List<List<NodeId>> owners) {
    return round(new ListingRound.Plan("", limit, 1 << 20), 1, owners);
  }

  private static ListingRound round(ListingRound.Plan plan, int needed, List<List<NodeId>> owners) {
    return new ListingRound(
        plan,
        owners.stream().map(its -> new ListingRound.RangeOwners(its, needed, its.size())).toList(),
        ListingRoundTest::keyOf);
  }

  private static ListingMessage.Rows rows(String reached, List<Integer> missing, String... names) {
    return new ListingMessage.Rows(
        1,
        List.of(names).stream().map(name -> new ListEntry(name, List.of(), List.of())).toList(),
        reached,
        missing,
        List.of());
  }

  private static Key keyOf(ListEntry entry) {
    return Key.of("bucket", entry.name());
  }

  private static ListOutcome.Page page(ListingRound round) {
    return (ListOutcome.Page) ((ListingRound.Done) round.step()).outcome();
  }

  private static List<String> names(ListOutcome.Page page) {
    return page.entries().stream().map(ListEntry::name).toList();
  }

  @Test
  void rangesOnTheSameNodeShareOneRequest() {
    ListingRound round = round(10, List.of(List.of(A, B), List.of(B, A), List.of(A, C)));
    List<ListingRound.RowRequest> asks = round.nextRequests();
    assertThat(asks).extracting(ListingRound.RowRequest::node).containsExactly(A, B);
    assertThat(asks.get(0).ranges()).containsExactly(0, 2);
    assertThat(round.nextRequests()).isEmpty();
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE);
  }

  @Test
  void pageIsNotReturnedWhileANodeMayStillSendAKeyThatSortsEarlier() {
    ListingRound round = round(10, List.of(List.of(A), List.of(B)));
    round.nextRequests();
    round.onResponse(1, rows("", List.of(), "k1", "k3"));
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE);
    round.onResponse(2, rows("k2x", List.of(), "k2"));
    // B's next row may sort before k3
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE);
    assertThat(round.nextRequests())
        .extracting(ListingRound.RowRequest::from)
        .containsExactly("k2x");
    round.onResponse(2, rows("", List.of()));
    assertThat(names(page(round))).containsExactly("k1", "k2", "k3");
    assertThat(page(round).next()).isNull();
  }

  @Test
  void pageHasAContinuationTokenOnlyIfMoreRowsExist() {
    ListingRound more = round(2, List.of(List.of(A)));
    assertThat(more.nextRequests().get(0).limit()).isEqualTo(3);
    more.onResponse(1, rows("", List.of(), "k1", "k2", "k3"));
    assertThat(names(page(more))).containsExactly("k1", "k2");
    assertThat(page(more).next()).isEqualTo("k3");
    ListingRound exact = round(2, List.of(List.of(A)));
    exact.nextRequests();
    exact.onResponse(1, rows("", List.of(), "k1", "k2"));
    assertThat(page(exact).next()).isNull();
  }

  @Test
  void aBucketInSeveralRangesIsListedOnce() {
    ListingRound round = round(2, List.of(List.of(A), List.of(B)));
    round.nextRequests();
    round.onResponse(1, rows("", List.of(), "x", "y"));
    round.onResponse(2, rows("", List.of(), "x", "y"));
    assertThat(names(page(round))).containsExactly("x", "y");
    assertThat(page(round).next()).isNull();
  }

  @Test
  void bucketSizeIsSummedAcrossNodes() {
    ListingRound round = round(1, List.of(List.of(A), List.of(B)));
    round.nextRequests();
    round.onResponse(1, sizes("", 3, 30));
    round.onResponse(2, rows("x\0", List.of()));
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE); // B may hold more of bucket x
    round.nextRequests();
    round.onResponse(2, sizes("", 4, 40));
    assertThat(page(round).entries())
        .containsExactly(new ListEntry("x\0", List.of(), List.of(7L, 70L)));
  }

  private static ListingMessage.Rows sizes(String reached, long keys, long bytes) {
    ListEntry size = new ListEntry("x\0", List.of(), List.of(keys, bytes));
    return new ListingMessage.Rows(1, List.of(size), reached, List.of(), List.of());
  }

  @Test
  void anotherOwnerIsQueriedWhenANodeReportsARangeAsMissing() {
    ListingRound round = round(10, List.of(List.of(A, B), List.of(A, C)));
    round.nextRequests();
    round.onResponse(1, rows("", List.of(1), "k1"));
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE);
    List<ListingRound.RowRequest> again = round.nextRequests();
    assertThat(again).extracting(ListingRound.RowRequest::node).containsExactly(C);
    assertThat(again.get(0).ranges()).containsExactly(1);
    round.onResponse(again.get(0).portion(), rows("", List.of(), "k0"));
    assertThat(names(page(round))).containsExactly("k0", "k1");
  }

  @Test
  void aRangeWithoutAnOwnerFailsTheWholePage() {
    ListingRound none = round(10, List.of(List.of(A), List.of()));
    assertThat(((ListingRound.Done) none.step()).outcome())
        .isInstanceOf(ListOutcome.Incomplete.class);
    ListingRound failed = round(10, List.of(List.of(A), List.of(B)));
    failed.nextRequests();
    failed.onResponse(1, rows("", List.of(), "k1"));
    failed.failed(2);
    assertThat(((ListingRound.Done) failed.step()).outcome())
        .isInstanceOf(ListOutcome.Incomplete.class);
  }

  @Test
  void slowRequestIsHedgedIfAnotherOwnerExists() {
    ListingRound round = round(10, List.of(List.of(A, B), List.of(C)));
    round.nextRequests();
    assertThat(round.hedge()).isTrue();
    assertThat(round.nextRequests()).extracting(ListingRound.RowRequest::node).containsExactly(B);
    assertThat(round.hedge()).isFalse();
    assertThat(round.awaited()).containsExactlyInAnyOrder(B, C);
    round.onResponse(3, rows("", List.of(), "k"));
    round.onResponse(1, rows("", List.of(), "late")); // A's late response is ignored
    round.onResponse(2, rows("", List.of()));
    assertThat(names(page(round))).containsExactly("k");
  }

  @Test
  void responseOfASlowNodeIsUsedIfItArrivesBeforeHedgedRequestsComplete() {
    ListingRound round = round(10, List.of(List.of(A, B, C), List.of(A, C, B)));
    round.nextRequests();
    round.hedge();
    round.onResponse(round.nextRequests().get(0).portion(), rows("", List.of(), "k0 of B"));
    round.hedge();
    ListingRound.RowRequest last = round.nextRequests().get(0);
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE);

    round.onResponse(1, rows("k2", List.of(), "k0", "k1"));
    round.onResponse(last.portion(), rows("", List.of(), "k1 of B"));
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE);
    assertThat(round.nextRequests()).extracting(ListingRound.RowRequest::node).containsExactly(A);

    round.failed(1); // B and C are still available for the remaining rows
    round.nextRequests().forEach(ask -> round.onResponse(ask.portion(), rows("", List.of(), "k2")));
    assertThat(names(page(round))).containsExactly("k0", "k1", "k2");
  }

  @Test
  void lateResponseDoesNotDiscardRowsThatAnotherNodeReturnedForADifferentRange() {
    ListingRound round = round(10, List.of(List.of(A, B), List.of(A, C)));
    round.nextRequests();
    round.onResponse(1, rows("k2", List.of(1), "k0"));
    round.onResponse(round.nextRequests().get(0).portion(), rows("", List.of(), "k1", "k3"));
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE);
    assertThat(round.nextRequests()).extracting(ListingRound.RowRequest::node).containsExactly(A);
    assertThat(round.hedge()).isTrue();
    round.onResponse(1, rows("", List.of(), "k2"));
    assertThat(names(page(round))).containsExactly("k0", "k1", "k2", "k3");
  }

  /**
   * Responses arrive in random order and size, requests are hedged at random moments, and A may be
   * missing a range.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void hedgingNeitherLosesNorRepeatsARow(int needed) {
    List<List<NodeId>> owners = List.of(List.of(A, B, C, D), List.of(A, C, B), List.of(B, C, A));
    List<String> all = IntStream.range(10, 40).mapToObj(i -> "k" + i).toList();
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      ListingRound round = round(new ListingRound.Plan("", 100, 1 << 20), needed, owners);
      boolean isLacking = random.nextBoolean();
      List<ListingRound.RowRequest> open = new ArrayList<>();
      while (round.step() == ListingRound.Wait.INSTANCE) {
        open.addAll(round.nextRequests());
        if (random.nextInt(4) == 0) {
          round.hedge();
          continue;
        }
        ListingRound.RowRequest ask = open.remove(random.nextInt(open.size()));
        List<Integer> missing =
            isLacking && ask.node().equals(A) && ask.ranges().contains(0) ? List.of(0) : List.of();
        List<String> its =
            all.stream()
                .filter(name -> ask.ranges().contains(all.indexOf(name) % owners.size()))
                .filter(name -> !missing.contains(all.indexOf(name) % owners.size()))
                .filter(name -> name.compareTo(ask.from()) >= 0)
                .toList();
        int count = Math.min(its.size(), 1 + random.nextInt(5));
        String reached = count < its.size() ? its.get(count) : "";
        String[] names = its.subList(0, count).toArray(String[]::new);
        round.onResponse(ask.portion(), rows(reached, missing, names));
      }
      assertThat(names(page(round))).as("seed %d", seed).isEqualTo(all);
      assertThat(round.disputed()).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void partialPageIsReturnedAtTheDeadlineOnlyIfTheListingMadeProgress() {
    ListingRound round = round(10, List.of(List.of(A), List.of(B)));
    round.nextRequests();
    round.onResponse(1, rows("", List.of(), "k1", "k5"));
    assertThat(round.outcomeAtDeadline()).isInstanceOf(ListOutcome.Incomplete.class);
    round.onResponse(2, rows("k3", List.of(), "k2"));
    round.step();
    ListOutcome.Page page = (ListOutcome.Page) round.outcomeAtDeadline();
    assertThat(names(page)).containsExactly("k1", "k2");
    assertThat(page.next()).isEqualTo("k3");
  }

  @Test
  void bucketIsListedEvenIfAnotherNodeIsStillScanningItsTombstones() {
    ListingRound round = round(10, List.of(List.of(A), List.of(B)));
    round.nextRequests();
    round.onResponse(1, rows("", List.of(), "b", "c"));
    round.onResponse(2, rows("b\0k9", List.of()));
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE);
    ListOutcome.Page page = (ListOutcome.Page) round.outcomeAtDeadline();
    assertThat(names(page)).containsExactly("b");
    assertThat(page.next()).isEqualTo("b\u0001");
    assertThat(round.nextRequests())
        .extracting(ListingRound.RowRequest::from)
        .containsExactly("b\u0001");
    round.onResponse(2, rows("", List.of(), "d"));
    assertThat(names(page(round))).containsExactly("b", "c", "d");
  }

  @Test
  void listingFailsOverToAnotherOwnerIfAResponseDoesNotAdvanceTheScan() {
    ListingRound round = round(10, List.of(List.of(A, B)));
    ListingRound.RowRequest first = round.nextRequests().get(0);
    round.onResponse(first.portion(), rows("k", List.of()));
    ListingRound.RowRequest second = round.nextRequests().get(0);
    round.onResponse(second.portion(), rows("k", List.of()));
    assertThat(round.nextRequests().get(0).node()).isEqualTo(B);
  }

  @Test
  void keyIsFlaggedAsDisputedIfOnlySomeOfTheQueriedReplicasReturnIt() {
    ListingRound round =
        round(new ListingRound.Plan("", 10, 1 << 20), 2, List.of(List.of(A, B, C)));
    assertThat(round.nextRequests())
        .extracting(ListingRound.RowRequest::node)
        .containsExactly(A, B);
    round.onResponse(1, rows("", List.of(), "k1", "k2", "k4"));
    assertThat(round.step()).isEqualTo(ListingRound.Wait.INSTANCE);
    assertThat(round.hedge()).isTrue(); // the request to B is hedged to C
    ListingRound.RowRequest third = round.nextRequests().get(0);
    assertThat(third.node()).isEqualTo(C);
    round.onResponse(third.portion(), rows("", List.of(), "k2", "k3", "k4"));
    assertThat(names(page(round))).containsExactly("k1", "k2", "k3", "k4");
    assertThat(round.disputed()).containsExactlyInAnyOrder("k1", "k3");
  }

  @Test
  void pageFailsIfARangeHasTooFewReachableOwners() {
    ListingRound round =
        round(new ListingRound.Plan("", 10, 1 << 20), 2, List.of(List.of(A, B), List.of(B)));
    assertThat(((ListingRound.Done) round.step()).outcome())
        .isInstanceOf(ListOutcome.Incomplete.class);
    assertThat(round.isMoving()).isFalse();
  }

  /** Compares the pages with a simple sorted set of all keys, while nodes fail at random. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void pagingReturnsEveryKeyOnceInOrder(long seed) {
    Random random = new Random(seed);
    int ranges = 1 + random.nextInt(300);
    List<TreeSet<String>> data = new ArrayList<>();
    TreeSet<String> expected = new TreeSet<>();
    IntStream.range(0, ranges).forEach(i -> data.add(new TreeSet<>()));
    for (int i = 0; i < 1000; i++) {
      String name = Integer.toString(random.nextInt(100_000), 36);
      if (expected.add(name)) {
        data.get(random.nextInt(ranges)).add(name);
      }
    }
    List<String> found = new ArrayList<>();
    String from = "";
    while (from != null) {
      ListOutcome.Page page = run(from, data, random);
      found.addAll(names(page));
      from = page.next();
    }
    assertThat(found).as("seed %d", seed).containsExactlyElementsOf(expected);
  }

  private static ListOutcome.Page run(String from, List<TreeSet<String>> data, Random random) {
    List<NodeId> nodes = List.of(A, B, C);
    List<List<NodeId>> owners = new ArrayList<>();
    for (int i = 0; i < data.size(); i++) {
      NodeId other = nodes.get(random.nextInt(2));
      owners.add(List.of(other, C));
    }
    ListingRound.Plan plan = new ListingRound.Plan(from, 1 + random.nextInt(100), 1 << 20);
    ListingRound round = round(plan, 1, owners);
    List<ListingRound.RowRequest> open = new ArrayList<>();
    while (true) {
      ListingRound.Step step = round.step();
      if (step instanceof ListingRound.Done done) {
        return (ListOutcome.Page) done.outcome();
      }
      open.addAll(round.nextRequests());
      ListingRound.RowRequest ask = open.remove(random.nextInt(open.size()));
      boolean reliable = ask.node().equals(C);
      if (!reliable && random.nextInt(4) == 0) {
        round.failed(ask.portion());
      } else {
        round.onResponse(ask.portion(), answer(ask, data, !reliable && random.nextInt(4) == 0));
      }
    }
  }

  private static ListingMessage.Rows answer(
      ListingRound.RowRequest ask, List<TreeSet<String>> data, boolean lacksOne) {
    List<Integer> missing = lacksOne ? List.of(ask.ranges().get(0)) : List.of();
    TreeMap<String, Integer> all = new TreeMap<>();
    for (int range : ask.ranges()) {
      if (!missing.contains(range)) {
        data.get(range).tailSet(ask.from()).forEach(name -> all.put(name, range));
      }
    }
    List<String> names = List.copyOf(all.keySet());
    int shown = Math.min(ask.limit(), names.size());
    String reached = shown < names.size() ? names.get(shown) : "";
    return rows(reached, missing, names.subList(0, shown).toArray(String[]::new));
  }

  @Test
  void rangeIsTreatedAsEmptyIfAMajorityOfReplicasNeverCreatedItsRaftLog() {
    ListingRound round = round(10, List.of(List.of(A, B, C), List.of(A, B, C)));
    round.onResponse(
        round.nextRequests().get(0).portion(),
        rows("", List.of()).without(List.of(0, 1), List.of(0, 1)));
    round.onResponse(
        round.nextRequests().get(0).portion(),
        rows("", List.of()).without(List.of(0, 1), List.of(0)));
    ListingRound.RowRequest last = round.nextRequests().get(0);
    // B has a Raft log for range 1, and C is its leader
    assertThat(last.ranges()).containsExactly(1);
    round.onResponse(last.portion(), rows("", List.of(), "k"));
    assertThat(names(page(round))).containsExactly("k");
  }

  @Test
  void listingFailsIfARangesRaftLogMayExistOnlyOnUnreachableReplicas() {
    ListingRound round =
        new ListingRound(
            new ListingRound.Plan("", 10, 1 << 20),
            List.of(new ListingRound.RangeOwners(List.of(A), 1, 3)),
            ListingRoundTest::keyOf);
    round.onResponse(
        round.nextRequests().get(0).portion(), rows("", List.of()).without(List.of(0), List.of(0)));
    assertThat(((ListingRound.Done) round.step()).outcome())
        .isInstanceOf(ListOutcome.Incomplete.class);
  }

  @Test
  void keyNeedsOnlyTheQuorumOfItsOwnRangeWhileRangesDifferInSize() {
    int small = Key.of("bucket", "k1").range(16);
    List<ListingRound.RangeOwners> owners =
        IntStream.range(0, 16)
            .mapToObj(range ->
                range == small
                    ? new ListingRound.RangeOwners(List.of(A, B, C), 2, 3)
                    : new ListingRound.RangeOwners(List.of(A, B, C, D), 3, 4))
            .toList();
    ListingRound round =
        new ListingRound(new ListingRound.Plan("", 10, 1 << 20), owners, ListingRoundTest::keyOf);
    for (ListingRound.RowRequest ask : round.nextRequests()) {
      round.onResponse(
          ask.portion(),
          ask.node().equals(C) ? rows("", List.of()) : rows("", List.of(), "k1", "k2"));
    }
    assertThat(names(page(round))).containsExactly("k1", "k2");
    assertThat(round.disputed()).containsExactly("k2");
  }
}
