package aitta.server.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.LeaderTurn;
import aitta.core.quorum.Request;
import aitta.core.version.Precondition;
import aitta.server.log.LogRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class KeyTurnsTest {
  private static final Key CART = Key.of("carts", "ada");
  private static final Key APPLES = CART.inMap("apples");
  private static final Key PEARS = CART.inMap("pears");

  private final KeyTurns turns = new KeyTurns();
  private int count;

  private Coordinators.Lead write(Key key, long deadlineNanos) {
    Request request =
        new Request.Write(
            key,
            null,
            Request.Supersedes.AllKnown.INSTANCE,
            Precondition.SomethingLive.INSTANCE,
            ConsistencyLevel.QUORUM,
            true,
            false,
            Duration.ofSeconds(1));
    return new Coordinators.Lead(
        new LogRequest(1, null, request, deadlineNanos, reply -> {}),
        new LeaderTurn(1, 1, ++count),
        0);
  }

  private Coordinators.Lead write(Key key) {
    return write(key, 100);
  }

  @Test
  void writesOfOneKeyRunOneAfterTheOther() {
    Coordinators.Lead first = write(CART);
    Coordinators.Lead second = write(CART);
    Coordinators.Lead third = write(CART);
    assertThat(turns.add(first)).containsExactly(first);
    assertThat(turns.add(second)).isEmpty();
    assertThat(turns.add(third)).isEmpty();
    assertThat(turns.waiting()).isEqualTo(2);
    assertThat(turns.ended(first)).containsExactly(second);
    assertThat(turns.ended(second)).containsExactly(third);
    assertThat(turns.waiting()).isZero();
    assertThat(turns.ended(third)).isEmpty();
    assertThat(turns.add(write(CART))).hasSize(1);
  }

  @Test
  void fieldsOfAnObjectDoNotWaitForEachOther() {
    Coordinators.Lead apples = write(APPLES);
    Coordinators.Lead again = write(APPLES);
    assertThat(turns.add(apples)).containsExactly(apples);
    assertThat(turns.add(again)).isEmpty();
    assertThat(turns.add(write(PEARS))).hasSize(1);
    assertThat(turns.add(write(Key.of("carts", "bob").inMap("apples")))).hasSize(1);
    assertThat(turns.ended(apples)).containsExactly(again);
  }

  @Test
  void anObjectAndItsFieldsWaitForEachOther() {
    Coordinators.Lead apples = write(APPLES);
    Coordinators.Lead pears = write(PEARS);
    Coordinators.Lead cart = write(CART);
    Coordinators.Lead applesAfter = write(APPLES);
    Coordinators.Lead pearsAfter = write(PEARS);
    turns.add(apples);
    turns.add(pears);
    assertThat(turns.add(cart)).isEmpty();
    assertThat(turns.add(applesAfter)).isEmpty();
    assertThat(turns.add(pearsAfter)).isEmpty();
    assertThat(turns.ended(apples)).isEmpty();
    assertThat(turns.ended(pears)).containsExactly(cart);
    assertThat(turns.ended(cart)).containsExactly(applesAfter, pearsAfter);
  }

  /** The coordinators' actor has restarted meanwhile. */
  @Test
  void theEndOfAnEarlierTurnEndsNoOther() {
    turns.add(write(CART));
    Coordinators.Lead second = write(CART);
    turns.add(second);
    assertThat(turns.ended(write(CART))).isEmpty();
    assertThat(turns.ended(write(Key.of("carts", "bob")))).isEmpty();
    assertThat(turns.waiting()).isOne();
  }

  @Test
  void aWriteDoesNotWaitBeyondItsDeadline() {
    Coordinators.Lead first = write(CART, 100);
    Coordinators.Lead second = write(CART, 100);
    Coordinators.Lead third = write(CART, 200);
    turns.add(first);
    turns.add(second);
    turns.add(third);
    assertThat(turns.take(turn -> turn.request().isLate(99))).isEmpty();
    assertThat(turns.take(turn -> turn.request().isLate(100))).containsExactly(second);
    assertThat(turns.ended(first)).containsExactly(third);
  }

  @Test
  void whoWaitedOnlyForAWriteThatIsTakenOutBegins() {
    Coordinators.Lead apples = write(APPLES, 200);
    Coordinators.Lead cart = write(CART, 100);
    Coordinators.Lead pears = write(PEARS, 200);
    turns.add(apples);
    turns.add(cart);
    turns.add(pears);
    assertThat(turns.take(turn -> turn.request().isLate(100))).containsExactly(cart);
    assertThat(turns.next()).containsExactly(pears);
    assertThat(turns.next()).isEmpty();
    Coordinators.Lead cartAgain = write(CART, 200);
    assertThat(turns.add(cartAgain)).isEmpty();
    assertThat(turns.ended(pears)).isEmpty();
    assertThat(turns.ended(apples)).containsExactly(cartAgain);
  }
}
