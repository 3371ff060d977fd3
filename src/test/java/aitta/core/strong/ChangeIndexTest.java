package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.Output;
import aitta.core.feed.FeedPosition;
import aitta.core.model.Key;
import aitta.core.request.ListRequest.Show;
import aitta.core.strong.request.Cleaner;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeIndexTest {
  private static final long GRACE = 1_000;
  private static final Key RYE = Key.of("barn", "rye");
  private static final Key OATS = Key.of("barn", "oats");

  private final DecidedRows decided = new DecidedRows();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private void set(Key key) {
    decided.run(objects -> objects.setValue(key, bytes("12"), ObjectStore.NEVER));
  }

  private List<String> changes(long from) {
    List<String> changes = new ArrayList<>();
    for (ChangeIndex.Changed one : ChangeIndex.of(decided, "barn", from, Show.META)) {
      changes.add(one.key().encodedName() + (one.entry() == null ? " deleted" : ""));
    }
    return changes;
  }

  @Test
  void changeFeedListsEachKeyOnceOrderedByItsLatestChange() {
    set(RYE);
    set(OATS);
    decided.run(objects ->
        objects.fields(Key.of("barn", "cart"), ObjectType.MAP).put(bytes("f"), RYE.name()));
    set(RYE);
    set(Key.of("other", "rye"));
    assertThat(changes(0)).containsExactly("oats", "cart", "rye");
    assertThat(changes(5L << 20)).isEmpty();
  }

  @Test
  void deletedObjectIsListedUntilTheGracePeriodExpires() {
    set(RYE);
    set(OATS);
    decided.run(objects -> objects.delete(RYE));
    assertThat(changes(0)).containsExactly("oats", "rye deleted");
    decided.millis += GRACE - 1;
    decided.run(objects -> new Cleaner(objects).forget(new ChangeIndex.Keep(0, GRACE), 10));
    assertThat(floor()).isZero();
    decided.millis++;
    decided.run(objects -> {
      assertThat(new Cleaner(objects).nextCleanupMillis(new ChangeIndex.Keep(0, GRACE)))
          .isEqualTo(decided.millis);
      new Cleaner(objects).forget(new ChangeIndex.Keep(0, GRACE), 10);
    });
    assertThat(changes(0)).containsExactly("oats");
    assertThat(floor()).isBetween(3L << 20, 4L << 20);
  }

  @ParameterizedTest
  @ValueSource(longs = {GRACE / 2, 2 * GRACE})
  void manyDeletionsAreKeptUntilABackupHasHadTimeToSaveThem(long forBackup) {
    ChangeIndex.Keep keep = new ChangeIndex.Keep(forBackup, GRACE);
    for (int i = 0; i <= ChangeIndex.MAX_DELETED; i++) {
      Key key = Key.of("barn", "k" + i);
      decided.run(objects -> ChangeIndex.note(objects.rows(), key, null, null));
    }
    decided.millis += forBackup - 1;
    decided.run(objects -> new Cleaner(objects).forget(keep, 10));
    assertThat(ChangeIndex.isCompleteSince(decided, 0)).isTrue();

    assertThat(ChangeIndex.nextCleanupMillis(decided, keep)).isEqualTo(++decided.millis);
    decided.run(objects -> new Cleaner(objects).forget(keep, 10));
    assertThat(ChangeIndex.isCompleteSince(decided, 0)).isFalse();
  }

  @Test
  void deletionsBeyondTheLimitForBackupsAreDroppedAtOnce() {
    byte[] count = new Output(10).putVarint(ChangeIndex.MAX_DELETED_FOR_BACKUP).toBytes();
    decided.rows.put(Layout.DELETES, count);
    decided.run(objects -> ChangeIndex.note(objects.rows(), Key.of("barn", "k"), null, null));
    decided.run(objects -> new Cleaner(objects).forget(new ChangeIndex.Keep(GRACE, GRACE), 10));
    assertThat(ChangeIndex.isCompleteSince(decided, 0)).isFalse();
  }

  private long floor() {
    return ChangeIndex.places(decided).highestFloor();
  }

  /** An entry is lost in a rollback, and the new leader's first entry reuses its log index. */
  @Test
  void changeFeedCursorIsInvalidIfItPointsPastARolledBackRaftEntry() {
    lead(7);
    FeedPosition kept = end();
    TreeMap<byte[], byte[]> snapshot = new TreeMap<>(decided.rows);
    commit(entry -> {});
    FeedPosition lost = end();
    decided.rows.clear();
    decided.rows.putAll(snapshot);
    assertThat(contains(lost)).isFalse();
    lead(8);
    assertThat(contains(lost)).isFalse();
    assertThat(contains(kept)).isTrue();
  }

  private long next() {
    return ChangeIndex.next(decided, FeedPosition.firstNumberAfter(decided.entry));
  }

  private FeedPosition end() {
    return ChangeIndex.places(decided).end(next());
  }

  private boolean contains(FeedPosition feedPosition) {
    return ChangeIndex.places(decided).contains(feedPosition, next());
  }

  private void lead(long leader) {
    commit(entry -> ChangeIndex.begin(entry, leader));
  }

  private void commit(Consumer<Transaction> beforeEnd) {
    Transaction entry = new Transaction(decided, ++decided.entry, decided.millis);
    new ObjectStore(entry).setValue(RYE, bytes("1"), ObjectStore.NEVER);
    beforeEnd.accept(entry);
    ChangeIndex.end(entry);
    decided.apply(entry.effects());
  }

  @Test
  void keyChangedManyTimesInOneRaftEntryIsIndexedOnce() {
    set(RYE);
    Transaction entry = new Transaction(decided, ++decided.entry, decided.millis);
    ObjectStore objects = new ObjectStore(entry);
    for (int i = 0; i < 100; i++) {
      objects.delete(RYE);
      objects.setValue(RYE, bytes("12"), ObjectStore.NEVER);
    }
    assertThat(entry.effects().rows()).hasSizeLessThan(8);
    decided.apply(entry.effects());
    assertThat(changes(0)).containsExactly("rye");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void feedReaderSeesEveryChangeOrLearnsThatItsCursorExpired(long seed) {
    Random random = new Random(seed);
    TreeMap<String, Boolean> known = new TreeMap<>();
    long feedPosition = 0;
    for (int i = 0; i < 2_000; i++) {
      Key key = Key.of("barn", "k" + random.nextInt(20));
      decided.millis += random.nextInt(200);
      decided.run(objects -> {
        if (random.nextInt(3) == 0) {
          objects.delete(key);
        } else {
          objects.setValue(key, bytes("1"), decided.millis + 1 + random.nextInt(3_000));
        }
        new Cleaner(objects).expire(3);
        new Cleaner(objects).forget(new ChangeIndex.Keep(0, GRACE), 3);
      });
      if (random.nextInt(10) == 0) {
        List<String> there = new ArrayList<>();
        decided.run(objects ->
            objects.bucket("barn").objects().forEach(one -> there.add(one.key().encodedName())));
        if (feedPosition < floor()) {
          feedPosition = 0;
          known.clear();
        }
        for (String one : changes(feedPosition)) {
          known.put(one.split(" ")[0], !one.endsWith("deleted"));
        }
        known.values().removeIf(isThere -> !isThere);
        feedPosition = FeedPosition.firstNumberAfter(decided.entry);
        assertThat(known.keySet()).containsExactlyElementsOf(there);
      }
    }
  }
}
