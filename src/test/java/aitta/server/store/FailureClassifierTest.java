package aitta.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.support.metrics.FailureCause;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailureClassifierTest {
  private static final Key KEY = Key.of("bucket", "key");
  private static final Duration USUAL = Duration.ofSeconds(2);
  private static final Request COMMAND = new Request.RunCommands(KEY, new byte[0], false, USUAL);
  private static final Outcome NO_MAJORITY = new Outcome.QuorumNotMet(2, 1, "");

  private final FailureClassifier classifier = new FailureClassifier(USUAL, 3);

  private static Request read(ConsistencyLevel r) {
    return new Request.Read(KEY, r, true, USUAL);
  }

  private static Request write(ConsistencyLevel w) {
    return new Request.Write(
        KEY, null, Request.Supersedes.AllKnown.INSTANCE, null, w, true, false, USUAL);
  }

  private FailureCause cause(Request request, Outcome outcome) {
    return classifier.of(request, outcome, USUAL, false);
  }

  @Test
  void missedMajorityIsTheFaultOfTheCluster() {
    for (Request request :
        List.of(read(ConsistencyLevel.ONE), write(ConsistencyLevel.QUORUM), COMMAND)) {
      assertThat(cause(request, NO_MAJORITY)).isEqualTo(FailureCause.UNAVAILABLE);
    }
  }

  @Test
  void requestWithLessThanHalfOfTheDefaultTimeoutIsDemanding() {
    assertThat(classifier.of(COMMAND, NO_MAJORITY, Duration.ofMillis(999), true))
        .isEqualTo(FailureCause.DEMANDING);
    assertThat(classifier.of(COMMAND, NO_MAJORITY, Duration.ofSeconds(1), true))
        .isEqualTo(FailureCause.UNAVAILABLE);
  }

  @Test
  void quorumAboveAMajorityIsDemandingUnlessTheBucketIgnoresIt() {
    for (Request request : List.of(read(new ConsistencyLevel(3)), write(ConsistencyLevel.ALL))) {
      assertThat(cause(request, new Outcome.QuorumNotMet(3, 2, "")))
          .isEqualTo(FailureCause.DEMANDING);
      assertThat(cause(request, NO_MAJORITY)).isEqualTo(FailureCause.UNAVAILABLE);
    }
  }

  @Test
  void writeThatGaveUpItsMemoryIsDemanding() {
    Outcome gaveWay = new Outcome.QuorumNotMet(2, 1, Outcome.QuorumNotMet.GAVE_WAY);
    assertThat(cause(write(ConsistencyLevel.QUORUM), gaveWay)).isEqualTo(FailureCause.DEMANDING);
  }

  @Test
  void requestBehindALongOneIsBusyWhetherItFailsOrIsLate() {
    Outcome unknown = new Outcome.QuorumNotMet(2, 0, Outcome.QuorumNotMet.STILL_WORKING);
    Outcome done = new Outcome.CommandsDone(new byte[0]);
    assertThat(cause(COMMAND, new Outcome.Busy(""))).isEqualTo(FailureCause.BUSY);
    assertThat(cause(COMMAND, unknown)).isEqualTo(FailureCause.BUSY);
    assertThat(classifier.of(COMMAND, done, USUAL, true)).isEqualTo(FailureCause.BUSY);
    assertThat(cause(COMMAND, done)).isNull();
  }

  @Test
  void incompleteListingIsBusyOnlyIfItNeedsLeadersThatShouldExist() {
    assertThat(classifier.ofIncomplete(USUAL, true)).isEqualTo(FailureCause.BUSY);
    assertThat(classifier.ofIncomplete(USUAL, false)).isEqualTo(FailureCause.UNAVAILABLE);
    assertThat(classifier.ofIncomplete(Duration.ofMillis(2), true))
        .isEqualTo(FailureCause.DEMANDING);
  }

  @Test
  void blockingCommandIsNeverLate() {
    Request.Waiter waiter = new Request.Waiter(1, 1, Request.Waiter.FOR_EVER);
    Request pop = new Request.RunCommands(KEY, new byte[0], false, USUAL, waiter);
    assertThat(classifier.of(pop, new Outcome.CommandsDone(new byte[0]), USUAL, true)).isNull();
  }

  @Test
  void deliberateRefusalsAreNoFailures() {
    assertThat(
            List.of(
                new Outcome.Overloaded(""),
                new Outcome.QuotaReached(""),
                new Outcome.TooLarge(1),
                new Outcome.NotReady("the client has disconnected")))
        .allSatisfy(outcome -> assertThat(classifier.of(COMMAND, outcome, USUAL, true)).isNull());
  }
}
