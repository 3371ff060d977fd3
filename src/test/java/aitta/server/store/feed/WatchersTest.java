package aitta.server.store.feed;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.testing.DirectRef;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the long-poll protocol through which one node watches another for changes. */
class WatchersTest {
  private static final NodeId NODE = new NodeId("n1");

  private final ChangeSignals signals = new ChangeSignals();
  private long now = TimeUnit.MINUTES.toNanos(1);
  private final Watchers watchers = new Watchers(signals, () -> now);
  private final WatchedNode watched = new WatchedNode();
  private final BitSet slots = new BitSet();
  private FeedMessage.WatchResponse answer; // null while the poll is open

  private void follow(String bucket) {
    slots.set(Watchers.slotOf(bucket));
    ask();
  }

  private void ask() {
    answer = null;
    watched.startPoll(slots);
    watchers.answer(
        NODE,
        watched.message(1),
        DirectRef.of(reply -> answer = (FeedMessage.WatchResponse) reply));
  }

  private Map<Integer, BitSet> news() {
    assertThat(answer).isNotNull();
    Map<Integer, BitSet> news = watched.onResponse(answer);
    ask();
    return news;
  }

  private static BitSet ranges(int... ranges) {
    BitSet set = new BitSet();
    for (int range : ranges) {
      set.set(range);
    }
    return set;
  }

  @Test
  void changesBetweenTwoPollsAreReportedInOneResponse() {
    follow("b");
    assertThat(news())
        .as("the first response marks all ranges as changed")
        .containsValue(null)
        .hasSize(1);
    assertThat(answer).as("the poll stays open until something changes").isNull();
    signals.changed(7, Key.of("other", "k"));
    assertThat(answer).isNull();
    signals.changed(7, Key.of("b", "k"));
    signals.changed(8, Key.of("b", "k"));
    signals.changed(9, Key.of("b", "k"));
    signals.changed(8, Key.of("b", "k"));
    assertThat(news()).containsOnly(Map.entry(Watchers.slotOf("b"), ranges(7)));
    assertThat(news()).containsOnly(Map.entry(Watchers.slotOf("b"), ranges(8, 9)));
    assertThat(answer).isNull();
  }

  @Test
  void subscribingToASecondBucketTriggersANotificationOnlyForThatBucket() {
    follow("b");
    news();
    follow("c");
    assertThat(news()).containsOnlyKeys(Watchers.slotOf("c"));
  }

  @Test
  void watcherThatStopsPollingIsDropped() {
    follow("b");
    news();
    watchers.expirePolls();
    assertThat(answer).isNull();
    now += TimeUnit.SECONDS.toNanos(1);
    watchers.expirePolls();
    assertThat(watched.onResponse(answer)).isEmpty();
    now += TimeUnit.SECONDS.toNanos(11);
    watchers.expirePolls();
    signals.changed(1, Key.of("b", "k"));
    ask();
    assertThat(news()).as("a dropped watcher may have missed changes").containsValue(null);
  }

  @Test
  void allRangesAreReportedAsChangedWhenTheNotificationBufferOverflows() {
    follow("b");
    news();
    signals.changed(0, Key.of("b", "k"));
    for (int range = 0; range <= Watchers.MAX_WAITING; range++) {
      signals.changed(range, Key.of("b", "k"));
    }
    news();
    assertThat(answer.changes()).isEmpty();
    assertThat(news()).containsValue(null);
  }

  /**
   * Even if messages are lost or superseded, every change is reported: either as its exact range,
   * or as a possible change in all ranges of its bucket.
   */
  @Test
  void noChangeIsMissedWhenMessagesAreLost() {
    for (int seed = 0; seed < 500; seed++) {
      new WatchersTest().run(new Random(seed), "seed " + seed);
    }
  }

  private void run(Random random, String description) {
    Set<Integer> unreported = new HashSet<>();
    List<String> buckets = List.of("b", "c", "d");
    slots.set(Watchers.slotOf("b"));
    ask();
    for (int step = 0; step < 200; step++) {
      String bucket = buckets.get(random.nextInt(3));
      int slot = Watchers.slotOf(bucket);
      switch (random.nextInt(6)) {
        case 0 -> { // the poll or its response is lost, or a newer poll supersedes it
          slots.set(slot);
          ask();
        }
        case 1, 2 -> {
          int range = random.nextInt(4);
          signals.changed(range, Key.of(bucket, "k"));
          if (slots.get(slot)) {
            unreported.add(slot * 4 + range);
          }
        }
        default -> {
          if (answer != null) {
            removeReported(unreported, news());
          }
        }
      }
    }
    for (int i = 0; i < 3 && answer != null; i++) {
      removeReported(unreported, news());
    }
    assertThat(unreported).as(description).isEmpty();
  }

  private static void removeReported(Set<Integer> unreported, Map<Integer, BitSet> news) {
    new HashMap<>(news)
        .forEach((slot, ranges) ->
            unreported.removeIf(one -> one / 4 == slot && (ranges == null || ranges.get(one % 4))));
  }
}
