package aitta.server.support.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailingSecondsTest {
  @Test
  void eachSecondCountsOnceForEachCause() {
    AtomicLong nanos = new AtomicLong();
    FailingSeconds failing = new FailingSeconds(nanos::get);
    for (long millis : new long[] {0, 1, 999, 1000, 60_000}) {
      nanos.set(TimeUnit.MILLISECONDS.toNanos(millis));
      failing.add(FailureCause.BUSY);
    }
    failing.add(FailureCause.UNAVAILABLE);
    assertThat(failing.collect().getDataPoints())
        .map(point -> point.getLabels().get("cause") + " " + point.getValue())
        .containsExactlyInAnyOrder("busy 3.0", "unavailable 1.0", "demanding 0.0", "internal 0.0");
  }
}
