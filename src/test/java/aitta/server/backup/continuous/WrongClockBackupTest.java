package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.SavedNode;
import aitta.server.backup.format.TimeSpan;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import aitta.server.backup.storage.DirectoryStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the history of a continuous backup whose node has a wrong clock for a while. */
class WrongClockBackupTest {
  private static final Key KEY = Key.of("barn", "rye");
  private static final Duration EVERY = Duration.ofHours(1);
  private static final Duration KEEP = Duration.ofHours(20);

  @TempDir Path home;
  private final SavedOwner owner = new SavedOwner("n0");
  private final Map<Instant, Long> history = new TreeMap<>(); // The last write at each time.
  private Instant now = Instant.parse("2026-12-21T10:00:00Z");
  private long writes;

  @ParameterizedTest
  @CsvSource({
    "P1D,true",
    "P3000D,true",
    "-PT5H,true",
    "-P3000D,true",
    "PT5H,false",
    "P3000D,false",
    "-PT5H,false",
    "-P3000D,false"
  })
  void historyOutlastsAWrongClockAndStillExpires(Duration error, boolean writesAfterwards)
      throws IOException {
    Instant first = now.plus(EVERY);
    save(8, Duration.ZERO, true);
    save(2, error, true);
    save(8, Duration.ZERO, writesAfterwards);

    IncrementFolder folder = new IncrementFolder(new DirectoryStorage(home.resolve("n0")));
    assertThat(folder.span()).isEqualTo(new TimeSpan(first, now));
    for (Map.Entry<Instant, Long> moment : history.entrySet()) {
      Instant at = moment.getKey().plusSeconds(60);
      assertThat(restored(at)).as("at %s", at).containsExactly(moment.getValue());
    }

    save(20, Duration.ZERO, true);
    assertThat(folder.span().from())
        .isBetween(now.minus(KEEP).minusSeconds(6 * 3600), now.minus(KEEP));
  }

  /** Takes backups and compacts them. The node restarts before each backup. */
  private void save(int count, Duration error, boolean isWritten) throws IOException {
    for (int i = 0; i < count; i++) {
      now = now.plus(EVERY);
      if (isWritten) {
        Dot dot = new Dot(-5, ++writes);
        owner.join(KEY, Siblings.of(new Version(dot, 1, false, false, 0, "", "", new byte[1])));
      }
      IncrementSaver saver = owner.saver(home, Clock.fixed(now.plus(error), ZoneOffset.UTC));
      saver.save();
      new IncrementCompaction(
              new IncrementFolder(new DirectoryStorage(home.resolve("n0"))),
              SavedNode.RANGES,
              KEEP,
              4)
          .run(saver.number());
      if (error.isZero()) {
        history.put(now, writes);
      }
    }
  }

  private List<Long> restored(Instant at) throws IOException {
    List<Long> found = new ArrayList<>();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home), at)) {
      cluster.visit(
          SavedOwner.RANGE,
          warning -> {},
          entry -> entry.siblings().versions().forEach(one -> found.add(one.dot().counter())));
    }
    return found;
  }
}
