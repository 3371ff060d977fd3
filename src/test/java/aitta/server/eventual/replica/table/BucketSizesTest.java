package aitta.server.eventual.replica.table;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.Input;
import aitta.core.model.Key;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowScan;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a bucket's key count and size as objects are written, deleted and expire. */
class BucketSizesTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;
  private static final Key RYE = Key.of("b", "rye");
  private static final Key OATS = Key.of("b", "oats");

  @TempDir Path dir;

  private StateStore store;
  private TableUnderTest table;
  private long dots;

  @BeforeEach
  void open() {
    store = StateStore.open(dir, StateSettings.defaults());
    table = new TableUnderTest(store, 128);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Siblings stored(Key key) {
    byte[] row = store.get(TABLE, RowNames.of(key));
    return row == null ? Siblings.EMPTY : SiblingsFormat.decode(row);
  }

  private Version version(long expires, String value) {
    return new Version(
        new Dot(-9, ++dots),
        HybridTime.ofMillis(NOW),
        false,
        false,
        expires,
        "a/b",
        "",
        value.getBytes());
  }

  /**
   * Overwrites all siblings of a key with the version, or with a tombstone if the version is null.
   */
  private void write(Key key, Version version) {
    Version written =
        version != null
            ? version
            : Version.tombstone(new Dot(-9, ++dots), HybridTime.ofMillis(NOW), false);
    table.store(Map.of(key, stored(key).write(stored(key).context(), written))).commit();
  }

  private void collect(Key key) {
    table.collect(List.of(key)).commit();
  }

  /** Returns the count and total size of the objects that have not expired at time {@code now}. */
  private List<Long> sizeAt(long now) {
    RangeStatistics sum = RangeStatistics.NONE;
    try (RowScan scan = store.scan(TABLE, RowNames.SIZES, RowNames.endOf(RowNames.SIZES))) {
      while (scan.next()) {
        byte[] end = Arrays.copyOfRange(scan.row(), RowNames.size("b\0").length, scan.row().length);
        if (end.length == 0 || new Input(end).getLong() > now) {
          sum = sum.plus(RangeStatistics.decode(scan.value()));
        }
      }
    }
    return List.of(sum.keys(), sum.bytes());
  }

  private void addSibling(Key key, Version version) {
    table.store(Map.of(key, stored(key).write(Context.EMPTY, version))).commit();
  }

  @Test
  void bucketSizeReflectsOverwritesAndDeletes() {
    write(RYE, version(0, "x"));
    write(OATS, version(0, "xyz"));
    assertThat(sizeAt(NOW)).containsExactly(2L, 4L);
    write(RYE, version(0, "longer"));
    assertThat(sizeAt(NOW)).containsExactly(2L, 9L);
    write(RYE, null);
    assertThat(sizeAt(NOW)).containsExactly(1L, 3L);
    collect(RYE);
    assertThat(sizeAt(NOW)).containsExactly(1L, 3L);
  }

  @Test
  void bucketSizeExcludesAnExpiredValueEvenBeforeGarbageCollection() {
    write(RYE, version(NOW + HOUR, "x"));
    write(OATS, version(NOW + 2 * HOUR, "x"));
    assertThat(sizeAt(NOW)).containsExactly(2L, 2L);
    assertThat(sizeAt(NOW + HOUR * 31 / 32)).containsExactly(2L, 2L);
    assertThat(sizeAt(NOW + HOUR * 33 / 32)).containsExactly(1L, 1L);
    assertThat(sizeAt(NOW + HOUR * 66 / 32)).containsExactly(0L, 0L);
    write(RYE, version(NOW + 3 * HOUR, "x"));
    assertThat(sizeAt(NOW + HOUR * 66 / 32)).containsExactly(1L, 1L);
    collect(RYE);
    collect(OATS);
    assertThat(sizeAt(0)).containsExactly(0L, 0L);
  }

  @Test
  void keyWithSiblingsCountsOnceUntilItsLastValueExpires() {
    write(RYE, version(NOW + HOUR, "x"));
    assertThat(sizeAt(NOW)).containsExactly(1L, 1L);
    addSibling(RYE, version(NOW + 3 * HOUR, "yz"));
    assertThat(sizeAt(NOW + 2 * HOUR)).containsExactly(1L, 3L);
    assertThat(sizeAt(NOW + 4 * HOUR)).containsExactly(0L, 0L);
    addSibling(RYE, version(0, "z"));
    assertThat(sizeAt(NOW + 4 * HOUR)).containsExactly(1L, 4L);
  }

  @Test
  void bucketSizeExcludesAKeyThatHasOnlyATombstoneAndAnExpiredValue() {
    write(RYE, null);
    assertThat(sizeAt(NOW)).containsExactly(0L, 0L);
    addSibling(RYE, version(NOW + HOUR, "x"));
    assertThat(sizeAt(NOW)).containsExactly(1L, 1L);
    assertThat(sizeAt(NOW + 2 * HOUR)).containsExactly(0L, 0L);
  }
}
