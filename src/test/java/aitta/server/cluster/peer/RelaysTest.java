package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RelaysTest {
  private static final List<NodeId> NODES =
      IntStream.rangeClosed(1, 7).mapToObj(i -> new NodeId("n" + i)).toList();
  private static final NodeId A = NODES.get(0);
  private static final NodeId B = NODES.get(1);
  private static final NodeId C = NODES.get(2);
  private static final NodeId LAST = NODES.get(6);
  private static final Envelope MESSAGE = new Envelope(A, 11, 22, 33, new PeerMessage.Proceed(44));

  private record Packet(NodeId to, byte[] bytes) {}

  private long nanos = -1_000_000_000;
  private final NodeClock clock = new NodeClock(() -> 0, () -> nanos, Duration.ofSeconds(1));
  private final Set<Set<NodeId>> failed = new HashSet<>();
  private final Set<Set<NodeId>> detected = new HashSet<>();
  private final Deque<Packet> inFlight = new ArrayDeque<>();
  private final Map<NodeId, Relays> relays = new HashMap<>();
  private final Map<NodeId, Set<NodeId>> relayed = new HashMap<>();
  private final List<Envelope> atC = new ArrayList<>();

  RelaysTest() {
    for (NodeId self : NODES) {
      PeerTransport direct =
          (to, envelope) ->
              failed.contains(Set.of(self, to))
                  || inFlight.add(new Packet(to, PeerFormat.encode(envelope)));
      Relays.Links links =
          new Relays.Links() {
            @Override
            public Collection<NodeId> nodes() {
              return NODES;
            }

            @Override
            public boolean isDirect(NodeId node) {
              return node.equals(self) || !detected.contains(Set.of(self, node));
            }
          };
      relayed.put(self, Set.of());
      relays.put(self, new Relays(self, clock, direct, links, now -> relayed.put(self, now)));
    }
  }

  private void cut(NodeId one, NodeId other) {
    failed.add(Set.of(one, other));
    detected.add(Set.of(one, other));
  }

  private void deliver() {
    for (Packet packet = inFlight.poll(); packet != null; packet = inFlight.poll()) {
      List<Envelope> local = packet.to().equals(C) ? atC : new ArrayList<>();
      relays.get(packet.to()).received(PeerFormat.decode(packet.bytes()), local::add);
    }
  }

  private void probe(int rounds) {
    for (int i = 0; i < rounds; i++) {
      nanos += Relays.PROBE_INTERVAL.toNanos();
      NODES.forEach(node -> relays.get(node).probe());
      deliver();
    }
  }

  private void assertThatAReachesC() {
    atC.clear();
    relays.get(A).send(C, MESSAGE);
    deliver();
    assertThat(atC).containsExactly(MESSAGE);
  }

  @Test
  void messageIsRelayedAroundAFailedLink() {
    cut(A, C);
    probe(1);

    assertThat(relayed.get(A)).containsExactly(C);
    assertThat(relayed.get(C)).containsExactly(A);
    assertThat(relayed.get(B)).isEmpty();
    assertThatAReachesC();
  }

  @Test
  void messagesKeepArrivingWhenOnlyOneNodeCanRelayThem() {
    NODES.stream().filter(node -> !Set.of(C, LAST).contains(node)).forEach(node -> cut(node, C));
    probe(2);

    for (int i = 0; i < 20; i++) {
      assertThatAReachesC();
      probe(1);
    }
  }

  @Test
  void destinationNodeStaysReachableDuringFailoverToAnotherRelayNode() {
    cut(A, C);
    probe(1);
    failed.add(Set.of(B, C));

    for (int i = 0; i < 8; i++) {
      probe(1);
      assertThat(relayed.get(A)).containsExactly(C);
    }
    assertThatAReachesC();
  }

  @Test
  void relayedRouteExpiresWhenTheDestinationNodeStopsRespondingToProbes() {
    cut(A, C);
    probe(1);
    NODES.stream().filter(node -> !node.equals(C)).forEach(node -> failed.add(Set.of(node, C)));

    probe(6);

    assertThat(relayed.get(A)).isEmpty();
  }

  @Test
  void ignoresALateResponseToAProbe() {
    cut(A, C);
    relays.get(A).probe();
    nanos += Duration.ofSeconds(3).toNanos();

    deliver();

    assertThat(relayed.get(A)).isEmpty();
  }

  @Test
  void usesTheDirectLinkAgainOnceItIsBack() {
    cut(A, C);
    probe(1);
    failed.clear();
    detected.clear();

    relays.get(A).send(C, MESSAGE);
    assertThat(inFlight).extracting(Packet::to).containsExactly(C);
    probe(1);
    assertThat(relayed.get(A)).isEmpty();
  }

  @Test
  void sendsNoProbesWhileAllLinksWork() {
    NODES.forEach(node -> relays.get(node).probe());

    assertThat(inFlight).isEmpty();
  }
}
