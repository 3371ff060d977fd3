package aitta.server.persistence.journal;

import aitta.core.codec.Hashes;
import aitta.core.codec.Rope;
import aitta.server.persistence.journal.index.IdIndex;
import aitta.server.persistence.journal.index.JournalIndex;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalPluginSettings;
import aitta.server.persistence.journal.segment.RecordHeader;
import aitta.server.persistence.journal.segment.RecordType;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements group commit on the journal's only writer thread. Everything that was queued during
 * the previous fsync forms the next group, which is written, fsynced once and then acknowledged.
 * The writer delays a group only while it holds nothing but {@link DeferrableEvent}s.
 *
 * <p>After a failed write or fsync, the file's contents are unknown, and a second fsync could
 * falsely report success. The writer therefore ends the segment at its last successful fsync and
 * fails all later writes. It then creates a new segment that records the old segment's end offset,
 * so that recovery ignores the failed writes. Failed writes can reappear only if the new segment
 * cannot be created either and the process then crashes.
 */
final class GroupWriter implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(GroupWriter.class);
  private static final byte[] NO_BODY = new byte[0];

  /** Covers the gap between two writes of a sequential client. */
  private static final long DEFER_NANOS = 25_000_000;

  private final JournalPluginSettings settings;
  private final JournalIndex index;
  private final ActiveSegment active;
  private final SubmissionQueue queue;
  private final Executor completions;
  private final WriterCounters counters;
  private final CommitGroup group = new CommitGroup();

  GroupWriter(
      JournalPluginSettings settings,
      JournalIndex index,
      ActiveSegment active,
      SubmissionQueue queue,
      Executor completions,
      WriterCounters counters) {
    this.settings = settings;
    this.index = index;
    this.active = active;
    this.queue = queue;
    this.completions = completions;
    this.counters = counters;
  }

  @Override
  public void run() {
    String why = "it was shut down";
    try {
      while (!queue.isDrained()) {
        step();
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      why = "its writer thread failed: " + e;
      log.error(
          "The writer thread of the journal in {} failed; writes are rejected", settings.dir(), e);
    } finally {
      stop(why);
    }
  }

  private void step() throws InterruptedException {
    for (Submission submission :
        queue.takeAll(active.maxWaitNanos(), settings.isSync() ? DEFER_NANOS : 0)) {
      accept(submission);
    }
    boolean idle = !group.hasRecords();
    commit();
    try {
      active.runPeriodicWork(idle);
    } catch (IOException e) {
      failStagedRecords(e);
    }
  }

  private void accept(Submission submission) {
    try {
      switch (submission) {
        case Submission.Write write -> {
          for (Submission.Events events : write.records()) {
            append(events);
          }
          if (write.mustSync()) {
            group.requireSync();
          }
        }
        case Submission.Delete delete -> delete(delete);
        case Submission.Shrink _ -> {
          commitAndSync();
          active.shrink();
        }
        case Submission.RollOver _ -> {
          commitAndSync();
          active.rollOver(false);
          active.dropEmpty();
        }
        case Submission.Barrier _, Submission.Probe _ -> {}
      }
      group.addCallback(submission.outcome());
    } catch (JournalException refused) {
      answer(List.of(submission.outcome()), refused);
    } catch (IOException e) {
      group.addCallback(submission.outcome());
      failStagedRecords(e);
    }
  }

  private void append(Submission.Events events) throws IOException {
    IdIndex id = index.of(events.id());
    int bytes = RecordHeader.FIXED_BYTES + id.idBytes().length + events.bodyBytes();
    ensureCapacity(RecordHeader.align(bytes) + settings.reservedBytes(), false);
    if (events.firstSeqNr() <= id.stagedHighest()) {
      throw new JournalException(
          String.format(
              "event %s of %s comes after event %s: sequence numbers must increase; two actors"
                  + " may be using the same persistence id",
              events.firstSeqNr(), id.id(), id.stagedHighest()));
    }
    RecordHeader header =
        new RecordHeader(
            RecordType.EVENTS,
            id.idBytes(),
            events.count(),
            events.firstSeqNr(),
            events.lastSeqNr(),
            id.stagedHighest(),
            id.stagedDeletedTo(),
            events.bodyBytes(),
            events.bodyCrc(),
            active.durable());
    group.append(id, header, active.append(header, events.body()));
  }

  private void delete(Submission.Delete delete) throws IOException {
    IdIndex id = index.find(delete.id()).orElse(null);
    if (id == null) {
      return;
    }
    ensureCapacity(RecordHeader.FIXED_BYTES + RecordHeader.align(id.idBytes().length), true);
    long highest = id.stagedHighest();
    long to = Math.max(Math.min(delete.toSeqNr(), highest), id.stagedDeletedTo());
    if (to == id.stagedDeletedTo()) {
      return;
    }
    RecordHeader header =
        new RecordHeader(
            RecordType.DELETED,
            id.idBytes(),
            0,
            highest,
            highest,
            highest,
            to,
            NO_BODY.length,
            Hashes.crc32c(NO_BODY),
            active.durable());
    active.append(header, Rope.EMPTY);
    group.delete(id, to);
  }

  /**
   * Rolls over to a new segment if the active segment has fewer than {@code bytes} bytes free.
   *
   * @throws JournalException if the disk is full, or if the records appended so far could not be
   *     committed. A write with several records must not continue after one of them was lost.
   */
  private void ensureCapacity(int bytes, boolean forDeletion) {
    if (active.hasRoom(bytes)) {
      return;
    }
    commitAndSync();
    active.rollOver(forDeletion);
  }

  private void commitAndSync() {
    commit().ifPresent(GroupWriter::raise);
    try {
      active.syncPending();
    } catch (IOException e) {
      throw failStagedRecords(e);
    }
  }

  private static void raise(JournalException why) {
    throw why;
  }

  /** Commits the group and completes its callbacks. Returns the failure, if there was one. */
  private Optional<JournalException> commit() {
    boolean deletions = group.hasDeletions();
    if (group.hasRecords()) {
      counters.group(group.records(), group.bytes());
      try {
        active.commit(group);
      } catch (IOException e) {
        return Optional.of(failStagedRecords(e));
      }
    }
    List<CompletableFuture<Done>> outcomes = group.takeOutcomes();
    if (deletions) {
      try {
        active.dropEmpty();
      } catch (IOException e) {
        failStagedRecords(e); // The group is already committed, so no record is lost.
      }
    }
    answer(outcomes, null);
    return Optional.empty();
  }

  /**
   * Fails all uncommitted records after an I/O error. The method first tries to store the segment's
   * end offset on disk, so that the failed records cannot reappear after a crash.
   */
  private JournalException failStagedRecords(IOException e) {
    JournalException why = JournalException.ofWrite(settings.dir(), settings.segmentBytes(), e);
    active.abandon(why);
    group.discard();
    try {
      active.rollOver(true); // A sparse segment fails as soon as the disk is full.
    } catch (JournalException again) {
      log.warn(
          "Cannot record where the failed journal segment ends; failed writes may reappear"
              + " after a crash: {}",
          again.getMessage());
    }
    answer(group.takeOutcomes(), why);
    return why;
  }

  private void answer(List<CompletableFuture<Done>> outcomes, @Nullable JournalException failure) {
    if (outcomes.isEmpty()) {
      return;
    }
    // One task completes the whole group, because waking a thread for each callback would cost more
    // than the write.
    Runnable completeAll =
        failure == null
            ? () -> outcomes.forEach(outcome -> outcome.complete(Done.getInstance()))
            : () -> outcomes.forEach(outcome -> outcome.completeExceptionally(failure));
    try {
      completions.execute(completeAll);
    } catch (RejectedExecutionException shuttingDown) {
      completeAll.run();
    }
  }

  private void stop(String why) {
    queue.close(why);
    group.discard();
    JournalException closed = SubmissionQueue.closed(settings.dir(), why);
    answer(group.takeOutcomes(), closed);
    answer(queue.takeNow().stream().map(Submission::outcome).toList(), closed);
    active.close();
  }
}
