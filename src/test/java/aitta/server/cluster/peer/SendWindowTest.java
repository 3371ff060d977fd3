package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SendWindowTest {
  private long nanos;
  private final SendWindow window = new SendWindow(100, () -> nanos);

  @Test
  void fullWindowRefusesMessagesUntilThePeerIsHeard() {
    assertThat(window.admit(99)).isTrue();
    assertThat(window.admit(500)).isTrue();
    assertThat(window.admit(1)).isFalse();
    window.reopen();
    assertThat(window.admit(1)).isTrue();
  }

  @Test
  void fullWindowAdmitsOneMessagePerSecond() {
    window.admit(100);
    nanos += TimeUnit.SECONDS.toNanos(1);
    assertThat(window.admit(1)).isTrue();
    assertThat(window.admit(1)).isFalse();
  }
}
