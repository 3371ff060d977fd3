package aitta.server.persistence.journal;

import aitta.server.persistence.journal.index.IdIndex;
import aitta.server.persistence.journal.index.Segments;
import aitta.server.persistence.journal.segment.RecordHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;

/**
 * The records of one group commit that have been appended but not yet acknowledged. They all become
 * visible, or are all discarded.
 */
final class CommitGroup {
  private record Appended(IdIndex id, long lastSeqNr, int offset, int bytes) {}

  private record Deleted(IdIndex id, long toSeqNr) {}

  private final List<Appended> appended = new ArrayList<>();
  private final List<Deleted> deleted = new ArrayList<>();
  private List<CompletableFuture<Done>> outcomes = new ArrayList<>();
  private long bytes;
  private boolean mustSync;

  void append(IdIndex id, RecordHeader header, int offset) {
    id.stage(header.lastSeqNr(), header.deletedTo());
    appended.add(new Appended(id, header.lastSeqNr(), offset, header.totalBytes()));
    bytes += header.totalBytes();
  }

  void delete(IdIndex id, long toSeqNr) {
    id.stage(id.stagedHighest(), toSeqNr);
    deleted.add(new Deleted(id, toSeqNr));
  }

  void addCallback(CompletableFuture<Done> outcome) {
    outcomes.add(outcome);
  }

  /** Makes the commit fsync this group, whatever the durability. */
  void requireSync() {
    mustSync = true;
  }

  boolean mustSync() {
    return mustSync;
  }

  boolean hasRecords() {
    return !appended.isEmpty() || !deleted.isEmpty();
  }

  boolean hasDeletions() {
    return !deleted.isEmpty();
  }

  int records() {
    return appended.size();
  }

  /** Returns the size of the appended event records, including their headers. */
  long bytes() {
    return bytes;
  }

  /** Makes the group visible to replays. */
  void publish(long generation, Segments segments) {
    segments.retain(generation, appended.size());
    appended.forEach(each -> each.id.add(generation, each.lastSeqNr, each.offset, each.bytes));
    deleted.forEach(each -> each.id.delete(each.toSeqNr, segments::release));
    clear();
  }

  /** Discards the group's records after a failed write. */
  void discard() {
    appended.forEach(each -> each.id.unstage());
    deleted.forEach(each -> each.id.unstage());
    clear();
  }

  private void clear() {
    appended.clear();
    deleted.clear();
    bytes = 0;
    mustSync = false;
  }

  /** Removes and returns the callbacks that are waiting for the result of this group. */
  List<CompletableFuture<Done>> takeOutcomes() {
    List<CompletableFuture<Done>> taken = outcomes;
    outcomes = new ArrayList<>(Math.max(16, taken.size()));
    return taken;
  }
}
