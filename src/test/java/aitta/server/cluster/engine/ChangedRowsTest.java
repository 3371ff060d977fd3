package aitta.server.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangedRowsTest {
  private static List<byte[]> shuffledNames(int count) {
    List<byte[]> names = new ArrayList<>();
    IntStream.range(0, count)
        .mapToObj(i -> i + "\u00ff".repeat(i % 40))
        .forEach(name -> names.add(name.getBytes(StandardCharsets.ISO_8859_1)));
    Collections.shuffle(names, new Random(count));
    return names;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 100, 1000, 1 << 20})
  void returnsEachNameOnceAndInOrderWhateverThePageSize(long pageBytes) {
    List<byte[]> names = shuffledNames(300);
    assertThat(ChangedRows.of(names::forEach, 1_000_000, pageBytes))
        .containsExactlyElementsOf(names.stream().sorted(Arrays::compareUnsigned).toList());
  }

  @Test
  void emptyIndexHasNoNames() {
    assertThat(ChangedRows.of(names -> {}, 0)).isEmpty();
  }

  @Test
  void prefersAllKeysOnlyIfSortingWouldCostMore() {
    List<byte[]> names = shuffledNames(300);
    assertThat(ChangedRows.of(names::forEach, 300, 100)).isNull();
    assertThat(ChangedRows.of(names::forEach, 30_000, 100)).hasSize(300);
    assertThat(ChangedRows.of(names::forEach, 0, 1 << 20)).hasSize(300);
  }
}
