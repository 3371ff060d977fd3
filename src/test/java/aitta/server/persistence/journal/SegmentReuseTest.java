package aitta.server.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that segments without events are dropped and their files reused. */
class SegmentReuseTest {
  private static final String TEXT = "x".repeat(1000);

  @TempDir Path dir;

  /**
   * Fills about {@code segments} segments with events of {@code id}, and returns the last sequence
   * number.
   */
  private static long fill(OpenJournal journal, String id, long from, int segments) {
    long last = from + (long) segments * OpenJournal.SEGMENT_BYTES / 1100 - 1;
    List<CompletableFuture<Done>> together = new ArrayList<>();
    for (long seqNr = from; seqNr <= last; seqNr++) {
      together.add(journal.writeLater(OpenJournal.events(id, seqNr, seqNr, TEXT)));
      if (together.size() == 8 || seqNr == last) {
        together.forEach(OpenJournal::await);
        together.clear();
      }
    }
    return last;
  }

  @Test
  void aSegmentIsDroppedOnceAllItsEventsAreDeleted() {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("slow", 1, "keeps the first segment");
      long last = fill(journal, "fast", 1, 6);
      assertThat(journal.store.statistics().segments()).isGreaterThanOrEqualTo(6);
      journal.delete("fast", last);
      // Two segments remain: the first, which has an event of "slow", and the active one.
      assertThat(journal.store.statistics().segments()).isEqualTo(2);
      assertThat(journal.replay("slow")).hasSize(1);
      journal.delete("slow", 1);
      assertThat(journal.store.statistics().segments()).isEqualTo(1);
      assertThat(journal.store.bytesInUse()).isZero();
    }
  }

  @Test
  void sequenceNumbersSurviveDeletionOfTheirSegments() {
    long last;
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("gone", 1, "one");
      journal.write("gone", 2, "two");
      journal.delete("gone", 2);
      journal.write("half", 1, "one");
      journal.write("half", 2, "two");
      journal.delete("half", 1);
      last = fill(journal, "fast", 1, 5);
      journal.delete("fast", last);
    }
    for (int start = 0; start < 3; start++) {
      try (OpenJournal journal = OpenJournal.in(dir)) {
        assertThat(journal.store.damages()).isEmpty();
        assertThat(journal.store.highest("gone")).isEqualTo(2);
        assertThat(journal.replay("gone")).isEmpty();
        assertThat(journal.replay("half")).containsExactly("2=two");
        assertThat(journal.store.highest("fast")).isEqualTo(last);
        assertThat(journal.replay("fast")).isEmpty();
        last = fill(journal, "fast", last + 1, 2);
        journal.delete("fast", last);
      }
    }
  }

  @Test
  void numberOfFilesStaysBoundedWhileSegmentsAreReused() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      long last = 0;
      for (int round = 0; round < 4; round++) {
        last = fill(journal, "a", last + 1, 4);
        journal.delete("a", last);
      }
      await().until(() -> journal.store.statistics().spares() == 2);
      await().until(() -> files(".segment").size() == 1);
      assertThat(files(".spare")).hasSize(2);
      assertThat(journal.store.statistics().bytesOnDisk())
          .isLessThanOrEqualTo(3L * OpenJournal.SEGMENT_BYTES + 100);
    }
  }

  @Test
  void shrunkJournalKeepsOnlyTheReservedFileAndAShortSegment() {
    long last;
    try (OpenJournal journal = OpenJournal.in(dir)) {
      last = fill(journal, "a", 1, 4);
      journal.delete("a", last);
      journal.shrink();
      awaitShrunk(journal);
      journal.write("a", ++last, "short");
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.store.damages()).isEmpty();
      assertThat(journal.replay("a")).containsExactly(last + "=short");
      journal.delete("a", last);
      journal.shrink();
      awaitShrunk(journal);
    }
  }

  @Test
  void smallWriteAfterShrinkingPreallocatesNoFile() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.shrink();
      journal.write("a", 1, "x".repeat(OpenJournal.SEGMENT_BYTES / 12));
      journal.delete("a", 1);
      journal.shrink();
      awaitShrunk(journal);
      journal.write("a", 2, "small");
    }
    assertThat(files(".spare")).hasSize(1);
  }

  private static void awaitShrunk(OpenJournal journal) {
    await()
        .until(
            journal.store::statistics,
            now -> now.spares() == 1 && now.bytesOnDisk() < OpenJournal.SEGMENT_BYTES * 5 / 4);
  }

  @Test
  void shrinkingKeepsUndeletedEventsAndTheJournalGrowsAgain() {
    long last;
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("kept", 1, "one");
      journal.shrink();
      journal.write("kept", 2, "x".repeat(OpenJournal.SEGMENT_BYTES / 2));
      journal.shrink();
      last = fill(journal, "a", 1, 2);
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.store.damages()).isEmpty();
      assertThat(journal.replay("kept")).hasSize(2);
      assertThat(journal.replay("a")).hasSize((int) last);
    }
  }

  @Test
  void journalThatCannotShrinkOnAFullDiskStillAcceptsEvents() {
    FaultyDisk disk = new FaultyDisk();
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.write("a", 1, "one");
      disk.usableBytes = 0;
      assertThatThrownBy(journal::shrink).isInstanceOf(JournalException.class);
      journal.write("a", 2, "two");
      assertThat(journal.replay("a")).containsExactly("1=one", "2=two");
    }
  }

  @Test
  void nextSegmentUsesRecycledFile() {
    FaultyDisk disk = new FaultyDisk();
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.awaitSpare();
      long last = fill(journal, "a", 1, 2);
      journal.delete("a", last);
      await().until(() -> journal.store.statistics().spares() == 2);
      disk.usableBytes = 0; // No new file can be created from now on.
      fill(journal, "a", last + 1, 1);
      assertThat(journal.store.statistics().segments()).isEqualTo(2);
    }
  }

  @Test
  void growingJournalWritesEachByteOnce() {
    FaultyDisk disk = new FaultyDisk();
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.awaitSpare();
      disk.writtenBytes.set(0);
      fill(journal, "a", 1, 10);
    }
    assertThat(disk.writtenBytes).hasValueLessThan(11L * OpenJournal.SEGMENT_BYTES);
  }

  @Test
  void journalContinuesInTheReservedFileWhenASparseSegmentCannotGrow() {
    FaultyDisk disk = new FaultyDisk();
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.awaitSpare();
      journal.write("a", 1, "one");
      disk.usableBytes = 0;
      disk.outages.incrementAndGet();
      // This write fails, unless the idle writer has already run into the error.
      journal.writeLater(OpenJournal.events("b", 1, 1, TEXT)).exceptionally(e -> null).join();
      journal.write("a", 2, "two");
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.store.damages()).isEmpty();
      assertThat(journal.replay("a")).containsExactly("1=one", "2=two");
    }
  }

  @Test
  void eventsCanBeDeletedOnANearlyFullDiskAfterTheReservedFileWasUsed() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "one");
    }
    try (Stream<Path> files = Files.list(dir)) {
      for (Path spare : files.filter(file -> file.toString().endsWith(".spare")).toList()) {
        Files.delete(spare);
      }
    }
    FaultyDisk disk = new FaultyDisk();
    disk.usableBytes = OpenJournal.SEGMENT_BYTES / 8;
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.delete("a", 1);
      assertThat(journal.replay("a")).isEmpty();
    }
  }

  @Test
  void oldRecordsInAReusedFileAreNeverReplayed() {
    // All records have the same length, so stale records are at exactly the offsets where new ones
    // would be.
    for (int start = 0; start < 5; start++) {
      try (OpenJournal journal = OpenJournal.in(dir)) {
        long highest = journal.store.highest("a");
        assertThat(highest).isEqualTo(start * 70L);
        assertThat(journal.replay("a")).isEmpty();
        assertThat(journal.store.damages()).isEmpty();
        for (long seqNr = highest + 1; seqNr <= highest + 70; seqNr++) {
          journal.write("a", seqNr, TEXT);
        }
        journal.delete("a", highest + 70);
      }
    }
  }

  @Test
  void incompleteFilesLeftByCrashAreRemoved() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "one");
      await().until(() -> journal.store.statistics().spares() == 1);
    }
    JournalFiles files = new JournalFiles(dir);
    Files.write(files.preparing(77), new byte[5000]);
    Files.write(files.spare(78), new byte[5000]);
    // Simulate a process that wrote a segment's initial records to a spare file and died before
    // renaming it.
    Path segment = files.segment(files.generations().get(0));
    Path spare = files.spare(files.spares().get(0));
    byte[] head = new byte[OpenJournal.SEGMENT_BYTES];
    System.arraycopy(Files.readAllBytes(segment), 0, head, 0, 4096);
    Files.write(spare, head);
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).containsExactly("1=one");
      assertThat(files(".preparing")).isEmpty();
      assertThat(files.spare(78)).doesNotExist();
      journal.write("a", 2, "two");
      assertThat(journal.store.damages()).isEmpty();
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).containsExactly("1=one", "2=two");
    }
  }

  @Test
  void obsoleteSegmentFileIsDeletedAtStartup() throws IOException {
    Path old;
    byte[] content;
    try (OpenJournal journal = OpenJournal.in(dir)) {
      long last = fill(journal, "a", 1, 2);
      old = new JournalFiles(dir).segment(1);
      content = Files.readAllBytes(old);
      journal.delete("a", last);
      fill(journal, "a", last + 1, 2);
    }
    assertThat(old).doesNotExist();
    Files.write(old, content);
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a").get(0)).doesNotStartWith("1=");
      assertThat(journal.store.damages()).isEmpty();
      await().until(() -> !Files.exists(old));
    }
  }

  @Test
  void partlyFilledSegmentIsTruncatedAfterRestart() throws IOException {
    for (int start = 1; start <= 4; start++) {
      try (OpenJournal journal = OpenJournal.in(dir)) {
        journal.write("a", start, "x");
      }
    }
    JournalFiles files = new JournalFiles(dir);
    List<Long> generations = files.generations();
    assertThat(generations).hasSize(4);
    for (long generation : generations.subList(0, 3)) {
      assertThat(Files.size(files.segment(generation))).isLessThan(1000);
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).hasSize(4);
    }
  }

  private List<Path> files(String kind) throws IOException {
    try (var all = Files.list(dir)) {
      return all.filter(path -> path.toString().endsWith(kind)).toList();
    }
  }
}
