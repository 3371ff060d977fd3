package aitta.server.persistence.journal;

import aitta.core.codec.Rope;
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
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the segment file that the journal appends to, and rolls over to the next segment. No
 * segment is active before the first write, so startup needs no disk space. After a failure, no
 * segment is active until the next one has been opened.
 *
 * <p>Only the writer thread may use this class. After an {@link IOException}, call {@link
 * #abandon}.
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

  private @Nullable SegmentWriter writer;
  // True while records are waiting for the next periodic fsync.
  private boolean dirty;
  // True if the file does not yet record the offset of the last fsync, either in a later record's
  // header or in the DurableMark field.
  private boolean markDue;
  private long lastForce = System.nanoTime();
  private @Nullable JournalException failure;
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
    return writer != null && writer().freeBytes() >= bytes;
  }

  int append(RecordHeader header, Rope body) throws IOException {
    return writer().append(header, body);
  }

  int durable() {
    return writer().durable();
  }

  /**
   * Writes the group's records, fsyncs them if durability is {@code sync} or the group requires it,
   * and makes them visible to replays.
   */
  void commit(CommitGroup group) throws IOException {
    if (settings.isSync() || group.mustSync()) {
      force();
    } else {
      writer().flush();
      dirty = true;
    }
    segments.grow(writer().generation(), writer().position());
    group.publish(writer().generation(), segments);
    spares.replaceReserve();
  }

  private void force() throws IOException {
    long begin = System.nanoTime();
    writer().force();
    lastForce = System.nanoTime();
    counters.fsync(lastForce - begin);
    dirty = false;
    markDue = true;
  }

  /**
   * Returns how long the writer may wait for submissions before it must call {@link
   * #runPeriodicWork} again.
   */
  long maxWaitNanos() {
    if (dirty) {
      return Objects.requireNonNull(settings.periodicInterval()).toNanos()
          - (System.nanoTime() - lastForce);
    }
    return markDue ? MARK_AFTER_NANOS : IDLE_NANOS;
  }

  /**
   * Runs the periodic fsync if it is due. Otherwise, an idle writer stores the offset of the last
   * fsync in the segment file; see {@link aitta.server.persistence.journal.segment.DurableMark}.
   *
   * @param idle whether the writer's last iteration wrote no records
   */
  void runPeriodicWork(boolean idle) throws IOException {
    if (dirty && maxWaitNanos() <= 0) {
      force();
    } else if (!dirty && markDue && idle) {
      markDue = false;
      writer().writeDurableMark();
    }
  }

  /**
   * Fsyncs the records that are waiting for the periodic fsync. Call this before {@link #rollOver}.
   */
  void syncPending() throws IOException {
    if (dirty) {
      force();
    }
  }

  /**
   * Rolls over to a new segment. All appended records must have been committed first. If the disk
   * has no space for a new segment, the current segment stays active so that deletion records can
   * still be written.
   *
   * @throws JournalException if the new segment cannot be created
   */
  void rollOver(boolean mayUseReserve) {
    rollOver(mayUseReserve ? SegmentOpener.Source.ANY_SPARE : SegmentOpener.Source.SPARE);
  }

  /**
   * Continues in a short segment, and deletes all spare files except the reserved one. All appended
   * records must have been committed first. The journal returns to full segments when the short one
   * fills up.
   *
   * @throws JournalException if the short segment cannot be created
   */
  void shrink() throws IOException {
    try {
      if (!isShort()) {
        rollOver(SegmentOpener.Source.SHORT_FILE);
        dropEmpty();
      }
    } finally {
      spares.keepOnlyReserve();
    }
  }

  private boolean isShort() {
    return writer != null && writer().capacity() < settings.segmentBytes();
  }

  private void rollOver(SegmentOpener.Source source) {
    if (failure != null && System.nanoTime() - failedAt < RETRY_AFTER_NANOS) {
      throw failure;
    }
    List<Long> droppable = segments.droppable();
    List<Segments.Extent> old = segments.extents();
    List<Segments.Extent> inUse =
        old.stream().filter(each -> !droppable.contains(each.generation())).toList();
    try {
      // A dropped segment replaces the reserved file.
      boolean refills = source == SegmentOpener.Source.SPARE && !droppable.isEmpty();
      SegmentOpener.Prepared next =
          opener.prepare(inUse, refills ? SegmentOpener.Source.ANY_SPARE : source);
      // Close the old segment now. The new segment records the old segment's end offset, so
      // recovery would ignore anything appended after that offset.
      sealActive();
      begin(opener.publish(next));
    } catch (IOException e) {
      throw failed(JournalException.ofWrite(files.dir(), settings.segmentBytes(), e));
    } catch (JournalException e) {
      throw failed(e);
    }
    failure = null;
    segments.drop(droppable);
    trimNewest(old);
    spares.recycle(droppable);
  }

  private JournalException failed(JournalException cause) {
    log.error("Cannot create a new journal segment: {}", cause.getMessage());
    counters.failure();
    failure = cause;
    failedAt = System.nanoTime();
    return cause;
  }

  private void sealActive() {
    if (writer != null) {
      segments.seal(writer().generation());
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

  /**
   * Frees the unused space of the previous segment, if a failure or a shutdown closed that segment
   * before it was full. This also keeps a sparse file from being recycled as the reserve.
   */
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
    List<Long> droppable = segments.droppable();
    byte[] body = SegmentHead.dropped(droppable);
    if (droppable.isEmpty() || !hasRoom(RecordHeader.FIXED_BYTES + body.length)) {
      // No record is needed: the next segment will omit these segments from its list of segments in
      // use.
      return;
    }
    writer()
        .append(RecordHeader.control(RecordType.DROPPED, body, writer().durable()), Rope.of(body));
    force();
    segments.drop(droppable);
    spares.recycle(droppable);
  }

  /**
   * Closes the segment after an I/O failure. The segment then ends after the last committed record.
   */
  void abandon(JournalException cause) {
    log.error(
        "Closing journal segment {} after an I/O error: {}",
        files.segment(writer().generation()),
        cause.getMessage());
    counters.failure();
    sealActive();
  }

  /**
   * Fsyncs the remaining records, stores the fsynced offset in the file, and closes the segment.
   */
  void close() {
    if (writer != null) {
      try {
        writer().force();
        writer().writeDurableMark();
        writer().force();
      } catch (IOException e) {
        log.error(
            "The final fsync of the journal in {} failed; its last records may be lost",
            files.dir(),
            e);
      }
      closeQuietly();
    }
  }

  private void closeQuietly() {
    try {
      writer().close();
    } catch (IOException e) {
      log.warn("Cannot close a journal segment: {}", e.toString());
    }
  }

  private SegmentWriter writer() {
    return Objects.requireNonNull(writer);
  }
}
