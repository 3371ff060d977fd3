package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that scans stay correct and cheap when many rows have been deleted. The cost is measured as
 * the number of entries that RocksDB skips.
 */
class DeletedRowsTest {
  private static final TableId TABLE = TableId.range(3, 1);
  private static final int DELETED = 20_000;
  private static final int SMALL = 3 * SnapshotCursor.MAX_SKIPPED;

  @TempDir Path directory;
  private StateStore store;
  private long seqNr;

  @BeforeEach
  void open() {
    store = StateStore.open(directory, StateSettings.defaults());
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void seekDoesNotScanTombstonesOutsideItsKeyRange() {
    write(IntStream.range(0, DELETED), false);
    write(IntStream.range(DELETED + 10, 2 * DELETED), false);

    assertThat(skippedBy(() -> search(DELETED, DELETED + 10, true))).isLessThan(SMALL);
    assertThat(skippedBy(() -> search(DELETED, DELETED + 10, false))).isLessThan(SMALL);
  }

  @Test
  void repeatedSeeksDoNotRescanTheSameConsecutiveTombstones() {
    write(IntStream.range(0, DELETED), false);

    assertThat(skippedBy(() -> search(0, DELETED, true))).isGreaterThanOrEqualTo(DELETED);
    assertThat(skippedBy(() -> search(0, DELETED, true))).isZero();
    assertThat(skippedBy(() -> search(0, DELETED, false))).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void costOfPoppingFromAQueueDoesNotGrowWithEarlierPops(boolean fromFront) {
    int batch = 200; // more rows than a table's write buffer holds
    for (int popped = 0; popped < DELETED; popped += batch) {
      int first = fromFront ? popped : DELETED - popped - batch;
      write(IntStream.range(first, first + batch), true);
      int head = fromFront ? first : first + batch - 1;

      assertThat(skippedBy(() -> assertThat(search(0, DELETED, fromFront)).isEqualTo(head)))
          .isLessThan(SMALL + 2 * batch);
      write(IntStream.range(first, first + batch), false);
    }
  }

  @Test
  void seekDoesNotRescanOldTombstonesAfterABurstOfWrites() {
    write(IntStream.range(0, DELETED), false);
    search(0, 9 * DELETED, true);
    write(IntStream.range(DELETED, DELETED + 10 * EmptyRanges.MAX_OF_EACH), true);

    assertThat(skippedBy(() -> search(0, 9 * DELETED, true))).isLessThan(SMALL);
  }

  @Test
  void scanOfAnOldSnapshotDoesNotHideNewerRowsFromLaterScans() {
    write(IntStream.range(0, DELETED), false);
    try (TableScan old = store.scan(TABLE, new byte[0], null)) {
      write(IntStream.range(DELETED - 200, DELETED), true);
      assertThat(old.next()).isFalse();
    }

    assertThat(skippedBy(() -> assertThat(search(0, DELETED, true)).isEqualTo(DELETED - 200)))
        .isLessThan(SMALL);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void snapshotScansMatchAReferenceModelUnderRandomPutsAndDeletes(long seed) {
    Random random = new Random(seed);
    int rows = 3_000;
    TreeSet<Integer> model = new TreeSet<>();
    TreeSet<Integer> oldModel = new TreeSet<>();
    TableScan old = store.scan(TABLE, new byte[0], null);
    for (int round = 0; round < 300; round++) {
      int end = random.nextInt(rows);
      boolean put = random.nextBoolean();
      int length = random.nextInt(random.nextBoolean() ? 900 : 30);
      int[] changed =
          put
              ? random.ints(random.nextInt(8) == 0 ? 300 : 3, 0, rows).toArray()
              : IntStream.range(Math.max(0, end - length), end).toArray();
      write(IntStream.of(changed), put);
      IntStream.of(changed).boxed().forEach(put ? model::add : model::remove);
      if (random.nextInt(100) == 0) {
        store.flush();
      }
      compare(old, oldModel, rows, random);
      if (random.nextBoolean()) {
        old.close();
        old = store.scan(TABLE, new byte[0], null);
        oldModel = new TreeSet<>(model);
      }
    }
    old.close();
  }

  private static void compare(TableScan scan, TreeSet<Integer> model, int rows, Random random) {
    for (int i = 0; i < 10; i++) {
      int from = random.nextInt(rows);
      int to = random.nextInt(from, rows + 1);
      boolean forward = random.nextBoolean();
      NavigableSet<Integer> within = model.subSet(from, true, to, false);
      boolean found =
          forward ? scan.seekFirst(row(from), row(to)) : scan.seekLast(row(from), row(to));
      assertThat(found).isEqualTo(!within.isEmpty());
      Integer expected = !found ? null : forward ? within.first() : within.last();
      for (int steps = random.nextInt(6); expected != null && steps >= 0; steps--) {
        assertThat(scan.row()).isEqualTo(row(expected)).isEqualTo(scan.value());
        forward ^= random.nextInt(5) == 0;
        expected = forward ? model.higher(expected) : model.lower(expected);
        assertThat(forward ? scan.next() : scan.previous()).isEqualTo(expected != null);
      }
    }
  }

  /**
   * Returns the number of the first row (or the last, if searching backward) in the key range, or
   * -1 if the range is empty.
   */
  private int search(int from, int to, boolean forward) {
    try (TableScan scan = store.scan(TABLE, new byte[0], null)) {
      boolean found =
          forward ? scan.seekFirst(row(from), row(to)) : scan.seekLast(row(from), row(to));
      return found ? ByteBuffer.wrap(scan.row()).getInt() : -1;
    }
  }

  private long skippedBy(Runnable work) {
    long before = store.statistics().skippedEntries();
    work.run();
    return store.statistics().skippedEntries() - before;
  }

  private void write(IntStream rows, boolean put) {
    List<RowChange> changes = new ArrayList<>();
    rows.forEach(number -> changes.add(new RowChange(row(number), put ? row(number) : null)));
    store.apply(TABLE, ++seqNr, changes, new byte[0]);
  }

  private static byte[] row(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
