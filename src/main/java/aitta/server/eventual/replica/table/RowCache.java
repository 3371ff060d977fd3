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
 * Cache of decoded siblings, shared by all replicas of a node. A read of the store costs ten times
 * as much, and each write begins with one. Caffeine evicts by frequency and recency (Einziger et
 * al., TinyLFU, 2017).
 *
 * <p>Entries are committed rows of one table, so a table that replaces another never sees its
 * entries.
 */
public final class RowCache {
  /** Heap for one entry beside its data. */
  private static final int OVERHEAD_BYTES = 400;

  private record EntryKey(long start, Key key) {
    // Faster than a record's own equals, as in NodeId.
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
   * Replica whose entries all threads may read.
   *
   * @param epoch epoch of the replica set under which the replica answers
   */
  private record Published(OfReplica replica, int epoch) {}

  /**
   * Statistics since the start.
   *
   * @param bytes heap in use, estimated
   */
  public record Statistics(long hits, long misses, long bytes) {}

  private final long maxBytes;
  private final Cache<EntryKey, StoredSiblings> entries;
  private final AtomicLong replicas = new AtomicLong();
  private final Map<Integer, Published> published = new ConcurrentHashMap<>();

  /**
   * @param maxBytes approximate limit of heap; 0 disables the cache. Entries above a sixteenth of
   *     it are not cached.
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
   * The entries of one table. Only the replica and its parent change them, and never at the same
   * time.
   */
  public final class OfReplica {
    private final long start = replicas.incrementAndGet();
    private final int range;

    private OfReplica(int range) {
      this.range = range;
      published.remove(range); // an earlier start may have left one
    }

    /** Returns the stored siblings of a key; null if they are not cached. */
    public StoredSiblings get(Key key) {
      return entries.getIfPresent(new EntryKey(start, key));
    }

    void remove(Key key) {
      entries.invalidate(new EntryKey(start, key));
    }

    /** Caches siblings. Must be called for each write that is committed. */
    public void put(Key key, StoredSiblings stored) {
      EntryKey id = new EntryKey(start, key);
      if (!stored.siblings().isEmpty() && bytes(id, stored) <= maxBytes / 16) {
        entries.put(id, stored);
      } else {
        entries.invalidate(id);
      }
    }

    /**
     * Allows or ends reads by other threads.
     *
     * @param epoch epoch of the replica set under which the replica answers; 0 ends reads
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
   * Returns the stored siblings of a key, from the replica that answers under this epoch; null if
   * there is none or they are not cached. Safe for use by many threads.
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
