package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.antientropy.SharedTransfers;
import aitta.server.support.memory.Account;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class RepairRequestHandlerTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");

  private Ring ring =
      Ring.create("ring", List.of(new RingMember(A, "z", 1), new RingMember(B, "z", 1)), 16, 2);

  /** A former owner drops its replica only as the result of an exchange. */
  @Test
  void removedNodeCannotStartAnExchangeOnceItIsNoOwner() {
    Owners owners = new Owners(A, () -> ring, node -> true);
    SharedTransfers transfers = new SharedTransfers(new Account("storing", 1 << 20), 1024);
    RepairRequestHandler handler =
        new RepairRequestHandler(null, null, null, null, transfers, owners, null, null);
    RangeMessage.Compare compare = new RangeMessage.Compare(1, 3, ReplicaStatus.NONE, 0);
    TestInbox<PeerMessage.PeerResponse> responses = TestInbox.create();

    ring = ring.withoutMember(B);
    assertThat(handler.handle(B, compare, responses.getRef())).isFalse();

    ring = DeparturePlan.removedByForce(ring, B);
    assertThat(handler.handle(B, compare, responses.getRef())).isTrue();
    assertThat(responses.receiveMessage()).isInstanceOf(PeerMessage.Refused.class);
  }
}
