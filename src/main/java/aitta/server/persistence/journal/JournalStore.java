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
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends, replays and deletes the events in one journal directory, independently of Pekko. This
 * class is thread-safe.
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
    spares.replaceReserve();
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
   * Opens and recovers the journal. It accepts writes as soon as this method returns.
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
          DirectoryLock.acquire(
              new JournalFiles(settings.dir()).lock(),
              holder ->
                  new JournalException(
                      String.format(
                          "the journal in %s is in use by %s: stop that process, or give this"
                              + " node another directory",
                          settings.dir(), holder)));
      JournalStore store = new JournalStore(settings, disk, lock, completions);
      store.writer.start();
      store.damages().forEach(damage -> log.error("The event journal is damaged: {}", damage));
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
      disk.forceDirectory(Objects.requireNonNull(dir.getParent()));
    }
  }

  private static void release(@Nullable DirectoryLock lock) {
    if (lock != null) {
      try {
        lock.close();
      } catch (IOException e) {
        log.warn("Cannot release the journal's lock before this process exits: {}", e.toString());
      }
    }
  }

  /**
   * Queues a submission for the writer thread.
   *
   * @throws JournalException if the queue is full or the journal is closed
   */
  void submit(Submission submission) {
    queue.put(submission);
  }

  /**
   * Returns the highest sequence number ever committed for a persistence id, or 0 if there is none.
   * Writes in progress do not count.
   */
  long highest(String id) {
    return recovered.index().find(id).map(IdIndex::highest).orElse(0L);
  }

  Map<String, Long> withEvents() {
    return recovered.index().withEvents();
  }

  /**
   * Returns whether the newest events may be lost, because expected events are missing or the
   * newest segment has unreadable bytes. Call this before the first submission.
   */
  boolean isTailLost(JournalExpectation expectation) {
    return expectation.reconcile(recovered);
  }

  /**
   * Replays the undeleted events of a persistence id, starting at {@code fromSeqNr}. See {@link
   * JournalRecords#replay}.
   *
   * @throws aitta.server.persistence.journal.segment.JournalCorruptException if events are missing;
   *     {@code sink} first receives the intact ones
   */
  void replay(String id, long fromSeqNr, JournalRecords.Sink sink)
      throws TimeoutException, InterruptedException {
    new JournalRecords(files, disk, recovered.index()).replay(id, fromSeqNr, sink);
  }

  /**
   * Returns whether the writer thread has exited. Before {@link #close}, this means that it
   * crashed.
   */
  boolean hasStopped() {
    return !writer.isAlive();
  }

  /**
   * Returns a description of each corrupt or missing part of the journal that was found at startup.
   */
  List<String> damages() {
    return recovered.damages();
  }

  Map<Path, Segments.Extent> segments() {
    return recovered.segments().extents().stream()
        .collect(Collectors.toMap(one -> files.segment(one.generation()), one -> one));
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

  /**
   * Returns the total size of the segments that still contain undeleted events, without disk I/O.
   */
  long bytesInUse() {
    return recovered.segments().bytesInUse();
  }

  /**
   * Closes the journal after all queued writes and deletions have completed, waiting at most one
   * minute for them.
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
      // Keep the directory locked, because the writer thread may still write.
      log.error("The journal in {} did not finish writing in time; check the disk", settings.dir());
    } else {
      release(lock);
    }
  }
}
