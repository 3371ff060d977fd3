package aitta.server.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.journal.segment.JournalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Corrupts the segment files of randomly generated journals. Each persistence id must either replay
 * exactly what was acknowledged or be reported as corrupt.
 */
@Tag("extended")
class RandomDamageTest {
  private static final int IDS = 12;

  @TempDir Path dir;
  private final Map<String, List<String>> acknowledged = new HashMap<>();
  private final Map<String, Long> highest = new HashMap<>();
  private boolean isEndLost;

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void corruptedBytesAreNeverReplayed(long seed) throws IOException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    writeHistory(random);
    List<Path> segments = segments();
    for (int i = 0; i < 1 + random.nextInt(4); i++) {
      Path file = segments.get(random.nextInt(segments.size()));
      byte[] bytes = Files.readAllBytes(file);
      int used = used(bytes);
      int at = random.nextInt(used);
      int count = Math.min(used - at, random.nextBoolean() ? 1 : 1 + random.nextInt(600));
      for (int k = at; k < at + count; k++) {
        bytes[k] ^= (byte) (1 + random.nextInt(255));
      }
      Files.write(file, bytes);
    }
    assertThat(damagedIds()).isNotNull();
  }

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void truncatedSegmentNeverCausesSilentDataLoss(long seed) throws IOException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    writeHistory(random);
    List<Path> segments = segments();
    Path file = segments.get(random.nextInt(segments.size()));
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, random.nextInt(used(bytes))));
    damagedIds();
  }

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void tornLastWriteIsNotReportedAsCorruption(long seed) throws IOException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    writeHistory(random);
    List<Path> segments = segments();
    Path newest = segments.get(segments.size() - 1);
    byte[] bytes = Files.readAllBytes(newest);
    // A torn write may leave arbitrary bytes after the last record.
    int used = used(bytes);
    for (int k = used; k < Math.min(bytes.length, used + 5000); k++) {
      bytes[k] = (byte) random.nextInt();
    }
    Files.write(newest, bytes);
    assertThat(damagedIds()).isEmpty();
  }

  /** Writes random events and deletions, some of which share a group commit. */
  private void writeHistory(RandomGenerator random) {
    for (int start = 0; start < 3; start++) {
      try (OpenJournal journal = OpenJournal.in(dir)) {
        List<CompletableFuture<Done>> together = new ArrayList<>();
        for (int i = 0; i < 120; i++) {
          String id = "id-" + random.nextInt(IDS);
          if (random.nextInt(15) == 0) {
            deleteSome(journal, id, random);
          } else {
            together.add(writeOne(journal, id, random));
          }
          if (random.nextInt(8) == 0) {
            together.forEach(OpenJournal::await);
            together.clear();
          }
        }
        together.forEach(OpenJournal::await);
      }
    }
  }

  private CompletableFuture<Done> writeOne(OpenJournal journal, String id, RandomGenerator random) {
    long first = highest.getOrDefault(id, 0L) + 1 + (random.nextInt(10) == 0 ? 3 : 0);
    long last = first + random.nextInt(3);
    String text = "t".repeat(random.nextInt(2000)) + "of " + id + " number " + last;
    highest.put(id, last);
    acknowledged.computeIfAbsent(id, key -> new ArrayList<>()).add(last + "=" + text);
    return journal.writeLater(OpenJournal.events(id, first, last, text));
  }

  private void deleteSome(OpenJournal journal, String id, RandomGenerator random) {
    long to = random.nextLong(highest.getOrDefault(id, 0L) + 1);
    journal.delete(id, to);
    acknowledged
        .getOrDefault(id, new ArrayList<>())
        .removeIf(record -> Long.parseLong(record.substring(0, record.indexOf('='))) <= to);
  }

  /** Checks every persistence id before and after a restart, and returns the corrupt ones. */
  private List<String> damagedIds() {
    List<String> damaged = check();
    assertThat(check()).as("corrupt ids after a restart").isEqualTo(damaged);
    return damaged;
  }

  private List<String> check() {
    List<String> damaged = new ArrayList<>();
    try (OpenJournal journal = OpenJournal.in(dir)) {
      isEndLost |= JournalDamageTest.isEndLost(journal);
      highest.forEach((id, last) -> {
        try {
          List<String> replayed = journal.replay(id);
          // The journal reported that events may be lost, so check only that the replayed
          // records are intact.
          if (isEndLost) {
            assertThat(replayed)
                .allSatisfy(record ->
                    assertThat(record).endsWith("of " + id + " number " + record.split("=")[0]));
          } else {
            assertThat(replayed).as(id).isEqualTo(acknowledged.get(id));
            assertThat(journal.store.highest(id)).as(id).isEqualTo(last);
          }
        } catch (JournalCorruptException e) {
          damaged.add(id);
        }
      });
      // Write a new segment, so that the next startup reads metadata that this run wrote.
      long marks = journal.store.highest("marker");
      journal.write("marker", marks + 1, "x");
    }
    return damaged;
  }

  private List<Path> segments() throws IOException {
    JournalFiles files = new JournalFiles(dir);
    return files.generations().stream().map(files::segment).toList();
  }

  /** Returns the offset just after the last record. Only zeros follow it. */
  private static int used(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return (end + 7) & -8;
  }
}
