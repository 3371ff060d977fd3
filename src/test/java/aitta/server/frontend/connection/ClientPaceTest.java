package aitta.server.frontend.connection;

import static aitta.server.frontend.connection.ClientPace.ENOUGH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.config.TimeLimits;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import org.junit.jupiter.api.Test;

class ClientPaceTest {
  private static final long PERIOD_NANOS = TimeLimits.DEFAULT.largeTransferPeriod().toNanos();
  private static final long LONG_PERIOD_NANOS = TimeLimits.DEFAULT.smallTransferPeriod().toNanos();

  private static final int CAPACITY = 4 << 20;

  private final Account account = new Account("replies", CAPACITY);
  private final ClientPace pace = new ClientPace(TimeLimits.DEFAULT);

  private Permit awaitClientWith(int bytes) {
    Permit permit = account.newPermit();
    permit.adjust(bytes);
    pace.setAwaiting(permit, true, 0);
    return permit;
  }

  private void letAnotherRequestWait() {
    account.newPermit().acquireOrWait(CAPACITY, () -> {});
  }

  @Test
  void stalledClientIsToleratedUntilAnotherRequestLacksMemory() {
    awaitClientWith(1 << 20);
    assertThat(pace.holdsUpOthers(PERIOD_NANOS)).isFalse();

    account.newPermit().tryGrow(CAPACITY);

    assertThat(pace.holdsUpOthers(2 * PERIOD_NANOS)).isTrue();
  }

  @Test
  void clientMustKeepUpItsPaceWhileOthersWait() {
    awaitClientWith(1 << 20);
    letAnotherRequestWait();

    pace.transferred(ENOUGH_BYTES);
    assertThat(pace.holdsUpOthers(PERIOD_NANOS)).isFalse();
    pace.transferred(ENOUGH_BYTES - 1);
    assertThat(pace.holdsUpOthers(2 * PERIOD_NANOS)).isTrue();
  }

  @Test
  void timeFactorExtendsThePeriod() {
    ClientPace extended = new ClientPace(new TimeLimits(3));
    extended.setAwaiting(awaitClientWith(1 << 20), true, 0);
    letAnotherRequestWait();
    assertThat(extended.holdsUpOthers(3 * PERIOD_NANOS - 1)).isFalse();
    assertThat(extended.holdsUpOthers(3 * PERIOD_NANOS)).isTrue();
  }

  @Test
  void clientWithLittleMemoryGetsMoreTime() {
    awaitClientWith(20_000);
    letAnotherRequestWait();

    assertThat(pace.holdsUpOthers(PERIOD_NANOS)).isFalse();
    assertThat(pace.holdsUpOthers(LONG_PERIOD_NANOS)).isTrue();
  }

  @Test
  void clientIsNotBlamedWhileItWaitsForTheNode() {
    Permit other = account.newPermit();
    other.adjust(2 << 20);
    other.continueOrWait(() -> {});
    awaitClientWith(1 << 20).continueOrWait(() -> {});

    assertThat(pace.holdsUpOthers(LONG_PERIOD_NANOS)).isFalse();
  }
}
