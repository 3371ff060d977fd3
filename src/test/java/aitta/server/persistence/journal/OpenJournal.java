package aitta.server.persistence.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import aitta.core.codec.Rope;
import aitta.server.persistence.journal.segment.Disk;
import aitta.server.persistence.journal.segment.FileDisk;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalPluginSettings;
import aitta.testing.TestLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.awaitility.Awaitility;

/** Wraps an open {@link JournalStore} with short methods for tests. */
final class OpenJournal implements AutoCloseable {
  static final int SEGMENT_BYTES = 64 << 10;

  final JournalStore store;

  OpenJournal(JournalPluginSettings settings, Disk disk) {
    store = JournalStore.open(settings, disk, Runnable::run);
  }

  static OpenJournal in(Path dir) {
    return new OpenJournal(settings(dir), new FileDisk());
  }

  static OpenJournal in(Path dir, Disk disk) {
    return new OpenJournal(settings(dir), disk);
  }

  static JournalPluginSettings settings(Path dir) {
    return settings(dir, SEGMENT_BYTES);
  }

  static JournalPluginSettings settings(Path dir, int segmentBytes) {
    return new JournalPluginSettings(
        dir, segmentBytes, 2, null, 1000, 16 << 20, 1 << 20, Duration.ofSeconds(5));
  }

  static JournalPluginSettings periodic(Path dir, Duration interval) {
    return new JournalPluginSettings(
        dir, SEGMENT_BYTES, 2, interval, 1000, 16 << 20, 1 << 20, Duration.ofSeconds(5));
  }

  /**
   * Waits until the spare file is preallocated, so that its background fsync cannot interfere with
   * a test.
   */
  void awaitSpare() {
    Awaitility.await().until(() -> store.statistics().spares() == 1);
  }

  static Submission.Events events(String id, long first, long last, String text) {
    byte[] body = text.getBytes(UTF_8);
    int count = (int) (last - first + 1);
    return Submission.Events.of(id, count, first, last, Rope.of(body));
  }

  CompletableFuture<Done> writeLater(Submission.Events... records) {
    CompletableFuture<Done> future = new CompletableFuture<>();
    store.submit(new Submission.Write(List.of(records), false, false, future));
    return future;
  }

  /** Writes one event and waits until it is acknowledged. */
  void write(String id, long seqNr, String text) {
    await(writeLater(events(id, seqNr, seqNr, text)));
  }

  void delete(String id, long toSeqNr) {
    CompletableFuture<Done> future = new CompletableFuture<>();
    store.submit(new Submission.Delete(id, toSeqNr, future));
    await(future);
  }

  void shrink() {
    CompletableFuture<Done> future = new CompletableFuture<>();
    store.submit(new Submission.Shrink(future));
    await(future);
  }

  /** Returns a future that completes after all earlier submissions have completed. */
  CompletableFuture<Done> barrier() {
    CompletableFuture<Done> future = new CompletableFuture<>();
    store.submit(new Submission.Barrier(future));
    return future;
  }

  /** Waits for the future. If the write failed, throws its {@link JournalException} directly. */
  static void await(CompletableFuture<Done> future) {
    try {
      future.orTimeout(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof JournalException known) {
        throw known;
      }
      throw e;
    }
  }

  /** Returns the undeleted records of a persistence id, each as {@code lastSeqNr=text}. */
  List<String> replay(String id) {
    return replay(id, 1);
  }

  List<String> replay(String id, long from) {
    List<String> found = new ArrayList<>();
    try {
      store.replay(
          id,
          from,
          (header, body) -> found.add(header.lastSeqNr() + "=" + new String(body, UTF_8)));
    } catch (TimeoutException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return found;
  }

  @Override
  public void close() {
    store.close();
  }
}
