package aitta.server.store.activity;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.ClientName;
import aitta.api.SlowReport;
import aitta.core.model.Key;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.cluster.request.RequestTrace.Times;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SlowLogTest {
  private static final ClientName CLIENT = new ClientName("redis", "10.0.0.1", null, null);
  private static final long MILLIS = 1_000_000;

  private final SlowLog log = new SlowLog("n1", Duration.ofSeconds(1));

  @Test
  void victimsOfASlowScriptDoNotDisplaceIt() {
    log.add("EVAL", null, CLIENT, 1, new Times(0, 900 * MILLIS, 0));
    for (int i = 0; i < 1000; i++) {
      log.add("GET", Key.of("b", "k"), CLIENT, 2, new Times(900 * MILLIS, 0, 0));
    }

    assertThat(log.entries()).hasSize(SlowLog.CAPACITY + 1);
    assertThat(log.entries()).first().extracting(SlowReport.Request::id).isEqualTo(1000L);
    assertThat(log.entries()).last().extracting(SlowReport.Request::operation).isEqualTo("EVAL");
  }

  @Test
  void requestIsSlowIfItTakesLongOrHoldsUpItsRange() {
    RequestTrace trace = RequestTrace.withoutSteps();
    trace.leaderSpent(MILLIS, 50 * MILLIS);
    assertThat(log.isSlow(999 * MILLIS, trace)).isFalse();
    assertThat(log.isSlow(1000 * MILLIS, trace)).isTrue();

    trace.leaderSpent(SlowLog.LEADER_NANOS, 0);
    assertThat(log.isSlow(80 * MILLIS, trace)).isTrue();
    assertThat(trace.times(80 * MILLIS, 0))
        .isEqualTo(new Times(9 * MILLIS, 21 * MILLIS, 50 * MILLIS));
  }

  @Test
  void timesNeverExceedTheLatency() {
    RequestTrace trace = RequestTrace.withoutSteps();
    trace.leaderSpent(7, 7); // The leader measures with another clock.
    assertThat(trace.times(10, 0)).isEqualTo(new Times(0, 7, 3));
    assertThat(RequestTrace.NONE.times(10, 4)).isEqualTo(new Times(4, 6, 0));
  }
}
