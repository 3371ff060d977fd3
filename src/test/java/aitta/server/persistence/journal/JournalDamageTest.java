package aitta.server.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.server.persistence.journal.index.JournalExpectation;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.journal.segment.JournalFiles;
import aitta.server.persistence.journal.segment.SegmentHeader;
import aitta.server.persistence.journal.segment.SegmentScan;
import aitta.testing.FileDamage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that journal corruption is detected and affects only the persistence ids whose events were
 * lost.
 */
class JournalDamageTest {
  private static final byte JUNK = 0x55;

  @TempDir Path dir;
  @TempDir Path copy;

  @ParameterizedTest
  @EnumSource
  void damageToAppliedEventsIsFoundButLosesNothing(FileDamage damage) throws IOException {
    int end;
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-one");
      int second = journal.store.segments().get(segment(1)).end();
      journal.write("a", 2, "a-two");
      end = journal.store.segments().get(segment(1)).end();
      assertThat(SegmentScan.isIntact(segment(1), end)).isTrue();
      damage.apply(segment(1), second);
    }
    assertThat(SegmentScan.isIntact(segment(1), end)).isFalse();
    JournalExpectation afterCrash = new JournalExpectation(Map.of("a", 2L), false);
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.store.isTailLost(afterCrash)).isTrue();
      assertThat(journal.store.isTailLost(new JournalExpectation(Map.of("a", 2L), true))).isFalse();
      journal.write("b", 1, "b-one");
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.store.isTailLost(afterCrash)).isFalse();
      journal.write("a", 3, "a-three");
      assertThat(journal.replay("a", 3)).containsExactly("3=a-three");
    }
  }

  @Test
  void corruptRecordBodyAffectsOnlyItsPersistenceId() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-one");
      journal.write("b", 1, "b-one");
      journal.write("a", 2, "a-two");
      journal.write("b", 2, "b-two");
    }
    flip(segment(1), "b-one");
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).containsExactly("1=a-one", "2=a-two");
      assertCorrupt(journal, "b");
      assertThat(journal.store.damages())
          .singleElement()
          .asString()
          .startsWith(segment(1) + " from byte ");
      journal.write("a", 3, "a-three");
    }
  }

  @Test
  void corruptRecordHeaderIsDetectedFromTheGapInSequenceNumbers() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      for (int i = 1; i <= 3; i++) {
        journal.write("a", i, "a-" + i);
        journal.write("b", i, "b-" + i);
      }
    }
    overwriteHeaderBefore(segment(1), "a-2");
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertCorrupt(journal, "a");
      assertThat(journal.replay("b")).containsExactly("1=b-1", "2=b-2", "3=b-3");
    }
  }

  @Test
  void persistenceIdAcceptsWritesAgainAfterItsCorruptEventsAreDeleted() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-one");
      journal.write("a", 2, "a-two");
      journal.write("b", 1, "b-one");
    }
    flip(segment(1), "a-one");
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertCorrupt(journal, "a");
      journal.delete("a", 2);
      assertThat(journal.store.highest("a")).isEqualTo(2);
      journal.write("a", 3, "a-three");
      assertThat(journal.replay("a")).containsExactly("3=a-three");
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).containsExactly("3=a-three");
      assertThat(journal.replay("b")).containsExactly("1=b-one");
    }
  }

  @Test
  void corruptionInAnOlderSegmentAffectsOnlyPersistenceIdsStoredInThatSegment() throws IOException {
    for (int i = 1; i <= 3; i++) {
      try (OpenJournal journal = OpenJournal.in(dir)) {
        journal.write("a", i, "a-" + i);
        if (i != 2) {
          journal.write("b", (i + 1) / 2, "b-" + i);
        }
      }
    }
    overwriteHeaderBefore(segment(2), "a-2");
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertCorrupt(journal, "a");
      assertThat(journal.replay("b")).containsExactly("1=b-1", "2=b-3");
    }
  }

  @Test
  void detectsLossOfLastEventOfAPersistenceId() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-1");
      journal.write("a", 2, "a-2");
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("b", 1, "b-1");
    }
    overwriteHeaderBefore(segment(1), "a-2");
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertCorrupt(journal, "a");
      assertThat(journal.replay("b")).containsExactly("1=b-1");
    }
  }

  @Test
  void missingSegmentIsReportedAsCorruption() throws IOException {
    for (int i = 1; i <= 3; i++) {
      try (OpenJournal journal = OpenJournal.in(dir)) {
        journal.write("a", i, "a-" + i);
        journal.write("b-" + i, 1, "b");
      }
    }
    Files.delete(segment(2));
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertCorrupt(journal, "a");
      assertCorrupt(journal, "b-2");
      assertThat(journal.replay("b-1")).hasSize(1);
      assertThat(journal.replay("b-3")).hasSize(1);
      assertThat(journal.store.damages()).containsExactly(segment(2) + " is missing");
      assertThat(isEndLost(journal)).isFalse();
    }
  }

  @Test
  void truncatedSegmentIsReportedAsCorruption() throws IOException {
    for (int i = 1; i <= 2; i++) {
      try (OpenJournal journal = OpenJournal.in(dir)) {
        journal.write("a", i, "a-" + i);
        journal.write("b", i, "b-" + i);
      }
    }
    byte[] bytes = Files.readAllBytes(segment(1));
    int cut = find(bytes, "a-1") + 8;
    Files.write(segment(1), Arrays.copyOf(bytes, cut));
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).containsExactly("1=a-1", "2=a-2");
      assertCorrupt(journal, "b");
    }
  }

  @Test
  void corruptionInNewestSegmentIsReportedAsPossibleLossOfLatestEvents() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-1");
      journal.write("a", 2, "a-2");
      assertThat(isEndLost(journal)).isFalse();
    }
    overwriteHeaderBefore(segment(1), "a-2");
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(isEndLost(journal)).isTrue();
    }
  }

  @Test
  void detectsTruncationOfNewestSegmentAtRecordBoundary() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-1");
      journal.write("b", 1, "b-1");
    }
    byte[] bytes = Files.readAllBytes(segment(1));
    int end = (find(bytes, "a-1") + 3 + 7) & -8;
    Files.write(segment(1), Arrays.copyOf(bytes, end));
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.store.damages()).hasSize(1);
      assertThat(isEndLost(journal)).isTrue();
    }
  }

  @Test
  void recordsSurviveTheHeaderOfATrimmedAGrownAndTheNewestSegment() throws IOException {
    List<String> written = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      try (OpenJournal journal = OpenJournal.in(dir)) {
        String event = "x".repeat(i == 2 ? (int) Files.size(segment(1)) : 5000);
        journal.write("a", i, event);
        written.add(i + "=" + event);
      }
    }
    for (long generation : new JournalFiles(dir).generations()) {
      FileDamage.FLIPPED_BIT.apply(new JournalFiles(dir).segment(generation), 24);
    }
    assertThat(SegmentScan.isIntact(segment(1), SegmentHeader.FIRST_RECORD)).isFalse();

    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).isEqualTo(written);
      assertThat(isEndLost(journal)).isFalse();
    }
  }

  @Test
  void corruptHeaderOfNewestSegmentIsReportedAsPossibleLossOfLatestEvents() throws IOException {
    for (int i = 1; i <= 2; i++) {
      try (OpenJournal journal = OpenJournal.in(dir)) {
        journal.write("a", i, "a-" + i);
      }
    }
    overwrite(segment(2), 0, 64);
    overwrite(segment(2), (int) Files.size(segment(2)) - 64, 64);
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(isEndLost(journal)).isTrue();
      journal.write("new", 1, "new");
      assertThat(journal.replay("new")).hasSize(1);
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      // The loss is reported only until a new segment is written.
      assertThat(isEndLost(journal)).isFalse();
      assertThat(journal.replay("new")).hasSize(1);
    }
  }

  @Test
  void detectsCorruptMetadataInSegmentWithoutEvents() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("quiet", 1, "x");
    }
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("busy", 1, "x");
    }
    // Simulate a crash right after the segment was created.
    byte[] bytes = Files.readAllBytes(segment(2));
    int headEnd = ByteBuffer.wrap(bytes).getInt(40);
    overwrite(segment(2), headEnd, 200);
    overwrite(segment(2), SegmentHeader.BYTES, 8);
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.store.damages()).isEmpty();
    }
    flip(segment(2), "quiet");
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(isEndLost(journal)).isTrue();
    }
  }

  @Test
  void replaySucceedsIfOnlyDeletedEventsAreCorrupt() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-one");
      journal.write("a", 2, "a-two");
      journal.write("a", 3, "a-three");
      journal.delete("a", 2);
    }
    flip(segment(1), "a-one");
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.replay("a")).containsExactly("3=a-three");
      assertThat(journal.store.damages()).hasSize(1);
    }
  }

  @Test
  void deletedEventsStayDeletedIfTheDeletionRecordIsCorrupt() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-one");
      journal.write("a", 2, "a-two");
      journal.delete("a", 1);
      journal.write("a", 3, "a-three");
    }
    byte[] bytes = Files.readAllBytes(segment(1));
    int deletion = (find(bytes, "a-two") + 12) & -8;
    overwrite(segment(1), deletion, 24);
    try (OpenJournal journal = OpenJournal.in(dir)) {
      assertThat(journal.store.damages()).isNotEmpty();
      assertThat(journal.replay("a")).containsExactly("2=a-two", "3=a-three");
    }
  }

  @Test
  void replayDetectsCorruptionThatOccursAfterOpening() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-one");
      journal.write("a", 2, "a-two");
      journal.write("b", 1, "b-one");
      flip(segment(1), "a-two");
      assertThatThrownBy(() -> journal.replay("a"))
          .isInstanceOf(JournalCorruptException.class)
          .hasMessageContaining("events 2 to 2 of a");
      assertThat(journal.replay("b")).containsExactly("1=b-one");
    }
  }

  @Test
  void segmentInNewerFormatIsRejectedWithoutBeingModified() throws IOException {
    try (OpenJournal journal = OpenJournal.in(dir)) {
      journal.write("a", 1, "a-one");
    }
    byte[] bytes = Files.readAllBytes(segment(1));
    ByteBuffer header = ByteBuffer.wrap(bytes);
    header.putInt(8, 99);
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, 60);
    header.putInt(60, (int) crc.getValue());
    Files.write(segment(1), bytes);
    assertThatThrownBy(() -> OpenJournal.in(dir)).hasMessageContaining("format 99");
    assertThat(Files.readAllBytes(segment(1))).isEqualTo(bytes);
  }

  @Test
  void recoveryTruncatesTheJournalAtATornWriteThatWasNeverAcknowledged() throws IOException {
    FaultyDisk disk = new FaultyDisk();
    try (OpenJournal journal = OpenJournal.in(dir, disk)) {
      journal.write("a", 1, "a-1");
      journal.write("b", 1, "b-1");
      journal.awaitSpare();
      int all = disk.permits.drainPermits();
      journal.writeLater(
          OpenJournal.events("a", 2, 2, "a-2"), OpenJournal.events("a", 3, 3, "a-3"));
      journal.writeLater(OpenJournal.events("b", 2, 2, "b-2"));
      await().until(disk.permits::hasQueuedThreads);
      copyDirectory();
      disk.permits.release(all);
    }
    // Simulate a power loss in which the page with a-3 never reached the disk, but a later page
    // did.
    JournalFiles files = new JournalFiles(copy);
    overwriteHeaderBefore(files.segment(1), "a-3");
    try (OpenJournal journal = OpenJournal.in(copy)) {
      assertThat(journal.store.damages()).isEmpty();
      assertThat(journal.replay("a")).containsExactly("1=a-1", "2=a-2");
      assertThat(journal.replay("b")).containsExactly("1=b-1");
      journal.write("a", 3, "a-3 again");
    }
    try (OpenJournal journal = OpenJournal.in(copy)) {
      assertThat(journal.replay("a")).containsExactly("1=a-1", "2=a-2", "3=a-3 again");
    }
  }

  private static void assertCorrupt(OpenJournal journal, String id) {
    assertThatThrownBy(() -> journal.replay(id))
        .isInstanceOf(JournalCorruptException.class)
        .hasMessageContaining(id);
  }

  static boolean isEndLost(OpenJournal journal) {
    return journal.store.isTailLost(new JournalExpectation(Map.of(), false));
  }

  private Path segment(long generation) {
    return new JournalFiles(dir).segment(generation);
  }

  private void copyDirectory() throws IOException {
    try (var all = Files.list(dir)) {
      for (Path path : all.toList()) {
        Files.copy(path, copy.resolve(path.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  static int find(byte[] bytes, String text) {
    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
    assertThat(at).as("offset of " + text).isPositive();
    return at;
  }

  /** Flips one bit at the first occurrence of {@code text} in the file, and returns its offset. */
  static long flip(Path file, String text) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int at = find(bytes, text);
    bytes[at] ^= 1;
    Files.write(file, bytes);
    return at;
  }

  /**
   * Corrupts the last 40 bytes of the record header that precedes {@code text}. A header has at
   * least 57 bytes.
   */
  private static void overwriteHeaderBefore(Path file, String text) throws IOException {
    overwrite(file, find(Files.readAllBytes(file), text) - 40, 40);
  }

  private static void overwrite(Path file, int at, int count) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, at, at + count, JUNK);
    Files.write(file, bytes);
  }
}
