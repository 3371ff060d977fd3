package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.peer.message.RangeMessage.RangeIncarnation;
import aitta.server.eventual.replica.KnownReplicas;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.Holes;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class VerificationResponseTest {
  private static final RangeIncarnation POSITION = new RangeIncarnation(3, 70, 12);
  private final ExchangingCluster cluster = new ExchangingCluster(1);
  private final ExchangingNode node = cluster.node("n1");

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void nodeReportsNoLostWritesIfItNeverSawTheRestartedPeerInALaterState() {
    expect(null, true);
    expect(new PeerPosition(70, 12, 1), true);
    expect(new PeerPosition(70, 3, 1), true);
  }

  @Test
  void nodeReportsLostWritesIfItSawThePeerWithAHigherSequenceNumberOrOtherIncarnation() {
    expect(new PeerPosition(70, 13, 1), false);
    expect(new PeerPosition(71, 1, 1), false);
  }

  @Test
  void nodeCannotCheckAPeerForLostWritesIfItsOwnReplicaIsCatchingUpOrMissing() {
    node.be(3, RecoveryState.UNVERIFIED);
    expect(null, true);
    node.be(3, RecoveryState.CATCHING_UP);
    VerificationResponse answer =
        VerificationResponse.to(List.of(POSITION), node.replicas(), range -> null);
    assertThat(answer.confirmed()).isEmpty();
    assertThat(answer.denied()).isEmpty();
    node.replicas.clear();
    assertThat(
            VerificationResponse.to(List.of(POSITION), node.replicas(), range -> null).confirmed())
        .isEmpty();
  }

  @Test
  void newOwnerChecksItsPeerForLostWritesEvenWhileCatchingUp() {
    node.be(3, RecoveryState.CATCHING_UP, true);
    expect(null, true);
    expect(new PeerPosition(70, 12, 1), true);
    expect(new PeerPosition(70, 13, 1), false);
    expect(new PeerPosition(71, 1, 1), false);
  }

  @Test
  void damagedReplicaChecksItsPeerOnlyIfItHasLostNothingButKeys() {
    node.replicas.put(
        3, KnownReplicas.damaged(List.of(new Holes.Span(RowNames.FIRST_KEY, Holes.END))));
    expect(null, true);
    node.replicas.put(3, KnownReplicas.damaged(Holes.ALL.spans()));
    assertThat(
            VerificationResponse.to(List.of(POSITION), node.replicas(), range -> null).confirmed())
        .isEmpty();
  }

  private void expect(PeerPosition seen, boolean confirmed) {
    VerificationResponse answer =
        VerificationResponse.to(List.of(POSITION), node.replicas(), range -> seen);
    assertThat(answer.confirmed()).containsExactly(confirmed ? new int[] {3} : new int[0]);
    assertThat(answer.denied()).containsExactly(confirmed ? new int[0] : new int[] {3});
  }
}
