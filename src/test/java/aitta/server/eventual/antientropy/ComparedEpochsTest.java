package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ComparedEpochsTest {
  private static final List<Integer> RANGES = List.of(0);
  private static final Ring RING =
      Ring.create(
          "ring",
          Stream.of("a", "b").map(id -> new RingMember(new NodeId(id), "z", 1)).toList(),
          16,
          2);
  private static final List<NodeId> PAIR = RING.replicaSetOf(0).owners();

  private final ComparedEpochs epochs = new ComparedEpochs();

  private int due(NodeId self) {
    return epochs.due(new Owners(self, () -> RING, node -> true), RANGES).size();
  }

  @Test
  void secondOwnerInitiatesAntiEntropyOnlyAfterTheFirstOwnerWasUnreachable() {
    assertThat(due(PAIR.get(0))).isOne();
    assertThat(due(PAIR.get(1))).isZero();
    epochs.markUnreachable(PAIR.get(0), RANGES);
    assertThat(due(PAIR.get(1))).isOne();
    epochs.begins(0, PAIR.get(0));
    assertThat(due(PAIR.get(1))).isOne();
    epochs.compared(0, PAIR.get(0), 1);
    assertThat(due(PAIR.get(1))).isZero();
  }

  @Test
  void antiEntropyIsRepeatedIfThePeerBecameUnreachableWhileItRan() {
    NodeId peer = PAIR.get(1);
    epochs.begins(0, peer);
    epochs.markUnreachable(peer, RANGES);
    epochs.compared(0, peer, 1);
    assertThat(due(PAIR.get(0))).isOne();
    epochs.begins(0, peer);
    epochs.compared(0, peer, 1);
    assertThat(due(PAIR.get(0))).isZero();
  }
}
