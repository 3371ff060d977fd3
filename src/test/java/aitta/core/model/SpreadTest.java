package aitta.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpreadTest {
  @ParameterizedTest
  @ValueSource(ints = {16, 1024, 65536})
  void everyKeyHashesToARangeThatItsBucketUses(int ranges) {
    for (Spread spread : Spread.values()) {
      List<Integer> all = spread.rangesOf("b", ranges);
      TreeSet<Integer> sorted = new TreeSet<>(all);
      assertThat(all).as("ascending").isEqualTo(List.copyOf(sorted));
      assertThat(
              spread
                  .keyInEachRange("b", ranges)
                  .map(key -> spread.rangeOf(key, ranges))
                  .sorted()
                  .toList())
          .isEqualTo(all);
      for (int i = 0; i < 3000; i++) {
        int range = spread.rangeOf(Key.of("b", "k" + i), ranges);
        assertThat(sorted.contains(range)).as("%s has range %d", spread, range).isTrue();
      }
    }
    assertThat(Spread.TOGETHER.rangesOf("b", ranges)).hasSize(1);
  }
}
