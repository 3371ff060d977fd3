package aitta.server.eventual.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.VirtualTime;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Route;
import aitta.core.version.ClientContext;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.LocalHandlers;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.cluster.request.CoordinatorStatistics;
import aitta.server.cluster.request.PeerHealth;
import aitta.server.cluster.request.RequestActor;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.VersionRequester;
import aitta.server.store.RequestScope;
import aitta.server.strong.routing.LeaderCache;
import aitta.server.strong.routing.LeaderRouter;
import aitta.server.strong.routing.RoutingContext;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Accounts;
import aitta.testing.DirectRef;
import com.typesafe.config.ConfigFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A simulated cluster of nodes a, b, c and so on in one JVM. It has a single range, whose owners
 * are the first few nodes. Time advances and messages arrive only while a test waits in one of this
 * class's methods.
 */
final class FakeReplicas implements AutoCloseable {
  static final Key KEY = Key.of("bucket", "key");
  static final Key STRONG_KEY = Key.of("redis-0", "key");
  // A generous timeout for requests that should succeed.
  static final Duration TIMEOUT = Duration.ofSeconds(20);
  static final int WINDOW_BYTES = 1 << 20;
  private static final long ACCOUNT = 40 << 20;

  /** The outcome that the fake leader returns by default for a request on a strong bucket. */
  static final Outcome LEADERS_OUTCOME = new Outcome.PreconditionFailed(Siblings.EMPTY);

  /** A simulated node with real coordinator actors, a fake replica and a fake hint store. */
  final class Node implements LocalHandlers, VersionAssigner {
    final NodeId id;
    final NodeClock clock;
    final AtomicLong wallOffsetMillis = new AtomicLong();
    final AtomicLong aheadNanos = new AtomicLong(); // of the monotonic clock
    final Peers peers;
    final FakeReplica replica;
    final FakeHints hints;
    final Set<NodeId> unreachable = ConcurrentHashMap.newKeySet();
    volatile ReplicaSet replicaSet; // The newest replica set that this node knows.
    volatile boolean sealed;
    volatile String region = "";
    volatile boolean hasSpaceForOptionalHints = true;
    // False while a bucket is switching between eventual and strong consistency.
    volatile boolean isOpen = true;
    private int healths;
    volatile ActorRef<RequestActor.Command> coordinators;
    volatile ActorRef<RequestActor.Command> leaderRouter;
    volatile LeaderCache leaders;
    private volatile Semaphore forwardedSlots;
    private final AtomicInteger unanswered = new AtomicInteger();
    volatile CoordinatorContext shared;
    volatile PeerHealth health;
    final Accounts accounts =
        Accounts.of(
            new Accounts.Shares(ACCOUNT, ACCOUNT, ACCOUNT, ACCOUNT, ACCOUNT, ACCOUNT, ACCOUNT));
    final Account window = new Account("write window", WINDOW_BYTES);

    Node(NodeId id, Random random) {
      this.id = id;
      this.replicaSet = new ReplicaSet(0, 1, owners);
      this.clock =
          new NodeClock(
              () -> BEGIN_MILLIS + nanos() / 1_000_000 + wallOffsetMillis.get(),
              () -> nanos() + aheadNanos.get(),
              Duration.ofDays(1));
      this.replica = new FakeReplica(clock, network::disk, random);
      this.hints = new FakeHints(clock, random);
      this.peers =
          new Peers(
              id,
              clock,
              this,
              (to, envelope) -> {
                network.send(to, envelope);
                return true;
              },
              DirectRef::of);
      restart();
    }

    /**
     * Simulates a crash and restart, which loses all running requests and all data that is not on
     * disk.
     */
    void restart() {
      if (coordinators != null) {
        kit.stop(coordinators);
        kit.stop(leaderRouter);
      }
      replica.restart();
      startCoordinators();
    }

    /**
     * Resets this node's record of slow peers by restarting its coordinators, which also aborts
     * running requests.
     */
    void forgetHealth() {
      kit.stop(coordinators);
      kit.stop(leaderRouter);
      startCoordinators();
    }

    private void startCoordinators() {
      health = new PeerHealth(new Random(++healths));
      shared =
          new CoordinatorContext(
              id,
              peers,
              clock,
              new Route.Routes() {
                @Override
                public Route of(Key key) {
                  return route();
                }

                @Override
                public void learn(ReplicaSet newer) {
                  Node.this.learn(newer);
                }
              },
              this,
              health,
              Duration.ofMillis(20),
              fallbackAfter,
              () -> hasSpaceForOptionalHints,
              new CoordinatorStatistics(),
              accounts);
      leaders = new LeaderCache(1, 7, range -> null);
      forwardedSlots = new Semaphore(maxForwarded);
      RequestActor.Setup setup =
          new RequestActor.Setup(peers, clock, forwardedSlots, window, bucket -> isOpen);
      coordinators = kit.spawn(CoordinatorActor.create(setup, shared));
      leaderRouter =
          kit.spawn(
              LeaderRouter.create(
                  setup,
                  new RoutingContext(peers, clock, shared.routes(), health, leaders),
                  MAX_WAITING));
    }

    private Route route() {
      Set<NodeId> reachable = new HashSet<>(nodes.keySet());
      reachable.removeAll(unreachable);
      ReplicaSet now = replicaSet;
      List<NodeId> fallbacks =
          new TreeSet<>(reachable).stream().filter(node -> !now.isOwner(node)).toList();
      Set<NodeId> remote = new HashSet<>(nodes.keySet());
      remote.removeIf(node -> nodes.get(node).region.equals(region));
      return new Route(0, now.owners(), now.epoch(), Set.copyOf(reachable), fallbacks, remote);
    }

    /**
     * Switches to the given replica set if it is newer. The replica then serves requests again if
     * the pending change had blocked it.
     */
    synchronized void learn(ReplicaSet newer) {
      if (newer.epoch() > replicaSet.epoch()) {
        replicaSet = newer;
        sealed = false;
      }
    }

    /**
     * Returns the refusal that a real replica would send during a change of owners, on a node that
     * is not an owner, or for a request with the wrong epoch. Returns null if the request is
     * acceptable.
     */
    private PeerMessage.PeerResponse refusal(long id, int version) {
      ReplicaSet now = replicaSet;
      if (version == EventualMessage.ReplicaRequest.ANY_EPOCH && now.isOwner(this.id)) {
        return null;
      }
      if (version != EventualMessage.ReplicaRequest.ANY_EPOCH && version < now.epoch()) {
        return new OwnerMessage.NewerReplicaSet(id, now);
      }
      PeerMessage.Reason reason = version > now.epoch() ? PeerMessage.Reason.UNAWARE : null;
      reason = reason == null && sealed ? PeerMessage.Reason.SEALED : reason;
      reason = now.isOwner(this.id) ? reason : PeerMessage.Reason.NOT_OWNER;
      return reason == null ? null : new PeerMessage.Refused(id, reason, "fake");
    }

    @Override
    public void answer(
        NodeId from,
        PeerMessage.PeerRequest request,
        long deadlineNanos,
        ActorRef<PeerMessage.PeerResponse> reply) {
      if (request instanceof EventualMessage.ReplicaRequest ofReplica) {
        PeerMessage.PeerResponse refusal = refusal(request.id(), ofReplica.epoch());
        if (refusal != null) {
          reply.tell(refusal);
        } else {
          replica.answer(ofReplica, deadlineNanos, reply);
        }
      } else if (request instanceof StrongMessage.ForwardToLeader ask) {
        if (id.equals(leader) && isLeaderOverloaded) {
          reply.tell(ask.refusal(PeerMessage.Reason.OVERLOADED, "fake"));
        } else if (id.equals(leader)) {
          executedBy.add(id.value());
          leadersReplyTo = reply;
          reply.tell(new PeerMessage.Forwarded(ask.id(), leadersOutcome));
        } else {
          reply.tell(new StrongMessage.LeaderHint(ask.id(), Stream.ofNullable(leader).toList()));
        }
      } else if (request instanceof EventualMessage.HintRequest ofHints) {
        hints.answer(ofHints, reply);
      } else if (request instanceof EventualMessage.Forward forward) {
        coordinators.tell(new CoordinatorActor.Accept(forward, deadlineNanos, reply));
      } else {
        reply.tell(new PeerMessage.Refused(request.id(), PeerMessage.Reason.NOT_OWNER, "fake"));
      }
    }

    @Override
    public ReplicaStatus ownReplica(int range) {
      return ReplicaStatus.NONE;
    }

    @Override
    public void recordPosition(int range, NodeId peer, long incarnation, long seqNr) {
      // These tests do not track the sequence numbers of peers.
    }

    @Override
    public boolean isCaughtUp(int range) {
      return replica.isCaughtUp();
    }

    @Override
    public void assign(int range, RangeReplica.AssignVersion request) {
      VersionRequester waiting = request.requester();
      PeerMessage.PeerResponse refusal = refusal(0, request.epoch());
      if (refusal != null) {
        PeerMessage.Reason reason =
            refusal instanceof PeerMessage.Refused refused
                ? refused.reason()
                : PeerMessage.Reason.NOT_OWNER;
        waiting.refuse(reason, "fake");
      } else if (!waiting.isLate(clock.nanos())) {
        replica.assign(request);
      } else {
        waiting.refuse(PeerMessage.Reason.LATE, "fake");
      }
    }

    @Override
    public void assign(HintStore.AssignVersion request) {
      hints.assign(request);
    }

    CompletableFuture<Outcome> submit(Request request) {
      return submit(request, RequestScope.NONE);
    }

    /**
     * Submits a request to this node.
     *
     * @param scope its trace lets a test wait until the coordinator has handled a node's response.
     *     That happens later than the write appears on that node's disk.
     */
    CompletableFuture<Outcome> submit(Request request, RequestScope scope) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      asked.incrementAndGet();
      unanswered.incrementAndGet();
      Consumer<Outcome> done =
          result -> {
            answers.incrementAndGet();
            unanswered.decrementAndGet();
            outcome.complete(result);
          };
      long deadlineNanos = scope.startNanos().orElseGet(clock::nanos) + request.timeout().toNanos();
      boolean isStrong = request.key().bucket().equals(STRONG_KEY.bucket());
      (isStrong ? leaderRouter : coordinators)
          .tell(
              new RequestActor.Submit(
                  request,
                  deadlineNanos,
                  scope.tenant(),
                  scope.trace(),
                  scope.reply(),
                  DirectRef.of(done)));
      return outcome;
    }

    Outcome ask(Request request) {
      return get(submit(request));
    }

    int running() {
      return unanswered.get() + maxForwarded - forwardedSlots.availablePermits();
    }
  }

  /** The number of requests on strong buckets that a node lets wait for a majority. */
  static final int MAX_WAITING = 8;

  private static final long BEGIN_MILLIS = 1_700_000_000_000L;

  final ActorTestKit kit =
      ActorTestKit.create(VirtualTime.config().withFallback(ConfigFactory.load()));
  private final VirtualTime time = VirtualTime.of(kit.system());
  final List<NodeId> owners;
  final Map<NodeId, Node> nodes = new LinkedHashMap<>();
  final FakeNetwork network;
  final AtomicInteger asked = new AtomicInteger();
  // The number of outcomes that the nodes have delivered to their clients so far, across all
  // requests.
  final AtomicInteger answers = new AtomicInteger();

  /** The name of the leader that executed each request on a strong bucket. */
  final List<String> executedBy = new CopyOnWriteArrayList<>();

  volatile ActorRef<PeerMessage.PeerResponse>
      leadersReplyTo; // The reply address of the last request that a leader executed.
  volatile Outcome leadersOutcome = LEADERS_OUTCOME;
  volatile boolean isLeaderOverloaded;
  private final AtomicLong skippedNanos = new AtomicLong();
  private final int maxForwarded;
  private final Duration fallbackAfter;
  private volatile NodeId leader; // the Raft leader, or null

  FakeReplicas(int size, int ownerCount) {
    this(size, ownerCount, 1, 1000);
  }

  FakeReplicas(int size, int ownerCount, long seed, int maxForwarded) {
    this(size, ownerCount, seed, maxForwarded, Duration.ofMillis(100));
  }

  FakeReplicas(int size, int ownerCount, long seed, int maxForwarded, Duration fallbackAfter) {
    this.fallbackAfter = fallbackAfter;
    this.maxForwarded = maxForwarded;
    this.network =
        new FakeNetwork(time, seed, (to, envelope) -> nodes.get(to).peers.received(envelope));
    List<NodeId> ids =
        IntStream.range(0, size)
            .mapToObj(i -> new NodeId(String.valueOf((char) ('a' + i))))
            .toList();
    this.owners = ids.subList(0, ownerCount);
    ids.forEach(id -> nodes.put(id, new Node(id, new Random(seed + id.hashCode()))));
    elect("a");
  }

  /**
   * Makes a node the leader of the range.
   *
   * @param id null leaves the range without a leader
   */
  void elect(String id) {
    leader = id == null ? null : new NodeId(id);
  }

  Node node(String id) {
    return nodes.get(new NodeId(id));
  }

  /** Disconnects a node, and marks it as unreachable on all other nodes. */
  void takeAway(String id) {
    network.silence(new NodeId(id));
    nodes.values().stream()
        .filter(node -> !node.id.value().equals(id))
        .forEach(node -> node.unreachable.add(new NodeId(id)));
  }

  void bringBack(String id) {
    network.wake(new NodeId(id));
    nodes.values().forEach(node -> node.unreachable.remove(new NodeId(id)));
  }

  private long nanos() {
    return time.nanos() + skippedNanos.get();
  }

  /** Moves the clocks forward without running timers or delivering messages in between. */
  void skip(Duration some) {
    time.settle(); // Requests that were already submitted must start at the earlier time.
    skippedNanos.addAndGet(some.toNanos());
  }

  void pass(Duration some) {
    time.advance(some);
  }

  void passUntil(BooleanSupplier condition) {
    time.advanceUntil(condition);
  }

  <T> T get(CompletableFuture<T> answer) {
    return time.get(answer);
  }

  /** Advances time until no node has a request in progress. */
  void settle() {
    passUntil(() -> {
      time.advance(Duration.ofMillis(10));
      skip(Duration.ofSeconds(1));
      return nodes.values().stream()
          .allMatch(node -> node.peers.openCount() == 0 && node.running() == 0);
    });
  }

  void assertEveryRequestWasAnsweredOnce() {
    assertThat(answers.get()).isEqualTo(asked.get());
  }

  static Request.Write put(String value) {
    return write(
        value, Request.Supersedes.AllKnown.INSTANCE, ConsistencyLevel.QUORUM, false, false);
  }

  static Request.Write putAt(String value, ConsistencyLevel w, boolean strict) {
    return write(value, Request.Supersedes.AllKnown.INSTANCE, w, strict, false);
  }

  static Request.Write addSibling(String value) {
    return write(value, Request.Supersedes.Nothing.INSTANCE, ConsistencyLevel.QUORUM, false, false);
  }

  static Request.Write after(String value, ClientContext seen) {
    var exactly = new Request.Supersedes.Exactly(seen);
    return write(value, exactly, ConsistencyLevel.QUORUM, false, false);
  }

  static Request.Write latest(String value) {
    return write(value, Request.Supersedes.AllKnown.INSTANCE, ConsistencyLevel.QUORUM, false, true);
  }

  static Request.Write strictLatest(String value) {
    return write(value, Request.Supersedes.AllKnown.INSTANCE, ConsistencyLevel.QUORUM, true, true);
  }

  static Request.Write within(Request.Write write, Duration timeout) {
    return new Request.Write(
        write.key(),
        write.content(),
        write.supersedes(),
        write.precondition(),
        write.w(),
        write.strict(),
        write.latest(),
        timeout);
  }

  static Request.Write write(
      String value,
      Request.Supersedes supersedes,
      ConsistencyLevel w,
      boolean strict,
      boolean latest) {
    Request.Content content =
        value == null
            ? null
            : new Request.Content(value.getBytes(StandardCharsets.UTF_8), "text/plain", "", 0);
    return new Request.Write(KEY, content, supersedes, null, w, strict, latest, TIMEOUT);
  }

  static Request.Read read(ConsistencyLevel r, boolean strict) {
    return new Request.Read(KEY, r, strict, TIMEOUT);
  }

  /** Performs a quorum read through the given node, and returns the values that are not deleted. */
  Set<String> readAt(String id) {
    Outcome outcome = node(id).ask(read(ConsistencyLevel.QUORUM, false));
    assertThat(outcome).isInstanceOf(Outcome.ReadDone.class);
    return valuesOf(((Outcome.ReadDone) outcome).siblings());
  }

  static Set<String> valuesOf(Siblings siblings) {
    return siblings.versions().stream()
        .filter(version -> !version.deleted())
        .map(version -> new String(version.value(), StandardCharsets.UTF_8))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }
}
