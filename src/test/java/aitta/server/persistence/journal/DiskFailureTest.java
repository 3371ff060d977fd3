package aitta.server.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalFiles;
import aitta.server.persistence.journal.segment.JournalPluginSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Execution(ExecutionMode.CONCURRENT)
class DiskFailureTest {
  private static final IOException FULL = new IOException("No space left on device");
  private static final IOException BROKEN = new IOException("Input/output error");

  @TempDir Path dir;
  @TempDir Path copy;
  private final FaultyDisk disk = new FaultyDisk();

  @Test
  void journalAcceptsWritesAgainAfterAFailedFsync() {
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.write("a", 1, "one");
      disk.forceFailure = BROKEN;
      assertThatThrownBy(() -> journal.write("a", 2, "lost"))
          .hasMessageContaining("check the disk")
          .hasMessageContaining(dir.toString());
      assertThat(journal.replay("a")).containsExactly("1=one");
      disk.forceFailure = null;
      writeWhenPossible(journal, "a", 2, "two");
      assertThat(journal.replay("a")).containsExactly("1=one", "2=two");
      assertThat(journal.store.statistics().failures()).isPositive();
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).containsExactly("1=one", "2=two");
      assertThat(journal.store.damages()).isEmpty();
    }
  }

  @Test
  void errorNamesTheUnreadableSegmentFile() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "one");
    }
    Path segment = new JournalFiles(dir).segment(1);
    Files.move(segment, copy.resolve("segment"));
    Files.createDirectory(segment);
    assertThatThrownBy(() -> OpenJournal.in(dir))
        .hasMessageContaining("check the disk")
        .hasMessageContaining(segment.toString());
  }

  @Test
  void failedWriteIsNotReplayedEvenIfItsBytesReachedDisk() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.write("a", 1, "one");
      journal.awaitSpare();
      int all = disk.permits.drainPermits();
      int forces = disk.forces.get();
      CompletableFuture<Done> lost = journal.writeLater(OpenJournal.events("a", 2, 2, "lost"));
      await().until(disk.permits::hasQueuedThreads);
      byte[] withLost = Files.readAllBytes(new JournalFiles(dir).segment(1));
      assertThat(new String(withLost, StandardCharsets.ISO_8859_1)).contains("lost");
      // Fail only one fsync. The journal then creates a new segment, which records where the old
      // one ends.
      disk.forceFailure = BROKEN;
      disk.permits.release(1);
      await().until(() -> disk.forces.get() == forces + 1 && disk.permits.hasQueuedThreads());
      disk.forceFailure = null;
      disk.permits.release(all - 1);
      assertThatThrownBy(() -> OpenJournal.await(lost)).hasMessageContaining("check the disk");
      // Simulate a crash now, when only the new segment's initial records have been written since
      // the failure.
      copyDirectory();
      Files.write(new JournalFiles(copy).segment(1), withLost);
    }
    try (OpenJournal after = OpenJournal.in(copy)) {
      assertThat(after.replay("a")).containsExactly("1=one");
      after.write("a", 2, "two");
      assertThat(after.replay("a")).containsExactly("1=one", "2=two");
    }
  }

  @Test
  void failedFsyncFailsEveryWriteInTheGroupCommit() {
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.write("a", 1, "one");
      int all = disk.permits.drainPermits();
      CompletableFuture<Done> first = journal.writeLater(OpenJournal.events("a", 2, 2, "x"));
      await().until(() -> journal.store.statistics().queued() == 0);
      CompletableFuture<Done> second = journal.writeLater(OpenJournal.events("b", 1, 1, "x"));
      CompletableFuture<Done> third = journal.writeLater(OpenJournal.events("c", 1, 1, "x"));
      disk.forceFailure = BROKEN;
      disk.permits.release(all);
      for (CompletableFuture<Done> each : List.of(first, second, third)) {
        assertThatThrownBy(() -> OpenJournal.await(each)).hasMessageContaining("check the disk");
      }
      disk.forceFailure = null;
      writeWhenPossible(journal, "b", 1, "again");
      assertThat(journal.replay("b")).containsExactly("1=again");
      assertThat(journal.replay("c")).isEmpty();
    }
  }

  @Test
  void journalAcceptsWritesAgainOnceAFullDiskHasFreeSpace() {
    String text = "x".repeat(1000);
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.write("a", 1, text);
      await().until(() -> journal.store.statistics().spares() == 1);
      disk.usableBytes = 1000;
      long last = fillUntilFull(journal, text);
      assertThat(journal.replay("a")).hasSize((int) last);
      disk.usableBytes = Long.MAX_VALUE;
      writeWhenPossible(journal, "a", last + 1, text);
    }
  }

  @Test
  void deletingEventsLetsTheJournalAcceptWritesAgainOnAFullDisk() {
    String text = "x".repeat(1000);
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.awaitSpare();
      journal.write("old", 1, text);
      long last = 0;
      for (int i = 0; i < 200; i++) {
        journal.write("a", ++last, text);
      }
      disk.usableBytes = 1000;
      last = fillUntilFull(journal, text);
      journal.delete("a", last);
      writeWhenPossible(journal, "a", last + 1, text);
    }
  }

  @Test
  void eventsCanBeDeletedToFreeSpaceAfterRestartingOnAFullDisk() {
    String text = "x".repeat(1000);
    long last;
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      await().until(() -> journal.store.statistics().spares() == 1);
      journal.write("a", 1, text);
      disk.usableBytes = 1000;
      last = fillUntilFull(journal, text);
    }
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      assertThatThrownBy(() -> journal.write("a", last + 1, text))
          .hasMessageContaining("no room in");
      await()
          .ignoreExceptionsInstanceOf(JournalException.class)
          .until(() -> {
            journal.delete("a", last);
            return true;
          });
      writeWhenPossible(journal, "a", last + 1, text);
      assertThat(journal.replay("a")).hasSize(1);
    }
  }

  @Test
  void laterWritesInABatchFailWhenAnEarlierWriteFails() {
    String text = "x".repeat(OpenJournal.SEGMENT_BYTES / 3);
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.write("a", 1, "one");
      disk.writeFailure = FULL;
      assertThatThrownBy(() ->
              OpenJournal.await(
                  journal.writeLater(
                      OpenJournal.events("a", 2, 2, text),
                      OpenJournal.events("a", 3, 3, text),
                      OpenJournal.events("a", 4, 4, text))))
          .hasMessageContaining("no room in");
      disk.writeFailure = null;
      OpenJournal.await(journal.barrier());
      assertThat(journal.replay("a")).containsExactly("1=one");
      writeWhenPossible(journal, "a", 2, "two");
    }
  }

  @Test
  void writeCanBeRetriedAfterAFailedDirectoryFsync() {
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      disk.directoryFailure = BROKEN;
      assertThatThrownBy(() -> journal.write("a", 1, "one")).hasMessageContaining("check the disk");
      disk.directoryFailure = null;
      writeWhenPossible(journal, "a", 1, "one");
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).containsExactly("1=one");
    }
  }

  @Test
  void eventsSurviveAFailedPeriodicFsync() {
    JournalPluginSettings settings = OpenJournal.periodic(dir, Duration.ofMillis(50));
    try (OpenJournal journal = new OpenJournal(settings, disk)) {
      journal.write("a", 1, "one");
      // Wait for the first write's fsync, so that the injected failure hits the second write.
      await().until(() -> journal.store.statistics().fsyncs().count() == 1);
      disk.forceFailure = BROKEN;
      journal.write("a", 2, "two");
      await().until(() -> journal.store.statistics().failures() > 0);
      disk.forceFailure = null;
      writeWhenPossible(journal, "a", 3, "three");
      assertThat(journal.replay("a")).containsExactly("1=one", "2=two", "3=three");
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).containsExactly("1=one", "2=two", "3=three");
    }
  }

  /**
   * Runs a workload repeatedly, failing a different disk call in each run, until every call has
   * been covered.
   */
  @Tag("extended")
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void acknowledgedWritesSurviveFailureOfAnyDiskCall(int failures) {
    FaultyDisk healthy = new FaultyDisk();
    assertThat(runWorkload(dir.resolve("sound"), healthy)).hasSize(24);
    for (int first = 1; first <= healthy.calls.get(); first++) {
      Path home = dir.resolve("failing-" + first);
      FaultyDisk faulty = new FaultyDisk();
      faulty.failing = new FaultyDisk.Range(first, failures);
      List<String> acknowledged = runWorkload(home, faulty);
      try (OpenJournal journal = OpenJournal.in(home, new FaultyDisk())) {
        // A failed write may reappear if the new segment could not be written either, so compare
        // only the acknowledged prefix.
        List<String> found = journal.replay("a").stream().map(DiskFailureTest::label).toList();
        assertThat(found.subList(0, Math.min(acknowledged.size(), found.size())))
            .as("%d failures from call %d on", failures, first)
            .containsExactlyElementsOf(acknowledged);
      }
    }
  }

  /** Fills several segments with large and small events, and returns the acknowledged ones. */
  private static List<String> runWorkload(Path home, FaultyDisk disk) {
    List<String> acknowledged = new ArrayList<>();
    try (OpenJournal journal = OpenJournal.in(home, disk)) {
      for (int i = 0; i < 24; i++) {
        long next = acknowledged.size() + 1;
        String text = (i % 3 == 0 ? "x".repeat(OpenJournal.SEGMENT_BYTES / 4) : "small") + i;
        try {
          journal.write("a", next, text);
          acknowledged.add(label(next + "=" + text));
        } catch (JournalException refused) {
          // The write was reported as failed, so it need not survive.
        }
      }
    } catch (JournalException notOpened) {
      assertThat(acknowledged).isEmpty();
    }
    return acknowledged;
  }

  private static String label(String event) {
    return event.replaceAll("x+", "large");
  }

  private long fillUntilFull(OpenJournal journal, String text) {
    long last = journal.store.highest("a");
    while (true) {
      try {
        journal.write("a", last + 1, text);
        last++;
      } catch (JournalException e) {
        assertThat(e)
            .hasMessageContaining("no room in " + dir)
            .hasMessageContaining("needs " + OpenJournal.SEGMENT_BYTES + " bytes");
        return last;
      }
    }
  }

  /**
   * Retries a write until it succeeds, because the journal backs off after a failure before it
   * creates a new segment.
   */
  private static void writeWhenPossible(OpenJournal journal, String id, long seqNr, String text) {
    await()
        .ignoreExceptionsMatching(e -> e instanceof JournalException)
        .until(() -> {
          journal.write(id, seqNr, text);
          return true;
        });
  }

  private void copyDirectory() throws IOException {
    try (Stream<Path> all = Files.list(dir)) {
      for (Path path : all.toList()) {
        Files.copy(path, copy.resolve(path.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
