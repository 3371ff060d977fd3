package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.node;
import static aitta.core.quorum.SiblingsSamples.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.quorum.WriteRound.Plan;
import aitta.core.quorum.WriteRound.SendHint;
import aitta.core.quorum.WriteRound.SendStore;
import aitta.core.quorum.WriteRound.Stored;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnawareOwnersTest {
  private static final List<NodeId> OWNERS = nodes("a", "b", "c");

  private final WriteRound round =
      new WriteRound(new Plan(node("a"), OWNERS, Set.copyOf(OWNERS), List.of(), 2, true, 0));
  private final UnawareOwners unaware = new UnawareOwners(OWNERS, round);

  @BeforeEach
  void theLeaderHasStoredItsVersion() {
    round.start();
    unaware.replied(stored("a"));
  }

  private static Stored stored(String owner) {
    return new Stored(node(owner), true, false, false, 0);
  }

  @Test
  void anUnawareOwnerIsSentTheVersionOnceItIsDecided() {
    assertThat(unaware.add(node("c"))).isEmpty();
    assertThat(unaware.isDecided()).isFalse();
    assertThat(unaware.replied(stored("b"))).containsExactly(new SendStore(node("c")));
    assertThat(unaware.isDecided()).isTrue();
    assertThat(unaware.replied(stored("c"))).isEmpty();
  }

  @Test
  void oneThatRefusesAfterTheDecisionIsSentItAtOnce() {
    unaware.replied(stored("b"));
    assertThat(unaware.add(node("c"))).containsExactly(new SendStore(node("c")));
  }

  @Test
  void refusalsCountOnceNoQuorumIsLeft() {
    unaware.add(node("c"));
    assertThat(unaware.add(node("b")))
        .containsExactlyInAnyOrder(
            new SendHint(node("a"), Set.of(node("b"))), new SendHint(node("a"), Set.of(node("c"))));
    assertThat(unaware.isDecided()).isFalse();
  }
}
