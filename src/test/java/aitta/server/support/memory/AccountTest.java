package aitta.server.support.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AccountTest {
  private final Account account = new Account("test", 100);
  private final List<String> granted = new ArrayList<>();

  private Permit claim(String name, long bytes) {
    Permit permit = account.newPermit();
    if (permit.acquireOrWait(bytes, () -> granted.add(name))) {
      granted.add(name);
    }
    return permit;
  }

  @Test
  void permitGrowsUpToTheCapacity() {
    Permit permit = account.newPermit();

    assertThat(permit.tryGrow(101)).isFalse();
    assertThat(permit.tryGrow(100)).isTrue();
    assertThat(permit.tryGrow(Long.MAX_VALUE)).isFalse();
    permit.shrinkTo(30);
    assertThat(account.used()).isEqualTo(30);
  }

  @Test
  void releaseIsIdempotentAndFinal() {
    claim("other", 10);
    Permit permit = claim("a", 40);

    permit.release();
    permit.release();
    permit.adjust(5);

    assertThat(permit.tryGrow(5)).isFalse();
    assertThat(permit.acquireOrWait(5, () -> granted.add("late"))).isFalse();
    assertThat(account.used()).isEqualTo(10);
    assertThat(account.waiting()).isZero();
  }

  @Test
  void largeClaimsTakeTurnsInOrderOfArrival() {
    Permit first = claim("a", 60);
    Permit second = claim("b", 75);
    claim("c", 30);
    assertThat(granted).containsExactly("a");

    first.release();
    assertThat(granted).containsExactly("a", "b");
    second.release();
    assertThat(granted).containsExactly("a", "b", "c");
  }

  @Test
  void smallClaimsOvertakeWithAQuarterOfTheAccount() {
    Permit holder = claim("holder", 50);
    claim("large", 75);
    Permit small = claim("small", 20);
    claim("next", 20);
    assertThat(granted).containsExactly("holder", "small");

    small.release();
    holder.release();

    assertThat(granted).containsExactly("holder", "small", "next", "large");
  }

  @Test
  void cancelledWaitLetsTheNextPermitIn() {
    claim("holder", 50);
    Permit cancelled = claim("cancelled", 75);
    claim("next", 50);

    cancelled.release();

    assertThat(granted).containsExactly("holder", "next");
  }

  @Test
  void claimBeyondTheCapacityRunsByItself() {
    Permit holder = claim("holder", 20);
    Permit huge = claim("huge", 500);
    claim("second", 500);

    holder.release();
    assertThat(granted).containsExactly("holder", "huge");
    huge.release();
    assertThat(granted).containsExactly("holder", "huge", "second");
  }

  @Test
  void claimBeyondTheCapacityDoesNotWaitForAnAccountThatIsNeverQuiteEmpty() {
    Permit steady = claim("steady", 20);
    claim("huge", 500);

    steady.adjust(-10);

    assertThat(granted).containsExactly("steady", "huge");
  }

  @Test
  void steadyForcedChargesLetWaitingClaimsInOneAtATime() {
    Permit writes = account.newPermit();
    writes.adjust(50);
    Permit large = claim("large", 70);
    claim("huge", 500);
    Runnable keepWriting =
        () -> {
          for (int i = 0; i < 20; i++) {
            writes.adjust(10);
            writes.adjust(-10);
          }
        };

    keepWriting.run();
    assertThat(granted).containsExactly("large");
    large.release();
    keepWriting.run();
    assertThat(granted).containsExactly("large", "huge");
  }

  @Test
  void growingWorkTakesTurnsOnceAThirdOfTheAccountIsInUse() {
    Permit first = account.newPermit();
    Permit second = account.newPermit();
    Permit third = account.newPermit();
    first.adjust(20);
    assertThat(first.continueOrWait(() -> {})).isEqualTo(Permit.Progress.CONTINUE);
    assertThat(first.hasTurn()).isFalse();

    second.adjust(20);
    third.adjust(20);
    assertThat(second.continueOrWait(() -> {})).isEqualTo(Permit.Progress.CONTINUE);
    assertThat(first.continueOrWait(() -> granted.add("first"))).isEqualTo(Permit.Progress.WAIT);
    assertThat(third.continueOrWait(() -> granted.add("third"))).isEqualTo(Permit.Progress.WAIT);

    second.release();
    assertThat(granted).containsExactly("first");
    assertThat(first.hasTurn()).isTrue();
    first.endTurn();
    assertThat(granted).containsExactly("first", "third");
  }

  @Test
  void workOfUnknownSizeWaitsUntilCompleteWorkHasFreedItsMemory() {
    claim("other", 40);
    Permit complete = claim("complete", 10);
    Permit next = claim("next", 1);
    complete.continueOrWait(() -> {});
    next.continueOrWait(() -> {});

    complete.completeAt(10);
    assertThat(next.isWaiting()).isTrue();
    complete.release();
    assertThat(next.hasTurn()).isTrue();
  }

  @Test
  void pausedWorkResumesWithoutTheTurnWhenMemoryIsFreed() {
    Permit other = claim("other", 50);
    Permit slow = claim("slow", 1);
    Permit paused = claim("paused", 1);
    slow.continueOrWait(() -> {});
    paused.continueOrWait(() -> granted.add("resumed"));

    other.release();

    assertThat(granted).endsWith("resumed");
    assertThat(slow.hasTurn()).isTrue();
  }

  @Test
  void onlyALimitedNumberOfPermitsMayWaitForTheTurn() {
    claim("other", 50);
    List<Permit.Progress> answers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      answers.add(claim("growing", 1).continueOrWait(() -> {}));
    }

    assertThat(answers).endsWith(Permit.Progress.WAIT, Permit.Progress.REFUSED);
  }

  @Test
  void claimWaitsUntilAnotherAccountHasRepaidItsOverdraft() {
    Pool pool = new Pool(200);
    Permit borrower = pool.open("borrower", 100).newPermit();
    Permit lender = pool.open("lender", 100).newPermit();
    assertThat(borrower.tryOverdraw(201)).isFalse();
    assertThat(borrower.tryOverdraw(200)).isTrue();
    assertThat(lender.account().isFull()).isTrue();
    assertThat(lender.continueOrWait(() -> {})).isEqualTo(Permit.Progress.REFUSED);
    assertThat(lender.acquireOrWait(60, () -> granted.add("lender"))).isFalse();

    borrower.shrinkTo(141);
    assertThat(granted).isEmpty();
    borrower.adjust(-1);
    assertThat(granted).containsExactly("lender");
  }

  @Test
  void permitThatKeepsOverdrawingLeavesRoomForOthers() {
    Account sending = new Pool(200).open("sending", 10);
    Permit stalled = sending.newPermit();
    for (int i = 0; i < 200; i++) {
      stalled.tryOverdraw(1);
    }

    assertThat(stalled.bytes()).isEqualTo(100);
    assertThat(sending.newPermit().tryOverdraw(100)).isTrue();
  }

  @Test
  void misuseIsRejected() {
    Permit permit = claim("a", 1);

    assertThatIllegalStateException().isThrownBy(() -> permit.acquireOrWait(1, () -> {}));
    assertThatIllegalArgumentException().isThrownBy(() -> permit.tryGrow(-1));
  }

  @Test
  void randomClaimsStayWithinTheCapacityAndAreAllGranted() {
    Random random = new Random(1);
    List<Permit> holding = new ArrayList<>();
    int claims = 0;
    int served = 0;
    while (claims < 10_000 || !holding.isEmpty()) {
      if (claims < 10_000 && (holding.isEmpty() || random.nextBoolean())) {
        Permit permit = account.newPermit();
        if (permit.acquireOrWait(1 + random.nextInt(75), () -> holding.add(permit))) {
          holding.add(permit);
        }
        claims++;
      } else {
        holding.remove(random.nextInt(holding.size())).release();
        served++;
      }
      assertThat(account.used()).isBetween(0L, 100L);
    }

    assertThat(served).isEqualTo(claims);
    assertThat(account.used()).isZero();
  }
}
