package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.SavedNode;
import aitta.server.backup.format.MergedRows;
import aitta.server.backup.format.SavedRounds;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the backups of a key that has a value again after its tombstone was garbage-collected. */
class CollectedKeysTest {
  private static final Key KEY = Key.of("barn", "rye");
  private static final Siblings VALUE = value(-5, 100, false);

  @TempDir Path home;
  private final SavedOwner owner = new SavedOwner("n0");
  private Instant now = Instant.parse("2026-12-21T10:00:00Z");
  private int saves;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fullBackupHoldsAVersionThatWasRestoredAfterItsTombstoneWasCollected(boolean otherLags)
      throws IOException {
    Path backups = home.resolve("backups");
    List<DeadKey> dead = List.of(new DeadKey(KEY, deleted(VALUE).digest()));
    try (SavedNode n1 = new SavedNode(home, backups, "n1", Clock.systemUTC());
        SavedNode n2 = new SavedNode(home, backups, "n2", Clock.systemUTC())) {
      n1.collected(SavedNode.table(KEY), 1, dead);
      n1.put(KEY, VALUE);
      n2.put(KEY, deleted(VALUE));
      if (!otherLags) {
        n2.collected(SavedNode.table(KEY), 1, dead);
      }
      n1.save("monday", "n1", "n2");
      n2.save("monday", "n1", "n2");
    }
    assertThat(restored(backups.resolve("monday"), KEY.range(SavedNode.RANGES)))
        .isEqualTo(VALUE.versions());
  }

  /**
   * Takes a key through two lives. Each bit of {@code pattern} decides whether a backup follows one
   * of the steps, so the steps are divided among the files in many ways.
   */
  @ParameterizedTest
  @ValueSource(
      ints = {
        0b1111111, 0b1001111, 0b1101101, 0b1001001, 0b1001110, 0b1011011, 0b1000001, 0b0100001
      })
  void continuousBackupHoldsWhatTheReplicaHolds(int pattern) throws IOException {
    Siblings other = value(-6, 200, false);
    List<Runnable> steps =
        List.of(
            () -> owner.join(KEY, VALUE),
            () -> owner.join(KEY, deleted(VALUE)),
            this::collect,
            () -> owner.join(KEY, pattern % 3 == 0 ? other : VALUE),
            () -> owner.join(KEY, deleted(owner.get(KEY))),
            this::collect,
            () -> owner.join(KEY, VALUE));
    for (int step = 0; step < steps.size(); step++) {
      steps.get(step).run();
      if ((pattern >> step & 1) == 1) {
        saveAndCompare();
      }
    }
  }

  @Test
  void backupHoldsALastWriteWinsValueThatIsOlderThanTheCollectedTombstone() throws IOException {
    owner.join(KEY, deleted(value(-5, 100, true)));
    saveAndCompare();
    collect();
    saveAndCompare();
    owner.join(KEY, value(-6, 50, true));
    saveAndCompare();
  }

  @Test
  void versionThatAReplicaLostInACrashStaysInTheBackup() {
    Siblings later = value(-6, 200, false);
    assertThat(MergedRows.newestFirst(later, VALUE)).isEqualTo(later.join(VALUE));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, SavedRounds.MAX})
  void restoreAppliesManyRoundsToAReplicaThatWasSavedBeforeThem(int roundsPerFile)
      throws IOException {
    SavedOwner late = new SavedOwner("n1");
    List<Key> keys =
        IntStream.range(0, SavedRounds.MAX).mapToObj(i -> Key.of("barn", "k" + i)).toList();
    for (Key key : keys) {
      owner.join(key, VALUE);
      late.join(key, VALUE);
    }
    Siblings onlyThere = value(-6, 200, false);
    late.join(KEY, onlyThere);
    save(late);
    save(owner);

    for (Key key : keys) {
      owner.join(key, deleted(VALUE));
      owner.collect(List.of(new DeadKey(key, owner.get(key).digest())));
      if (owner.collections() % roundsPerFile == 0) {
        save(owner);
        compact();
      }
    }

    assertThat(owner.wholeSaves).isEqualTo(1);
    assertThat(restored(home.resolve("n0"), SavedOwner.RANGE)).isEmpty();
    assertThat(restored(home, SavedOwner.RANGE)).isEqualTo(onlyThere.versions());
  }

  /** The older backup holds a value that was deleted and collected in round 1 of 2. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void olderBackupIsSkippedExactlyIfNoBackupHasARoundThatItLacks(boolean hasRound)
      throws IOException {
    Key gone = Key.of("barn", "gone");
    owner.join(gone, VALUE);
    Siblings onlyThere = value(-6, 200, false);
    owner.join(KEY, onlyThere);
    save(owner);
    SavedOwner added = new SavedOwner("n1");
    Key other = Key.of("barn", "other");
    added.join(other, deleted(VALUE));
    if (hasRound) {
      added.join(gone, deleted(VALUE));
    }
    added.collect(hasRound ? List.of(new DeadKey(gone, deleted(VALUE).digest())) : List.of());
    added.collect(List.of(new DeadKey(other, deleted(VALUE).digest())));
    save(added);

    assertThat(restored(home, SavedOwner.RANGE))
        .isEqualTo(hasRound ? onlyThere.versions() : List.of());
  }

  @Test
  void newReplicaThatSkippedRoundsSupersedesAnOlderBackupOnlyOnceItIsComplete() throws IOException {
    owner.join(KEY, VALUE);
    save(owner);
    SavedOwner added = new SavedOwner("n1");
    added.collect(List.of());
    added.collect(List.of());
    Siblings onlyThere = value(-6, 200, false);
    added.join(KEY, onlyThere);

    added.isPartial = true;
    save(added);
    assertThat(restored(home, SavedOwner.RANGE)).isEqualTo(VALUE.join(onlyThere).versions());
    added.isPartial = false;
    save(added);
    assertThat(restored(home, SavedOwner.RANGE)).isEqualTo(onlyThere.versions());
  }

  @Test
  void wholeRangeIsSavedIfTheReplicaHasDroppedAnUnsavedRound() throws IOException {
    owner.join(KEY, VALUE);
    saveAndCompare();
    owner.join(KEY, deleted(VALUE));
    collect();
    owner.join(KEY, deleted(value(-6, 200, false)));
    collect();
    owner.rounds.remove(1L);
    saveAndCompare();
  }

  private void save(SavedOwner one) throws IOException {
    now = now.plusSeconds(60);
    one.saver(home, Clock.fixed(now, ZoneOffset.UTC)).save();
  }

  private void compact() throws IOException {
    IncrementFolder folder = new IncrementFolder(new DirectoryStorage(home.resolve("n0")));
    new IncrementCompaction(folder, SavedNode.RANGES, Duration.ofMinutes(4), 2).run(++saves);
  }

  private void collect() {
    owner.collect(List.of(new DeadKey(KEY, owner.get(KEY).digest())));
  }

  /** Compares the backup with the replica, both before and after a compaction. */
  private void saveAndCompare() throws IOException {
    save(owner);
    assertThat(restored(home, SavedOwner.RANGE)).isEqualTo(owner.get(KEY).versions());
    compact();
    assertThat(restored(home, SavedOwner.RANGE)).isEqualTo(owner.get(KEY).versions());
  }

  private static List<Version> restored(Path backup, int range) throws IOException {
    List<Version> found = new ArrayList<>();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(backup), null)) {
      cluster.visit(range, warning -> {}, entry -> found.addAll(entry.siblings().versions()));
    }
    return found;
  }

  private static Siblings value(long writer, long timestamp, boolean latest) {
    Dot dot = new Dot(writer, 1);
    return Siblings.of(new Version(dot, timestamp, latest, false, 0, "", "", new byte[1]));
  }

  private static Siblings deleted(Siblings held) {
    Version value = held.versions().get(0);
    Dot dot = new Dot(value.dot().writer(), 2);
    return held.write(
        held.context(), Version.tombstone(dot, value.timestamp() + 1, value.latest()));
  }
}
