package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import aitta.server.persistence.state.directory.TemporaryCheckpoints;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.testing.FileDamage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class StateDamageTest {
  private static final int TABLES = 3;
  private static final int ROWS = 150;
  private static final int ROWS_PER_BLOCK = 80;
  private static final TableId MIDDLE = TableId.range(1, 1);
  private static final byte[] VOTE = {0, 'v'};
  private static final String CANDIDATE = "candidate";
  private static final StateSettings SETTINGS = StateSettings.defaults();

  @TempDir Path temporary;
  private Path directory;
  private final Map<TableId, Map<Integer, byte[]>> expected = new TreeMap<>();

  @BeforeEach
  void makeStore() {
    directory = temporary.resolve("state");
    Random random = new Random(4711);
    try (StateStore store = StateStore.open(directory, SETTINGS)) {
      store.copyHeads();
      for (int i = 0; i < TABLES; i++) {
        TableId table = TableId.range(i, 1);
        Map<Integer, byte[]> rows = new TreeMap<>();
        List<RowChange> changes = new ArrayList<>();
        for (int row = 0; row < ROWS; row++) {
          byte[] value = new byte[row % 30 == 0 ? 5000 : 100];
          random.nextBytes(value);
          rows.put(row, value);
          changes.add(RowChange.put(name(row), value));
        }
        changes.add(RowChange.put(VOTE, CANDIDATE.getBytes(StandardCharsets.US_ASCII)));
        store.apply(table, 1, changes, new byte[0]);
        expected.put(table, rows);
      }
    }
  }

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2})
  void corruptedBytesAreNeverReturned(long seed) throws Exception {
    Random random = new Random(seed);
    List<Path> files = files(directory, ".sst", ".blob");
    int noticed = 0;
    for (int i = 0; i < 20; i++) {
      Path victim = files.get(random.nextInt(files.size()));
      long at = (long) (random.nextDouble() * Files.size(victim));
      flip(victim, at);
      noticed += damageNoticed("seed " + seed + ": " + victim.getFileName() + " at " + at) ? 1 : 0;
      flip(victim, at);
    }
    assertThat(noticed).as("seed %d", seed).isGreaterThan(10);
    assertThat(damageNoticed("seed " + seed + ", all flipped back")).isFalse();
  }

  @Test
  void corruptBlobBecomesAHoleOfOneRowUntilItIsFilled() throws Exception {
    Path blobs = files(directory, ".blob").get(0);
    flip(blobs, Files.size(blobs) / 2);
    Holes.Span span = Holes.Span.of(name(60));
    try (StateStore store = rescue()) {
      assertThat(unreadableRows(store)).isOne();
      store.isolateDamage();
      assertThat(store.damage()).isEmpty();
      assertThat(store.damageFound()).isOne();
    }
    try (StateStore store = rescue()) {
      assertThat(store.holes()).isEqualTo(Map.of(MIDDLE, Holes.NONE.with(span)));
      assertThat(unreadableRows(store)).isOne();
      try (CheckpointReader saved = CheckpointReader.open(store.checkpoint());
          TableScan scan = saved.scan(MIDDLE, new byte[0], null)) {
        assertThat(scan.seekFirst(name(59), name(70))).isTrue();
        assertThatThrownBy(scan::next).isInstanceOf(CorruptionException.class);
        assertThat(scan.seekLast(name(0), name(62))).isTrue();
        assertThatThrownBy(scan::previous).isInstanceOf(CorruptionException.class);
        assertThatThrownBy(() -> scan.get(name(60))).isInstanceOf(CorruptionException.class);
        assertThatThrownBy(() -> saved.get(MIDDLE, name(60)))
            .isInstanceOf(CorruptionException.class);
      }
      store.fill(MIDDLE, span, List.of(RowChange.put(name(60), expected.get(MIDDLE).get(60))));
      requireNoCorruptFile(store);
    }
    assertThat(damageNoticed("after filling")).isFalse();
  }

  @ParameterizedTest(name = "byte {0}")
  @ValueSource(longs = {200, 10_000})
  void corruptFileOfOneTableIsRemovedWhileTheStoreIsInUse(long at) throws Exception {
    compact();
    String file = fileOf(MIDDLE);
    try (StateStore store = rescue();
        TableScan earlier = store.scan(MIDDLE, new byte[0], null)) {
      flip(directory.resolve(file), at);
      store.suspect(Set.of(MIDDLE));
      store.isolateDamage();
      assertThat(store.damage()).isEmpty();
      assertThatThrownBy(() -> earlier.get(name(149))).hasMessageContaining("restart the scan");
    }
    try (StateStore store = rescue()) {
      assertThat(store.marks()).hasSize(TABLES);
      assertThat(store.holes()).containsOnlyKeys(MIDDLE);
      assertThat(unreadableRows(store)).as("%s", store.holes()).isBetween(1, ROWS_PER_BLOCK);
      requireNoCorruptFile(store);
    }
  }

  @ParameterizedTest(name = "compacted={0}")
  @ValueSource(booleans = {false, true})
  void corruptFooterOfAnOpenFileLosesNoRow(boolean compacted) throws Exception {
    if (compacted) {
      compact();
    }
    Path victim = files(directory, ".sst").get(0);
    try (StateStore store = rescue()) {
      flip(victim, Files.size(victim) - 5);
      assertThat(unreadableRows(store)).isZero();
      store.suspect(Set.of());
      store.isolateDamage();
      assertThat(store.damage()).isEmpty();
      assertThat(store.holes()).isEmpty();
      assertThat(store.damageFound()).isOne();
    }
    assertThat(damageNoticed("after the repair")).isFalse();
  }

  @Test
  void corruptSharedFileNeitherRevealsOlderValuesNorHidesOtherRows() throws Exception {
    compact();
    Random random = new Random(1);
    try (StateStore store = rescue()) {
      for (int row = 1; row < ROWS; row += 2) {
        byte[] value = new byte[1000];
        random.nextBytes(value);
        expected.get(MIDDLE).put(row, value);
        store.apply(MIDDLE, 10 + row, List.of(RowChange.put(name(row), value)), new byte[0]);
      }
    }
    List<Path> sorted = files(directory, ".sst");
    flip(sorted.get(sorted.size() - 1), 20_000);
    flip(sorted.get(sorted.size() - 1), 50_000);
    int unreadable;
    Optional<Set<TableId>> suspects;
    try (StateStore store = rescue()) {
      unreadable = unreadableRows(store);
      store.isolateDamage();
      assertThat(store.suspects()).contains(MIDDLE);
      suspects = store.damage().map(CorruptionException::tables);
    }
    try (StateStore store = rescue(suspects)) {
      assertThat(unreadableRows(store)).isEqualTo(unreadable).isBetween(2, 20);
      assertThat(store.holes(MIDDLE).spans()).hasSize(2);
      requireNoCorruptFile(store);
    }
  }

  @ParameterizedTest
  @CsvSource({".sst, true, 150", ".sst, false, 450", ".blob, true, 12", ".blob, false, 15"})
  void missingOrTruncatedFileLosesOnlyItsRows(String kind, boolean compacted, int lost)
      throws Exception {
    if (compacted) {
      compact();
    }
    Path original = directory;
    for (boolean deletes : new boolean[] {false, true}) {
      directory = Files.createDirectory(temporary.resolve("deletes-" + deletes));
      for (Path file : files(original, "")) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
      Path victim = files(directory, kind).get(0);
      Files.write(victim, Arrays.copyOf(Files.readAllBytes(victim), 3000));
      if (deletes) {
        Files.delete(victim);
      }
      try (StateStore store =
          rescue(kind.equals(".sst") ? Optional.empty() : Optional.of(Set.of()))) {
        assertThat(store.tables()).hasSize(TABLES);
        assertThat(unreadableRows(store)).isEqualTo(lost);
        requireNoCorruptFile(store);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"FLIPPED_BIT, false", "ZEROED_BLOCK, true", "TRUNCATED, false", "TRUNCATED, true"})
  void headsSurviveTheDamageOfTheirRows(FileDamage damage, boolean compacted) throws Exception {
    if (compacted) {
      compact();
    }
    Map<TableId, TableMark> marks;
    try (StateStore store = rescue()) {
      marks = store.marks();
    }
    damageEveryBlock(files(directory, ".sst"), damage);

    try (StateStore store = rescue()) {
      assertThat(store.marks()).isEqualTo(marks);
      assertThat(unreadableRows(store)).isEqualTo(TABLES * ROWS);
      assertThat(store.get(MIDDLE, VOTE)).asString(StandardCharsets.US_ASCII).isEqualTo(CANDIDATE);
      assertThat(store.get(MIDDLE, TableMark.COLLECTION_ROW)).isNull();
      requireNoCorruptFile(store);
    }
  }

  @ParameterizedTest
  @CsvSource({"FLIPPED_BIT, false", "FLIPPED_BIT, true", "TRUNCATED, false", "TRUNCATED, true"})
  void corruptCopyOfTheHeadsIsReplaced(FileDamage damage, boolean isOpen) throws Exception {
    if (!isOpen) {
      damageEveryBlock(headFiles(), damage);
    }
    try (StateStore store = rescue()) {
      if (isOpen) {
        damageEveryBlock(headFiles(), damage);
      }
      store.suspect(Set.of(MIDDLE));
      store.isolateDamage();
      store.copyHeads();
      assertThat(store.damage()).isEmpty();
      assertThat(unreadableRows(store)).isZero();
      store.drop(TableId.range(0, 1));
    }
    rescue().close(); // RocksDB deletes the files of the old copy by now.
    damageEveryBlock(files(directory, ".sst"), damage);

    try (StateStore store = rescue()) {
      assertThat(store.marks()).containsOnlyKeys(MIDDLE, TableId.range(2, 1));
      assertThat(store.get(MIDDLE, VOTE)).asString(StandardCharsets.US_ASCII).isEqualTo(CANDIDATE);
    }
  }

  @ParameterizedTest(name = "mark={0}")
  @ValueSource(booleans = {false, true})
  void tableThatLosesBothCopiesOfItsHeadKeepsItsRows(boolean losesMark) throws Exception {
    compact();
    Path file = directory.resolve(fileOf(MIDDLE));
    flip(
        file,
        losesMark ? 200 : Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(CANDIDATE));
    damageEveryBlock(headFiles(), FileDamage.TRUNCATED);
    AtomicInteger losses = new AtomicInteger();

    try (StateStore store =
        StateRescue.open(directory, SETTINGS, Optional.of(Set.of()), losses::incrementAndGet)) {
      assertThat(unreadableRows(store)).isLessThanOrEqualTo(ROWS_PER_BLOCK);
      assertThat(store.tables()).filteredOn(store::hasLostHead).containsExactly(MIDDLE);
      assertThat(store.holes()).isEqualTo(Map.of(MIDDLE, Holes.ALL));
      assertThat(losses).as("whether a table may have vanished").hasValue(losesMark ? 1 : 0);
      requireNoCorruptFile(store);
    }
  }

  @Test
  void repairFailsInsteadOfHangingIfItCannotWrite() throws Exception {
    StateStore store = StateStore.open(directory, SETTINGS, StateStore.Mode.RESCUE);
    store.addHole(MIDDLE, Holes.Span.of(name(ROWS)));
    Files.move(directory, temporary.resolve("elsewhere"));

    assertThatThrownBy(store::flush).isInstanceOf(StorageException.class);
    assertThatThrownBy(store::close).isInstanceOf(StorageException.class);
  }

  private static void damageEveryBlock(List<Path> files, FileDamage damage) throws IOException {
    for (Path file : files) {
      // The last kilobyte has the index and the footer.
      for (long at = 5; at == 5 || at < Files.size(file) - 1500; at += 200) {
        damage.apply(file, at);
      }
    }
  }

  private List<Path> headFiles() throws IOException {
    return files(directory, "").stream().filter(StateDamageTest::holdsHeads).toList();
  }

  private static boolean holdsHeads(Path file) {
    return file.toString().endsWith(".sst") && StoppedStore.holdsHeads(file);
  }

  @Test
  void earlierReleasesCannotDecodeATableWhileItHasHoles() {
    assertThat(TableState.encode(TableMark.NONE, Holes.NONE)).isEqualTo(TableMark.NONE.encode());
    byte[] stored = TableState.encode(TableMark.NONE, Holes.NONE.with(Holes.Span.of(name(1))));
    assertThat(stored)
        .asHexString()
        .isEqualTo("0209010000000000000000" + "010400000001050000000100");
    assertThatThrownBy(() -> TableMark.decode(stored)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void holesStayFewAndCoverEveryLostRow() {
    Holes holes = Holes.NONE;
    int[] rows = new Random(1).ints(2 * Holes.MAX_SPANS).toArray();
    for (int row : rows) {
      holes = holes.with(Holes.Span.of(name(row)));
    }
    assertThat(holes.spans()).hasSize(Holes.MAX_SPANS);
    assertThat(Arrays.stream(rows).mapToObj(row -> name(row))).allMatch(holes::contains);
  }

  @ParameterizedTest(name = "compacted={0}")
  @ValueSource(booleans = {false, true})
  void repairKeepsEveryRowThatWasReadableWhicheverPartOfAFileIsCorrupt(boolean compacted)
      throws Exception {
    if (compacted) {
      compact();
    }
    Path original = directory;
    // The filter, the index, the properties and the footer are at the end of the file.
    for (int fromEnd = 5; fromEnd < 2500; fromEnd += 407) {
      directory = Files.createDirectory(temporary.resolve("at-" + fromEnd));
      for (Path file : files(original, "")) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
      Path victim = files(directory, ".sst").get(0);
      flip(victim, Files.size(victim) - fromEnd);
      int unreadable;
      try (StateStore store = StateStore.open(directory, SETTINGS, StateStore.Mode.RESCUE)) {
        unreadable = unreadableRows(store);
      }
      try (StateStore store = rescue(Optional.of(Set.of()))) {
        assertThat(unreadableRows(store)).as("byte %d from the end", fromEnd).isEqualTo(unreadable);
        requireNoCorruptFile(store);
      }
    }
  }

  @ParameterizedTest(name = "compacted={0}, newer file={1}")
  @CsvSource({"true, false", "true, true", "false, true"})
  void olderRowsBehindATruncatedRecentFileAreKeptWithoutTheirMark(
      boolean compacted, boolean hasNewerFile) throws Exception {
    if (compacted) {
      compact();
    }
    Path victim;
    try (StateStore store = rescue()) {
      for (TableId table : store.tables()) {
        store.apply(table, 10, List.of(RowChange.put(name(1), new byte[5000])), new byte[0]);
      }
      store.flush();
      victim = Collections.max(files(directory, ".sst"));
      if (hasNewerFile) {
        expected.get(MIDDLE).put(2, name(7));
        store.apply(
            MIDDLE,
            11,
            List.of(
                RowChange.put(name(2), name(7)),
                RowChange.delete(name(3)),
                RowChange.put(TableMark.COLLECTION_ROW, name(9))),
            new byte[0]);
      }
    }
    Files.write(victim, new byte[100]);
    Path earlierCopy = Files.createDirectories(temporary.resolve("state.damaged-1/file"));

    try (StateStore store = rescue()) {
      assertThat(unreadableRows(store)).as("only the deleted row").isEqualTo(hasNewerFile ? 1 : 0);
      assertThat(store.marks()).isEmpty();
      assertThat(store.get(MIDDLE, TableMark.COLLECTION_ROW)).isNull();
      requireNoCorruptFile(store);
    }
    assertThat(temporary.toFile().list())
        .hasSize(3)
        .allMatch(name -> name.matches("state(.damaged-[0-9]+)?"));
    assertThat(earlierCopy).exists();
  }

  @Test
  void blobsThatAreOnlyReadableWhileTheirFileIsOpenAreWrittenAgain() throws Exception {
    try (StateStore store = rescue()) {
      assertThat(unreadableRows(store)).isZero();
      Path blobs = files(directory, ".blob").get(0);
      flip(blobs, Files.size(blobs) - 32); // This is the start of the footer.
      store.suspectBlobs(blobs.toString(), Set.of());
      store.isolateDamage();

      long changes = store.compactor().changes();
      store.suspectBlobs(blobs.toString(), Set.of());
      store.isolateDamage();
      assertThat(store.compactor().changes()).as("after the next scrub").isEqualTo(changes);
    }
    assertThat(damageNoticed("after the repair")).isFalse();
  }

  @Test
  void zeroedFirstBlockOfABlobFileCostsOnlyTheValueInIt() throws Exception {
    FileDamage.ZEROED_BLOCK.apply(files(directory, ".blob").get(0), 0);

    try (StateStore store = rescue()) {
      assertThat(unreadableRows(store)).isEqualTo(15);
      store.isolateDamage();
      assertThat(unreadableRows(store)).isOne();
      requireNoCorruptFile(store);
    }
  }

  @Test
  void inputErrorDestroysNothingAndBlocksNoOtherTable() throws Exception {
    compact();
    TableId first = TableId.range(0, 1);
    Path failing = directory.resolve(fileOf(first));
    flip(directory.resolve(fileOf(MIDDLE)), 10_000);
    try (StateStore store = rescue()) {
      Path saved = Files.move(failing, temporary.resolve("saved"));
      Files.createSymbolicLink(failing, failing);
      store.suspect(Set.of());
      assertThatThrownBy(store::isolateDamage).isExactlyInstanceOf(StorageException.class);
      assertThat(store.suspects()).containsExactly(first);

      Files.move(saved, failing, StandardCopyOption.REPLACE_EXISTING);
      store.isolateDamage();
      assertThat(store.suspects()).isEmpty();
      assertThat(store.holes()).containsOnlyKeys(MIDDLE);
    }
  }

  private StateStore rescue() {
    return rescue(Optional.empty());
  }

  private StateStore rescue(Optional<Set<TableId>> suspects) {
    return StateRescue.open(directory, SETTINGS, suspects, () -> fail("a loss outside of holes"));
  }

  /** Counts the rows that fail. All others must have their newest value. */
  private int unreadableRows(StateStore store) {
    int unreadable = 0;
    for (TableId table : expected.keySet()) {
      for (int row = 0; row < ROWS; row++) {
        try {
          assertThat(store.get(table, name(row))).isEqualTo(expected.get(table).get(row));
        } catch (CorruptionException e) {
          unreadable++;
        }
      }
    }
    return unreadable;
  }

  private static void requireNoCorruptFile(StateStore store) {
    TemporaryCheckpoints.delete(store.checkpoint());
    store.compactor().relocateOldestBlobs(1);
    store.compactor().compact(new StoreFiles.Span(new byte[1], Holes.END));
  }

  @Test
  void fileOfADroppedTableIsDeletedAtTheNextFlush() throws Exception {
    compact();
    Path file = directory.resolve(fileOf(TableId.range(1, 1)));
    try (StateStore store = StateStore.open(directory, SETTINGS)) {
      TableScan scan = store.scan(TableId.range(1, 1), name(30), null);
      store.drop(TableId.range(1, 1));
      assertThat(file).exists();
      store.flush();
      assertThat(scan.next()).isTrue();
      assertThat(scan.value()).isEqualTo(expected.get(TableId.range(1, 1)).get(30));
      scan.close();
      await().until(() -> !Files.exists(file));
      readAll(store, TableId.range(2, 1));
    }
  }

  @Test
  void corruptionThatStopsACompactionIsRemovedOnReopen() throws Exception {
    compact();
    flip(directory.resolve(fileOf(MIDDLE)), 10_000);
    CorruptionException error = writeUntilCompactionFails();
    assertThat(error.tables()).containsExactly(MIDDLE);
    try (StateStore store = rescue(Optional.of(error.tables()))) {
      assertThat(unreadableRows(store)).isBetween(1, ROWS_PER_BLOCK);
      requireNoCorruptFile(store);
    }
  }

  /**
   * Simulates a table that was dropped but whose corrupt file still exists. This can happen if the
   * flush after the drop fails because of the corruption.
   */
  @Test
  void storeCanBeRebuiltEvenIfADroppedTableLeftACorruptFile() throws Exception {
    TableId damaged = TableId.range(1, 1);
    compact();
    flip(directory.resolve(fileOf(damaged)), 10);
    List<ColumnFamilyHandle> families = new ArrayList<>();
    try (RocksOptions options = new RocksOptions(SETTINGS);
        RocksDB rocks = options.open(directory.toString(), StateStore.Mode.UNCOMPACTED, families)) {
      for (ColumnFamilyHandle family : families) {
        rocks.deleteRange(family, RowKeys.start(damaged), RowKeys.end(damaged));
      }
      rocks.syncWal();
    }

    try (StateStore store = rescue(Optional.of(Set.of(damaged)))) {
      requireNoCorruptFile(store);
      assertThat(store.tables()).doesNotContain(damaged).hasSize(TABLES - 1);
      readAll(store, TableId.range(0, 1));
    }
  }

  @Test
  void openFailsWithTheFileNameIfAnSstFileIsMissing() throws Exception {
    Path victim = files(directory, ".sst").get(0);
    Files.delete(victim);
    refusesToOpen(victim.getFileName().toString());
  }

  @Test
  void readReportsItsTableAsCorruptIfABlobFileIsMissing() throws Exception {
    Path victim = files(directory, ".blob").get(0);
    Files.delete(victim);
    TableId table = TableId.range(0, 1);
    try (StateStore store = StateStore.open(directory, SETTINGS)) {
      CorruptionException error =
          catchThrowableOfType(CorruptionException.class, () -> readAll(store, table));
      assertThat(error.file()).contains(victim.getFileName().toString());
      assertThat(error.tables()).containsExactly(table);
    }
  }

  @Test
  void openFailsWithTheFileNameIfTheRocksDbManifestIsMissing() throws Exception {
    try (Stream<Path> all = Files.list(directory)) {
      Path manifest =
          all.filter(file -> file.getFileName().toString().startsWith("MANIFEST-"))
              .findFirst()
              .orElseThrow();
      Files.delete(manifest);
      refusesToOpen(manifest.getFileName().toString());
    }
  }

  @Test
  void storeWithoutRocksDbCurrentFileIsReportedAsCorrupt() throws Exception {
    Files.delete(directory.resolve("CURRENT"));
    refusesToOpen("CURRENT");
    assertThat(files(directory, ".sst")).isNotEmpty();
    Files.writeString(directory.resolve("CURRENT"), "");
    refusesToOpen("CURRENT");
  }

  @Test
  void storeCannotBeOpenedTwice() {
    try (StateStore store = StateStore.open(directory, SETTINGS)) {
      assertThatThrownBy(() -> StateStore.open(directory, SETTINGS))
          .hasMessageContaining(directory + " is open in another process");
      readAll(store, TableId.range(0, 1));
    }
  }

  @Test
  void openFailsIfTheStoreDirectoryCannotBeCreated() throws Exception {
    Path file = Files.createFile(temporary.resolve("file"));
    assertThatThrownBy(() -> StateStore.open(file.resolve("state"), SETTINGS))
        .isInstanceOf(StorageException.class);
  }

  /**
   * Returns whether opening or reading the store detected corruption. Also checks that every row
   * that could be read has its original value.
   */
  private boolean damageNoticed(String when) throws IOException {
    Path copy = Files.createTempDirectory(temporary, "copy");
    for (Path file : files(directory, "")) {
      Files.copy(file, copy.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
    }
    boolean noticed = false;
    try (StateStore store = StateStore.open(copy, SETTINGS)) {
      for (Map.Entry<TableId, Map<Integer, byte[]>> table : expected.entrySet()) {
        for (Map.Entry<Integer, byte[]> row : table.getValue().entrySet()) {
          try {
            assertThat(store.get(table.getKey(), name(row.getKey())))
                .as("row %d of %s, %s", row.getKey(), table.getKey(), when)
                .isEqualTo(row.getValue());
          } catch (CorruptionException e) {
            assertThat(e.tables()).as(when).containsExactly(table.getKey());
            noticed = true;
          }
        }
        noticed |= scanNotices(store, table.getKey(), when);
      }
    } catch (CorruptionException e) {
      noticed = true;
    }
    return noticed;
  }

  private boolean scanNotices(StateStore store, TableId table, String when) {
    try {
      Map<Integer, byte[]> found = RandomBatches.rowsIn(store, table);
      assertThat(found.keySet()).as(when).isEqualTo(expected.get(table).keySet());
      found.forEach((row, value) -> assertThat(value).isEqualTo(expected.get(table).get(row)));
      return false;
    } catch (CorruptionException e) {
      return true;
    }
  }

  private void readAll(StateStore store, TableId table) {
    expected
        .get(table)
        .forEach((row, value) ->
            assertThat(store.get(table, name(row)).length).isGreaterThanOrEqualTo(1));
  }

  /** Flushes until RocksDB has compacted all rows into one file per table. */
  private void compact() {
    try (StateStore store = StateStore.open(directory, SETTINGS)) {
      for (int i = 0; i < 3; i++) {
        overwriteFirstRow(store);
        store.flush();
      }
      await().until(() -> store.statistics().level0Files() == 0);
    }
  }

  private CorruptionException writeUntilCompactionFails() {
    AtomicReference<CorruptionException> failure = new AtomicReference<>();
    StateStore store = StateStore.open(directory, SETTINGS);
    await()
        .until(() -> {
          try {
            overwriteFirstRow(store);
            store.flush();
            return false;
          } catch (CorruptionException e) {
            failure.set(e);
            return true;
          }
        });
    assertThatThrownBy(store::close).isInstanceOf(CorruptionException.class);
    return failure.get();
  }

  private void overwriteFirstRow(StateStore store) {
    for (TableId table : store.tables()) {
      expected.get(table).putAll(Map.of(0, name(0), ROWS - 1, name(1)));
      store.apply(
          table,
          store.mark(table).orElseThrow().seqNr() + 1,
          List.of(RowChange.put(name(0), name(0)), RowChange.put(name(ROWS - 1), name(1))),
          new byte[0]);
    }
  }

  private void refusesToOpen(String file) {
    CorruptionException error =
        catchThrowableOfType(CorruptionException.class, () -> StateStore.open(directory, SETTINGS));
    assertThat(error.file()).contains(file);
    assertThat(error.tables()).isEmpty();
    assertThat(error).hasMessageContaining("move the directory away");
  }

  private String fileOf(TableId table) throws RocksDBException {
    try (Options options = new Options();
        RocksDB rocks = RocksDB.openReadOnly(options, directory.toString())) {
      List<String> found = new ArrayList<>();
      for (LiveFileMetaData live : rocks.getLiveFilesMetaData()) {
        if (RowKeys.table(live.smallestKey()).equals(table)
            && RowKeys.table(live.largestKey()).equals(table)) {
          found.add(live.fileName().substring(1));
        }
      }
      assertThat(found).hasSize(1);
      return found.get(0);
    }
  }

  /** Omits the files of the copy of the heads, unless the ending is empty. */
  private static List<Path> files(Path directory, String... endings) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(Files::isRegularFile)
          .filter(file -> Stream.of(endings).anyMatch(end -> file.toString().endsWith(end)))
          .filter(file -> endings[0].isEmpty() || !holdsHeads(file))
          .sorted()
          .toList();
    }
  }

  private static void flip(Path file, long at) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(at);
      int old = bytes.read();
      bytes.seek(at);
      bytes.write(old ^ 0x5a);
    }
  }

  private static byte[] name(int row) {
    return ByteBuffer.allocate(4).putInt(row).array();
  }
}
