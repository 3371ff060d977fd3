package aitta.server.persistence.journal.index;

import aitta.server.persistence.journal.segment.Disk;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalFiles;
import aitta.server.persistence.journal.segment.RecordHeader;
import aitta.server.persistence.journal.segment.SegmentReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * Reads event records from the segment files, using the index that {@link Recovery} has built. This
 * class is thread-safe.
 */
public record JournalRecords(JournalFiles files, Disk disk, JournalIndex index) {
  /** Receives the records of a replay, oldest first. */
  public interface Sink {
    /** Handles one record. Returning false or throwing an exception stops the replay. */
    boolean record(RecordHeader header, byte[] body) throws TimeoutException, InterruptedException;
  }

  private static final long ENDED = Long.MIN_VALUE;

  /**
   * Reads the records that contain a persistence id's undeleted events, starting at {@code
   * fromSeqNr}. The first record may also contain earlier events.
   *
   * @throws JournalCorruptException if records are missing or unreadable; {@code sink} first
   *     receives the intact ones, including those behind the gap
   */
  public void replay(String id, long fromSeqNr, Sink sink)
      throws TimeoutException, InterruptedException {
    IdIndex known = index.find(id).orElse(null);
    if (known == null) {
      return;
    }
    long highest = known.highest();
    long last = fromSeqNr - 1;
    List<JournalCorruptException> gaps = new ArrayList<>();
    for (RecordRun.View run : known.from(fromSeqNr)) {
      last = last == ENDED ? ENDED : replay(known, run, last, sink, gaps);
    }
    noteGap(known, last, highest, gaps);
    if (!gaps.isEmpty()) {
      throw gaps.get(0);
    }
  }

  /**
   * Replays the records of one segment. Returns the last sequence number read, or {@code ENDED} if
   * the sink stopped the replay.
   */
  private long replay(
      IdIndex id, RecordRun.View run, long before, Sink sink, List<JournalCorruptException> gaps)
      throws TimeoutException, InterruptedException {
    Path path = files.segment(run.generation());
    long last = before;
    try (SegmentReader reader =
        SegmentReader.open(disk, path, run.generation())
            .orElseThrow(() -> new IOException("the segment header is corrupt"))) {
      for (int i = run.from(); i < run.to(); i++) {
        if (reader.read(run.offset(i), run.bytes(i))) {
          noteGap(id, last, reader.header().previousSeqNr(), gaps);
          last = reader.header().lastSeqNr();
          if (!sink.record(reader.header(), reader.body())) {
            return ENDED;
          }
        }
      }
      return last;
    } catch (IOException e) {
      if (id.isDeleted(run.lastSeqNr(run.to() - 1))) {
        // The events were deleted, and their segment dropped, before this replay reached them.
        return last;
      }
      throw JournalException.ofDisk(path, "replaying " + id.id() + " from", e);
    }
  }

  private static void noteGap(
      IdIndex id, long last, long next, List<JournalCorruptException> gaps) {
    if (gaps.isEmpty() && last != ENDED && next > last && !id.isDeleted(next)) {
      gaps.add(new JournalCorruptException(id.id(), last, next));
    }
  }
}
