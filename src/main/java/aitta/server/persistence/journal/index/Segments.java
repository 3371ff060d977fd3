package aitta.server.persistence.journal.index;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Tracks the segments in use and the number of undeleted records in each. The writer thread updates
 * this object; any thread may read it.
 */
public final class Segments {
  /** The state of one segment, guarded by the lock of the enclosing {@link Segments}. */
  private static final class Entry {
    private int end;
    private int liveRecords;
    private boolean sealed;
  }

  /**
   * A segment's number and its used length.
   *
   * @param end the offset just after the segment's last record
   */
  public record Extent(long generation, int end) {}

  private final TreeMap<Long, Entry> entries = new TreeMap<>();

  public synchronized void add(long generation) {
    entries.put(generation, new Entry());
  }

  /** Advances a segment's end offset after records have been committed. */
  public synchronized void grow(long generation, int end) {
    entry(generation).end = end;
  }

  /**
   * Marks a segment as complete. Nothing more is appended, and bytes after its current end offset
   * are ignored.
   */
  public synchronized void seal(long generation) {
    entry(generation).sealed = true;
  }

  public synchronized void retain(long generation, int records) {
    entry(generation).liveRecords += records;
  }

  public synchronized void release(long generation, int records) {
    entry(generation).liveRecords -= records;
  }

  /** Returns the numbers of the sealed segments whose records are all deleted. */
  public synchronized List<Long> droppable() {
    return entries.keySet().stream()
        .filter(generation -> entry(generation).sealed && entry(generation).liveRecords == 0)
        .toList();
  }

  public synchronized void drop(List<Long> generations) {
    generations.forEach(entries::remove);
  }

  public synchronized List<Extent> extents() {
    List<Extent> extents = new ArrayList<>(entries.size());
    entries.forEach((generation, entry) -> extents.add(new Extent(generation, entry.end)));
    return extents;
  }

  public synchronized int count() {
    return entries.size();
  }

  /** Returns the total used length of the segments that have at least one undeleted event. */
  public synchronized long bytesInUse() {
    return entries.values().stream().filter(e -> e.liveRecords > 0).mapToLong(e -> e.end).sum();
  }

  private Entry entry(long generation) {
    return Objects.requireNonNull(entries.get(generation));
  }
}
