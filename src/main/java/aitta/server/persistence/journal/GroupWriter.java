package aitta.server.persistence.journal;

import aitta.core.codec.Hashes;
import aitta.server.persistence.journal.index.IdIndex;
import aitta.server.persistence.journal.index.JournalIndex;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalPluginSettings;
import aitta.server.persistence.journal.segment.RecordHeader;
import aitta.server.persistence.journal.segment.RecordType;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the journal, on its only writing thread. Everything queued during the last fsync forms the
 * next group: one write, one fsync, then the answers. A group never waits to grow.
 *
 * <p>After a failed write or fsync the content of the disk is unknown, and a second fsync could
 * report a false success. So the segment ends at its last successful fsync, later writes are
 * answered as failed, and the head of a new segment records where the old one ends: failed writes
 * cannot come back. If even that head cannot be written, they can be found again after a crash of
 * the process, and only then.
 */
final class GroupWriter implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(GroupWriter.class);
  private static final byte[] NO_BODY = new byte[0];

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
      why = "its writer stopped: " + e;
      log.error("the journal in {} stops", settings.dir(), e);
    } finally {
      stop(why);
    }
  }

  private void step() throws InterruptedException {
    for (Submission submission : queue.takeAll(active.maxWaitNanos())) {
      accept(submission);
    }
    boolean idle = !group.hasRecords();
    commit();
    try {
      active.rest(idle);
    } catch (IOException e) {
      breakOff(e);
    }
  }

  private void accept(Submission submission) {
    try {
      if (submission instanceof Submission.Write write) {
        for (Submission.Events events : write.records()) {
          append(events);
        }
      } else if (submission instanceof Submission.Delete delete) {
        delete(delete);
      }
      group.answer(submission.outcome());
    } catch (JournalException refused) {
      answer(List.of(submission.outcome()), refused);
    } catch (IOException e) {
      group.answer(submission.outcome());
      breakOff(e);
    }
  }

  private void append(Submission.Events events) throws IOException {
    IdIndex id = index.of(events.id());
    int bytes = RecordHeader.FIXED_BYTES + id.idBytes().length + events.body().length;
    makeRoom(RecordHeader.align(bytes) + settings.reservedBytes(), false);
    if (events.firstSeqNr() <= id.stagedHighest()) {
      throw new JournalException(
          String.format(
              "event %s of %s comes after event %s: two actors write under one persistence id",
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
            events.body().length,
            events.bodyCrc(),
            active.durable());
    group.append(id, header, active.append(header, events.body()));
  }

  private void delete(Submission.Delete delete) throws IOException {
    IdIndex id = index.find(delete.id()).orElse(null);
    if (id == null) {
      return;
    }
    makeRoom(RecordHeader.FIXED_BYTES + RecordHeader.align(id.idBytes().length), true);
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
    active.append(header, NO_BODY);
    group.delete(id, to);
  }

  /**
   * Begins a new segment if the active one has less room than {@code bytes}.
   *
   * @throws JournalException if there is no room, or if records staged before were lost: a write of
   *     several records must not continue after a lost one
   */
  private void makeRoom(int bytes, boolean forDeletion) {
    if (active.hasRoom(bytes)) {
      return;
    }
    commit().ifPresent(GroupWriter::raise);
    try {
      active.finishPeriod();
    } catch (IOException e) {
      throw breakOff(e);
    }
    active.next(forDeletion);
  }

  private static void raise(JournalException why) {
    throw why;
  }

  /** Commits and answers the group; returns the reason if that failed. */
  private Optional<JournalException> commit() {
    boolean deletions = group.hasDeletions();
    if (group.hasRecords()) {
      counters.group(group.records(), group.bytes());
      try {
        active.commit(group);
      } catch (IOException e) {
        return Optional.of(breakOff(e));
      }
    }
    List<Submission.Outcome> outcomes = group.takeOutcomes();
    if (deletions) {
      try {
        active.dropEmpty();
      } catch (IOException e) {
        breakOff(e); // nothing is staged: the group itself is on disk
      }
    }
    answer(outcomes, null);
    return Optional.empty();
  }

  /** Fails everything staged. The end of the segment is recorded on disk first, if possible. */
  private JournalException breakOff(IOException e) {
    JournalException why = JournalException.ofWrite(settings.dir(), settings.segmentBytes(), e);
    active.abandon(why);
    group.forget();
    try {
      active.next(false);
    } catch (JournalException again) {
      log.warn("the end of the segment is not on disk yet: {}", again.getMessage());
    }
    answer(group.takeOutcomes(), why);
    return why;
  }

  private void answer(List<Submission.Outcome> outcomes, JournalException failure) {
    if (outcomes.isEmpty()) {
      return;
    }
    // One task for the whole group: waking a thread per answer would cost more than the write.
    Runnable answers =
        () -> {
          for (Submission.Outcome outcome : outcomes) {
            if (failure == null) {
              outcome.done();
            } else {
              outcome.failed(failure);
            }
          }
        };
    try {
      completions.execute(answers);
    } catch (RejectedExecutionException theSystemStops) {
      answers.run();
    }
  }

  private void stop(String why) {
    queue.close(why);
    group.forget();
    JournalException closed = SubmissionQueue.closed(settings.dir(), why);
    answer(group.takeOutcomes(), closed);
    answer(queue.takeNow().stream().map(Submission::outcome).toList(), closed);
    active.close();
  }
}
