package aitta.server.store.feed;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.feed.FeedPart;
import aitta.core.feed.FeedPosition;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.store.feed.FollowedBucket.Failure;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the change feeds of several clients of one bucket, against owners that respond late, out of
 * order, or not at all.
 */
@Tag("extended")
class FollowedBucketTest {
  private static final List<NodeId> NODES =
      List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));
  private static final int RANGES = 3;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final List<FakeOwners> ranges = new ArrayList<>();
  private final Permit memory = new Account("feeds", 300_000).newPermit();
  private List<NodeId> owners = NODES;
  private FollowedBucket bucket = new FollowedBucket(range -> owners, false, false);
  private NodeId leader; // null for an eventual bucket
  private final List<FetchRequest> asked = new ArrayList<>();
  private long now = SECOND;

  FollowedBucketTest() {
    for (int range = 0; range < RANGES; range++) {
      ranges.add(new FakeOwners(range, NODES));
    }
  }

  /** A feed client that records the changes and the last cursor that it receives. */
  private final class Client {
    private final Map<String, Long> known = new HashMap<>();
    private final String prefix;
    private BucketReader reader;
    private List<FeedPosition> places;
    private boolean isOver;
    private int received;

    Client(String prefix, FeedPosition since) {
      this.prefix = prefix;
      this.places = Collections.nCopies(RANGES, since);
    }

    void open(Duration wait) {
      reader = new BucketReader(request(prefix, List.of(0, 1, 2), places, wait), memory);
      isOver = false;
      bucket.open(reader, now);
    }

    void take() {
      take(Integer.MAX_VALUE);
    }

    /**
     * Consumes at most {@code most} lines. If more are available, the client disconnects and
     * reconnects.
     */
    void take(int most) {
      if (isOver || !reader.isOpen()) {
        return;
      }
      int left = most;
      for (Feed.Batch news = news(); news != null && !isOver; news = news()) {
        for (Feed.Line line : news.lines()) {
          if (left-- == 0) {
            reopen(Duration.ofSeconds(5));
            return;
          }
          if (line instanceof Feed.Checkpoint mark) {
            places = mark.cursor().positions();
          } else {
            take(((Feed.Change) line).changed());
          }
        }
        isOver = news.isLast();
      }
    }

    private void take(Changed change) {
      String key = new String(change.key().name(), StandardCharsets.US_ASCII);
      assertThat(key).startsWith(prefix);
      known.put(key, change.entry().expiresAtMillis());
      received++;
    }

    private Feed.Batch news() {
      assertThat(reader.failure()).isNull();
      Feed.Batch news = bucket.take(reader, now);
      assertThat(reader.nanosUntilDue(now))
          .as("the delay until the next check")
          .isBetween(1L, 60 * SECOND);
      return news;
    }

    /** Reconnects with the last cursor that the client received. */
    void reopen(Duration wait) {
      bucket.close(reader);
      open(wait);
    }
  }

  private static FeedRequest request(
      String prefix, List<Integer> ranges, List<FeedPosition> places, Duration wait) {
    byte[] bytes = prefix.getBytes(StandardCharsets.US_ASCII);
    return new FeedRequest(
        "b", false, bytes, FeedPart.WHOLE, ranges, places, false, wait, Duration.ofSeconds(2));
  }

  private void collect() {
    asked.addAll(bucket.drainRequests());
    bucket.drainReadyReaders();
  }

  private void answer(FetchRequest fetch) {
    if (leader == null || leader.equals(fetch.owner())) {
      bucket.onResponse(fetch, ranges.get(fetch.range()).answer(fetch), now);
    } else {
      bucket.onFailure(fetch, Failure.UNAVAILABLE, now);
    }
  }

  /** Responds to fetch requests until none is left. */
  private void settle() {
    for (collect(); !asked.isEmpty(); collect()) {
      answer(asked.remove(0));
    }
  }

  private static Failure forgottenIn(int range, FetchRequest fetch) {
    return fetch.range() == range ? Failure.FORGOTTEN : Failure.UNAVAILABLE;
  }

  private void write(int range, String key) {
    ranges.get(range).write(key, NODES, List.of()).run();
  }

  private void changed(int range) {
    BitSet changed = new BitSet();
    changed.set(range);
    NODES.forEach(node -> bucket.changed(node, changed, now));
  }

  @Test
  void changeFeedDeliversEachKeyOnceWhenReadFromTheBeginning() {
    for (int i = 0; i < 100; i++) {
      write(i % RANGES, "k" + i % 30);
    }
    Client client = new Client("", FeedPosition.BEGINNING);
    client.open(Duration.ZERO);
    while (!client.isOver) {
      settle();
      client.take();
    }
    assertThat(client.received).isEqualTo(30);
    client.reopen(Duration.ZERO);
    settle();
    client.take();
    assertThat(client.isOver).isTrue();
    assertThat(client.received).as("no change is delivered twice").isEqualTo(30);
  }

  /** The clock does not advance, and the client disconnects after 150 lines on each connection. */
  @ParameterizedTest
  @ValueSource(ints = {1, RANGES})
  void clientThatKeepsDisconnectingStillDrainsABacklog(int rangesWithKeys) {
    for (int i = 0; i < 600; i++) {
      write(i % rangesWithKeys, "k" + i);
    }
    Client client = new Client("", FeedPosition.BEGINNING);
    client.open(Duration.ZERO);
    for (int connection = 0; connection < 40; connection++) {
      settle();
      client.take(150);
    }
    assertThat(client.known).hasSize(600);
  }

  /**
   * Returns a client that has received only some of the 3,000 changes in a range, all from the
   * first owner.
   */
  private Client behind() {
    for (int i = 0; i < 3000; i++) {
      write(0, "k" + i);
    }
    Client client = new Client("", FeedPosition.BEGINNING);
    client.open(Duration.ZERO);
    settle();
    now += 2 * SECOND;
    client.take();
    assertThat(client.received).isBetween(1, 2999);
    return client;
  }

  private void readOn(Client client) {
    client.reopen(Duration.ZERO);
    while (!client.isOver) {
      settle();
      client.take();
    }
  }

  @Test
  void laggingFeedClientReceivesNoDuplicatesAfterReconnectingToAnotherNode() {
    Client client = behind();
    owners = List.of(NODES.get(1), NODES.get(2), NODES.get(0));
    readOn(client);
    assertThat(client.received).isEqualTo(3000);
  }

  @Test
  void laggingFeedClientRereadsTheRangeIfTheReplicaItWasReadingIsUnreachable() {
    Client client = behind();
    int before = client.received;
    owners = NODES.subList(1, 3);
    readOn(client);
    assertThat(client.received).isEqualTo(before + 3000);
  }

  /**
   * A cursor of the shared fetcher states that all changes of the range have been read. The lagging
   * client has not read them all, so it must not receive that cursor.
   */
  @Test
  void cursorOfALaggingClientDoesNotSkipUnreadChanges() {
    Client waiting = new Client("", FeedPosition.NOW);
    write(0, "k");
    waiting.open(Duration.ofHours(1));
    settle();
    for (int i = 0; i < 3000; i++) {
      write(0, "k" + i);
    }
    write(0, "k");
    Client client = new Client("", FeedPosition.BEGINNING);
    client.open(Duration.ofHours(1));
    settle();
    now += 2 * SECOND;
    client.take();
    assertThat(client.known).doesNotContainKey("k");
    assertThat(client.places.get(0).complete()).isZero();
  }

  @Test
  void unresponsiveOwnerDelaysOpeningAFeedByOnlyOneTimeout() {
    NodeId silent = NODES.get(0);
    List<Integer> many = IntStream.range(0, 100).boxed().toList();
    List<FeedPosition> places =
        Collections.nCopies(many.size(), new FeedPosition(FeedPosition.startOf(silent, 0), 0));
    BucketReader reader = new BucketReader(request("", many, places, Duration.ZERO), memory);
    bucket.open(reader, now);
    List<FetchRequest> first = bucket.drainRequests();
    assertThat(first)
        .hasSizeLessThan(many.size())
        .extracting(FetchRequest::owner)
        .containsOnly(silent);
    first.forEach(fetch -> bucket.onFailure(fetch, Failure.TIMEOUT, now));
    for (collect(); !reader.isOpen(); collect()) {
      FetchRequest fetch = asked.remove(0);
      assertThat(fetch.owner()).isNotEqualTo(silent);
      bucket.onResponse(fetch, ranges.get(0).answer(fetch), now);
    }
  }

  /**
   * Each iteration simulates connecting through a different node, which prefers a different owner.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void feedResumesFromTheSameReplicaWhicheverNodeTheClientReconnectsTo(int waitSeconds) {
    ranges.forEach(FakeOwners::withoutMatches);
    for (int i = 0; i < 30; i++) {
      write(i % RANGES, "k" + i);
    }
    Client client = new Client("", FeedPosition.NOW);
    client.open(Duration.ZERO);
    settle();
    client.take();
    for (int node = 1; node <= NODES.size(); node++) {
      owners = new ArrayList<>(NODES);
      Collections.rotate(owners, -node);
      bucket = new FollowedBucket(range -> owners, false, false);
      Client local = new Client("", FeedPosition.NOW);
      local.open(Duration.ofHours(1));
      settle();
      client.open(Duration.ofSeconds(waitSeconds));
      settle();
      write(0, "new" + node);
      changed(0);
      settle();
      now += 5 * SECOND;
      client.take();
      assertThat(client.isOver).isTrue();
    }
    readOn(client);
    assertThat(client.known).containsOnlyKeys("new1", "new2", "new3");
    assertThat(client.received).isEqualTo(3);
  }

  @Test
  void fetchingStopsWhenTheLastClientDisconnects() {
    Client client = new Client("", FeedPosition.NOW);
    client.open(Duration.ofHours(1));
    settle();
    bucket.close(client.reader);
    changed(0);
    assertThat(bucket.drainRequests()).isEmpty();
  }

  private Client waitingInStrongBucket() {
    Client client = new Client("", FeedPosition.NOW);
    client.open(Duration.ofHours(1));
    settle();
    client.take();
    return client;
  }

  private void makeStrong() {
    bucket = new FollowedBucket(range -> owners, true, false);
    leader = NODES.get(0);
  }

  /** The former leader sends no notifications while it recovers from a lost disk. */
  @Test
  void feedSwitchesToANewRaftLeaderWhenThatLeaderAnnouncesAChange() {
    makeStrong();
    Client client = waitingInStrongBucket();
    leader = NODES.get(1);
    write(0, "k");
    bucket.changed(leader, BitSet.valueOf(new long[] {1}), now);
    bucket.drainRequests().forEach(this::answer); // the former leader refuses
    bucket.drainRequests().forEach(this::answer);
    client.take();
    assertThat(client.known).containsOnlyKeys("k");
  }

  @Test
  void clientOfAStrongBucketCatchesUpAfterALeaderChange() {
    makeStrong();
    waitingInStrongBucket();
    leader = NODES.get(1);
    for (int i = 0; i < 300; i++) {
      write(i % RANGES, "k" + i);
    }
    Client client = new Client("", FeedPosition.BEGINNING);
    client.open(Duration.ofHours(1));
    for (int round = 0; round < 20; round++) {
      bucket.drainRequests().forEach(this::answer);
      client.take();
    }
    assertThat(client.known).hasSize(300);
  }

  @Test
  void thousandCaughtUpClientsShareOneFetchRequest() {
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      Client client = new Client("k" + (1000 + i), FeedPosition.NOW);
      client.open(Duration.ofHours(1));
      settle();
      client.take();
      clients.add(client);
    }
    bucket.changed(NODES.get(0), new BitSet(), now);
    collect();
    assertThat(asked).as("requests sent while nothing has changed").isEmpty();
    write(1, "k1007");
    write(1, "other");
    changed(1);
    collect();
    assertThat(asked).hasSize(1);
    answer(asked.remove(0));
    assertThat(bucket.drainReadyReaders()).containsExactly(clients.get(7).reader);
    clients.get(7).take();
    assertThat(clients.get(7).known).containsOnlyKeys("k1007");
  }

  @Test
  void slowClientMissesNoChangeWhenItsBufferFills() {
    Client slow = new Client("", FeedPosition.NOW);
    Client quick = new Client("", FeedPosition.NOW);
    slow.open(Duration.ofHours(1));
    quick.open(Duration.ofHours(1));
    settle();
    for (int i = 0; i < 5000; i++) {
      write(i % RANGES, "key-" + i);
      changed(i % RANGES);
      settle();
      quick.take();
    }
    assertThat(slow.reader.own()).as("the slow reader's private fetchers").hasSize(RANGES);
    while (slow.received < 5000) {
      int before = slow.received;
      slow.take();
      settle();
      assertThat(slow.received + slow.reader.own().size()).isGreaterThan(before);
    }
    assertThat(slow.known).isEqualTo(quick.known).hasSize(5000);
    assertThat(slow.reader.own()).as("private fetchers after catching up").isEmpty();
  }

  @Test
  void feedEndsWithACursorAfterItsIdleTimeout() {
    Client client = new Client("", FeedPosition.NOW);
    client.open(Duration.ofSeconds(30));
    settle();
    client.take();
    now += 20 * SECOND;
    write(0, "k");
    changed(0);
    settle();
    client.take();
    now += 29 * SECOND;
    client.take();
    assertThat(client.isOver).isFalse();
    now += SECOND;
    client.take();
    assertThat(client.isOver).isTrue();
    assertThat(client.places).noneMatch(place -> place.start() == 0);
  }

  @Test
  void feedFailsOverToAnotherReplicaWhenAFetchIsRefused() {
    write(0, "k");
    Client client = new Client("", FeedPosition.BEGINNING);
    client.open(Duration.ZERO);
    collect();
    List.copyOf(asked).forEach(fetch -> bucket.onFailure(fetch, forgottenIn(0, fetch), now));
    asked.clear();
    collect();
    assertThat(asked).extracting(FetchRequest::owner).containsOnly(NODES.get(1));
    settle();
    client.take();
    assertThat(client.known).containsOnlyKeys("k");
  }

  @Test
  void feedFailsOverWhenItsSourceNodeNoLongerOwnsTheRange() {
    Client client = new Client("", FeedPosition.NOW);
    client.open(Duration.ofHours(1));
    settle();
    client.take();
    owners = NODES.subList(1, 3);
    write(0, "k");
    bucket.checkOwners(range -> owners, now);
    collect();
    assertThat(asked).extracting(FetchRequest::owner).hasSize(RANGES).containsOnly(NODES.get(1));
    settle();
    client.take();
    assertThat(client.known).containsOnlyKeys("k");
  }

  @Test
  void clientsMissNoChangeWhenTheMemoryBudgetIsExhausted() {
    for (int i = 0; i < 3000; i++) {
      write(i % RANGES, "key-" + i);
    }
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      Client client = new Client("", FeedPosition.BEGINNING);
      client.open(Duration.ZERO);
      clients.add(client);
    }
    int waits = 0;
    while (!clients.stream().allMatch(client -> client.isOver)) {
      settle();
      clients.forEach(Client::take);
      long held = memory.bytes();
      bucket.resume(now);
      if (memory.bytes() > held) { // A fetch that had waited for memory has been sent.
        waits++;
      }
    }
    assertThat(waits).isPositive();
    assertThat(clients).allSatisfy(client -> assertThat(client.known).hasSize(3000));
  }

  @Test
  void feedCursorExpiresIfAllReplicasHaveGarbageCollectedUnreadTombstones() {
    Client client = new Client("", FeedPosition.BEGINNING);
    client.open(Duration.ofHours(1));
    for (int i = 0; i < NODES.size(); i++) {
      assertThat(client.reader.failure()).isNull();
      collect();
      List<FetchRequest> now3 = List.copyOf(asked);
      asked.clear();
      now3.forEach(fetch -> bucket.onFailure(fetch, forgottenIn(1, fetch), now));
    }
    assertThat(client.reader.failure()).isEqualTo(FeedOutcome.Expired.INSTANCE);
  }

  @Test
  void feedCursorExpiresImmediatelyIfTheReplicaWasRolledBack() {
    Client client = new Client("", FeedPosition.BEGINNING);
    client.open(Duration.ZERO);
    bucket.onFailure(bucket.drainRequests().get(0), Failure.ROLLED_BACK, now);
    assertThat(bucket.drainRequests()).isEmpty();
    assertThat(client.reader.failure()).isEqualTo(FeedOutcome.Expired.INSTANCE);
  }

  @Test
  void feedRetriesAnUnavailableRangeUntilATimeoutExpires() {
    Client client = new Client("", FeedPosition.NOW);
    client.open(Duration.ofHours(1));
    settle();
    client.take();
    int seconds = 0;
    for (; client.reader.failure() == null; seconds++) {
      bucket.onNodeLost(NODES.get(0), now);
      bucket.retry(now);
      for (collect(); !asked.isEmpty(); collect()) {
        bucket.onFailure(asked.remove(0), Failure.UNAVAILABLE, now);
      }
      now += SECOND;
      bucket.failStalledReaders(30 * SECOND, now);
    }
    assertThat(seconds).isEqualTo(30);
    assertThat(client.reader.failure()).isInstanceOf(FeedOutcome.Incomplete.class);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1000, 2000, 3000, 4000, 5000})
  void feedClientsConvergeToTheStateOfTheReplicasUnderRandomFaults(long firstSeed) {
    for (long seed = firstSeed; seed < firstSeed + 50; seed++) {
      new FollowedBucketTest().run(new Random(seed), "seed " + seed);
    }
  }

  private void run(Random random, String description) {
    List<Client> clients = new ArrayList<>();
    for (String prefix : List.of("", "", "1", "12", "")) {
      clients.add(new Client(prefix, FeedPosition.BEGINNING));
    }
    clients.forEach(client -> client.open(wait(random)));
    List<Runnable> late = new ArrayList<>();
    for (int step = 0; step < 600; step++) {
      step(random, clients, late);
    }
    late.forEach(Runnable::run);
    for (Client client : clients) {
      // Read until the client has reached the end of every range.
      for (client.reopen(Duration.ZERO); !client.isOver; client.take()) {
        settle();
        bucket.retry(now);
      }
      Map<String, Long> expected = new HashMap<>();
      ranges.forEach(range -> expected.putAll(range.newest()));
      expected.keySet().removeIf(key -> !key.startsWith(client.prefix));
      assertThat(client.known).as(description).isEqualTo(expected);
    }
  }

  private static Duration wait(Random random) {
    return random.nextInt(4) == 0 ? Duration.ZERO : Duration.ofSeconds(5);
  }

  private void step(Random random, List<Client> clients, List<Runnable> late) {
    now += random.nextInt(200) * SECOND / 1000;
    collect();
    Client client = clients.get(random.nextInt(clients.size()));
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> {
        int range = random.nextInt(RANGES);
        List<NodeId> order = new ArrayList<>(NODES);
        Collections.shuffle(order, random);
        String key = random.nextInt(20) + "-" + range;
        late.add(ranges.get(range).write(key, order.subList(0, 2), order.subList(2, 3)));
        changed(range);
      }
      case 3 -> {
        if (!late.isEmpty()) {
          late.remove(random.nextInt(late.size())).run();
          for (int range = 0; range < RANGES; range++) {
            changed(range);
          }
        }
      }
      case 4 -> client.take(random.nextInt(4) == 0 ? random.nextInt(9) : Integer.MAX_VALUE);
      case 5 -> {
        if (client.isOver || random.nextInt(5) == 0) {
          client.reopen(wait(random));
        }
      }
      case 6 -> {
        if (random.nextInt(5) == 0) {
          bucket.onNodeLost(NODES.get(random.nextInt(NODES.size())), now);
        }
      }
      case 7 -> bucket.retry(now);
      default -> {
        if (!asked.isEmpty()) {
          FetchRequest fetch = asked.remove(random.nextInt(asked.size()));
          if (random.nextInt(10) == 0) {
            bucket.onFailure(fetch, Failure.UNAVAILABLE, now);
          } else {
            answer(fetch);
          }
        }
      }
    }
  }

  @Test
  void newFeedWaitsForAllRangesToRespondBeforeFetchingMoreChanges() {
    for (int i = 0; i < 5_000; i++) {
      write(0, "k" + i);
    }
    new Client("", FeedPosition.BEGINNING).open(Duration.ZERO);
    collect();
    answer(asked.remove(0));
    collect();
    assertThat(asked).extracting(FetchRequest::range).containsExactly(1, 2);
  }

  @Test
  void feedSendsNoCursorUntilItKnowsItsStartOffsetInEveryRange() {
    Client client = new Client("", FeedPosition.NOW);
    client.open(Duration.ofHours(1));
    collect();
    List<FetchRequest> slow = List.copyOf(asked.subList(1, RANGES));
    asked.removeAll(slow);
    settle();
    write(0, "k");
    changed(0);
    settle();
    asked.addAll(slow);
    settle();
    assertThat(client.news().lines())
        .hasAtLeastOneElementOfType(Feed.Change.class)
        .hasAtLeastOneElementOfType(Feed.Checkpoint.class)
        .noneMatch(line ->
            line instanceof Feed.Checkpoint mark
                && mark.cursor().positions().contains(FeedPosition.NOW));
  }
}
