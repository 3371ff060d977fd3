package aitta.server.persistence.journal;

import aitta.server.persistence.journal.index.Recovery;
import aitta.server.persistence.journal.index.SegmentHead;
import aitta.server.persistence.journal.index.Segments;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalFiles;
import aitta.server.persistence.journal.segment.JournalPluginSettings;
import aitta.server.persistence.journal.segment.RecordHeader;
import aitta.server.persistence.journal.segment.RecordType;
import aitta.server.persistence.journal.segment.SegmentWriter;
import aitta.server.persistence.journal.segment.SparePool;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Segment that the writer appends to, and the step to the next one. There is none before the first
 * write, so a start needs no disk space, and none between a failure and the next segment.
 *
 * <p>For the writer's thread only. After an {@link IOException}, call {@link #abandon}.
 */
final class ActiveSegment {
  private static final Logger log = LoggerFactory.getLogger(ActiveSegment.class);
  private static final long MARK_AFTER_NANOS = 50_000_000L;
  private static final long RETRY_AFTER_NANOS = 500_000_000L;
  private static final long IDLE_NANOS = 60_000_000_000L;

  private final JournalFiles files;
  private final JournalPluginSettings settings;
  private final Segments segments;
  private final SegmentOpener opener;
  private final SparePool spares;
  private final WriterCounters counters;

  private SegmentWriter writer;
  // Records wait for the next periodic fsync.
  private boolean dirty;
  // Something was forced that neither a later record nor the durable mark says yet.
  private boolean markDue;
  private long lastForce = System.nanoTime();
  private JournalException failure;
  private long failedAt;

  ActiveSegment(
      JournalFiles files,
      JournalPluginSettings settings,
      Recovery.Recovered recovered,
      SegmentOpener opener,
      SparePool spares,
      WriterCounters counters) {
    this.files = files;
    this.settings = settings;
    this.segments = recovered.segments();
    this.opener = opener;
    this.spares = spares;
    this.counters = counters;
  }

  boolean hasRoom(int bytes) {
    return writer != null && writer.freeBytes() >= bytes;
  }

  int append(RecordHeader header, byte[] body) throws IOException {
    return writer.append(header, body);
  }

  int durable() {
    return writer.durable();
  }

  /** Makes the group as durable as the settings ask, then visible to replays. */
  void commit(CommitGroup group) throws IOException {
    if (settings.isSync()) {
      force();
    } else {
      writer.flush();
      dirty = true;
    }
    segments.grow(writer.generation(), writer.position());
    group.publish(writer.generation(), segments);
    if (writer.freeBytes() < settings.segmentBytes() / 2) {
      spares.prepare(2);
    }
  }

  private void force() throws IOException {
    long begin = System.nanoTime();
    writer.force();
    lastForce = System.nanoTime();
    counters.fsync(lastForce - begin);
    dirty = false;
    markDue = true;
  }

  /** Time that the writer may wait for work before it calls {@link #rest} again. */
  long maxWaitNanos() {
    if (dirty) {
      return settings.periodicInterval().toNanos() - (System.nanoTime() - lastForce);
    }
    return markDue ? MARK_AFTER_NANOS : IDLE_NANOS;
  }

  /**
   * Does the work between groups: periodic fsyncs and the durable mark.
   *
   * @param idle whether nothing was written in the last round
   */
  void rest(boolean idle) throws IOException {
    if (dirty && maxWaitNanos() <= 0) {
      force();
    } else if (!dirty && markDue && idle) {
      markDue = false;
      writer.writeDurableMark();
    }
  }

  /** Forces what waits for a periodic fsync. To be called before {@link #next}. */
  void finishPeriod() throws IOException {
    if (dirty) {
      force();
    }
  }

  /**
   * Begins the next segment. Call it with nothing staged. Where there is no room for one, the
   * current segment stays, for deletions that still fit.
   *
   * @throws JournalException if it cannot be done
   */
  void next(boolean forDeletion) {
    if (failure != null && System.nanoTime() - failedAt < RETRY_AFTER_NANOS) {
      throw failure;
    }
    List<Long> gone = segments.droppable();
    List<Segments.Extent> alive =
        segments.extents().stream().filter(each -> !gone.contains(each.generation())).toList();
    try {
      SegmentOpener.Prepared next = opener.prepare(alive, forDeletion || !gone.isEmpty());
      end(); // what it took from here on would be cut by the next start
      begin(opener.name(next));
    } catch (IOException e) {
      throw failed(JournalException.ofWrite(files.dir(), settings.segmentBytes(), e));
    } catch (JournalException e) {
      throw failed(e);
    }
    failure = null;
    segments.drop(gone);
    spares.recycle(gone);
    trimNewest(alive);
  }

  private JournalException failed(JournalException why) {
    log.error("no new segment: {}", why.getMessage());
    counters.failure();
    failure = why;
    failedAt = System.nanoTime();
    return why;
  }

  private void end() {
    if (writer != null) {
      segments.seal(writer.generation());
      closeQuietly();
      writer = null;
      dirty = false;
      markDue = false;
    }
  }

  private void begin(SegmentWriter next) {
    writer = next;
    segments.add(next.generation());
    segments.grow(next.generation(), next.position());
  }

  /** Gives back the unused space of a segment that ended early, by a failure or a stop. */
  private void trimNewest(List<Segments.Extent> old) {
    if (!old.isEmpty()) {
      Segments.Extent newest = old.get(old.size() - 1);
      if (newest.end() < settings.segmentBytes() / 8 * 7) {
        spares.trim(newest.generation(), newest.end());
      }
    }
  }

  /** Drops segments whose events are all deleted. */
  void dropEmpty() throws IOException {
    List<Long> gone = segments.droppable();
    byte[] body = SegmentHead.dropped(gone);
    if (gone.isEmpty() || !hasRoom(RecordHeader.FIXED_BYTES + body.length)) {
      return; // the next segment's head leaves them out
    }
    writer.append(RecordHeader.control(RecordType.DROPPED, body, writer.durable()), body);
    force();
    segments.drop(gone);
    spares.recycle(gone);
  }

  /** Ends the segment after a failure, behind the last record visible to replays. */
  void abandon(JournalException why) {
    log.error("{} ends here: {}", files.segment(writer.generation()), why.getMessage());
    counters.failure();
    end();
  }

  /** Forces what is left and writes the durable mark. */
  void close() {
    if (writer != null) {
      try {
        writer.force();
        writer.writeDurableMark();
        writer.force();
      } catch (IOException e) {
        log.error("the last records may not be on disk in {}", files.dir(), e);
      }
      closeQuietly();
    }
  }

  private void closeQuietly() {
    try {
      writer.close();
    } catch (IOException e) {
      log.warn("closing a segment failed: {}", e.toString());
    }
  }
}
