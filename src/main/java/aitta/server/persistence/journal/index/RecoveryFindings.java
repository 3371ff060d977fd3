package aitta.server.persistence.journal.index;

import aitta.server.persistence.journal.segment.RecordHeader;
import aitta.server.persistence.journal.segment.RecordType;
import aitta.server.persistence.journal.segment.SegmentScan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the index and the list of corrupt regions while recovery scans the segments, oldest first.
 * Unreadable records are omitted from the index; {@link JournalRecords} detects the gap when it
 * replays the affected persistence id.
 */
final class RecoveryFindings implements SegmentScan.Visitor {
  private final JournalIndex index = new JournalIndex();
  private final List<String> damages = new ArrayList<>();
  private final Set<Long> dropped = new HashSet<>();
  private final Segments segments;
  private @Nullable Path file;
  private long generation;
  private boolean endIsLost;

  RecoveryFindings(Segments segments) {
    this.segments = segments;
  }

  JournalIndex index() {
    return index;
  }

  /** Sets the segment that the following records belong to. */
  void enter(Path file, long generation) {
    this.file = file;
    this.generation = generation;
    // Each segment starts with the highest sequence number of every persistence id. Events lost
    // from earlier segments therefore show up as gaps, and only the newest segment can lose events
    // unnoticed.
    endIsLost = false;
  }

  boolean wasDropped(long generation) {
    return dropped.contains(generation);
  }

  @Override
  public void intact(RecordHeader header, int offset, byte @Nullable [] body) {
    switch (header.type()) {
      case EVENTS -> {
        index.of(header.id()).add(generation, header.lastSeqNr(), offset, header.totalBytes());
        segments.retain(generation, 1);
        note(header);
      }
      case DELETED -> note(header);
      case MARKS -> SegmentHead.readMarks(Objects.requireNonNull(body), this::note);
      case DROPPED -> dropped.addAll(SegmentHead.readDropped(Objects.requireNonNull(body)));
      case SEGMENTS -> {
        // Recovery has already read this record before the scan.
      }
    }
  }

  private void note(RecordHeader header) {
    note(header.id(), new IdIndex.Marks(header.lastSeqNr(), header.deletedTo()));
  }

  private void note(String id, IdIndex.Marks marks) {
    index.of(id).advanceTo(marks, segments::release);
  }

  @Override
  public void damagedBody(RecordHeader header, int offset) {
    damaged(offset, header.totalBytes(), "checksum mismatch in a record body");
    if (header.type() == RecordType.EVENTS || header.type() == RecordType.DELETED) {
      note(header);
    } else {
      endIsLost |= header.type() != RecordType.DROPPED;
    }
  }

  @Override
  public void damagedBytes(int offset, int bytes) {
    damaged(offset, bytes, "no intact record");
    endIsLost = true;
  }

  /** Reports that nothing in the current file can be read. */
  void damagedFile(int bytes) {
    damaged(0, bytes, "the segment's header is damaged");
    endIsLost = true;
  }

  void missingFile(Path missing) {
    damages.add(missing + " is missing");
  }

  private void damaged(int offset, int bytes, String reason) {
    damages.add(file + " from byte " + offset + ", " + bytes + " bytes: " + reason);
  }

  List<String> damages() {
    return damages;
  }

  /**
   * Returns whether the newest segment has unreadable bytes, which may have held the last events of
   * any persistence id. In older segments, such a loss appears as a gap in sequence numbers
   * instead.
   */
  boolean isTailLost() {
    return endIsLost;
  }
}
