package aitta.server.persistence.journal;

import aitta.server.persistence.journal.index.IdIndex;
import aitta.server.persistence.journal.index.JournalExpectation;
import aitta.server.persistence.journal.index.JournalRecords;
import aitta.server.persistence.journal.index.Recovery;
import aitta.server.persistence.journal.index.Segments;
import aitta.server.persistence.journal.segment.DirectoryLock;
import aitta.server.persistence.journal.segment.Disk;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalFiles;
import aitta.server.persistence.journal.segment.JournalPluginSettings;
import aitta.server.persistence.journal.segment.SparePool;
import aitta.server.support.concurrent.Daemons;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Journal in one directory, independent of Pekko: appends, replays and deletes events. Open from
 * {@link #open} to {@link #close}; for any number of threads.
 */
final class JournalStore implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(JournalStore.class);
  private static final long STOP_WITHIN_MILLIS = 60_000;

  private final JournalFiles files;
  private final JournalPluginSettings settings;
  private final Disk disk;
  private final DirectoryLock lock;
  private final Recovery.Recovered recovered;
  private final SparePool spares;
  private final SubmissionQueue queue;
  private final WriterCounters counters = new WriterCounters();
  private final Thread writer;

  private JournalStore(
      JournalPluginSettings settings, Disk disk, DirectoryLock lock, Executor completions)
      throws IOException {
    this.files = new JournalFiles(settings.dir());
    this.settings = settings;
    this.disk = disk;
    this.lock = lock;
    this.recovered = new Recovery(files, disk).run();
    this.spares = new SparePool(files, disk, settings);
    this.queue =
        new SubmissionQueue(settings.dir(), settings.maxQueuedWrites(), settings.maxQueuedBytes());
    spares.open();
    spares.recycle(recovered.leftovers());
    spares.prepare(1);
    SegmentOpener opener =
        new SegmentOpener(
            files, disk, settings, recovered.index(), spares, recovered.nextGeneration());
    ActiveSegment active = new ActiveSegment(files, settings, recovered, opener, spares, counters);
    this.writer =
        Daemons.named("aitta-journal-writer")
            .newThread(
                new GroupWriter(settings, recovered.index(), active, queue, completions, counters));
  }

  /**
   * Opens the journal, ready for writes when this returns.
   *
   * @param completions runs the callbacks of submissions
   * @throws JournalException if the directory is in use, was written by a newer version, or cannot
   *     be read
   */
  static JournalStore open(JournalPluginSettings settings, Disk disk, Executor completions) {
    DirectoryLock lock = null;
    try {
      makeDirectory(settings.dir(), disk);
      lock =
          DirectoryLock.take(
              new JournalFiles(settings.dir()).lock(),
              holder ->
                  new JournalException(
                      String.format(
                          "the journal in %s is in use by %s: stop that one first, or give this"
                              + " node another directory",
                          settings.dir(), holder)));
      JournalStore store = new JournalStore(settings, disk, lock, completions);
      store.writer.start();
      store.damages().forEach(damage -> log.error("the journal is damaged: {}", damage));
      return store;
    } catch (IOException e) {
      release(lock);
      throw JournalException.ofDisk(settings.dir(), "opening the journal in", e);
    } catch (RuntimeException e) {
      release(lock);
      throw e;
    }
  }

  private static void makeDirectory(Path dir, Disk disk) throws IOException {
    if (!Files.isDirectory(dir)) {
      Folders.create(dir);
      disk.forceDirectory(dir.getParent());
    }
  }

  private static void release(DirectoryLock lock) {
    if (lock != null) {
      try {
        lock.close();
      } catch (IOException e) {
        log.warn("the journal's lock is freed when the process ends: {}", e.toString());
      }
    }
  }

  /**
   * Queues a submission for the writer.
   *
   * @throws JournalException if too much waits, or the journal is closed
   */
  void submit(Submission submission) {
    queue.put(submission);
  }

  /** Highest sequence number that the id ever had, 0 if none. Writes in progress do not count. */
  long highest(String id) {
    return recovered.index().find(id).map(IdIndex::highest).orElse(0L);
  }

  Map<String, Long> withEvents() {
    return recovered.index().withEvents();
  }

  /**
   * Whether the newest events are lost: some that are expected are missing, or bytes at the end
   * cannot be read.
   */
  boolean isEndLost(JournalExpectation expectation) {
    return recovered.isEndLost() || !expectation.isMetBy(recovered.index());
  }

  /**
   * Reads the undeleted events of an id from a sequence number on. See {@link
   * JournalRecords#replay}.
   *
   * @throws aitta.server.persistence.journal.segment.JournalCorruptException if some are missing,
   *     possibly after some were given to {@code sink}
   */
  void replay(String id, long fromSeqNr, JournalRecords.Sink sink)
      throws TimeoutException, InterruptedException {
    new JournalRecords(files, disk, recovered.index()).replay(id, fromSeqNr, sink);
  }

  /** Whether the writer has ended, though the journal was not closed. */
  boolean hasStopped() {
    return !writer.isAlive();
  }

  int maxRecordBytes() {
    return settings.maxRecordBytes();
  }

  /** Places that could not be read at the start. */
  List<String> damages() {
    return recovered.damages();
  }

  JournalStatistics statistics() {
    WriterCounters.Totals totals = counters.totals();
    Segments segments = recovered.segments();
    return new JournalStatistics(
        segments.count(),
        spares.count(),
        bytesOnDisk(),
        segments.bytesInUse(),
        queue.size(),
        totals.groups(),
        totals.records(),
        totals.bytes(),
        totals.lastGroupRecords(),
        totals.failures(),
        counters.fsyncs());
  }

  private long bytesOnDisk() {
    try (Stream<Path> all = Files.list(settings.dir())) {
      return all.mapToLong(path -> path.toFile().length()).sum();
    } catch (IOException e) {
      throw JournalException.ofDisk(settings.dir(), "listing", e);
    }
  }

  /** Bytes of records in segments with undeleted events. Cheap. */
  long bytesInUse() {
    return recovered.segments().bytesInUse();
  }

  /**
   * Closes the journal once everything submitted before is written and answered, or after a minute.
   */
  @Override
  public void close() {
    queue.close("it was shut down");
    try {
      writer.join(STOP_WITHIN_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    spares.close();
    if (writer.isAlive()) {
      // The lock stays: the writer may still write.
      log.error("the journal in {} hangs on its disk and was not closed", settings.dir());
    } else {
      release(lock);
    }
  }
}
