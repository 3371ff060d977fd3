package aitta.server.frontend.http.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.frontend.http.response.Refusal;
import org.junit.jupiter.api.Test;

class InFlightRequestsTest {
  private final InFlightRequests inFlight = new InFlightRequests(100);

  @Test
  void rejectedMemoryReservationLeavesTheReservedTotalUnchanged() throws Exception {
    InFlightRequests.MemoryReservation one = inFlight.newReservation();
    InFlightRequests.MemoryReservation two = inFlight.newReservation();
    one.grow(60);
    two.grow(40);
    assertThatThrownBy(() -> one.grow(1)).isInstanceOf(Refusal.class);
    assertThat(inFlight.bodyBytes()).isEqualTo(100);
    one.release();
    one.release();
    assertThat(inFlight.bodyBytes()).isEqualTo(40);
    two.release();
    assertThat(inFlight.bodyBytes()).isZero();
  }
}
