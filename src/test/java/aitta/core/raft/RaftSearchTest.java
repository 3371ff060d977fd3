package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks Raft's safety properties in small clusters, with bounded model checking and random walks.
 */
@Tag("extended")
class RaftSearchTest {
  private static final int WALKS = Integer.getInteger("aitta.log.walks", 3000);
  private static final int STATES = Integer.getInteger("aitta.log.states", 6000);

  @Test
  void concurrentElectionsAreSafe() {
    expectNoViolation(InitialStates.beginning(3, Flaw.NONE), Map.of(Step.Kind.WAKE, 2));
  }

  @Test
  void crashesDuringAnElectionAreSafe() {
    expectNoViolation(
        InitialStates.twoCandidates(Flaw.NONE),
        Map.of(Step.Kind.CRASH, 1, Step.Kind.CRASH_AFTER_WRITE, 1));
  }

  @Test
  void proposalsAndReadsAreSafeDespiteACrash() {
    expectNoViolation(
        InitialStates.leader(3, Flaw.NONE),
        Map.of(Step.Kind.PROPOSE, 2, Step.Kind.READ, 1, Step.Kind.CRASH, 1, Step.Kind.WAKE, 2));
  }

  @Test
  void losingADiskIsSafe() {
    expectNoViolation(
        InitialStates.leader(3, Flaw.NONE),
        Map.of(Step.Kind.PROPOSE, 1, Step.Kind.LOSE_DISK, 1, Step.Kind.WAKE, 2));
  }

  @Test
  void groupOfTwoReplicasIsSafe() {
    expectNoViolation(
        InitialStates.leader(2, Flaw.NONE),
        Map.of(Step.Kind.PROPOSE, 2, Step.Kind.READ, 1, Step.Kind.CRASH, 2, Step.Kind.WAKE, 3));
  }

  @Test
  void groupOfOneReplicaIsSafe() {
    expectNoViolation(
        InitialStates.beginning(1, Flaw.NONE),
        Map.of(Step.Kind.PROPOSE, 3, Step.Kind.READ, 2, Step.Kind.CRASH, 3, Step.Kind.WAKE, 5));
  }

  private static void expectNoViolation(RaftModel scene, Map<Step.Kind, Integer> limits) {
    RaftModelChecker.Result result = RaftModelChecker.from(scene, limits, STATES);
    assertThat(result.wrong()).isEmpty();
  }

  /**
   * In these schedules, the only remaining copy of the entries is on the owner that is being
   * replaced.
   */
  @Test
  void replacingOneOfTwoReplicasIsSafeEvenIfTheOtherLosesItsDisk() {
    assertThat(RaftRandomWalk.of(3261, 300, Flaw.NONE)).isEmpty();
    assertThat(RaftRandomWalk.of(6321, 300, Flaw.NONE)).isEmpty();
  }

  @Test
  void raftStaysSafeUnderRandomFaultsAndMakesProgressOnceTheyStop() {
    for (long seed = 0; seed < WALKS; seed++) {
      assertThat(RaftRandomWalk.of(seed, 300, Flaw.NONE)).isEmpty();
    }
  }
}
