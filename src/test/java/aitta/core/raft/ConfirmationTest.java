package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the confirmations that the follower B gives its leader A without being asked. */
class ConfirmationTest {
  private static final int A = 0;
  private static final int B = 1;

  @ParameterizedTest
  @CsvSource({"2, true", "3, true", "4, false", "5, false"})
  void oneFollowerIsEnoughOnlyIfItFormsAMajorityWithTheLeader(int owners, boolean isEnough) {
    RaftProtocol[] logs = InitialStates.leader(owners, Flaw.NONE).logs;

    assertThat(logs[A].isConfirmedBy(RaftModel.name(B), logs[B].confirmation().orElseThrow()))
        .isEqualTo(isEnough);
  }

  @Test
  void followerThatHasPingedItsLeaderMustSeeTheLeadersNextRequest() {
    RaftModel world = InitialStates.leader(3, Flaw.NONE);

    world.play(new Step(Step.Kind.FIND_SILENT, B, 0));

    assertThat(world.logs[B].confirmation()).isEmpty();
  }

  @Test
  void onlyARequestOfTheSameEpochAndTermIsConfirmed() {
    Confirmation confirmation = new Confirmation(2, 5);
    Message.Body request = new Message.Confirm(7);

    assertThat(confirmation.isRequestedBy(new Message(2, 5, request))).isTrue();
    assertThat(confirmation.isRequestedBy(new Message(2, 4, request))).isFalse();
    assertThat(confirmation.isRequestedBy(new Message(1, 5, request))).isFalse();
  }
}
