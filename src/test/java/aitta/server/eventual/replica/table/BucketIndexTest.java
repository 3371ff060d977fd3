package aitta.server.eventual.replica.table;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.version.Context;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.eventual.replica.ReplicaState;
import aitta.server.eventual.replica.Writes;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Index rows and statistics of a replica, compared with what all its keys give. */
class BucketIndexTest {
  private static final int KEYS = 200;
  private static final int BUCKETS = 40;
  private static final int RANGES = 1 << 12; // so that a replica caches the sizes of 8
  private static final int TREE_RANGES = 128;
  private static final int LEAVES = MerkleTree.leavesFor(TREE_RANGES);

  @TempDir Path dir;

  private static Key key(int number) {
    return Key.of("bucket-" + number % BUCKETS, "key-" + number);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** All rows but those of keys. */
  private static Map<String, String> indexed(RowStore store) {
    Map<String, String> found = new TreeMap<>();
    Map<String, RangeStatistics> sizes = new HashMap<>();
    try (RowScan scan = store.scan(TABLE, new byte[0], RowNames.FIRST_KEY)) {
      while (scan.next()) {
        String row = text(scan.row());
        if (row.startsWith(text(RowNames.SIZES))) { // what ends at other times has rows of its own
          RangeStatistics size = RangeStatistics.decode(scan.value());
          sizes.merge(row.substring(0, row.indexOf('\0', 1) + 1), size, RangeStatistics::plus);
        } else {
          found.put(row, text(scan.value()));
        }
      }
    }
    sizes.forEach((row, size) -> found.put(row, text(size.encode())));
    return found;
  }

  /** The same rows, computed from all keys; also checks the statistics of the whole range. */
  private static Map<String, String> computed(RowStore store, RangeStatistics written) {
    Map<String, String> computed = new TreeMap<>();
    Map<String, RangeStatistics> sizes = new HashMap<>();
    MerkleTree tree = new MerkleTree(LEAVES);
    try (RowScan scan = store.scan(TABLE, RowNames.FIRST_KEY, null)) {
      while (scan.next()) {
        byte[] row = scan.row();
        Siblings siblings = SiblingsFormat.decode(scan.value());
        int leaf = MerkleTree.leafOf(RowNames.keyOf(row).token(), TREE_RANGES, LEAVES);
        tree.change(leaf, 0, KeyIndex.hash(row, siblings));
        computed.put(text(RowNames.listed(leaf, row)), "");
        long dead = KeyIndex.deadFrom(siblings);
        if (dead != KeyIndex.NEVER) {
          computed.put(text(RowNames.dead(dead, row)), "");
        }
        if (siblings.versions().size() > 1) {
          computed.put(text(RowNames.conflict(row)), "");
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

  /** Reads the Merkle tree as a start does. */
  private static KeyIndex keyIndex(RowStore store) {
    KeyIndex keyIndex = new KeyIndex(TREE_RANGES);
    byte[] leaves = RowNames.leaves();
    try (RowScan scan = store.scan(TABLE, leaves, RowNames.endOf(leaves))) {
      while (scan.next()) {
        keyIndex.tree().set(RowNames.leafOf(scan.row()), RowNames.hash(scan.value()));
      }
    }
    return keyIndex;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void theIndexIsExactAfterEachBatch(long seed) {
    Random random = new Random(seed);
    Set<Character> kinds = new TreeSet<>();
    try (StateStore store = StateStore.open(dir, StateSettings.defaults())) {
      BucketIndex index = new BucketIndex(TABLE, store, RANGES);
      KeyIndex keyIndex = keyIndex(store);
      RangeStatistics written = RangeStatistics.NONE;
      ReplicaState state = state(written);
      for (int event = 1; event < 300; event++) {
        for (int i = random.nextInt(4); i >= 0; i--) {
          change(state, store, key(random.nextInt(KEYS)), random);
        }
        state.alsoWriteEvent();
        ReplicaState.Batch batch = state.nextBatch(1 << 20);
        List<RowChange> rows =
            new ArrayList<>(keyIndex.rows(batch, StoredSiblings.of(batch.after(), event)));
        rows.addAll(index.rows(batch));
        if (random.nextInt(8) == 0) { // a crash loses the batch
          index = new BucketIndex(TABLE, store, RANGES);
          keyIndex = keyIndex(store);
          state = state(written);
          continue;
        }
        store.apply(TABLE, event, rows, new byte[0]);
        state.written();
        written = batch.statistics();
        Map<String, String> indexed = indexed(store);
        assertThat(indexed).as("seed %d", seed).isEqualTo(computed(store, written));
        indexed.keySet().forEach(row -> kinds.add(row.charAt(1)));
      }
    }
    assertThat(kinds).containsExactly('b', 'd', 'k', 'm', 's');
  }

  private static ReplicaState state(RangeStatistics written) {
    return new ReplicaState(-5, written, Writes.NO_LIMITS);
  }

  private static void change(ReplicaState state, StateStore store, Key key, Random random) {
    byte[] row = store.get(TABLE, RowNames.of(key));
    Siblings stored = row == null ? Siblings.EMPTY : SiblingsFormat.decode(row);
    Siblings newest = state.pending(key) == null ? stored : state.pending(key);
    String value = "v".repeat(random.nextInt(9));
    switch (random.nextInt(4)) {
      case 0 -> Writes.assign(state, newest, Writes.add(key, value), Context.EMPTY, 0, 1);
      case 1 -> Writes.assign(state, newest, Writes.put(key, value), newest.context(), 0, 1);
      case 2 -> Writes.assign(state, newest, Writes.delete(key), newest.context(), 0, 1);
      default -> {
        if (state.pending(key) == null) {
          state.collect(key, stored);
        }
      }
    }
  }
}
