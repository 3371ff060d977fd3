package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.stream.IntStream;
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

  /** The owners that follow the leader in the list are those of its own region. */
  @Test
  void leaderAsksTheMostPreferredOwnersToConfirmARead() {
    RaftProtocol leader = InitialStates.leader(5, Flaw.NONE).logs[A];
    List<NodeId> owners = IntStream.of(A, 4, 3, 2, B).mapToObj(RaftModel::name).toList();
    leader.adoptConfiguration(new Members(leader.epoch(), owners, List.of()));

    assertThat(leader.on(new Fact.Read(1), 0).messages())
        .extracting(Effects.OutgoingMessage::to)
        .isEqualTo(owners.subList(1, 3));
  }
}
