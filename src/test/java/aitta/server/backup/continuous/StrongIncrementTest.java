package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.ObjectType;
import aitta.server.backup.SavedNode;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.strong.table.WrittenRaftLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Backs up the strong buckets of two owners; one owner is backed up every minute and the other only
 * rarely. A restore to any point in time must return the state after some committed Raft entry.
 */
class StrongIncrementTest {
  private static final int RANGE = 5;

  @TempDir Path home;

  /** The model: the keys and values that a restore should return. */
  private final Map<Key, String> objects = new TreeMap<>();

  private final NavigableMap<Instant, Map<Key, String>> moments = new TreeMap<>();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void pointInTimeRestoreOfAStrongBucketReturnsACommittedState(long seed) throws IOException {
    RandomGenerator random = new SplittableRandom(seed);
    Instant now = Instant.parse("2026-12-21T10:00:00Z");
    try (SavedNode n1 = new SavedNode(home, home, "n1", Clock.systemUTC());
        SavedNode n2 = new SavedNode(home, home, "n2", Clock.systemUTC())) {
      List<WrittenRaftLog> logs =
          List.of(new WrittenRaftLog(n1.store(), RANGE), new WrittenRaftLog(n2.store(), RANGE));
      for (int minute = 0; minute < 40; minute++) {
        now = now.plusSeconds(60);
        for (int i = random.nextInt(4); i > 0; i--) {
          Consumer<ObjectStore> change = change(random);
          logs.forEach(log -> log.append(change));
        }
        // An empty entry causes the previous entry to be applied.
        logs.forEach(log -> log.append(store -> {}));
        save(n1, now);
        moments.put(now, new TreeMap<>(objects));
        if (random.nextInt(8) == 0) {
          save(n2, now);
        }
      }
    }
    for (int i = 0; i < 8; i++) {
      Instant at = now.minusSeconds(random.nextInt(25 * 60));
      assertThat(restored(at)).as("at %s", at).isEqualTo(moments.floorEntry(at).getValue());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaThatIsDroppedDuringABackupIsNotSavedAsEmpty(boolean hasEventualTable)
      throws IOException {
    Key key = Key.of("strong", "rye");
    Instant now = Instant.parse("2026-12-21T10:00:00Z");
    try (SavedNode n1 = new SavedNode(home, home, "n1", Clock.systemUTC());
        SavedNode n2 = new SavedNode(home, home, "n2", Clock.systemUTC())) {
      WrittenRaftLog leaving = new WrittenRaftLog(n1.store(), RANGE);
      for (WrittenRaftLog log : List.of(leaving, new WrittenRaftLog(n2.store(), RANGE))) {
        log.append(store -> store.setValue(key, bytes("12"), ObjectStore.NEVER));
        log.append(store -> {});
      }
      save(n2, now);
      leaving.append(store -> {}); // A restore prefers the replica that has applied most.
      if (hasEventualTable) {
        n1.collected(SavedNode.table(key), 1, List.of());
      }
      n1.afterListing = () -> n1.tables().forEach(n1.store()::drop);
      save(n1, now);
    }
    assertThat(restored(now)).isEqualTo(Map.of(key, "12"));
  }

  /**
   * Shifting list elements and removing a TTL create no new versions of the elements or fields, so
   * the backup could easily miss these changes.
   */
  @Test
  void incrementalBackupCapturesPrependingToAListAndRemovingATtl() throws IOException {
    Key list = Key.of("strong", "jobs");
    Key map = Key.of("strong", "cart");
    List<Consumer<ObjectStore>> changes =
        List.of(
            store -> {
              List.of("a", "b", "c").forEach(job -> store.list(list).addLast(bytes(job)));
              store.fields(map, ObjectType.MAP).put(bytes("rye"), bytes("1"));
              store.expireAt(map, 5_000);
            },
            store -> {
              store.list(list).addFirst(bytes("x"));
              store.expireAt(map, ObjectStore.NEVER);
              store.setValue(Key.of("strong", "a"), bytes("2"), ObjectStore.NEVER);
            });
    Instant now = Instant.parse("2026-12-21T10:00:00Z");
    try (SavedNode node = new SavedNode(home, home, "n1", Clock.systemUTC())) {
      WrittenRaftLog log = new WrittenRaftLog(node.store(), RANGE);
      for (Consumer<ObjectStore> change : changes) {
        now = now.plusSeconds(60);
        log.append(change);
        log.append(store -> {});
        save(node, now);
      }
    }
    List<String> found = new ArrayList<>();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home.resolve("b")), now)) {
      cluster.visit(
          RANGE,
          found::add,
          entry -> {
            if (entry.siblings().hasLive(10_000)) {
              found.add(
                  new String(entry.siblings().versions().get(0).value(), StandardCharsets.UTF_8));
            }
          });
    }
    assertThat(found).containsExactly("2", "1", "x", "a", "b", "c");
  }

  @Test
  void manyChangesDoNotMakeAnIncrementalBackupSaveTheUnchangedObjects() throws IOException {
    Instant now = Instant.parse("2026-12-21T10:00:00Z");
    try (SavedNode node = new SavedNode(home, home, "n1", Clock.systemUTC())) {
      WrittenRaftLog log = new WrittenRaftLog(node.store(), RANGE);
      log.append(store -> store.setValue(Key.of("strong", "old"), bytes("1"), ObjectStore.NEVER));
      log.append(store -> {});
      save(node, now);
      for (int entry = 0; entry < 51; entry++) {
        String prefix = entry + "-";
        log.append(store -> {
          for (int i = 0; i < 1000; i++) {
            store.setValue(Key.of("strong", prefix + i), bytes("2"), ObjectStore.NEVER);
          }
        });
      }
      log.append(store -> {});
      save(node, now.plusSeconds(60));
    }
    IncrementFolder folder =
        new IncrementFolder(new DirectoryStorage(home.resolve("b").resolve("n1")));
    Increment second = folder.list().stream().filter(one -> one.to() == 2).findAny().orElseThrow();
    try (IncrementReader reader = new IncrementReader(folder.storage(), second)) {
      assertThat(reader.section().isWhole()).isFalse();
    }
    assertThat(restored(now.plusSeconds(60))).hasSize(51_001);
  }

  /**
   * An operator gives up the entries of n1, by a forced removal or an accepted loss. Either n2
   * continues with a shorter log, or n1 returns and adopts a log that has outgrown its own.
   */
  @ParameterizedTest
  @CsvSource({"17, 0, n2, 2", "1, 1, n2, 2", "17, 0, n1, 8", "1, 1, n1, 8"})
  void restoreReturnsTheWritesThatFollowedALoss(int epoch, long losses, String survivor, int writes)
      throws IOException {
    Instant now = Instant.parse("2026-12-21T10:00:00Z");
    try (SavedNode lost = new SavedNode(home.resolve("lost"), home, "n1", Clock.systemUTC());
        SavedNode node = new SavedNode(home, home, survivor, Clock.systemUTC())) {
      write(new WrittenRaftLog(lost.store(), RANGE), "lost", 6);
      save(lost, now);
      objects.clear();
      WrittenRaftLog log = new WrittenRaftLog(node.store(), RANGE);
      log.continueIn(epoch, (losses << 40) + 1);
      write(log, "kept", writes);
      save(node, now.plusSeconds(60));
    }
    assertThat(restored(null)).isEqualTo(objects);
  }

  private void write(WrittenRaftLog log, String value, int count) {
    for (int i = 0; i < count; i++) {
      Key key = Key.of("strong", value + i);
      objects.put(key, value);
      log.append(store -> store.setValue(key, bytes(value), ObjectStore.NEVER));
    }
    log.append(store -> {});
  }

  private Consumer<ObjectStore> change(RandomGenerator random) {
    Key key = Key.of("strong", "key-" + random.nextInt(5));
    String text = "" + random.nextInt(1000);
    int kind = random.nextInt(4);
    if (kind == 0) {
      objects.keySet().removeIf(one -> one.object().equals(key));
      return store -> store.delete(key);
    }
    if (kind == 1) {
      objects.keySet().removeIf(one -> one.object().equals(key));
      objects.put(key, text);
      return store -> {
        store.delete(key);
        store.setValue(key, bytes(text), ObjectStore.NEVER);
      };
    }
    if (objects.containsKey(key)) {
      return store -> {};
    }
    Key field = key.part(PartKind.MAP, bytes("f" + random.nextInt(4)));
    if (kind == 2) {
      objects.put(field, text);
      return store -> store.fields(key, ObjectType.MAP).put(field.part(), bytes(text));
    }
    objects.remove(field);
    return store -> store.fields(key, ObjectType.MAP).remove(field.part());
  }

  private void save(SavedNode node, Instant now) throws IOException {
    IncrementFolder folder =
        new IncrementFolder(new DirectoryStorage(home.resolve("b").resolve(node.toString())));
    NodeIdentity identity = new NodeIdentity("barn", "ring", node.toString(), SavedNode.RANGES, 2);
    Clock clock = Clock.fixed(now, ZoneOffset.UTC);
    IncrementSaver saver =
        new IncrementSaver(folder, new StoredReplicas(node, identity, "b"), clock);
    saver.save();
    new IncrementCompaction(folder, SavedNode.RANGES, Duration.ofMinutes(25), 3)
        .run(saver.number());
  }

  private Map<Key, String> restored(Instant at) throws IOException {
    Map<Key, String> found = new TreeMap<>();
    List<String> warnings = new ArrayList<>();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home.resolve("b")), at)) {
      cluster.visit(
          RANGE,
          warnings::add,
          entry -> {
            byte[] value = entry.siblings().versions().get(0).value();
            found.put(entry.key(), new String(value, StandardCharsets.UTF_8));
          });
    }
    assertThat(warnings).isEmpty();
    return found;
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void rangeIsIncompleteUntilAnOwnerHasSavedACompleteCopy(boolean isOwner, boolean wasSaved)
      throws IOException {
    Instant now = Instant.parse("2026-12-21T10:00:00Z");
    try (SavedNode node = new SavedNode(home, home, "n1", Clock.systemUTC())) {
      WrittenRaftLog log = new WrittenRaftLog(node.store(), RANGE);
      write(log, "old", 2);
      if (wasSaved) {
        save(node, now);
      }
      node.isOwner = isOwner;
      if (isOwner) {
        log.appendWhileCopying(store -> {});
      }
      save(node, now.plusSeconds(60));
      assertThat(incompleteRanges()).containsExactly(RANGE);
      assertThat(restored(null)).hasSize(wasSaved || !isOwner ? 2 : 0);

      node.isOwner = true;
      write(log, "new", 2);
      save(node, now.plusSeconds(120));
    }
    assertThat(incompleteRanges()).isEmpty();
    assertThat(restored(null)).isEqualTo(objects);
  }

  @Test
  void futureOwnerOfARangeWithoutObjectsDoesNotMakeItIncomplete() throws IOException {
    try (SavedNode node = new SavedNode(home, home, "n1", Clock.systemUTC())) {
      node.isOwner = false;
      new WrittenRaftLog(node.store(), RANGE).appendWhileCopying(store -> {});
      save(node, Instant.parse("2026-12-21T10:00:00Z"));
    }
    assertThat(incompleteRanges()).isEmpty();
  }

  @Test
  void savedPositionDescribesTheSavedRows() throws IOException {
    Instant now = Instant.parse("2026-12-21T10:00:00Z");
    try (SavedNode n1 = new SavedNode(home, home, "n1", Clock.systemUTC());
        SavedNode n2 = new SavedNode(home, home, "n2", Clock.systemUTC())) {
      write(new WrittenRaftLog(n2.store(), RANGE), "key", 3);
      save(n2, now);
      WrittenRaftLog log = new WrittenRaftLog(n1.store(), RANGE);
      write(log, "key", 1);
      n1.afterListing = () -> write(log, "key", 5);
      save(n1, now);
    }
    assertThat(restored(now)).isEqualTo(objects);
  }

  private Set<Integer> incompleteRanges() throws IOException {
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home.resolve("b")), null)) {
      return cluster.incompleteRanges();
    }
  }
}
