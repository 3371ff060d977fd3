package aitta.server.eventual.replica;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Entries that are not on disk yet: waiting for a batch, or being written. A waiting value is newer
 * than one being written. Used by one thread.
 */
public final class StagedRows<K, V> {
  private record Waiting<V>(V value, long bytes) {}

  private final Map<K, Waiting<V>> waiting = new LinkedHashMap<>();
  private Map<K, V> writing = Map.of();
  private long waitingBytes;
  private long writingBytes;
  private boolean busy;

  /** Returns the newest value that is not stored yet; null for none. */
  public V pending(K key) {
    Waiting<V> newest = waiting.get(key);
    return newest != null ? newest.value() : writing.get(key);
  }

  /** Returns the value that waits for the next batch; null for none. */
  public V waiting(K key) {
    Waiting<V> newest = waiting.get(key);
    return newest == null ? null : newest.value();
  }

  /** Whether a value of this entry, not necessarily the newest, is being written. */
  public boolean isWriting(K key) {
    return writing.containsKey(key);
  }

  /** Stages a value, in place of one that waits for the same key. */
  public void stage(K key, V value, long bytes) {
    Waiting<V> replaced = waiting.put(key, new Waiting<>(value, bytes));
    waitingBytes += bytes - (replaced == null ? 0 : replaced.bytes());
  }

  /** Returns the bytes that wait or are being written. */
  public long unwrittenBytes() {
    return waitingBytes + writingBytes;
  }

  public boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Whether a batch is being written. */
  public boolean isBusy() {
    return busy;
  }

  /**
   * Starts a batch of waiting entries, oldest first. It is being written until {@link #written}.
   * Only while not busy.
   *
   * @param maxBytes of the batch; one entry may be larger
   */
  public Map<K, V> nextBatch(long maxBytes) {
    if (busy) {
      throw new IllegalStateException("a batch is being written");
    }
    Map<K, V> batch = new LinkedHashMap<>();
    long bytes = 0;
    Iterator<Map.Entry<K, Waiting<V>>> entries = waiting.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<K, Waiting<V>> entry = entries.next();
      if (bytes > 0 && bytes + entry.getValue().bytes() > maxBytes) {
        break;
      }
      bytes += entry.getValue().bytes();
      batch.put(entry.getKey(), entry.getValue().value());
      entries.remove();
    }
    waitingBytes -= bytes;
    writingBytes = bytes;
    writing = batch;
    busy = true;
    return batch;
  }

  /** Reports that the batch is in the store. */
  public void written() {
    writing = Map.of();
    writingBytes = 0;
    busy = false;
  }
}
