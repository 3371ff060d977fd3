package aitta.server.persistence.journal.index;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Segments in use, with the number of undeleted records in each. Changed by the writer, read by any
 * thread.
 */
public final class Segments {
  /** One segment; guarded by its {@link Segments}. */
  private static final class Entry {
    private int end;
    private int liveRecords;
    private boolean sealed;
  }

  /**
   * Length of a segment.
   *
   * @param end offset behind its last record
   */
  public record Extent(long generation, int end) {}

  private final TreeMap<Long, Entry> entries = new TreeMap<>();

  public synchronized void add(long generation) {
    entries.put(generation, new Entry());
  }

  /** Makes records up to {@code end} readable. */
  public synchronized void grow(long generation, int end) {
    entries.get(generation).end = end;
  }

  /**
   * Ends a segment: nothing is written to it any more, and bytes behind its current end do not
   * count.
   */
  public synchronized void seal(long generation) {
    entries.get(generation).sealed = true;
  }

  public synchronized void retain(long generation, int records) {
    entries.get(generation).liveRecords += records;
  }

  public synchronized void release(long generation, int records) {
    entries.get(generation).liveRecords -= records;
  }

  /** Generations of sealed segments without an undeleted record. */
  public synchronized List<Long> droppable() {
    List<Long> found = new ArrayList<>();
    entries.forEach(
        (generation, entry) -> {
          if (entry.sealed && entry.liveRecords == 0) {
            found.add(generation);
          }
        });
    return found;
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

  /** Bytes of records in segments with at least one undeleted event. */
  public synchronized long bytesInUse() {
    return entries.values().stream().filter(e -> e.liveRecords > 0).mapToLong(e -> e.end).sum();
  }
}
