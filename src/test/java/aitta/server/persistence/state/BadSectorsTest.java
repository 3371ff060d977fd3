package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.testing.BadSectors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests RocksDB with real read errors, in a process that has loaded {@link BadSectors}. */
@Tag("endurance")
class BadSectorsTest {
  private static final TableId TABLE = TableId.log(1);
  private static final int ROWS = 400;

  @Test
  void badSectorCostsOnlyItsRowsWhetherAScanOrACompactionFindsIt(@TempDir Path dir)
      throws Exception {
    Path log = dir.resolve("log");
    ProcessBuilder child =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            getClass().getName(),
            dir.toString());
    child.environment().put("LD_PRELOAD", BadSectors.library(dir));
    child.environment().put("LC_ALL", "C");
    int code = child.redirectErrorStream(true).redirectOutput(log.toFile()).start().waitFor();
    assertThat(code).as("%s", Files.readString(log)).isZero();
  }

  public static void main(String[] arguments) throws IOException {
    for (String kind : List.of(".sst", ".blob")) {
      for (String finder : List.of("scan of a new file", "scan", "compaction")) {
        System.out.println(kind + ", " + finder);
        run(Path.of(arguments[0], finder + kind), kind, finder);
      }
    }
  }

  private static void run(Path dir, String kind, String finder) throws IOException {
    Path file;
    try (StateStore store = open(dir, Optional.empty())) {
      store.copyHeads();
      for (int i = 0; i < ROWS; i++) {
        store.apply(TABLE, i + 1, List.of(RowChange.put(name(i), value(i, kind))), new byte[0]);
      }
      store.flush();
      if (!finder.contains("new")) {
        compact(store);
      }
      file =
          new FileVerifier(store)
              .files().stream()
                  .max(Comparator.comparingLong(one -> one.toFile().length()))
                  .orElseThrow();
    }
    BadSectors.add(file, Files.size(file) / 2 + 1000);

    StateStore damaged = open(dir, Optional.empty());
    assertThatThrownBy(
            () -> {
              if (finder.equals("compaction")) {
                compact(damaged);
              } else {
                scan(damaged);
              }
            })
        .hasMessageContaining(kind + ": Input/output error");
    assertThat(damaged.isFailing(TABLE)).isTrue();
    try (damaged) {
      damaged.isolateDamage();
    } catch (CorruptionException e) {
      assertThat(e.stopsWrites()).as("a compaction has failed").isTrue();
    }

    try (StateStore store = open(dir, damaged.damage().map(CorruptionException::tables))) {
      compact(store);
      int lost = 0;
      for (int i = 0; i < ROWS; i++) {
        if (store.holes(TABLE).contains(name(i))) {
          lost++;
        } else {
          assertThat(store.get(TABLE, name(i))).isEqualTo(value(i, kind));
        }
      }
      assertThat(lost).isBetween(1, 9);
    }
  }

  private static StateStore open(Path dir, Optional<Set<TableId>> suspects) {
    return StateRescue.open(dir, StateSettings.defaults(), suspects, () -> {});
  }

  private static void compact(StateStore store) {
    store.compactor().relocateOldestBlobs(1);
    store.compactor().compact(new StoreFiles.Span(new byte[1], Holes.END));
  }

  private static void scan(StateStore store) {
    try (RowScan rows = store.scan(TABLE, new byte[0], null)) {
      while (rows.next()) {
        rows.value();
      }
    }
  }

  private static byte[] name(int row) {
    return new byte[] {1, (byte) (row >> 8), (byte) row};
  }

  private static byte[] value(int row, String kind) {
    byte[] value = new byte[kind.equals(".sst") ? 1000 : 8000];
    new Random(row).nextBytes(value);
    return value;
  }
}
