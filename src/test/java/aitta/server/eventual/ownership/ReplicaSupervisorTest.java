package aitta.server.eventual.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.engine.RaftCopies;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeTransfer;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.antientropy.ExchangeStep;
import aitta.server.eventual.antientropy.RangeExchanger.Ended;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.replica.KnownReplicas;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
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
  private final AtomicLong nanos = new AtomicLong();
  private LongSupplier monotonicNanos = System::nanoTime;
  private final AtomicInteger polls = new AtomicInteger();
  private volatile boolean isOwnerIntact;
  private volatile boolean diskFull;
  private volatile int concurrency = 1;
  private volatile long handoffBytes = 1_000;
  private volatile boolean hasLearnerCaughtUp;
  private volatile List<RangeTransfer> transfers = List.of();
  private final AtomicLong missingBytes = new AtomicLong();
  private final RaftCopies raft =
      new RaftCopies() {
        @Override
        public boolean exists(int range) {
          return true;
        }

        @Override
        public long bytes(int range) {
          return 40;
        }

        @Override
        public boolean catchUp(int range) {
          return hasLearnerCaughtUp;
        }

        @Override
        public long missingBytes(int range) {
          return 0;
        }

        @Override
        public void endCatchUp(int range) {}
      };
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
        new ReplicaSupervisor.Fill(
            new OwnerMessage.Fill(1, notOwned, OTHER, 0, false), heard.ref()));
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
            new ReplicaSupervisor.Fill(
                new OwnerMessage.Fill(1, notOwned, OTHER, 0, false), heard.ref()));
    assertThat(heard.receiveMessage()).isInstanceOf(PeerMessage.Refused.class);
  }

  @Test
  void transferBeginsOnlyIfItFitsTogetherWithTheRunningOnes() {
    concurrency = 8;
    ActorRef<ReplicaSupervisor.Command> supervisor = futureOwnerOf(3, 4, 5);

    assertThat(fill(supervisor, 3, 600)).isInstanceOf(PeerMessage.Refused.class);
    assertThat(missingBytes).hasValue(200);
    fill(supervisor, 4, 300);
    assertThat(fill(supervisor, 5, 300)).isEqualTo(new OwnerMessage.FillStatus(1, false));
    assertThat(replicas).containsKey(4).doesNotContainKeys(3, 5);
  }

  @Test
  void emptyRangeDoesNotWaitForSpace() {
    handoffBytes = -1;
    assertThat(fill(futureOwnerOf(3), 3, 0)).isEqualTo(new OwnerMessage.FillStatus(1, false));
    assertThat(replicas).containsKey(3);
  }

  @Test
  void transferKeepsItsSlotAndShowsProgressUntilTheLearnerHasCaughtUp() {
    ActorRef<ReplicaSupervisor.Command> supervisor = futureOwnerOf(3, 4);
    fill(supervisor, 3, 100);
    KnownReplicas.add(statistics, ring.replicaSetOf(3), false);
    ReplicaStatus status = statistics.of(3).orElseThrow().status();
    RepairScheduler.CatchUp copy = repairs.expectMessageClass(RepairScheduler.CatchUp.class);
    copy.replyTo()
        .tell(new Ended(copy.task(), new ExchangeStep.Completed(status, status, true), 0, 0));

    assertThat(fill(supervisor, 3, 100)).isEqualTo(new OwnerMessage.FillStatus(1, false));
    fill(supervisor, 4, 100);
    assertThat(replicas).doesNotContainKey(4);
    assertThat(transfers).extracting(RangeTransfer::bytesDone).containsExactly(40L);

    hasLearnerCaughtUp = true;
    assertThat(fill(supervisor, 3, 100)).isEqualTo(new OwnerMessage.FillStatus(1, true));
    fill(supervisor, 4, 100);
    assertThat(replicas).containsKey(4);
  }

  @Test
  void copyOfAnAbandonedMoveIsKeptWhileItsOwnerHasLostData() {
    monotonicNanos = nanos::get;
    fill(futureOwnerOf(3), 3, 100);
    KnownReplicas.add(statistics, ring.replicaSetOf(3), false);
    awaitPoll();
    awaitPoll();
    assertThat(replicas).containsKey(3);

    isOwnerIntact = true;
    nanos.addAndGet(Duration.ofHours(1).toNanos());
    await().until(() -> !replicas.containsKey(3));
  }

  private void awaitPoll() {
    int before = polls.get();
    nanos.addAndGet(Duration.ofHours(1).toNanos());
    await().until(() -> polls.get() > before);
  }

  /** Responds as the owner of a range. */
  private void answer(
      NodeId from,
      PeerMessage.PeerRequest request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replyTo) {
    ReplicaSet set = ring.replicaSetOf(((OwnerMessage.FetchOwnerState) request).range());
    replyTo.tell(
        new OwnerMessage.OwnerState(
            request.id(), set, false, isOwnerIntact, 0, 0, List.of(), true));
    polls.incrementAndGet();
  }

  private ActorRef<ReplicaSupervisor.Command> futureOwnerOf(int... ranges) {
    for (int range : ranges) {
      ring = ring.withReplicaSets(new ReplicaSet(range, 2, List.of(OTHER)));
    }
    return kit.spawn(supervisor());
  }

  private PeerMessage.PeerResponse fill(
      ActorRef<ReplicaSupervisor.Command> supervisor, int range, long bytes) {
    TestProbe<PeerMessage.PeerResponse> heard = kit.createTestProbe();
    OwnerMessage.Fill fill = new OwnerMessage.Fill(1, ring.replicaSetOf(range), OTHER, bytes, true);
    supervisor.tell(new ReplicaSupervisor.Fill(fill, heard.ref()));
    return heard.receiveMessage();
  }

  private Behavior<ReplicaSupervisor.Command> supervisor() {
    NodeClock clock = new NodeClock(wallMillis::get, monotonicNanos, Duration.ofHours(1));
    Owners owners = new Owners(SELF, () -> ring, node -> true);
    Map<NodeId, Peers> network = new ConcurrentHashMap<>();
    for (NodeId node : List.of(SELF, OTHER)) {
      network.put(
          node,
          new Peers(
              node,
              clock,
              this::answer,
              (to, envelope) -> {
                network.get(to).received(envelope);
                return true;
              },
              DirectRef::of));
    }
    return ReplicaSupervisor.create(
        new SharedContext(clock, new Random(1), network.get(SELF), owners),
        new ReplicaSupervisor.Setup(
            statistics,
            replicas,
            this::replica,
            repairs.ref(),
            raft,
            () -> diskFull,
            () -> handoffBytes,
            missingBytes::set,
            () -> concurrency,
            now -> transfers = now));
  }

  private Behavior<ReplicaGuardian.Command> replica(TableId table) {
    return Behaviors.setup(context -> {
      threads.add(Thread.currentThread().getName());
      return Behaviors.empty();
    });
  }
}
