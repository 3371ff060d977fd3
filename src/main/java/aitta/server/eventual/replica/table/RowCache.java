package aitta.server.eventual.replica.table;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A cache of decoded siblings, shared by all replicas of a node. Reading from RocksDB costs ten
 * times as much as a cache hit, and every write begins with a read. Caffeine evicts by frequency
 * and recency (Einziger et al., TinyLFU, 2017).
 *
 * <p>Each entry is a committed row of one table, so a replacement table never sees the entries of
 * the old one.
 */
public final class RowCache {
  /** The estimated heap overhead of one entry, in addition to its data. */
  private static final int OVERHEAD_BYTES = 400;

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
    this.entries =
        Caffeine.newBuilder()
            .maximumWeight(maxBytes)
            .weigher(RowCache::bytes)
            .executor(Runnable::run)
            .recordStats()
            .build();
  }

  private static int bytes(EntryKey id, StoredSiblings stored) {
    return OVERHEAD_BYTES + id.key().name().length + SiblingsFormat.sizeBound(stored.siblings());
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

    /** Returns the cached siblings of a key, or null on a cache miss. */
    public StoredSiblings get(Key key) {
      return entries.getIfPresent(new EntryKey(start, key));
    }

    void remove(Key key) {
      entries.invalidate(new EntryKey(start, key));
    }

    /**
     * Caches the siblings of a key. Must be called for every committed write, or the cache becomes
     * stale.
     */
    public void put(Key key, StoredSiblings stored) {
      EntryKey id = new EntryKey(start, key);
      if (!stored.siblings().isEmpty() && bytes(id, stored) <= maxBytes / 16) {
        entries.put(id, stored);
      } else {
        entries.invalidate(id);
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
      if (epoch != 0 && !(isPublished && now.epoch() == epoch)) {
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
  public Siblings published(int range, int epoch, Key key) {
    Published now = published.get(range);
    StoredSiblings stored = now == null || now.epoch() != epoch ? null : now.replica().get(key);
    return stored == null ? null : stored.siblings();
  }

  public Statistics statistics() {
    return new Statistics(
        entries.stats().hitCount(),
        entries.stats().missCount(),
        entries.policy().eviction().orElseThrow().weightedSize().orElse(0));
  }
}
