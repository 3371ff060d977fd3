package aitta.server.cluster.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.VirtualTime;
import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.KnownReplicas;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.throttle.Pace;
import aitta.testing.DirectRef;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the rebalancer on a ring in which one node owns all ranges, and each range must gain one of
 * two new nodes as its second owner.
 */
@Tag("extended")
class RebalancerTest {
  private static final NodeId SELF = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final int RANGES = 256;

  private final ActorTestKit kit =
      ActorTestKit.create(
          VirtualTime.config()
              .withFallback(ConfigFactory.parseString("pekko.loglevel = ERROR"))
              .withFallback(ConfigFactory.load()));
  private final VirtualTime time = VirtualTime.of(kit.system());
  private final NodeClock clock = new NodeClock(() -> 1_000_000, time::nanos, Duration.ofHours(1));
  private final Ring ring =
      Ring.create("ring", List.of(new RingMember(SELF, "z", 1)), RANGES, 2)
          .withMember(new RingMember(B, "z", 1))
          .withMember(new RingMember(C, "z", 1));
  private final ReplicaStatistics statistics = new ReplicaStatistics();
  private final Map<NodeId, Peers> peers = new HashMap<>();
  private final Set<NodeId> away = ConcurrentHashMap.newKeySet();
  private final Owners owners = new Owners(SELF, () -> ring, node -> !away.contains(node));
  private final Set<NodeId> full = ConcurrentHashMap.newKeySet();
  private final Set<NodeId> silent = ConcurrentHashMap.newKeySet();

  private final Set<Integer> copied = ConcurrentHashMap.newKeySet();
  private volatile boolean isCopying;
  private volatile int movePace = Pace.UNLIMITED;

  @AfterEach
  void close() {
    kit.shutdownTestKit();
  }

  @Test
  void rangesMovingToAnUnreachableNodeDoNotBlockOtherRanges() {
    away.add(B);
    silent.add(B);
    start();
    passUntilAllHaveChanged(rangesFor(C));
    assertThat(rangesFor(B)).hasSizeGreaterThan(32).noneMatch(this::hasChanged);
    away.clear();
    silent.clear();
    passUntilAllHaveChanged(rangesFor(B));
  }

  @Test
  void rangesMovingToANodeWithAFullDiskDoNotBlockOtherRanges() {
    full.add(B);
    start();
    passUntilAllHaveChanged(rangesFor(C));
    full.clear();
    passUntilAllHaveChanged(rangesFor(B));
  }

  @Test
  void abandonedPaxosRoundIsCompletedEvenWhenAllHandoffSlotsAreBusy() {
    full.addAll(List.of(B, C));
    start();
    pass(Duration.ofMillis(500));
    int last = RANGES - 1;
    KnownReplicas.add(statistics, owners.replicaSet(last), true);
    long before = time.nanos();
    passUntilAllHaveChanged(List.of(last));
    assertThat(Duration.ofNanos(time.nanos() - before)).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  void changesStartNoFasterThanThePaceAllows() {
    movePace = 3;
    start();
    pass(Duration.ofSeconds(10));
    assertThat(IntStream.range(0, RANGES).filter(this::hasChanged).count()).isBetween(5L, 10L);

    movePace = Pace.UNLIMITED;
    pass(Duration.ofSeconds(1));
    assertThat(IntStream.range(0, RANGES).filter(this::hasChanged).count()).isGreaterThan(32);
  }

  @Test
  void slowChangesDoNotPileUpWhileThereAreClients() {
    movePace = 1;
    isCopying = true;
    start();
    pass(Duration.ofSeconds(20));
    assertThat(copied).hasSize(1);
  }

  @Test
  void rangeWaitsForTheWarmUpOfItsNextOwnerWhileThereAreClients() {
    movePace = 100;
    start();
    peers.get(SELF).phases().set(B, Phase.WARMING_UP);
    passUntilAllHaveChanged(rangesFor(C));
    assertThat(rangesFor(B)).noneMatch(this::hasChanged);

    peers.get(SELF).phases().set(B, Phase.SERVING);
    passUntilAllHaveChanged(rangesFor(B));
  }

  /** Returns the ranges whose next replica set adds {@code newcomer}. */
  private List<Integer> rangesFor(NodeId newcomer) {
    return IntStream.range(0, RANGES)
        .filter(range ->
            NextReplicaSet.in(ring, ring.replicaSetOf(range))
                .filter(next -> next.isOwner(newcomer))
                .isPresent())
        .boxed()
        .toList();
  }

  private boolean hasChanged(int range) {
    return owners.replicaSet(range).epoch() > 1;
  }

  private void passUntilAllHaveChanged(List<Integer> ranges) {
    time.advanceUntil(() -> ranges.stream().allMatch(this::hasChanged));
  }

  private void pass(Duration duration) {
    time.advance(duration);
  }

  private void start() {
    for (NodeId node : List.of(SELF, B, C)) {
      peers.put(
          node,
          new Peers(
              node,
              clock,
              (from, request, deadline, reply) -> answer(node, request, reply),
              (to, envelope) -> {
                peers.get(to).received(envelope);
                return true;
              },
              DirectRef::of));
    }
    kit.spawn(
        Rebalancer.create(
            new SharedContext(clock, new Random(1), peers.get(SELF), owners),
            statistics::isSealed,
            () -> movePace));
  }

  private void answer(
      NodeId node, PeerMessage.PeerRequest request, ActorRef<PeerMessage.PeerResponse> reply) {
    if (silent.contains(node)) {
      return;
    }
    if (request instanceof OwnerMessage.FetchOwnerState ask) {
      ReplicaSet list = owners.replicaSet(ask.range());
      boolean sealed =
          statistics.of(ask.range()).filter(ReplicaStatistics.ReplicaSummary::sealed).isPresent();
      reply.tell(
          new OwnerMessage.OwnerState(
              ask.id(), list, sealed, true, 1, 1, List.of(SELF, B, C), false));
    } else if (request instanceof OwnerMessage.Fill fill) {
      copied.add(fill.range());
      reply.tell(
          full.contains(node)
              ? new PeerMessage.Refused(fill.id(), PeerMessage.Reason.DISK, "full")
              : new OwnerMessage.FillStatus(fill.id(), !isCopying));
    } else if (request instanceof OwnerMessage.Prepare prepare) {
      reply.tell(new OwnerMessage.Voted(prepare.id(), new Acceptor.Promised(null)));
    } else if (request instanceof OwnerMessage.Accept accept) {
      reply.tell(new OwnerMessage.Voted(accept.id(), new Acceptor.Sealed()));
    }
  }
}
