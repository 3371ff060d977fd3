package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchSizeTest {
  private final BatchSize size = new BatchSize(16 << 10, 4 << 20);

  /** Sends batches over a link, and returns how long the last one took. */
  private long transfer(long bytesPerMilli, long roundTripMillis) {
    long millis = 0;
    for (int batch = 0; batch < 30; batch++) {
      millis = roundTripMillis + size.bytes() / bytesPerMilli;
      size.completed(size.bytes(), millis);
    }
    return millis;
  }

  @ParameterizedTest
  @CsvSource({"250, 1", "2500, 1", "2500, 40", "2500, 300", "12500, 40"})
  void roundTripsTakeAtMostAboutAQuarterOfTheTime(long bytesPerMilli, long roundTripMillis) {
    assertThat(transfer(bytesPerMilli, roundTripMillis)).isGreaterThan(roundTripMillis * 39 / 10);
  }

  @Test
  void batchDelaysOtherMessagesOnlyBrieflyAfterTheLinkHasBecomeSlow() {
    transfer(100_000, 1);
    assertThat(size.bytes()).isEqualTo(4 << 20);
    assertThat(transfer(250, 1)).isLessThan(300);
  }

  @Test
  void batchesGrowAgainAfterTheRoundTripHasBecomeLong() {
    transfer(2_500, 1);
    assertThat(transfer(2_500, 600)).isGreaterThan(2_000);
  }
}
