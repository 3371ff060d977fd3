package aitta.server.eventual.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.antientropy.ExchangeStep;
import aitta.server.eventual.antientropy.RangeExchanger.Ended;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.replica.KnownReplicas;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReplicaSupervisorTest {
  private static final NodeId SELF = new NodeId("a");
  private static final NodeId OTHER = new NodeId("b");
  private static final int RANGES = 16;

  private final ActorTestKit kit = ActorTestKit.create();
  private volatile Ring ring =
      Ring.create("ring", List.of(new RingMember(SELF, "z", 1)), RANGES, 1);
  private final Map<Integer, ActorRef<ReplicaGuardian.Command>> replicas =
      new ConcurrentHashMap<>();
  private final ReplicaStatistics statistics = new ReplicaStatistics();
  private final TestProbe<RepairScheduler.Command> repairs = kit.createTestProbe();
  private final AtomicLong wallMillis = new AtomicLong(System.currentTimeMillis());
  private volatile boolean diskFull;
  private final Queue<String> threads = new ConcurrentLinkedQueue<>();

  @AfterEach
  void close() {
    kit.shutdownTestKit();
  }

  @Test
  void replicasRunOnTheStorageDispatcher() {
    kit.spawn(supervisor(), DispatcherSelector.fromConfig("aitta.storage-dispatcher"));
    await().until(() -> threads.size() == RANGES && replicas.size() == RANGES);
    assertThat(threads).allSatisfy(thread -> assertThat(thread).contains("storage-dispatcher"));
  }

  @Test
  void settingTheWallClockBackDoesNotDelayTheRetryOfAFailedRangeTransfer() {
    ReplicaSet notOwned = new ReplicaSet(3, 2, List.of(OTHER));
    ring = ring.withReplicaSets(notOwned);
    KnownReplicas.add(statistics, new ReplicaSet(3, 1, List.of(SELF)), false);
    replicas.put(3, kit.<ReplicaGuardian.Command>createTestProbe().ref());
    ActorRef<ReplicaSupervisor.Command> supervisor = kit.spawn(supervisor());
    RepairScheduler.CatchUp first = repairs.expectMessageClass(RepairScheduler.CatchUp.class);
    first.replyTo().tell(new Ended(first.task(), new ExchangeStep.Failed("no word"), 0, 0));
    TestProbe<PeerMessage.PeerResponse> heard = kit.createTestProbe();
    supervisor.tell(
        new ReplicaSupervisor.Fill(new OwnerMessage.Fill(1, notOwned, OTHER, 0), heard.ref()));
    // The response proves that the supervisor has also processed the earlier failure.
    heard.receiveMessage();
    wallMillis.addAndGet(-Duration.ofHours(1).toMillis());
    repairs.expectMessageClass(RepairScheduler.CatchUp.class);
  }

  @Test
  void nodeWithAFullDiskRefusesAnIncomingRangeTransfer() {
    ReplicaSet notOwned = new ReplicaSet(3, 2, List.of(OTHER));
    ring = ring.withReplicaSets(notOwned);
    diskFull = true;
    TestProbe<PeerMessage.PeerResponse> heard = kit.createTestProbe();
    kit.spawn(supervisor())
        .tell(
            new ReplicaSupervisor.Fill(new OwnerMessage.Fill(1, notOwned, OTHER, 0), heard.ref()));
    assertThat(heard.receiveMessage()).isInstanceOf(PeerMessage.Refused.class);
  }

  private Behavior<ReplicaSupervisor.Command> supervisor() {
    NodeClock clock = new NodeClock(wallMillis::get, System::nanoTime, Duration.ofHours(1));
    Owners owners = new Owners(SELF, () -> ring, node -> true);
    return ReplicaSupervisor.create(
        new SharedContext(clock, new Random(1), null, owners),
        new ReplicaSupervisor.Setup(
            statistics,
            replicas,
            this::replica,
            repairs.ref(),
            () -> diskFull,
            () -> 1,
            transfers -> {}));
  }

  private Behavior<ReplicaGuardian.Command> replica(TableId table) {
    return Behaviors.setup(
        context -> {
          threads.add(Thread.currentThread().getName());
          return Behaviors.empty();
        });
  }
}
