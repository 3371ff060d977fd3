package aitta.server.support.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseThrottleTest {
  private final List<Duration> delays = new ArrayList<>();
  private int responses;
  private long now;
  private final ResponseThrottle served =
      new ResponseThrottle(
          () -> 1000,
          () -> now,
          (wait, sendResponse) -> {
            delays.add(wait);
            sendResponse.run();
          });

  @Test
  void responseDelayDependsOnBytesAlreadySent() {
    served.respond(() -> responses++);
    served.sent(500);
    served.respond(() -> responses++);
    assertThat(delays).containsExactly(Duration.ofMillis(500));
    now += 500_000_000;
    served.respond(() -> responses++);
    assertThat(delays).hasSize(1);
    assertThat(responses).isEqualTo(3);
  }

  @Test
  void noResponseIsDelayedByMoreThanASecond() {
    served.sent(1_000_000);
    served.respond(() -> responses++);
    assertThat(delays).containsExactly(Duration.ofSeconds(1));
    assertThat(responses).isEqualTo(1);
  }
}
