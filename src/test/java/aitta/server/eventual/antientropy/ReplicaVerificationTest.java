package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage.RangeIncarnation;
import aitta.server.eventual.antientropy.ReplicaVerification.Verdict;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class ReplicaVerificationTest {
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final Predicate<NodeId> ALL = node -> true;
  private static final RangeIncarnation POSITION = new RangeIncarnation(7, 70, 12);
  private final ReplicaVerification verification = new ReplicaVerification(() -> false);

  @Test
  void restartedReplicaIsTrustedOnceAllReachableOwnersConfirmThatItLostNoWrites() {
    verification.add(POSITION, List.of(N2, N3));
    confirm(N2);
    assertThat(verification.verdict(7, ALL)).isEqualTo(Verdict.OPEN);
    assertThat(verification.verdict(7, N2::equals)).isEqualTo(Verdict.CONFIRMED);
    confirm(N3);
    assertThat(verification.verdict(7, ALL)).isEqualTo(Verdict.CONFIRMED);
  }

  @Test
  void restartedReplicaStaysUnverifiedWhileNoPeerIsReachable() {
    verification.add(POSITION, List.of(N2, N3));
    assertThat(verification.verdict(7, node -> false)).isEqualTo(Verdict.OPEN);
    assertThat(verification.pendingRequests(node -> false)).isEmpty();
  }

  @Test
  void restartedReplicaNeedsOnePeerToConfirmItsDataWhenTheOtherPeersCannotTell() {
    verification.add(POSITION, List.of(N2, N3));
    abstain(N2);
    abstain(N3);
    assertThat(verification.verdict(7, ALL)).isEqualTo(Verdict.OPEN);
    confirm(N3);
    assertThat(verification.verdict(7, ALL)).isEqualTo(Verdict.CONFIRMED);
  }

  /**
   * The confirming owners must intersect every write quorum, so that at least one of them has seen
   * each acknowledged write.
   */
  @Test
  void replicaThatMayHaveLostWritesNeedsConfirmationFromEnoughPeersToIntersectEveryQuorum() {
    ReplicaVerification suspect = new ReplicaVerification(() -> true);
    suspect.add(POSITION, List.of(N2, N3));
    suspect.onResponse(N2, List.of(POSITION), Set.of(7), Set.of());
    assertThat(suspect.verdict(7, N2::equals)).isEqualTo(Verdict.OPEN);
    suspect.onResponse(N3, List.of(POSITION), Set.of(7), Set.of());
    assertThat(suspect.verdict(7, ALL)).isEqualTo(Verdict.CONFIRMED);
    suspect.add(POSITION, List.of());
    assertThat(suspect.verdict(7, ALL))
        .as("verdict for a range with no other owner")
        .isEqualTo(Verdict.CONFIRMED);
  }

  @Test
  void confirmationFromOnePeerVerifiesARestartedReplicaIfNoDataLossIsSuspected() {
    AtomicBoolean isSuspect = new AtomicBoolean(true);
    ReplicaVerification suspect = new ReplicaVerification(isSuspect::get);
    suspect.add(POSITION, List.of(N2, N3));
    suspect.onResponse(N2, List.of(POSITION), Set.of(7), Set.of());
    assertThat(suspect.verdict(7, N2::equals)).isEqualTo(Verdict.OPEN);
    isSuspect.set(false);
    assertThat(suspect.verdict(7, N2::equals)).isEqualTo(Verdict.CONFIRMED);
  }

  @Test
  void restartedReplicaIsNotTrustedIfAnyOwnerDetectsLostWrites() {
    verification.add(POSITION, List.of(N2, N3));
    confirm(N2);
    verification.onResponse(N3, List.of(POSITION), Set.of(), Set.of(7));
    assertThat(verification.verdict(7, N2::equals)).isEqualTo(Verdict.DENIED);
  }

  @Test
  void restartedReplicaKeepsAskingAnOwnerUntilItConfirmsThatNoWritesWereLost() {
    RangeIncarnation other = new RangeIncarnation(8, 80, 1);
    verification.add(POSITION, List.of(N2, N3));
    verification.add(other, List.of(N2));
    assertThat(verification.pendingRequests(ALL).get(N2)).containsExactly(POSITION, other);
    confirm(N2);
    abstain(N3);
    assertThat(verification.pendingRequests(ALL).get(N2)).containsExactly(other);
    assertThat(verification.pendingRequests(ALL).get(N3)).containsExactly(POSITION);
  }

  @Test
  void checkForLostWritesIgnoresResponsesAboutAnEarlierIncarnationOfTheReplica() {
    verification.add(POSITION, List.of(N2));
    verification.add(new RangeIncarnation(7, 71, 1), List.of(N2));
    confirm(N2);
    assertThat(verification.verdict(7, ALL)).isEqualTo(Verdict.OPEN);
  }

  @Test
  void checkForLostWritesKeepsItsProgressWhenTheSameReplicaIsRegisteredAgain() {
    verification.add(POSITION, List.of(N2));
    confirm(N2);
    verification.add(POSITION, List.of(N2));
    assertThat(verification.verdict(7, ALL)).isEqualTo(Verdict.CONFIRMED);
    verification.retain(Set.of());
    assertThat(verification.verdict(7, ALL)).isEqualTo(Verdict.OPEN);
  }

  private void confirm(NodeId node) {
    verification.onResponse(node, List.of(POSITION), Set.of(7), Set.of());
  }

  private void abstain(NodeId node) {
    verification.onResponse(node, List.of(POSITION), Set.of(), Set.of());
  }
}
