package aitta.server.eventual.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import org.junit.jupiter.api.Test;

class RowCacheTest {
  private static final Key KEY = Key.of("carts", "k");
  private static final int RANGE = 7;

  private final RowCache cache = new RowCache(1 << 20);

  private static StoredSiblings set(int valueBytes) {
    Version version =
        new Version(
            new Dot(Dot.FIRST_RANDOM, 1),
            1,
            false,
            false,
            0,
            "text/plain",
            "",
            new byte[valueBytes]);
    return new StoredSiblings(Siblings.EMPTY.write(Context.EMPTY, version), 7);
  }

  @Test
  void returnsTheSiblingsThatAReplicaHasCached() {
    RowCache.OfReplica copy = cache.ofReplica(RANGE);
    assertThat(copy.get(KEY)).isNull();
    StoredSiblings set = set(10);
    copy.put(KEY, set);
    assertThat(copy.get(KEY)).isSameAs(set);
    assertThat(cache.statistics().hits()).isEqualTo(1);
    assertThat(cache.statistics().misses()).isEqualTo(1);
    assertThat(cache.statistics().bytes()).isPositive();
  }

  @Test
  void replicaStartsWithAnEmptyCacheAfterARestart() {
    cache.ofReplica(RANGE).put(KEY, set(10));
    assertThat(cache.ofReplica(RANGE).get(KEY)).isNull();
  }

  @Test
  void garbageCollectedKeyIsEvicted() {
    RowCache.OfReplica copy = cache.ofReplica(RANGE);
    copy.put(KEY, set(10));
    copy.put(KEY, StoredSiblings.NONE);
    assertThat(copy.get(KEY)).isNull();
  }

  @Test
  void keyIsEvictedWhenItsNewValueIsTooLargeToCache() {
    RowCache.OfReplica copy = cache.ofReplica(RANGE);
    copy.put(KEY, set(10));
    copy.put(KEY, set(1 << 17));
    assertThat(copy.get(KEY)).isNull();
  }

  @Test
  void cacheServesOtherThreadsOnlyIfTheyRequestTheReplicasCurrentEpoch() {
    RowCache.OfReplica copy = cache.ofReplica(RANGE);
    StoredSiblings set = set(10);
    copy.put(KEY, set);
    assertThat(cache.published(RANGE, 2, KEY)).isNull();
    copy.publish(2);
    assertThat(cache.published(RANGE, 2, KEY)).isSameAs(set.siblings());
    assertThat(cache.published(RANGE, 1, KEY)).isNull();
    assertThat(cache.published(RANGE + 1, 2, KEY)).isNull();
    copy.publish(3);
    assertThat(cache.published(RANGE, 2, KEY)).isNull();
    assertThat(cache.published(RANGE, 3, KEY)).isSameAs(set.siblings());
    copy.publish(0);
    assertThat(cache.published(RANGE, 3, KEY)).isNull();
  }

  @Test
  void otherThreadsNeverReadEntriesFromBeforeARestart() {
    RowCache.OfReplica before = cache.ofReplica(RANGE);
    before.put(KEY, set(10));
    before.publish(2);
    RowCache.OfReplica now = cache.ofReplica(RANGE);
    assertThat(cache.published(RANGE, 2, KEY)).isNull();
    now.put(KEY, set(20));
    now.publish(2);
    before.publish(0); // The old replica's shutdown happens after the new one has started.
    assertThat(cache.published(RANGE, 2, KEY).valueBytes()).isEqualTo(20);
  }

  @Test
  void metadataOfALargeValueIsCachedUntilTheKeyChanges() {
    RowCache.OfReplica copy = cache.ofReplica(RANGE);
    copy.publish(2);
    StoredSiblings large = set(1 << 17);
    copy.put(KEY, large);
    assertThat(cache.published(RANGE, 2, KEY)).isNull();
    assertThat(cache.publishedMetadata(RANGE, 2, KEY).digest())
        .isEqualTo(large.siblings().digest());
    assertThat(cache.publishedMetadata(RANGE, 1, KEY)).isNull();
    assertThat(copy.digestIfLargerThan(KEY, (1 << 17) - 1)).isEqualTo(large.siblings().digest());
    assertThat(copy.digestIfLargerThan(KEY, 1 << 17)).isNull();

    StoredSiblings small = set(10);
    copy.put(KEY, small);
    assertThat(cache.publishedMetadata(RANGE, 2, KEY)).isSameAs(small.siblings());

    copy.put(KEY, large);
    copy.remove(KEY);
    assertThat(cache.publishedMetadata(RANGE, 2, KEY)).isNull();
  }

  @Test
  void largeValueIsCachedByAReadAndEvictedByAWrite() {
    RowCache.OfReplica copy = cache.ofReplica(RANGE);
    copy.put(KEY, set(5000));
    assertThat(copy.get(KEY)).isNotNull();
    copy.written(KEY, set(6000));
    assertThat(copy.get(KEY)).isNull();
    assertThat(copy.metadata(KEY).valueBytes()).isEqualTo(6000);
    copy.written(KEY, set(10));
    assertThat(copy.get(KEY).siblings().valueBytes()).isEqualTo(10);
  }

  @Test
  void cacheSizeIsBounded() {
    RowCache.OfReplica copy = cache.ofReplica(RANGE);
    for (int i = 0; i < 5000; i++) {
      copy.put(Key.of("carts", "k" + i), set(1000));
    }
    assertThat(cache.statistics().bytes()).isBetween(1L << 18, 1L << 20);
  }

  @Test
  void cacheOfSizeZeroStoresNothing() {
    RowCache.OfReplica none = new RowCache(0).ofReplica(RANGE);
    none.put(KEY, set(10));
    assertThat(none.get(KEY)).isNull();
  }
}
