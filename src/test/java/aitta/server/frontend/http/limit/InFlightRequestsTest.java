package aitta.server.frontend.http.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.frontend.http.response.Refusal;
import org.junit.jupiter.api.Test;

class InFlightRequestsTest {
  private final InFlightRequests inFlight = new InFlightRequests(2, 100);

  @Test
  void requestSlotsAreLimitedAndReusableAfterRelease() throws Exception {
    inFlight.enter();
    inFlight.checkRoom();
    inFlight.enter();
    assertThatThrownBy(inFlight::checkRoom).isInstanceOf(Refusal.class);
    assertThatThrownBy(inFlight::enter).hasMessageContaining("nothing was done");
    assertThat(inFlight.requests()).isEqualTo(2);
    inFlight.leave();
    inFlight.enter();
  }

  @Test
  void failedReservationHoldsNoAdditionalMemory() throws Exception {
    InFlightRequests.Room one = inFlight.room();
    InFlightRequests.Room two = inFlight.room();
    one.grow(60);
    two.grow(40);
    assertThatThrownBy(() -> one.grow(1)).isInstanceOf(Refusal.class);
    assertThat(inFlight.bodyBytes()).isEqualTo(100);
    one.giveBack();
    one.giveBack();
    assertThat(inFlight.bodyBytes()).isEqualTo(40);
    two.giveBack();
    assertThat(inFlight.bodyBytes()).isZero();
  }
}
