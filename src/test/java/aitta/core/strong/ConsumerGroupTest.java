package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.request.Cleaner;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how consumer groups are stored. Separate transcript tests compare the commands with Redis.
 */
class ConsumerGroupTest {
  private static final Key KEY = Key.of("b", "stream");
  private static final Key COPY = Key.of("b", "copy");
  private static final byte[] GROUP = bytes("g");
  private static final List<String> CONSUMERS = List.of("", "a", "ab");

  private final DecidedRows rows = new DecidedRows();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static StreamId id(long millis) {
    return new StreamId(millis, 0);
  }

  private static ConsumerGroup group(ObjectStore objects) {
    return objects.stream(KEY).groups().find(GROUP);
  }

  /** Creates two groups whose names share a prefix, each with pending entries 1 to count. */
  private void fill(int count) {
    rows.run(objects -> {
      StreamEntries stream = objects.stream(KEY);
      for (int i = 1; i <= count; i++) {
        stream.add(id(i), List.of(bytes("n"), bytes("1")));
      }
      for (byte[] name : List.of(GROUP, bytes("ga"))) {
        ConsumerGroup group = stream.groups().create(name, StreamId.ZERO, Group.UNKNOWN);
        CONSUMERS.forEach(consumer -> group.markSeen(bytes(consumer), 77));
        for (int i = 1; i <= count; i++) {
          group.advanceTo(id(i));
          group.assign(id(i), bytes(CONSUMERS.get(i % 3)), 1_000 + i, i % 5);
        }
      }
    });
  }

  /**
   * Lists all client-visible state of a stream's groups, read through both indexes of pending
   * entries.
   */
  private static List<String> describe(DecidedRows rows, Key key) {
    List<GroupRecord> all = new ArrayList<>();
    rows.run(objects -> {
      for (ConsumerGroup group : objects.stream(key).groups().all()) {
        all.add(group.state());
        group.pending(StreamId.ZERO, StreamId.MAX).forEach(all::add);
        for (Consumer consumer : group.consumers()) {
          all.add(consumer);
          group.pendingOf(consumer, StreamId.ZERO, StreamId.MAX).forEach(all::add);
        }
      }
    });
    return all.stream()
        .map(row -> Key.encoded(row.fieldName()) + "=" + Key.encoded(row.encode()))
        .toList();
  }

  @Test
  void groupAndConsumerPendingListsAgreeUnderRandomClaimsAndAcknowledgements() {
    long seed = Long.getLong("aitta.seed", System.nanoTime());
    Random random = new Random(seed);
    fill(0);
    TreeMap<StreamId, String> owners = new TreeMap<>();
    for (int step = 0; step < 1_000; step++) {
      StreamId id = id(1 + random.nextInt(8));
      String name = CONSUMERS.get(random.nextInt(3));
      rows.run(objects -> {
        ConsumerGroup group = group(objects);
        if (random.nextInt(20) == 0) {
          group.delete(group.consumer(bytes(name)));
          group.markSeen(bytes(name), 77);
          owners.values().removeIf(name::equals);
        } else if (random.nextBoolean()) {
          group.assign(id, bytes(name), 1, 1);
          owners.put(id, name);
        } else {
          assertThat(group.acknowledge(id))
              .as("seed %d", seed)
              .isEqualTo(owners.remove(id) != null);
        }
        assertThat(group.pending(StreamId.ZERO, StreamId.MAX))
            .as("seed %d", seed)
            .extracting(Pending::id)
            .containsExactlyElementsOf(owners.keySet());
        Consumer consumer = group.consumer(bytes(name));
        List<StreamId> owned =
            owners.keySet().stream().filter(one -> owners.get(one).equals(name)).toList();
        assertThat(group.pendingOf(consumer, StreamId.ZERO, StreamId.MAX))
            .as("seed %d", seed)
            .extracting(Pending::id)
            .containsExactlyElementsOf(owned);
        assertThat(consumer.pending().count()).as("seed %d", seed).isEqualTo(owned.size());
      });
    }
  }

  @Test
  void costOfClaimingAndAcknowledgingDoesNotGrowWithTheBacklog() {
    fill(9);
    long cost = costOfClaimAndAcknowledgement();
    rows.run(objects -> objects.delete(KEY));
    fill(3_000);
    assertThat(costOfClaimAndAcknowledgement()).isEqualTo(cost);
  }

  private long costOfClaimAndAcknowledgement() {
    Transaction entry = new Transaction(rows, ++rows.entry, rows.millis);
    long before = rows.sought;
    ConsumerGroup group = group(new ObjectStore(entry));
    Consumer consumer = group.consumer(bytes("a"));
    StreamId first = group.pendingOf(consumer, StreamId.ZERO, StreamId.MAX).iterator().next().id();
    group.assign(first, bytes("ab"), 1, 1);
    group.acknowledge(first);
    return entry.effects().rows().size() + rows.sought - before;
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "expire", "overwrite", "destroy"})
  void removingAnEmptyStreamRemovesAllRowsOfItsGroups(String end) {
    fill(9);
    rows.run(objects -> {
      objects.stream(KEY).trim(0, null, Long.MAX_VALUE);
      objects.expireAt(KEY, objects.millis() + 1);
      if (end.equals("overwrite")) {
        objects.setValue(KEY, bytes("x"), ObjectStore.NEVER);
      } else if (end.equals("destroy")) {
        objects.stream(KEY).groups().all().forEach(ConsumerGroup::destroy);
        assertThat(objects.find(KEY).rows() + objects.find(KEY).bytes()).isZero();
      }
      if (!end.equals("expire")) {
        objects.delete(KEY);
      }
    });
    rows.millis++;
    rows.run(objects -> new Cleaner(objects).expire(100));
    rows.run(objects -> new Cleaner(objects).clear(100));
    assertThat(rows.ofObjects()).isEmpty();
  }

  @Test
  void groupsAreRestoredFromBackupRowsInAnyOrder() {
    fill(9);
    List<Row> parts = new ArrayList<>();
    SavedObjects.<RuntimeException>visit(
        rows,
        rows.millis,
        (key, version) -> parts.add(new Row(key.part(), version.versions().get(0).value())));
    Collections.shuffle(parts, new Random(7));
    parts.addAll(List.copyOf(parts.subList(0, 10)));
    for (Row part : parts) {
      rows.run(objects -> objects.stream(COPY).restore(part.name(), part.value()));
    }
    assertThat(describe(rows, COPY)).isEqualTo(describe(rows, KEY)).hasSize(2 * (1 + 3 + 2 * 9));
    rows.run(
        objects -> assertThat(objects.find(COPY).bytes()).isEqualTo(objects.find(KEY).bytes()));
  }

  @Test
  void acknowledgingAMessageAppearsInTheChangeFeedButWakesNoBlockedClient() {
    fill(3);
    long next = rows.decide(objects -> objects.lastChange(KEY)) + 1;
    List<Key> changed = new ArrayList<>();
    ChangeIndex.since(rows, next, changed::add);
    assertThat(changed).isEmpty();
    rows.run(objects -> {
      group(objects).acknowledge(id(1));
      assertThat(objects.takeChanged()).isEmpty();
    });
    ChangeIndex.since(rows, next, changed::add);
    assertThat(changed).containsExactly(KEY);
  }

  @Test
  void consumerGroupsSurviveARebuildOfTheIndexes() {
    fill(9);
    var before = describe(rows, KEY);
    assertThat(rows.rebuild()).isEmpty();
    assertThat(describe(rows, KEY)).isEqualTo(before).isNotEmpty();
  }
}
