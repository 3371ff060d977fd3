package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
class StateStoreCrashTest {
  private static final int KILLS = 2;

  @TempDir Path directory;

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2, 3})
  void rowsAreConsistentWithTheLastAppliedEventAfterTheProcessIsKilled(long seed) throws Exception {
    Random random = new Random(seed);
    for (int kill = 0; kill < KILLS; kill++) {
      long[] flushed = writeAndKill(seed, random.nextLong(), 50 + random.nextInt(400));
      check(new RandomBatches(seed), flushed, "seed " + seed + " kill " + kill);
    }
    // The copy of the heads describes the same state as the rows did.
    Map<TableId, TableMark> marks;
    try (StateStore store =
        StateStore.open(directory, StateSettings.defaults(), StateStore.Mode.READ_ONLY)) {
      marks = store.marks();
      for (StoreFiles.SortedFile file : store.compactor().files().files()) {
        Files.delete(Path.of(directory + file.name()));
      }
    }
    try (StateStore store =
        StateStore.open(directory, StateSettings.defaults(), StateStore.Mode.RESCUE)) {
      assertThat(store.marks()).isNotEmpty().isEqualTo(marks);
    }
  }

  /**
   * Runs the writer process and kills it. Returns the last flushed sequence number that it reported
   * for each table.
   */
  private long[] writeAndKill(long seed, long order, int lines) throws Exception {
    String last = null;
    try (KilledJvm writer =
        KilledJvm.start(
            List.of(),
            CrashWriter.class,
            directory.toString(),
            Long.toString(seed),
            Long.toString(order))) {
      for (int i = 0; i < lines; i++) {
        last = writer.line();
        assertThat(last).startsWith("flushed ");
      }
    }
    return Arrays.stream(last.substring("flushed ".length()).split(" "))
        .mapToLong(Long::parseLong)
        .toArray();
  }

  private void check(RandomBatches batches, long[] flushed, String when) {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      for (int i = 0; i < RandomBatches.TABLES; i++) {
        TableId table = TableId.range(i, 1);
        long mark = store.mark(table).map(TableMark::seqNr).orElse(0L);
        assertThat(mark)
            .as("last applied sequence number of %s, %s", table, when)
            .isGreaterThanOrEqualTo(flushed[i]);
        if (mark > 0) {
          assertThat(store.mark(table).orElseThrow().note()).isEqualTo(RandomBatches.note(mark));
        }
        Map<Integer, byte[]> expected = batches.rowsAfter(table, mark);
        Map<Integer, byte[]> found = RandomBatches.rowsIn(store, table);
        assertThat(found.keySet()).as("rows of %s, %s", table, when).isEqualTo(expected.keySet());
        expected.forEach((row, value) -> assertThat(found.get(row)).isEqualTo(value));
      }
    }
  }
}
