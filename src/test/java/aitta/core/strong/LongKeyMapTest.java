package aitta.core.strong;

import static aitta.core.strong.LongKeyMap.CHUNK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.strong.row.Layout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongKeyMapTest {
  private final DecidedRows decided = new DecidedRows();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void behavesLikeATreeMapUnderRandomOperations(long seed) {
    Random random = new Random(seed);
    TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    for (int step = 0; step < 600; step++) {
      byte[] key = key(random);
      byte[] value = {(byte) step};
      decided.run(objects -> {
        LongKeyMap map = open(objects);
        byte[] present = model.ceilingKey(key);
        if (present != null && random.nextInt(5) < 2) {
          map.remove(present);
          model.remove(present);
        } else {
          map.put(key, value);
          model.put(key, value);
        }
        compareRange(map, model, random);
      });
    }
    decided.run(objects -> model.keySet().forEach(open(objects)::remove));
    assertThat(decided.rows).isEmpty();
  }

  @Test
  void keysWithAOneMegabyteCommonPrefixStayInOrder() {
    byte[] low = new byte[1 << 20];
    byte[] high = low.clone();
    high[high.length - 1] = 1;
    decided.run(objects -> List.of(high, low).forEach(key -> open(objects).put(key, new byte[0])));

    decided.run(objects ->
        assertThat(open(objects).all())
            .extracting(entry -> Arrays.hashCode(entry.key()))
            .containsExactly(Arrays.hashCode(low), Arrays.hashCode(high)));
  }

  private static void compareRange(LongKeyMap map, TreeMap<byte[], byte[]> model, Random random) {
    byte[] from = key(random);
    byte[] to = key(random);
    boolean isOpen = Arrays.compareUnsigned(from, to) > 0;
    boolean reversed = random.nextBoolean();
    NavigableMap<byte[], byte[]> expected =
        isOpen ? model.tailMap(from, true) : model.subMap(from, true, to, false);
    List<Integer> found = new ArrayList<>();
    map.range(from, isOpen ? null : to, reversed)
        .forEach(entry -> found.add(Arrays.hashCode(entry.key()) + entry.value()[0]));
    assertThat(found)
        .isEqualTo(
            (reversed ? expected.descendingMap() : expected)
                .entrySet().stream()
                    .map(entry -> Arrays.hashCode(entry.getKey()) + entry.getValue()[0])
                    .toList());
  }

  /** Returns a random key whose length and non-zero bytes are near chunk boundaries. */
  private static byte[] key(Random random) {
    byte[] key = new byte[nearBoundary(random)];
    for (int changes = random.nextInt(3); changes > 0; changes--) {
      int at = nearBoundary(random);
      if (at < key.length) {
        key[at] = (byte) (random.nextBoolean() ? 1 : 0xff);
      }
    }
    return key;
  }

  private static int nearBoundary(Random random) {
    return Math.max(0, random.nextInt(5) * CHUNK_BYTES + random.nextInt(-1, 3));
  }

  private static LongKeyMap open(ObjectStore objects) {
    return new LongKeyMap(objects.rows(), Layout.NUMBERS, 7);
  }
}
