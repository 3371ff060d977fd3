package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.StoredSiblings;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.HashMap;
import java.util.Map;

/** Reads siblings of a replica's keys, written or not. Used by one thread. */
public final class ReplicaSiblings {
  /** Most keys whose last change is known without the cache. */
  private static final int MAX_READ = 4096;

  private final TableId table;
  private final RowStore store;
  private final ReplicaState state;
  private final RowCache.OfReplica cache;
  private final Map<Key, Long> read = new HashMap<>(); // last changes, for the next event

  ReplicaSiblings(TableId table, RowStore store, ReplicaState state, RowCache.OfReplica cache) {
    this.table = table;
    this.store = store;
    this.state = state;
    this.cache = cache;
  }

  /** Returns the newest siblings of a key, written or not. */
  Siblings newest(Key key) {
    Siblings pending = state.pending(key);
    if (pending != null) {
      return pending;
    }
    StoredSiblings known = cache.get(key);
    if (known == null) {
      known = decoded(key);
      if (read.size() == MAX_READ) {
        read.clear();
      }
      read.put(key, known.change());
    }
    return known.siblings();
  }

  /** Returns the siblings of a key on disk, and caches them. */
  Siblings stored(Key key) {
    StoredSiblings known = cache.get(key);
    if (known == null) {
      known = decoded(key);
      cache.put(key, known);
    }
    return known.siblings();
  }

  /** Returns the siblings of a key on disk, without caching them: for scans. */
  Siblings storedOnce(Key key) {
    StoredSiblings known = cache.get(key);
    return (known == null ? decoded(key) : known).siblings();
  }

  /**
   * Returns the number of the last change of a key on disk. A write has read its key, so the disk
   * is hardly ever asked again.
   */
  public long lastChange(Key key) {
    StoredSiblings known = cache.get(key);
    Long change = known == null ? read.get(key) : Long.valueOf(known.change());
    return change == null ? decoded(key).change() : change;
  }

  /** Forgets what was read for the last event. */
  public void forgetRead() {
    read.clear();
  }

  /** Caches written siblings. To be called before their writes are acknowledged. */
  void written(Map<Key, StoredSiblings> rows) {
    rows.forEach(cache::put);
  }

  /**
   * Allows or ends reads of the cache by other threads.
   *
   * @param epoch epoch under which the replica answers; 0 ends reads
   */
  void publish(int epoch) {
    cache.publish(epoch);
  }

  private StoredSiblings decoded(Key key) {
    return StoredSiblings.decode(store.get(table, RowNames.of(key)));
  }
}
