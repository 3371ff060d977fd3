package aitta.core.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsistencyLevelTest {
  @ParameterizedTest
  @CsvSource({
    "one, 1, 1, 1, 1",
    "quorum, 1, 2, 2, 3",
    "all, 1, 2, 3, 4",
    "1, 1, 1, 1, 1",
    "2, 1, 2, 2, 2",
    "3, 1, 2, 3, 3"
  })
  void requiredResponsesDependOnTheNumberOfOwners(String text, int of1, int of2, int of3, int of4) {
    ConsistencyLevel level = ConsistencyLevel.parse(text, 3).orElseThrow();
    assertThat(level.of(1)).isEqualTo(of1);
    assertThat(level.of(2)).isEqualTo(of2);
    assertThat(level.of(3)).isEqualTo(of3);
    assertThat(level.of(4)).isEqualTo(of4);
  }

  @Test
  void levelsYieldValidResponseCountsForAnyNumberOfOwners() {
    for (int n = 1; n <= ConsistencyLevel.MAX_REPLICAS; n++) {
      assertThat(2 * ConsistencyLevel.QUORUM.of(n)).isGreaterThan(n);
      for (int number = 1; number <= ConsistencyLevel.MAX_REPLICAS; number++) {
        assertThat(new ConsistencyLevel(number).of(n)).isBetween(1, n);
      }
      assertThat(ConsistencyLevel.QUORUM.of(n)).isBetween(1, n);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "0",
        "4",
        "16",
        "100",
        "-1",
        "-2",
        "+1",
        "01",
        "1.0",
        "1e0",
        " 1",
        "1 ",
        "ONE",
        "Quorum",
        "ALL",
        "none",
        "two",
        "99999999999",
        "١",
        "null"
      })
  void parsingRejectsMalformedLevelsAndCountsAboveTheReplicationFactor(String text) {
    assertThat(ConsistencyLevel.parse(text, 3)).isEmpty();
  }

  @Test
  void everyLevelIsParsedFromItsText() {
    for (int number = -2; number <= ConsistencyLevel.MAX_REPLICAS; number++) {
      if (number != 0) {
        ConsistencyLevel level = new ConsistencyLevel(number);
        assertThat(ConsistencyLevel.parse(level.toString(), ConsistencyLevel.MAX_REPLICAS))
            .contains(level);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -3, 17, Integer.MAX_VALUE, Integer.MIN_VALUE})
  void numbersOutOfBoundsAreRefused(int number) {
    assertThatIllegalArgumentException().isThrownBy(() -> new ConsistencyLevel(number));
  }
}
