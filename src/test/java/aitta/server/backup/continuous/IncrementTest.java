package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.SavedNode;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Backs up three owners of a range during random writes, and checks that every point in time can be
 * restored.
 */
@Tag("extended")
class IncrementTest {
  private static final int KEYS = 30;
  private static final Duration KEEP = Duration.ofMinutes(60);

  @TempDir Path home;
  private final List<SavedOwner> owners =
      IntStream.range(0, 3).mapToObj(i -> new SavedOwner("n" + i)).toList();
  private final List<IncrementSaver> savers = new ArrayList<>();
  private final long[] savedCollections = new long[3];

  /** The expected result of a restore at each point in time. */
  private final NavigableMap<Instant, Map<Key, List<Version>>> moments = new TreeMap<>();

  private final List<Map<Key, Siblings>> saved = new ArrayList<>();
  private final Time time = new Time();
  private long dots;

  private static final class Time extends Clock {
    private Instant now = Instant.parse("2026-12-21T10:00:00Z");

    @Override
    public Instant instant() {
      now = now.plusMillis(1);
      return now;
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  static long[] seeds() {
    return IntStream.range(0, 6).asLongStream().toArray();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void pointInTimeRestoreReturnsWhatTheReplicasHadBackedUpByThatTime(long seed) throws IOException {
    RandomGenerator random = new SplittableRandom(seed);
    for (SavedOwner owner : owners) {
      savers.add(owner.saver(home, time));
      saved.add(Map.of());
    }
    for (int minute = 0; minute < 90; minute++) {
      time.now = time.now.plusSeconds(60);
      for (int i = random.nextInt(5); i > 0; i--) {
        change(random);
      }
      if (random.nextInt(3) == 0) {
        collect();
      }
      for (int i = 0; i < 3; i++) {
        if (random.nextInt(10) > 0) { // One backup in ten is skipped to simulate a failure.
          save(i, random);
        }
      }
    }
    Instant kept = time.now.minus(KEEP);
    for (int i = 0; i < 12; i++) {
      Instant at = i == 0 ? time.now : kept.plusSeconds(random.nextInt((int) KEEP.toSeconds()));
      assertThat(restored(at))
          .as("seed %d at %s", seed, at)
          .isEqualTo(moments.floorEntry(at).getValue());
    }
  }

  @Test
  void newNodeIsNotReportedMissingBeforeItsFirstBackup() throws IOException {
    IncrementSaver first = owners.get(0).saver(home, time);
    first.save();
    time.now = time.now.plusSeconds(60);
    IncrementSaver second = owners.get(1).saver(home, time);
    Instant begun = time.now;
    time.now = time.now.plusSeconds(60);
    first.save();
    Instant at = first.savedUntil();
    second.save();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home), at)) {
      assertThat(cluster.missing()).containsExactly("n2"); // n2 never writes a backup.
      assertThat(cluster.savedUntil()).containsEntry("n1", begun.toString());
    }
  }

  @Test
  void recoveryPointOfASlowBackupIsNoLaterThanItsStartTime() throws IOException {
    IncrementSaver saver = owners.get(0).saver(home, time);
    Instant begun = time.now;
    owners.get(0).whileOpening = () -> time.now = time.now.plusSeconds(5);
    saver.save();
    Instant at = saver.savedUntil();
    time.now = time.now.plusSeconds(60);
    RandomGenerator random = new SplittableRandom(1);
    IntStream.range(0, KEYS).forEach(i -> change(random));
    saver.save();

    try (SavedCluster cluster = SavedCluster.open(Directories.of(home), at)) {
      assertThat(Instant.parse(cluster.savedUntil().get("n0"))).isBefore(begun);
    }
  }

  private void change(RandomGenerator random) {
    Key key = Key.of("barn", "key-" + random.nextInt(KEYS));
    SavedOwner owner = owners.get(random.nextInt(3));
    Siblings held = owner.get(key);
    Dot dot = new Dot(-5 - owners.indexOf(owner), ++dots);
    Context seen = random.nextInt(4) == 0 ? Context.EMPTY : held.context();
    Version version =
        random.nextInt(3) == 0
            ? Version.tombstone(dot, dots << 20, false)
            : new Version(
                dot, dots << 20, false, false, 0, "text/plain", "", new byte[] {(byte) dots});
    Siblings written = held.write(seen, version);
    for (SavedOwner other : owners) {
      if (other == owner || random.nextInt(4) > 0) {
        other.join(key, written);
      }
    }
    if (random.nextInt(100) == 0) {
      SavedOwner lost = owners.get(random.nextInt(3));
      SavedOwner by = owners.get((owners.indexOf(lost) + 1) % 3);
      repair();
      lost.replaceTable(by);
    }
  }

  private void repair() {
    for (int i = 0; i < KEYS; i++) {
      Key key = Key.of("barn", "key-" + i);
      Siblings all =
          owners.get(0).get(key).join(owners.get(1).get(key)).join(owners.get(2).get(key));
      owners.forEach(owner -> owner.join(key, all));
    }
  }

  /**
   * Garbage-collects all deleted keys, provided that every owner has backed up the previous round
   * of garbage collection.
   */
  private void collect() {
    for (int i = 0; i < 3; i++) {
      if (savedCollections[i] < owners.get(i).collections()) {
        return;
      }
    }
    repair();
    List<DeadKey> dead = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      Key key = Key.of("barn", "key-" + i);
      Siblings held = owners.get(0).get(key);
      if (!held.isEmpty() && !held.hasLive(0)) {
        dead.add(new DeadKey(key, held.digest()));
      }
    }
    if (!dead.isEmpty()) {
      owners.forEach(owner -> owner.collect(dead));
    }
  }

  private void save(int i, RandomGenerator random) throws IOException {
    if (random.nextInt(20) == 0) {
      savers.set(i, owners.get(i).saver(home, time)); // Simulate a restart.
    }
    savers.get(i).save();
    savedCollections[i] = owners.get(i).collections();
    Map<Key, Siblings> now = new HashMap<>();
    for (int k = 0; k < KEYS; k++) {
      Key key = Key.of("barn", "key-" + k);
      now.put(key, owners.get(i).everKnown(key));
    }
    saved.set(i, now);
    moments.put(savers.get(i).savedUntil(), live());
    IncrementFolder folder = new IncrementFolder(new DirectoryStorage(home.resolve("n" + i)));
    new IncrementCompaction(folder, SavedNode.RANGES, KEEP, 4).run(savers.get(i).number());
  }

  private Map<Key, List<Version>> live() {
    Map<Key, Siblings> all = new HashMap<>();
    saved.forEach(one -> one.forEach((key, held) -> all.merge(key, held, Siblings::join)));
    return live(all);
  }

  private static Map<Key, List<Version>> live(Map<Key, Siblings> all) {
    Map<Key, List<Version>> live = new TreeMap<>();
    all.forEach((key, held) -> {
      if (held.hasLive(0)) {
        live.put(key, held.versions());
      }
    });
    return live;
  }

  private Map<Key, List<Version>> restored(Instant at) throws IOException {
    Map<Key, Siblings> found = new HashMap<>();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home), at)) {
      for (int i = 0; i < 3; i++) {
        cluster.verify(i);
      }
      for (int range = 0; range < cluster.ranges(); range++) {
        cluster.visit(
            range,
            warning -> {
              throw new AssertionError(warning);
            },
            entry -> found.put(entry.key(), entry.siblings()));
      }
    }
    return live(found);
  }
}
