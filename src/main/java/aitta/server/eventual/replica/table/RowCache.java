package aitta.server.eventual.replica.table;

import aitta.core.model.Key;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cache of decoded siblings, shared by all replicas of a node. Reading from RocksDB costs ten
 * times as much as a cache hit, and every write begins with a read. Caffeine evicts by frequency
 * and recency (Einziger et al., TinyLFU, 2017).
 *
 * <p>A digest read or an overwrite does not need the stored values. For keys with large values, a
 * second cache therefore holds the {@link KeyMetadata}, which stays in memory long after the values
 * have been evicted.
 *
 * <p>Each entry is a committed row of one table, so a replacement table never sees the entries of
 * the old one.
 */
public final class RowCache {
  /** The estimated heap overhead of one entry, in addition to its data. */
  private static final int OVERHEAD_BYTES = 400;

  /** The metadata of keys with large values gets one part in this many of the heap limit. */
  private static final int METADATA_SHARE = 8;

  private record EntryKey(long start, Key key) {
    // Written by hand, because the generated equals method of a record is slower.
    @Override
    public boolean equals(Object other) {
      return other instanceof EntryKey id && start == id.start && key.equals(id.key);
    }

    @Override
    public int hashCode() {
      return 31 * key.hashCode() + Long.hashCode(start);
    }
  }

  /**
   * Identifies the replica of a range whose cache entries other threads may currently read.
   *
   * @param epoch the epoch of the replica's current replica set, which a read must match
   */
  private record Published(OfReplica replica, int epoch) {}

  /**
   * Cache statistics since the node started.
   *
   * @param bytes the estimated heap usage
   */
  public record Statistics(long hits, long misses, long bytes) {}

  private final long maxBytes;
  private final Cache<EntryKey, StoredSiblings> entries;
  private final Cache<EntryKey, KeyMetadata> metadata;
  private final AtomicLong replicas = new AtomicLong();
  private final Map<Integer, Published> published = new ConcurrentHashMap<>();

  /**
   * Creates an empty cache.
   *
   * @param maxBytes the approximate heap limit; 0 disables the cache. Entries larger than 1/16 of
   *     the limit are not cached.
   */
  public RowCache(long maxBytes) {
    this.maxBytes = maxBytes;
    this.entries = newCache(maxBytes - maxBytes / METADATA_SHARE, StoredSiblings::siblings);
    this.metadata = newCache(maxBytes / METADATA_SHARE, KeyMetadata::siblings);
  }

  private static <V> Cache<EntryKey, V> newCache(long maxBytes, Function<V, Siblings> siblingsOf) {
    return Caffeine.newBuilder()
        .maximumWeight(maxBytes)
        .weigher((EntryKey id, V value) -> bytes(id, siblingsOf.apply(value)))
        .executor(Runnable::run)
        .recordStats()
        .build();
  }

  private static int bytes(EntryKey id, Siblings siblings) {
    return OVERHEAD_BYTES + id.key().name().length + SiblingsFormat.sizeBound(siblings);
  }

  /**
   * One replica's view of the cache. Only the replica actor and its parent modify these entries,
   * and never concurrently.
   */
  public final class OfReplica {
    private final long start = replicas.incrementAndGet();
    private final int range;

    private OfReplica(int range) {
      this.range = range;
      // Other threads must no longer read the entries of this range's previous replica actor.
      published.remove(range);
    }

    public @Nullable StoredSiblings get(Key key) {
      return entries.getIfPresent(new EntryKey(start, key));
    }

    @Nullable KeyMetadata metadata(Key key) {
      return metadata.getIfPresent(new EntryKey(start, key));
    }

    /** Returns a key's digest if its values are known to exceed {@code bytes}, or else null. */
    public @Nullable Digest digestIfLargerThan(Key key, int bytes) {
      KeyMetadata known = metadata.policy().getIfPresentQuietly(new EntryKey(start, key));
      return known != null && known.valueBytes() > bytes ? known.siblings().digest() : null;
    }

    void remove(Key key) {
      put(key, StoredSiblings.NONE);
    }

    /** Caches the siblings that a read has loaded. */
    public void put(Key key, StoredSiblings stored) {
      put(new EntryKey(start, key), stored, true);
    }

    /**
     * Must be called for every committed write, or the cache becomes stale. Large values are not
     * kept, because they would fill the old generation and cause full garbage collections.
     */
    void written(Key key, StoredSiblings stored) {
      put(new EntryKey(start, key), stored, !KeyMetadata.hasLargeValues(stored.siblings()));
    }

    private void put(EntryKey id, StoredSiblings stored, boolean withValues) {
      if (withValues
          && !stored.siblings().isEmpty()
          && bytes(id, stored.siblings()) <= maxBytes / 16) {
        entries.put(id, stored);
      } else {
        entries.invalidate(id);
      }
      // The metadata comes second, so that a read that sees the new digest finds the new values.
      if (KeyMetadata.hasLargeValues(stored.siblings())) {
        metadata.put(id, KeyMetadata.of(stored));
      } else {
        metadata.invalidate(id);
      }
    }

    /**
     * Enables or disables reads of these entries by other threads.
     *
     * @param epoch the epoch of the replica's current replica set, which a read must match; 0
     *     disables reads
     */
    public void publish(int epoch) {
      Published now = published.get(range);
      boolean isPublished = now != null && now.replica() == this;
      if (epoch != 0 && !(isPublished && Objects.requireNonNull(now).epoch() == epoch)) {
        published.put(range, new Published(this, epoch));
      } else if (epoch == 0 && isPublished) {
        published.remove(range);
      }
    }
  }

  public OfReplica ofReplica(int range) {
    return new OfReplica(range);
  }

  /**
   * Returns the cached siblings of a key. Returns null on a cache miss, or if no replica of the
   * range has enabled reads for this epoch. This method is thread-safe.
   */
  public @Nullable Siblings published(int range, int epoch, Key key) {
    OfReplica replica = publisher(range, epoch);
    StoredSiblings stored = replica == null ? null : replica.get(key);
    return stored == null ? null : stored.siblings();
  }

  /** Like {@link #published}, but the values in the result may have been replaced by empty ones. */
  public @Nullable Siblings publishedMetadata(int range, int epoch, Key key) {
    OfReplica replica = publisher(range, epoch);
    KeyMetadata cached = replica == null ? null : replica.metadata(key);
    return cached != null ? cached.siblings() : published(range, epoch, key);
  }

  private @Nullable OfReplica publisher(int range, int epoch) {
    Published now = published.get(range);
    return now == null || now.epoch() != epoch ? null : now.replica();
  }

  public Statistics statistics() {
    // A metadata miss is not counted, because a lookup of the whole row follows it.
    return new Statistics(
        entries.stats().hitCount() + metadata.stats().hitCount(),
        entries.stats().missCount(),
        usedBytes(entries) + usedBytes(metadata));
  }

  private static long usedBytes(Cache<?, ?> cache) {
    return cache.policy().eviction().orElseThrow().weightedSize().orElse(0);
  }
}
