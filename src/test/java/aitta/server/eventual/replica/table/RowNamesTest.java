package aitta.server.eventual.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class RowNamesTest {
  private static final HexFormat HEX = HexFormat.of();

  /** Sample keys, sorted as their rows are: by bucket, then by name. */
  private static final List<Key> KEYS =
      List.of(
          new Key("a", new byte[] {0}),
          new Key("a", new byte[] {0, 0}),
          new Key("a", new byte[] {1}),
          Key.of("a", "a"),
          new Key("a", new byte[] {(byte) 0xff, 0}),
          new Key("a", new byte[] {(byte) 0xff, (byte) 0xff}),
          Key.of("a-b", "a"),
          Key.of("aa", "a"),
          Key.of("b".repeat(128), "x".repeat(1024)));

  @Test
  void keyIsDecodedFromItsRowName() {
    for (Key key : KEYS) {
      assertThat(RowNames.keyOf(RowNames.of(key))).isEqualTo(key);
    }
  }

  @Test
  void encodedRowNamesSortInTheSameOrderAsTheirKeys() {
    List<byte[]> rows = new ArrayList<>(KEYS.stream().map(RowNames::of).toList());
    rows.sort(Arrays::compareUnsigned);
    assertThat(rows.stream().map(RowNames::keyOf)).isEqualTo(KEYS);
  }

  @Test
  void rowNameFormatIsStable() {
    assertThat(HEX.formatHex(RowNames.of(Key.of("ab", "ä")))).isEqualTo("616200c3a4");
  }

  @Test
  void indexRowsAreOrderedBeforeDataRows() {
    byte[] key = RowNames.of(KEYS.get(4));
    assertThat(RowNames.keyRowOfLeafIndexRow(RowNames.leafIndexRow(1023, key))).isEqualTo(key);
    assertThat(RowNames.keyRowOfDead(RowNames.dead(1L << 40, key))).isEqualTo(key);
    assertThat(RowNames.leafOf(RowNames.leaf(1023))).isEqualTo(1023);
    assertThat(Arrays.compareUnsigned(RowNames.leaf(1023), RowNames.endOf(RowNames.leaves())))
        .isNegative();
    assertThat(
            Arrays.compareUnsigned(RowNames.leafIndexRow(255, key), RowNames.endOfLeafIndex(255)))
        .isNegative();
    assertThat(
            Arrays.compareUnsigned(RowNames.leafIndexRow(256, key), RowNames.endOfLeafIndex(255)))
        .isPositive();
    assertThat(Arrays.compareUnsigned(RowNames.dead(255, key), RowNames.dead(256, key)))
        .isNegative();
    for (byte[] row :
        List.of(
            RowNames.leaf(7),
            RowNames.leafIndexRow(7, key),
            RowNames.dead(7, key),
            RowNames.COLLECTION)) {
      assertThat(Arrays.compareUnsigned(row, RowNames.FIRST_KEY)).isNegative();
    }
  }
}
