package aitta.server.support.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseThrottleTest {
  private final List<Duration> delays = new ArrayList<>();
  private int answers;
  private long now;
  private final ResponseThrottle served =
      new ResponseThrottle(
          () -> 1000,
          () -> now,
          (wait, answer) -> {
            delays.add(wait);
            answer.run();
          });

  @Test
  void responseDelayDependsOnBytesAlreadySent() {
    served.respond(() -> answers++);
    served.sent(500);
    served.respond(() -> answers++);
    assertThat(delays).containsExactly(Duration.ofMillis(500));
    now += 500_000_000;
    served.respond(() -> answers++);
    assertThat(delays).hasSize(1);
    assertThat(answers).isEqualTo(3);
  }

  @Test
  void noResponseIsDelayedByMoreThanASecond() {
    served.sent(1_000_000);
    served.respond(() -> answers++);
    assertThat(delays).containsExactly(Duration.ofSeconds(1));
    assertThat(answers).isEqualTo(1);
  }
}
