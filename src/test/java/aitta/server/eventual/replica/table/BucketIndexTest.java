package aitta.server.eventual.replica.table;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.eventual.replica.ReplicaWriter;
import aitta.server.eventual.replica.Writes;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks a replica's incrementally maintained index rows and statistics against values recomputed
 * from all its keys.
 */
class BucketIndexTest {
  private static final int KEYS = 200;
  private static final int BUCKETS = 40;
  // With this many ranges, a replica caches only 8 bucket size counters.
  private static final int RANGES = 1 << 12;

  private static final int LEAVES = MerkleTree.leavesFor(RANGES);

  @TempDir Path dir;

  private static Key key(int number) {
    return Key.of("bucket-" + number % BUCKETS, "key-" + number);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Returns the index rows that are stored in the table. */
  private static Map<String, String> indexed(RowStore store) {
    Map<String, String> found = new TreeMap<>();
    Map<String, RangeStatistics> sizes = new HashMap<>();
    try (RowScan scan = store.scan(TABLE, new byte[0], RowNames.FIRST_KEY)) {
      while (scan.next()) {
        String row = text(scan.row());
        // A bucket has one size row per expiry time, so sum them up.
        if (row.startsWith(text(RowNames.SIZES))) {
          RangeStatistics size = RangeStatistics.decode(scan.value());
          sizes.merge(row.substring(0, row.indexOf('\0', 1) + 1), size, RangeStatistics::plus);
        } else {
          // Skip the change feed rows (n, p) and the last garbage collection (r).
          // ReplicaChangeFeedTest and WholeRangeTest check those.
          if ("npr".indexOf(row.charAt(1)) < 0) {
            found.put(row, text(scan.value()));
          }
        }
      }
    }
    sizes.forEach((row, size) -> found.put(row, text(size.encode())));
    return found;
  }

  /**
   * Recomputes the expected index rows from all keys, and checks the range's statistics against
   * them.
   */
  private static Map<String, String> computed(RowStore store, RangeStatistics written) {
    Map<String, String> computed = new TreeMap<>();
    Map<String, RangeStatistics> sizes = new HashMap<>();
    MerkleTree tree = new MerkleTree(LEAVES);
    try (RowScan scan = store.scan(TABLE, RowNames.FIRST_KEY, null)) {
      while (scan.next()) {
        byte[] row = scan.row();
        Siblings siblings = SiblingsFormat.decode(scan.value());
        int leaf = MerkleTree.leafOf(RowNames.keyOf(row).token(), RANGES, LEAVES);
        tree.change(leaf, 0, KeyIndex.hash(row, siblings));
        computed.put(
            text(RowNames.leafIndexRow(leaf, row)),
            text(RowNames.hash(KeyIndex.hash(row, siblings))));
        long dead = KeyIndex.deadFrom(siblings);
        if (dead != KeyIndex.NEVER) {
          computed.put(text(RowNames.dead(dead, row)), siblings.holdsValues() ? "" : "\1");
        }
        if (siblings.versions().size() > 1) {
          computed.put(text(RowNames.conflict(row)), text(new ExpiringSiblings().listed(siblings)));
        }
        RangeStatistics size = RangeStatistics.NONE.changed(Siblings.EMPTY, siblings);
        if (!size.equals(RangeStatistics.NONE)) {
          sizes.merge(RowNames.keyOf(row).bucket(), size, RangeStatistics::plus);
        }
      }
    }
    for (int leaf = 0; leaf < LEAVES; leaf++) {
      if (tree.leaf(leaf) != 0) {
        computed.put(text(RowNames.leaf(leaf)), text(RowNames.hash(tree.leaf(leaf))));
      }
    }
    sizes.forEach(
        (bucket, size) -> computed.put(text(RowNames.size(bucket + '\0')), text(size.encode())));
    assertThat(sizes.values().stream().reduce(RangeStatistics.NONE, RangeStatistics::plus))
        .isEqualTo(written);
    return computed;
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(longs = {2, 3, 4})
  void indexMatchesWithFurtherSeeds(long seed) {
    incrementallyUpdatedIndexMatchesAFullRebuildAfterEachWriteBatch(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = 1)
  void incrementallyUpdatedIndexMatchesAFullRebuildAfterEachWriteBatch(long seed) {
    Random random = new Random(seed);
    Set<Character> kinds = new TreeSet<>();
    try (StateStore store = StateStore.open(dir, StateSettings.defaults())) {
      TableUnderTest table = new TableUnderTest(store, RANGES);
      ReplicaWriter writer = new ReplicaWriter(Writes.NO_LIMITS, () -> -5);
      for (int event = 1; event < 300; event++) {
        Map<Key, Siblings> changed = new HashMap<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
          Key key = key(random.nextInt(KEYS));
          changed.put(key, changed(writer, key, table.read(key), random));
        }
        if (random.nextInt(4) == 0) {
          table.collect(changed.keySet());
        } else {
          table.store(changed);
        }
        if (random.nextInt(8) == 0) {
          table.restart(); // Simulate a journal failure, which loses the event.
          continue;
        }
        RangeStatistics written = table.commit();
        assertThat(ChangeEntries.wrong(store, TABLE)).as("seed %d", seed).isEmpty();
        Map<String, String> indexed = indexed(store);
        assertThat(indexed).as("seed %d", seed).isEqualTo(computed(store, written));
        indexed.keySet().forEach(row -> kinds.add(row.charAt(1)));
      }
    }
    assertThat(kinds).containsExactly('b', 'd', 'k', 'm', 's');
  }

  private static Siblings changed(ReplicaWriter writer, Key key, Siblings current, Random random) {
    String value = "v".repeat(random.nextInt(9) * (random.nextBoolean() ? 1 : 1000));
    Request.Write write =
        switch (random.nextInt(3)) {
          case 0 -> Writes.add(key, value);
          case 1 -> Writes.put(key, value);
          default -> Writes.delete(key);
        };
    NextVersion next = writer.prepare(current, current, write, ClientContext.NOTHING, 0, 1);
    return current.join(((AssignedVersion) next).siblings());
  }
}
