package aitta.server.persistence.journal.index;

import aitta.server.persistence.journal.segment.Disk;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalFiles;
import aitta.server.persistence.journal.segment.RecordHeader;
import aitta.server.persistence.journal.segment.SegmentReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;

/** Reads the records of a journal that {@link Recovery} has found. For any number of threads. */
public record JournalRecords(JournalFiles files, Disk disk, JournalIndex index) {
  /** Receives the records of a replay, oldest first. */
  public interface Sink {
    /** Returns false to end the replay; an exception ends it too. */
    boolean record(RecordHeader header, byte[] body) throws TimeoutException, InterruptedException;
  }

  private static final long ENDED = -1;

  /**
   * Reads the records with undeleted events of an id from a sequence number on. The first record
   * may also hold earlier events.
   *
   * @throws JournalCorruptException if some of them are missing or cannot be read, possibly after
   *     others were given to {@code sink}
   */
  public void replay(String id, long fromSeqNr, Sink sink)
      throws TimeoutException, InterruptedException {
    IdIndex known = index.find(id).orElse(null);
    if (known == null) {
      return;
    }
    long highest = known.highest();
    long last = fromSeqNr - 1;
    for (RecordRun.View run : known.from(fromSeqNr)) {
      last = replay(known, run, last, sink);
      if (last == ENDED) {
        return;
      }
    }
    refuseGap(known, last, highest);
  }

  /** Reads the records of a run; returns the last event's number, or that the sink has ended it. */
  private long replay(IdIndex id, RecordRun.View run, long before, Sink sink)
      throws TimeoutException, InterruptedException {
    Path path = files.segment(run.generation());
    long last = before;
    try (SegmentReader reader =
        SegmentReader.open(disk, path, run.generation())
            .orElseThrow(() -> new IOException("it has no intact header"))) {
      for (int i = run.from(); i < run.to(); i++) {
        if (reader.read(run.offset(i), run.bytes(i))) {
          refuseGap(id, last, reader.header().previousSeqNr());
          last = reader.header().lastSeqNr();
          if (!sink.record(reader.header(), reader.body())) {
            return ENDED;
          }
        }
      }
      return last;
    } catch (IOException e) {
      if (id.isDeleted(run.lastSeqNr(run.to() - 1))) {
        return last; // the segment was dropped before this replay reached it
      }
      throw JournalException.ofDisk(path, "replaying " + id.id() + " from", e);
    }
  }

  private static void refuseGap(IdIndex id, long last, long next) {
    if (next > last && !id.isDeleted(next)) {
      throw new JournalCorruptException(id.id(), last, next);
    }
  }
}
