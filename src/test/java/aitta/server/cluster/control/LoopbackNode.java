package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.TimeLimits;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** A cluster of one node, which sends administrative requests to itself. */
public final class LoopbackNode {
  public static final NodeId ID = new NodeId("a");

  public final Owners owners;
  public final ControlPlane control;

  public LoopbackNode() {
    Ring ring = Ring.create("ring", List.of(new RingMember(ID, "z", 1)), 16, 1);
    NodeClock clock = new NodeClock(() -> 1, () -> 1, Duration.ofDays(1));
    Peers peers =
        new Peers(
            ID,
            clock,
            (from, request, deadline, reply) -> answer(request, reply),
            (to, envelope) -> false,
            DirectRef::of);
    owners = new Owners(ID, () -> ring, ID::equals);
    control = new ControlPlane(new SharedContext(clock, null, peers, owners), TimeLimits.DEFAULT);
  }

  private void answer(PeerMessage.PeerRequest request, ActorRef<PeerMessage.PeerResponse> reply) {
    control.answer((ControlMessage.ControlRequest) request, reply);
  }
}
