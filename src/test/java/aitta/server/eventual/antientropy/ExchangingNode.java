package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.LocalHandlers;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.KnownReplicas;
import aitta.server.eventual.replica.PeerPositions;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.RecoveryProtocol;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.TombstoneProtocol;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A test node with one simulated replica, which serves every range that the node owns. It records
 * the requests that it receives and the calls to its {@link LocalReplicas}.
 */
final class ExchangingNode implements LocalHandlers {
  static final int RANGE = SimulatedReplica.RANGE;
  static final int RANGES = 128;
  static final int FIRST_EPOCH = 2; // This is higher than the epoch of a new ring.

  final PeerPositions peerPositions = new PeerPositions();

  private final ExchangingCluster cluster;
  private final NodeId id;
  private final NodeClock clock;
  private final Peers peers;
  private final LocalReplicas own =
      new LocalReplicas() {
        @Override
        public Set<Integer> ranges() {
          return replicas.keySet();
        }

        @Override
        public Optional<ReplicaStatistics.ReplicaSummary> of(int range) {
          return Optional.ofNullable(replicas.get(range));
        }

        @Override
        public void recordPosition(int range, NodeId peer, long incarnation, long seqNr) {
          peerPositions.record(range, peer, incarnation, seqNr);
        }

        @Override
        public void send(int range, RangeReplica.Command command) {
          if (command instanceof RecoveryProtocol.ApplyVerdict apply) {
            String verdict =
                switch (apply.verdict()) {
                  case CONFIRMED -> "confirmed ";
                  case DENIED -> "denied ";
                  case CAUGHT_UP -> "caught up ";
                  case LOSS_ACCEPTED -> "accepted ";
                };
            events.add(verdict + range);
            boolean isDenied = apply.verdict() == RecoveryProtocol.Verdict.DENIED;
            be(range, isDenied ? RecoveryState.CATCHING_UP : RecoveryState.CAUGHT_UP);
          } else if (command instanceof RecoveryProtocol.MergeOutdated merge) {
            events.add(merge.withoutQuorum().isEmpty() ? "merged nothing" : "merged");
            replica.hasOutdatedTable = false;
            be(range, RecoveryState.CATCHING_UP);
          } else if (command instanceof TombstoneProtocol.Rebuild rebuild) {
            events.add("orphaned " + range + " at " + rebuild.collections());
          } else if (command instanceof TombstoneProtocol.FindDeadKeys find) {
            deadKeys(range, find.from(), find.max(), find.replyTo());
          } else if (command instanceof TombstoneProtocol.DiscardExpired discard) {
            discardExpired(discard);
          }
        }

        private void deadKeys(
            int range, byte[] from, int max, ActorRef<TombstoneProtocol.DeadKeys> replyTo) {
          List<DeadKey> all = dead;
          int first = from == null ? 0 : ByteBuffer.wrap(from).getInt();
          int end = Math.min(all.size(), first + max);
          byte[] next = end == all.size() ? null : ByteBuffer.allocate(4).putInt(end).array();
          replyTo.tell(new TombstoneProtocol.DeadKeys(range, all.subList(first, end), next));
        }

        private void discardExpired(TombstoneProtocol.DiscardExpired request) {
          events.add("discard " + request.range() + " by " + request.millis());
          request
              .replyTo()
              .tell(
                  new TombstoneProtocol.ExpiredDiscarded(
                      request.range(), expiredPages.getAndDecrement() > 1));
        }
      };
  final SimulatedReplica replica = new SimulatedReplica();
  final Queue<PeerMessage.PeerRequest> asked = new ConcurrentLinkedQueue<>();
  final Queue<String> events = new ConcurrentLinkedQueue<>();
  final ConcurrentMap<Integer, ReplicaStatistics.ReplicaSummary> replicas =
      new ConcurrentHashMap<>();
  // For each range, the last sequence number that this node has seen of the restarted node's
  // replica.
  final Map<Integer, PeerPosition> seen = new HashMap<>();
  final Set<NodeId> unreachable = ConcurrentHashMap.newKeySet();
  final Set<Integer> notOwned = ConcurrentHashMap.newKeySet(); // ranges that this node does not own
  volatile List<DeadKey> dead = List.of();
  final AtomicInteger expiredPages = new AtomicInteger();
  volatile int[] hints = new int[0];
  private Ring ring; // The ring is cached until the epoch changes.
  volatile int ownerCount = Integer.MAX_VALUE; // The remaining nodes are future owners.
  volatile int plannedReplicas = 3;
  volatile boolean hasReplica = true;
  volatile boolean silent;
  volatile int epoch = FIRST_EPOCH; // All ranges have the same epoch.
  volatile int busy; // number of requests to refuse as overloaded
  volatile int busyAfterEachResponse; // the value to which each served request resets the above
  volatile long linkBytesPerSecond; // 0 for a link without delay
  volatile Duration nextResponseDelay = Duration.ZERO; // before that response reaches the link
  private long linkFreeNanos;

  ExchangingNode(ExchangingCluster cluster, NodeId id, NodeClock clock) {
    this.cluster = cluster;
    this.id = id;
    this.clock = clock;
    this.peers =
        new Peers(
            id,
            clock,
            this,
            (to, envelope) -> {
              cluster.node(to.value()).peers.received(envelope);
              return true;
            },
            DirectRef::of);
    be(RANGE, RecoveryState.CAUGHT_UP);
  }

  void be(int range, RecoveryState recovery) {
    be(range, recovery, false);
  }

  void be(int range, RecoveryState recovery, boolean canVerifyPeer) {
    replicas.put(
        range,
        KnownReplicas.replica(
            replica.incarnation, 10, recovery, canVerifyPeer, replica.hasOutdatedTable));
    replica.caughtUp = recovery == RecoveryState.CAUGHT_UP;
  }

  LocalReplicas replicas() {
    return own;
  }

  Peers peers() {
    return peers;
  }

  @Override
  public void answer(
      NodeId from,
      PeerMessage.PeerRequest request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> reply) {
    asked.add(request);
    if (silent) {
      return;
    }
    if (busy > 0) {
      busy--;
      reply.tell(new PeerMessage.Refused(request.id(), Reason.OVERLOADED, "busy"));
    } else if (!hasReplica) {
      reply.tell(request.refusal(Reason.NOT_OWNER, "no replica"));
    } else if (request instanceof RangeMessage.Confirm confirm) {
      VerificationResponse answer = VerificationResponse.to(confirm.incarnations(), own, seen::get);
      reply.tell(answer.toMessage(confirm.id(), new int[0]));
    } else if (request instanceof RangeMessage.ApproveCollection approve) {
      reply.tell(
          new RangeMessage.Approved(
              approve.id(),
              IntStream.range(0, approve.keys().size())
                  .filter(i -> holds(approve.keys().get(i)))
                  .toArray()));
    } else if (request instanceof RangeMessage.FindHints about) {
      reply.tell(new RangeMessage.HeldHints(about.id(), hints));
    } else if (!(request instanceof RangeMessage.StartRepair
        || request instanceof RangeMessage.StartCollection)) {
      synchronized (replica) {
        busy = busyAfterEachResponse;
        respond(replica.answer(request), reply);
      }
    }
  }

  /** Sends a response through the link, behind all earlier responses. */
  private void respond(PeerMessage.PeerResponse response, ActorRef<PeerMessage.PeerResponse> to) {
    ActorSystem<Void> system = cluster.kit().system();
    if (!nextResponseDelay.isZero()) {
      system
          .scheduler()
          .scheduleOnce(nextResponseDelay, () -> respond(response, to), system.executionContext());
      nextResponseDelay = Duration.ZERO;
      return;
    }
    if (linkBytesPerSecond == 0) {
      to.tell(response);
      return;
    }
    long nanos = 1_000_000_000L * PeerFormat.sizeOf(response) / linkBytesPerSecond;
    linkFreeNanos = Math.max(linkFreeNanos, clock.nanos()) + nanos;
    Duration delay = Duration.ofNanos(linkFreeNanos - clock.nanos());
    system.scheduler().scheduleOnce(delay, () -> to.tell(response), system.executionContext());
  }

  private boolean holds(DeadKey key) {
    synchronized (replica) {
      return replica.get(key.key()).digest().equals(key.digest());
    }
  }

  /** Returns the dependencies for an actor that runs on this node. */
  SharedContext shared() {
    Owners owners = new Owners(id, this::ring, node -> !unreachable.contains(node));
    return new SharedContext(clock, new Random(1), peers, owners);
  }

  /**
   * Returns a ring in which every node owns every range, except that this node does not own the
   * ranges in {@link #notOwned}.
   */
  private synchronized Ring ring() {
    if (ring == null || ring.replicaSetOf(RANGE).epoch() != epoch) {
      List<NodeId> all = cluster.owners();
      List<NodeId> owners = all.stream().limit(ownerCount).toList();
      List<NodeId> others = all.stream().filter(node -> !node.equals(id)).toList();
      ring =
          Ring.create(
                  "ring",
                  all.stream().map(n -> new RingMember(n, "z", 1)).toList(),
                  RANGES,
                  plannedReplicas)
              .withReplicaSets(
                  IntStream.range(0, RANGES)
                      .mapToObj(range ->
                          new ReplicaSet(range, epoch, notOwned.contains(range) ? others : owners))
                      .toList());
    }
    return ring;
  }
}
