package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a real store shrinks without further writes. The reclaimer's clock is simulated. */
class SpaceReclaimerTest {
  private static final int MIB = 1 << 20;
  private static final int TOTAL = 32 * MIB;
  private static final int SMALL = 2048;
  private static final int BLOB = 64 << 10;
  private static final List<TableId> TABLES =
      List.of(TableId.range(1, 1), TableId.range(2, 1), TableId.log(3), TableId.log(4));

  @TempDir Path directory;
  private final Map<TableId, Long> live = new HashMap<>();
  private StateSettings settings = new StateSettings(32 * MIB, 8 * MIB, 2, 64, 4096, 0, true);
  private StateStore store;
  private SpaceReclaimer reclaimer;
  private long nanos;
  private long events;
  private int rowsPerTable;
  private int valueBytes;

  @BeforeEach
  void open() {
    store = StateStore.open(directory, settings);
    reclaimer = new SpaceReclaimer(store, () -> nanos);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] row(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private byte[] value(int number) {
    byte[] value = new byte[valueBytes];
    new SplittableRandom(number).nextBytes(value);
    return value;
  }

  /** Writes the tables in turns, so that they share their blob files. */
  private void fill(int bytesPerValue) {
    valueBytes = bytesPerValue;
    rowsPerTable = TOTAL / TABLES.size() / valueBytes;
    for (int i = 0; i < rowsPerTable; i++) {
      for (TableId table : TABLES) {
        store.apply(table, ++events, List.of(RowChange.put(row(i), value(i))), new byte[0]);
        live.merge(table, (long) valueBytes, Long::sum);
      }
      // A fifth of the rows fits into one memtable, so the files are the same in every run.
      if (5 * (i + 1) / rowsPerTable > 5 * i / rowsPerTable) {
        flushAndAwaitCompaction();
      }
    }
    reclaimer.run(live, false);
  }

  /**
   * RocksDB compacts level 0 at four files. A late compaction would include the test's next
   * changes.
   */
  private void flushAndAwaitCompaction() {
    store.flush();
    await().pollDelay(Duration.ZERO).until(() -> store.statistics().level0Files() < 4);
  }

  /** Replaces the values by {@code remains}, as a tombstone does, or deletes them if it is null. */
  private void remove(IntPredicate wanted, byte[] remains) {
    for (TableId table : TABLES) {
      List<RowChange> changes = new ArrayList<>();
      for (int i = 0; i < rowsPerTable; i++) {
        if (wanted.test(i)) {
          changes.add(new RowChange(row(i), remains));
        }
      }
      store.apply(table, ++events, changes, new byte[0]);
      live.merge(table, (long) -changes.size() * valueBytes, Long::sum);
    }
  }

  private void runForTwoMinutes(boolean quiet) {
    for (int i = 0; i < 40; i++) {
      nanos += 3_000_000_000L;
      reclaimer.run(live, quiet);
    }
  }

  private long usedBytes() {
    return store.compactor().sortedBytes() + store.compactor().blobBytes();
  }

  private void assertKept(TableId table, IntPredicate kept) {
    for (int i = 0; i < rowsPerTable; i++) {
      assertThat(store.get(table, row(i))).isEqualTo(kept.test(i) ? value(i) : null);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {SMALL, BLOB})
  void spaceOfDeletedValuesComesBackEvenUnderLoad(int bytesPerValue) {
    fill(bytesPerValue);
    remove(i -> i % 4 != 0, null);
    store.flush();
    assertThat(usedBytes()).isGreaterThan(TOTAL);
    runForTwoMinutes(false);
    assertThat(usedBytes()).isLessThan(TOTAL * 3L / 10);
    TABLES.forEach(table -> assertKept(table, i -> i % 4 == 0));
  }

  @ParameterizedTest
  @ValueSource(ints = {SMALL, BLOB})
  void spaceOfValuesThatBecameTombstonesComesBackAfterARestart(int bytesPerValue) {
    fill(bytesPerValue);
    remove(i -> true, new byte[8]);
    close();
    open();
    runForTwoMinutes(false);
    assertThat(usedBytes()).isLessThan(MIB);
  }

  @Test
  void deletionMarkersSufficeOnAQuietNodeIfTheSizesAreLost() throws IOException {
    fill(SMALL);
    remove(i -> true, null);
    close();
    Files.writeString(directory.resolve(PeakSizes.FILE), "range-1-1 many\n");
    open();
    runForTwoMinutes(true);
    assertThat(usedBytes()).isLessThan(MIB);
  }

  @Test
  void blobsOfDroppedTablesComeBack() {
    fill(BLOB);
    runForTwoMinutes(true); // Each table now has its own SST files.
    TABLES.subList(1, 4).forEach(store::drop);
    store.flush();
    assertThat(usedBytes()).isGreaterThan(TOTAL);
    runForTwoMinutes(false);
    assertThat(usedBytes()).isLessThan(TOTAL * 3L / 10);
    assertKept(TABLES.get(0), i -> true);
    assertNothingMoreIsCompacted();
  }

  @Test
  void rowsOfDroppedTablesInSharedFilesComeBack() {
    valueBytes = SMALL;
    rowsPerTable = MIB / SMALL;
    overwrite(i -> true);
    runForTwoMinutes(false);
    TABLES.subList(1, 4).forEach(store::drop);
    store.flush();
    runForTwoMinutes(false);
    assertThat(usedBytes()).isLessThan(MIB * 5L / 4);
    assertKept(TABLES.get(0), i -> true);
    assertNothingMoreIsCompacted();
  }

  @Test
  void littleGarbageIsCollectedOnlyOnAFullDisk() {
    fill(BLOB);
    remove(i -> i % 8 == 0, null);
    runForTwoMinutes(true);
    assertThat(usedBytes()).isGreaterThan(TOTAL);
    assertNothingMoreIsCompacted();
    close();
    settings = new StateSettings(32 * MIB, 8 * MIB, 2, 64, 4096, Long.MAX_VALUE / 64, true);
    open();
    runForTwoMinutes(false);
    assertThat(usedBytes()).isLessThan(TOTAL * 9L / 10);
    assertKept(TABLES.get(0), i -> i % 8 != 0);
    assertNothingMoreIsCompacted();
  }

  private void assertNothingMoreIsCompacted() {
    long before = store.compactor().compactedBytes();
    runForTwoMinutes(true);
    assertThat(store.compactor().compactedBytes()).isEqualTo(before);
  }

  @Test
  void roundWithSlowStepsIsSpreadOverSeveralCalls() {
    reclaimer = new SpaceReclaimer(store, () -> nanos += 60_000_000_000L);
    fill(BLOB);
    remove(i -> i % 4 != 0, null);
    reclaimer.run(live, false);
    assertThat(usedBytes()).isGreaterThan(TOTAL);
    runForTwoMinutes(false);
    assertThat(usedBytes()).isLessThan(TOTAL * 3L / 10);
  }

  @Test
  void overwritesUnderLoadStartNoRound() {
    fill(BLOB);
    store.apply(TABLES.get(0), ++events, List.of(RowChange.delete(row(0))), new byte[0]);
    runForTwoMinutes(false);
    assertThat(store.flushedSeqNr(TABLES.get(0))).isLessThan(events);
  }

  @Test
  void ordinaryCompactionCopiesNoBlobsWhileThereIsLittleGarbage() {
    fill(BLOB);
    overwrite(i -> i % 16 == 0);
    compactAsUnderLoad();
    compactAsUnderLoad();
    assertThat(store.compactor().compactedBytes()).isLessThan(MIB);
  }

  @Test
  void ordinaryCompactionFreesTheBlobsOfManyOverwrites() {
    fillAndOverwriteThreeQuarters();
    compactAsUnderLoad(); // RocksDB now knows the garbage.
    long before = usedBytes();
    compactAsUnderLoad();
    assertThat(usedBytes()).isLessThan(before - 4 * MIB);
    TABLES.forEach(table -> assertKept(table, i -> true));
  }

  @Test
  void copyingPausesWhileAScanKeepsTheEmptiedFilesOnDisk() {
    fillAndOverwriteThreeQuarters();
    compactAsUnderLoad();
    long paused;
    try (RowScan scan = store.scan(TABLES.get(0), row(0), null)) {
      assertThat(scan.next()).isTrue();
      for (int i = 0; i < 4; i++) {
        compactAsUnderLoad();
      }
      paused = usedBytes();
    }
    compactAsUnderLoad();
    compactAsUnderLoad();
    assertThat(usedBytes()).isLessThan(paused - 2 * MIB);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, Long.MAX_VALUE / 64})
  void spaceOfValuesThatWereDeletedDuringAScanComesBackAfterIt(long reserveBytes) {
    close();
    settings = new StateSettings(32 * MIB, 8 * MIB, 2, 64, 4096, reserveBytes, true);
    open();
    fill(BLOB);
    try (RowScan scan = store.scan(TABLES.get(0), row(0), null)) {
      assertThat(scan.next()).isTrue();
      remove(i -> i % 4 != 0, new byte[8]);
      runForTwoMinutes(true);
    }
    runForTwoMinutes(true);
    assertThat(usedBytes()).isLessThan(TOTAL * 3L / 10);
  }

  /** Each part fits into one memtable, so the blob files are the same in every run. */
  private void fillAndOverwriteThreeQuarters() {
    valueBytes = BLOB;
    rowsPerTable = TOTAL / TABLES.size() / BLOB;
    IntStream.range(0, 16).forEach(part -> overwrite(i -> i / 8 == part));
    IntStream.range(0, 4).forEach(part -> overwrite(i -> i / 32 == part && i % 4 != 0));
  }

  private void overwrite(IntPredicate wanted) {
    for (TableId table : TABLES) {
      for (int i : IntStream.range(0, rowsPerTable).filter(wanted).toArray()) {
        store.apply(table, ++events, List.of(RowChange.put(row(i), value(i))), new byte[0]);
      }
    }
    flushAndAwaitCompaction();
  }

  /** Compacts all files outside a round, as RocksDB does when writes have filled level 0. */
  private void compactAsUnderLoad() {
    store.compactor().compact(new StoreFiles.Span(new byte[] {0}, new byte[] {-1}));
    runForTwoMinutes(false);
  }

  @Test
  void storeThatWasOpenedWithoutCompactionIsLeftAlone() {
    fill(BLOB);
    remove(i -> true, null);
    close();
    store = StateStore.open(directory, settings, StateStore.Mode.UNCOMPACTED);
    reclaimer = new SpaceReclaimer(store, () -> nanos);
    runForTwoMinutes(true);
    assertThat(store.compactor().compactedBytes()).isZero();
  }
}
