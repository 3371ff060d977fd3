package aitta.server.strong.replica;

import static org.awaitility.Awaitility.await;

import aitta.core.codec.FeatureLevel;
import aitta.core.fairness.Tenant;
import aitta.core.fairness.WorkerShares;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.Members;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.Meter;
import aitta.core.version.Dot;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.engine.Retention;
import aitta.server.cluster.engine.RollbackCheck;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.execution.ExecutionResources;
import aitta.server.strong.execution.LeaderRequest;
import aitta.server.strong.execution.LongRunningRequest;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.concurrent.Daemons;
import aitta.server.support.memory.Account;
import aitta.server.support.throttle.RateLimiter;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A test fixture that runs one Raft replica, by default as the sole owner of its range, with a
 * clock that the test can advance.
 */
public final class RaftReplicaUnderTest {
  public static final int RANGE = 3;
  public static final long MAX_BYTES = 1 << 20; // disk budget for the entries of all logs
  public static final NodeId SELF = new NodeId("self");

  /** The limit on execution, which a request reaches only after {@link #speedUpExecutionClock}. */
  static final Duration MAX_RUN_TIME = Duration.ofDays(1);

  public final RaftStatistics statistics = new RaftStatistics();
  public final RaftStates states = new RaftStates();
  static final int TERM_STRIDE = 1000;
  final RollbackCheck rollbacks = new RollbackCheck(() -> 0, evidence -> {}, () -> {}, range -> {});
  public final AtomicBoolean isDiskFull = new AtomicBoolean();
  public final RaftDiskBudget room = new RaftDiskBudget(MAX_BYTES, 128, isDiskFull::get);
  public final Account storing = new Account("storing", 64 << 20);
  public final AtomicLong aheadMillis = new AtomicLong();
  public final AtomicLong aheadNanos = new AtomicLong();
  public final Queue<PeerMessage> sent = new ConcurrentLinkedQueue<>();
  private final TestSystem system;
  private final TableId table;

  private final NodeClock clock;
  private final Peers peers;
  private final RedisCommandExecutor commands =
      new RedisCommandExecutor(new Random(1), new LuaScripts());
  public final Account memory = new Account("execution", 32 << 20);
  public final WorkerShares<LongRunningRequest> workers = new WorkerShares<>(2);
  final RaftRouter router;
  private final CountingGauge gauge = new CountingGauge();
  private OptionalLong stoppedNanos = OptionalLong.empty(); // guarded by this object's monitor

  /** Runs at the beginning of each attempt on a worker thread. */
  volatile Runnable beforeLongRun = () -> {};

  volatile FeatureLevel level = FeatureLevel.FOURTH; // At this level, terms are consecutive.

  /** Selects the peer requests that this replica never receives. */
  volatile Predicate<PeerMessage.PeerRequest> drops = request -> false;

  /** The supervisor. Stopping it stops the replica. */
  public final ActorRef<RaftSupervisor.Command> actor;

  /**
   * Measures execution time in checks of the meter, so that the amount of work alone decides
   * whether a request moves to a worker thread or times out.
   */
  private static final class CountingGauge implements Meter.Gauge {
    private final AtomicLong nanos = new AtomicLong();
    private volatile long nanosPerCheck = 100_000;

    @Override
    public long allocatedBytes() {
      return ExecutionResources.JVM.allocatedBytes();
    }

    @Override
    public long nanos() {
      return nanos.addAndGet(nanosPerCheck);
    }
  }

  private record TestExecutor(RedisCommandExecutor commands) implements RequestExecutor {
    @Override
    public Outcome run(Request request, ObjectStore objects, int n) {
      return request instanceof Request.RunCommands run
          ? commands.run(run, objects)
          : new ObjectRequestExecutor(objects, n).run(request);
    }

    @Override
    public List<Request> split(Request request) {
      return RedisCommandExecutor.split(request);
    }

    @Override
    public Outcome respondDuring(Request running, Meter meter, Request other) {
      return RedisCommandExecutor.respondDuring(running, meter, other);
    }
  }

  public RaftReplicaUnderTest(TestSystem system, TableId table) {
    this(system, table, Losses.none());
  }

  /** Starts a replica whose wall clock is ahead from the beginning. */
  RaftReplicaUnderTest(TestSystem system, TableId table, long aheadMillis) {
    this(
        system,
        system.store(),
        table,
        Losses.none(),
        new Members(1, List.of(SELF), List.of()),
        aheadMillis,
        SELF,
        Map.of());
  }

  /**
   * Starts a replica in the first epoch.
   *
   * @param others additional owners, which never respond
   */
  public RaftReplicaUnderTest(
      TestSystem system, TableId table, LostRaftLogs lost, NodeId... others) {
    this(system, system.store(), table, lost, others);
  }

  /**
   * Starts a replica on a custom store.
   *
   * @param store a wrapper around the system's store, for example one that injects faults
   */
  RaftReplicaUnderTest(
      TestSystem system, RowStore store, TableId table, LostRaftLogs lost, NodeId... others) {
    this(
        system,
        store,
        table,
        lost,
        new Members(1, Stream.concat(Stream.of(SELF), Stream.of(others)).toList(), List.of()));
  }

  RaftReplicaUnderTest(
      TestSystem system, RowStore store, TableId table, LostRaftLogs lost, Members members) {
    this(system, store, table, lost, members, 0, SELF, Map.of());
  }

  /** Starts a replica that exchanges messages with those that are in {@code network}. */
  RaftReplicaUnderTest(
      TestSystem system, NodeId self, Members members, Map<NodeId, RaftReplicaUnderTest> network) {
    this(system, self, members, network, Loss.SUSPECTED);
  }

  RaftReplicaUnderTest(
      TestSystem system,
      NodeId self,
      Members members,
      Map<NodeId, RaftReplicaUnderTest> network,
      Loss evidence) {
    this(
        system,
        system.store(),
        TableId.log(RANGE),
        new LostRaftLogs(
            new LostRaftLogs.Saved(1, Set.of(), evidence == Loss.COPIED ? Set.of(RANGE) : Set.of()),
            evidence,
            saved -> {}),
        members,
        0,
        self,
        network);
  }

  private RaftReplicaUnderTest(
      TestSystem system,
      RowStore store,
      TableId table,
      LostRaftLogs lost,
      Members members,
      long aheadMillis,
      NodeId self,
      Map<NodeId, RaftReplicaUnderTest> network) {
    this.aheadMillis.set(aheadMillis);
    this.system = system;
    this.table = table;
    clock =
        new NodeClock(
            () -> system.clock().millis() + this.aheadMillis.get(),
            () -> baseNanos() + aheadNanos.get(),
            Duration.ofDays(1));
    peers =
        new Peers(
            self,
            clock,
            this::answer,
            (to, envelope) -> {
              RaftReplicaUnderTest peer = network.get(to);
              if (peer != null) {
                peer.peers.received(envelope);
              }
              return peer != null || sent.add(envelope.message());
            },
            DirectRef::of);
    RaftSetup setup =
        new RaftSetup(
            self,
            store,
            clock,
            peers,
            new Random(1),
            range -> members,
            new TestExecutor(commands),
            new ExecutionResources(
                memory,
                workers,
                task -> {
                  beforeLongRun.run();
                  Daemons.named("execution").newThread(task).start();
                },
                gauge,
                MAX_RUN_TIME),
            lost,
            range -> false,
            rollbacks,
            TERM_STRIDE,
            states,
            room,
            new RaftTransfers(storing, 16 << 10, 1 << 20, new RateLimiter(() -> Long.MAX_VALUE, 0)),
            new Retention(Duration.ofDays(1), Optional::empty, range -> Long.MAX_VALUE),
            new LogStarts(self, Dot.drawWriter(new Random())),
            statistics,
            new ChangeSignals(),
            () -> level);
    router =
        RaftRouter.start(
            setup, range -> table, failure -> {}, system::spawn, system.kit().scheduler());
    actor = router.supervisor();
    router.begin(RANGE);
  }

  private void answer(
      NodeId from,
      PeerMessage.PeerRequest request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replyTo) {
    if (!drops.test(request)) {
      router.answer(from, request, deadlineNanos, replyTo);
    }
  }

  /** Sends a command through the supervisor, which keeps the order of a test's commands. */
  public void tell(RaftReplica.Command command) {
    actor.tell(new RaftSupervisor.Deliver(RANGE, command));
  }

  public void reach(Set<NodeId> nodes) {
    states.reach(nodes);
    tell(new RaftReplica.ReachabilityChanged(nodes));
  }

  /** Executes a request, retrying until the replica is the leader. */
  public Outcome run(Request request) {
    return ((PeerMessage.Forwarded)
            await()
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> ask(request), PeerMessage.Forwarded.class::isInstance))
        .outcome();
  }

  PeerMessage.PeerResponse ask(Request request) {
    return system.get(send(request, TestLimits.REQUEST));
  }

  /** Sends a request once, with the given timeout, and returns the future response. */
  public CompletableFuture<PeerMessage.PeerResponse> send(Request request, Duration timeout) {
    return send(Tenant.SYSTEM, request, timeout);
  }

  CompletableFuture<PeerMessage.PeerResponse> send(
      Tenant tenant, Request request, Duration timeout) {
    CompletableFuture<PeerMessage.PeerResponse> answer = new CompletableFuture<>();
    long deadline = clock.nanos() + timeout.toNanos();
    ActorRef<PeerMessage.PeerResponse> replyTo =
        DirectRef.of(reply -> {
          if (!(reply instanceof PeerMessage.InProgress)) {
            answer.complete(reply);
          }
        });
    tell(
        new RaftReplica.Execute(
            new LeaderRequest(1, SELF, tenant, request, null, deadline, replyTo)));
    return answer.orTimeout(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Builds a request for one Redis command. */
  public static Request.RunCommands command(String... words) {
    List<byte[]> command =
        Arrays.stream(words).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
    CommandRequest commands = CommandRequests.of(false, List.of(command));
    return new Request.RunCommands(
        Key.of("redis-0", "any"), commands.encode(), false, TestLimits.REQUEST);
  }

  public Outcome write(Key key, String value, long expiresAtMillis) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    return run(write(key, new Request.Content(bytes, "text/plain", "", expiresAtMillis)));
  }

  public Outcome delete(Key key) {
    return run(write(key, null));
  }

  static Request.Write write(Key key, Request.Content content) {
    return new Request.Write(
        key,
        content,
        Request.Supersedes.AllKnown.INSTANCE,
        null,
        ConsistencyLevel.QUORUM,
        false,
        false,
        TestLimits.REQUEST);
  }

  /** Confirms a progress report, as the sender does while its client is waiting. */
  void confirm(PeerMessage.InProgress report) {
    peers.tell(SELF, new PeerMessage.Proceed(report.proceedId()));
  }

  /** From now on, only {@link #aheadNanos} moves the monotonic clock. Timers keep firing. */
  public synchronized void stopClock() {
    stoppedNanos = OptionalLong.of(baseNanos());
  }

  private synchronized long baseNanos() {
    return stoppedNanos.orElseGet(system.clock()::nanos);
  }

  /** Makes a request reach {@link #MAX_RUN_TIME} within 10,000 checks of its meter. */
  void speedUpExecutionClock() {
    gauge.nanosPerCheck = MAX_RUN_TIME.toNanos() / 10_000;
  }

  /** Waits until the running request has made 100 more checks of its meter. */
  void awaitExecutionProgress() {
    long until = gauge.nanos.get() + 100 * gauge.nanosPerCheck;
    await().until(() -> gauge.nanos.get() >= until);
  }

  long nowNanos() {
    return clock.nanos();
  }

  public long nowMillis() {
    return clock.millis();
  }

  /**
   * Returns the names of the stored object rows, excluding the log's timestamp and the change
   * feed's metadata.
   */
  public List<String> rows() {
    List<String> rows = new ArrayList<>();
    try (RowScan scan = SnapshotChunk.scan(system.store(), table)) {
      while (scan.next()) {
        if ("adekxyz".indexOf(scan.row()[2]) < 0) { // skip the timestamp and the change feed's rows
          rows.add(new String(scan.row(), StandardCharsets.ISO_8859_1));
        }
      }
    }
    return rows;
  }
}
