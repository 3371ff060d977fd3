package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.SeaweedFs;
import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.SavedNode;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.backup.storage.TestBuckets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compacts a continuous backup in a real object store. */
@Tag("external")
class BucketCompactionIT {
  private static final Instant START = Instant.parse("2026-12-21T10:00:00Z");

  /** The value is so large that the merged bases are multipart uploads. */
  private static final int VALUE_BYTES = 1 << 20;

  @Test
  void compactionDeletesOldFilesAndKeepsEveryTimeInTheRetentionPeriod(@TempDir Path home)
      throws IOException {
    try (SeaweedFs store = new SeaweedFs(home)) {
      BackupStorage backup = TestBuckets.open(store, "shop/", home);
      IncrementFolder folder = new IncrementFolder(backup.folder("n1"));
      SavedOwner owner = new SavedOwner("n1");
      for (int i = 0; i < 14; i++) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(i).nextBytes(value);
        Version version = new Version(new Dot(-5, i + 1), 1, false, false, 0, "a/b", "", value);
        owner.join(Key.of("barn", "key-" + i), Siblings.of(version));
        Clock clock = Clock.fixed(START.plusSeconds(60L * i), ZoneOffset.UTC);
        new IncrementSaver(folder, owner, clock).save();
        new IncrementCompaction(folder, SavedNode.RANGES, Duration.ofMinutes(7), 3).run(i + 1);
      }

      assertThat(folder.list().stream().map(one -> one.from() + "-" + one.to()))
          .containsExactly(
              "0-6", "6-7", "6-9", "7-8", "8-9", "9-10", "9-12", "10-11", "11-12", "12-13",
              "13-14");
      for (int i = 5; i < 14; i++) {
        List<Key> keys = new ArrayList<>();
        try (SavedCluster saved = SavedCluster.open(List.of(backup), START.plusSeconds(60L * i))) {
          saved.visit(SavedOwner.RANGE, warning -> {}, entry -> keys.add(entry.key()));
        }
        assertThat(keys).hasSize(i + 1);
      }
      assertThat(store.openUploads("shop/")).isEmpty();
    }
  }
}
