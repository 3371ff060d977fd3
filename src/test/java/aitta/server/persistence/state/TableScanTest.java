package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.StoreClosedException;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableScanTest {
  private static final TableId TABLE = TableId.range(3, 1);
  private static final byte[] START = {};

  @TempDir Path directory;
  private StateStore store;

  @BeforeEach
  void open() {
    store = StateStore.open(directory, StateSettings.defaults());
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void rowsAreSortedByUnsignedBytes() {
    apply(1, 0xff, 0x00, 0x80, 0x7f);
    assertThat(names(START, null)).containsExactly(0x00, 0x7f, 0x80, 0xff);
  }

  @Test
  void lowerBoundIsInclusiveAndUpperBoundIsExclusive() {
    apply(1, 1, 2, 3, 4, 5);
    assertThat(names(row(2), row(4))).containsExactly(2, 3);
    assertThat(names(row(4), row(2))).isEmpty();
    assertThat(names(row(6), null)).isEmpty();
  }

  @Test
  void scanSeeksForwardAndBack() {
    apply(1, 1, 2, 3, 5);
    try (TableScan scan = store.scan(TABLE, START, row(5))) {
      scan.seek(row(3));
      assertThat(scan.next()).isTrue();
      assertThat(scan.row()).isEqualTo(row(3));
      assertThat(scan.next()).isFalse();
      scan.seek(row(2));
      assertThat(scan.next()).isTrue();
      assertThat(scan.row()).isEqualTo(row(2));
      scan.seek(row(4));
      assertThat(scan.next()).isFalse();
    }
  }

  @Test
  void scanNeverReturnsRowsOutsideItsBounds() {
    apply(1, 1, 2, 3, 5, 90, 91, 200, 254);
    store.apply(TableId.range(3, 0), 1, List.of(put(4, 4)), new byte[0]);
    store.apply(TableId.range(3, 2), 1, List.of(put(4, 4)), new byte[0]);
    Random random = new Random(1);
    try (TableScan all = store.scan(TABLE, START, null);
        TableScan some = store.scan(TABLE, row(3), row(200));
        TableScan none = store.scan(TABLE, row(6), row(90))) {
      ScanWalk.check(all, List.of(1, 2, 3, 5, 90, 91, 200, 254), random);
      ScanWalk.check(some, List.of(3, 5, 90, 91), random);
      ScanWalk.check(none, List.of(), random);
    }
  }

  @Test
  void readsPreferBufferedWritesToOlderRowsInRocksDb() {
    Random random = new Random(2);
    TreeSet<Integer> rows = new TreeSet<>();
    for (int seqNr = 1; seqNr < 600; seqNr += 2) {
      int row = random.nextInt(32) * 8;
      boolean isDelete = random.nextInt(3) == 0;
      // This value is overwritten below, so no read may return it.
      store.apply(TABLE, seqNr, List.of(put(row, row + 1)), new byte[0]);
      if (random.nextInt(40) == 0) {
        store.flush();
      }
      RowChange last = isDelete ? RowChange.delete(row(row)) : put(row, row);
      store.apply(TABLE, seqNr + 1, List.of(put(row, row + 2), last), new byte[0]);
      rows.remove(row);
      if (!isDelete) {
        rows.add(row);
      }
      int from = random.nextInt(128);
      int to = from + random.nextInt(128);
      try (TableScan scan = store.scan(TABLE, row(from), row(to))) {
        ScanWalk.check(scan, List.copyOf(rows.subSet(from, to)), random, 60);
        assertThat(scan.get(row(row))).isEqualTo(last.value());
      }
      assertThat(store.get(TABLE, row(row))).isEqualTo(last.value());
    }
  }

  @Test
  void scanShowsTheRowsAsTheyWereWhenItWasOpened() {
    byte[] large = new byte[20_000];
    large[7] = 7;
    store.apply(TABLE, 1, List.of(RowChange.put(row(1), large), put(2, 2)), new byte[0]);
    try (TableScan scan = store.scan(TABLE, START, null)) {
      store.apply(TABLE, 2, List.of(put(1, 9), RowChange.delete(row(2)), put(3, 3)), new byte[0]);
      store.flush();
      assertThat(scan.next()).isTrue();
      assertThat(scan.value()).isEqualTo(large);
      assertThat(scan.next()).isTrue();
      assertThat(scan.row()).isEqualTo(row(2));
      assertThat(scan.value()).isEqualTo(new byte[] {2});
      assertThat(scan.next()).isFalse();
      assertThat(scan.next()).isFalse();
    }
    assertThat(names(START, null)).containsExactly(1, 3);
  }

  @Test
  void readingTheCurrentRowThrowsBeforeTheScanStartsOrAfterItEnds() {
    apply(1, 1);
    try (TableScan scan = store.scan(TABLE, START, null)) {
      assertThatThrownBy(scan::row).isInstanceOf(IllegalStateException.class);
      scan.next();
      scan.next();
      assertThatThrownBy(scan::value).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void closedScanThrows() {
    apply(1, 1);
    TableScan scan = store.scan(TABLE, START, null);
    scan.close();
    scan.close();
    assertThatThrownBy(scan::next).isInstanceOf(StoreClosedException.class);
  }

  private void apply(long seqNr, int... rows) {
    List<RowChange> changes = new ArrayList<>();
    for (int row : rows) {
      changes.add(put(row, row));
    }
    store.apply(TABLE, seqNr, changes, new byte[0]);
  }

  private List<Integer> names(byte[] from, byte[] to) {
    List<Integer> names = new ArrayList<>();
    try (TableScan scan = store.scan(TABLE, from, to)) {
      while (scan.next()) {
        names.add(scan.row()[0] & 0xff);
      }
    }
    return names;
  }

  private static RowChange put(int row, int value) {
    return RowChange.put(row(row), new byte[] {(byte) value});
  }

  private static byte[] row(int name) {
    return new byte[] {(byte) name};
  }
}
