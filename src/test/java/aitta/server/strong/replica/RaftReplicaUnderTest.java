package aitta.server.strong.replica;

import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.raft.Members;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.version.Dot;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.execution.LeaderRequest;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Log of a range with a single owner, and a clock that a test moves. */
public final class RaftReplicaUnderTest {
  public static final int RANGE = 3;
  public static final long MAX_BYTES = 1 << 20; // of the entries of all logs
  public static final NodeId SELF = new NodeId("self");
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  public final RaftStatistics statistics = new RaftStatistics();
  public final RaftStates states = new RaftStates();
  public final AtomicBoolean isDiskFull = new AtomicBoolean();
  public final RaftCapacity room = new RaftCapacity(MAX_BYTES, 0, isDiskFull::get);
  public final AtomicLong aheadMillis = new AtomicLong();
  public final Queue<PeerMessage> sent = new ConcurrentLinkedQueue<>();
  private final TestSystem system;
  private final TableId table;

  private final NodeClock clock =
      new NodeClock(
          () -> System.currentTimeMillis() + aheadMillis.get(),
          System::nanoTime,
          Duration.ofDays(1));
  private final RedisCommandExecutor commands =
      new RedisCommandExecutor(new Random(1), new LuaScripts(), Duration.ofSeconds(3));
  final RaftRouter router;

  /** The supervisor. Stopping it stops the replica. */
  public final ActorRef<RaftSupervisor.Command> actor;

  private record ForAll(RedisCommandExecutor commands) implements RequestExecutor {
    @Override
    public Outcome run(Request request, ObjectStore objects, int n) {
      return request instanceof Request.RunCommands run
          ? commands.runBriefly(run, objects)
          : new ObjectRequestExecutor(objects, n).run(request);
    }

    @Override
    public List<Request> split(Request request) {
      return RedisCommandExecutor.split(request);
    }

    @Override
    public Aside runAside(
        Request request,
        ObjectStore objects,
        Function<Supplier<Outcome>, Outcome> around,
        Consumer<Outcome> done) {
      return commands.runAside((Request.RunCommands) request, objects, around, done);
    }
  }

  public RaftReplicaUnderTest(TestSystem system, TableId table) {
    this(system, table, new LostRaftLogs(List.of(), 1, (ranges, loss) -> {}, TableId::next));
  }

  /**
   * @param others further owners, which never answer
   */
  public RaftReplicaUnderTest(
      TestSystem system, TableId table, LostRaftLogs lost, NodeId... others) {
    this(system, system.store(), table, lost, others);
  }

  /**
   * @param store through which the log sees that of the system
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
    this.system = system;
    this.table = table;
    Peers peers =
        new Peers(
            SELF,
            clock,
            (from, question, deadline, reply) -> {},
            (to, envelope) -> sent.add(envelope.message()),
            DirectRef::of);
    RaftSetup setup =
        new RaftSetup(
            SELF,
            store,
            clock,
            peers,
            new Random(1),
            range -> members,
            new ForAll(commands),
            lost,
            states,
            room,
            Duration.ofDays(1),
            new LogStarts(SELF, Dot.drawWriter(new Random())),
            statistics,
            new ChangeSignals());
    router =
        RaftRouter.start(setup, range -> table, failure -> {}, system::spawn, system.kit().scheduler());
    actor = router.supervisor();
    router.begin(RANGE);
  }

  /** Sends a command through the supervisor, which keeps the order of a test's commands. */
  public void tell(RaftReplica.Command command) {
    actor.tell(new RaftSupervisor.Deliver(RANGE, command));
  }

  public void reach(Set<NodeId> nodes) {
    states.reach(nodes);
    actor.tell(new RaftSupervisor.ViewChanged(nodes));
  }

  /** Runs a request, as soon as the log leads. */
  public Outcome run(Request request) {
    return ((PeerMessage.Forwarded)
            await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> ask(request), PeerMessage.Forwarded.class::isInstance))
        .outcome();
  }

  private PeerMessage.Reply ask(Request request) {
    return send(request, PATIENCE).join();
  }

  /** Sends a request that waits for so long. */
  public CompletableFuture<PeerMessage.Reply> send(Request request, Duration patience) {
    CompletableFuture<PeerMessage.Reply> answer = new CompletableFuture<>();
    long deadline = clock.nanos() + patience.toNanos();
    ActorRef<PeerMessage.Reply> replyTo =
        DirectRef.of(
            reply -> {
              if (!(reply instanceof PeerMessage.Underway)) {
                answer.complete(reply);
              }
            });
    tell(new RaftReplica.Execute(new LeaderRequest(1, SELF, request, deadline, replyTo)));
    return answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  /** Makes a request for a command of Redis. */
  public static Request.RunCommands command(String... words) {
    List<byte[]> command =
        Arrays.stream(words).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
    CommandRequest commands =
        new CommandRequest(2, 0, 1 << 20, 1L << 30, false, List.of(), List.of(command), false);
    return new Request.RunCommands(Key.of("redis-0", "any"), commands.encode(), false, PATIENCE);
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
        PATIENCE);
  }

  public long nowMillis() {
    return clock.millis();
  }

  /** Names of all rows of objects, as the disk has them, but for the time of the last entry. */
  public List<String> rows() {
    List<String> rows = new ArrayList<>();
    try (RowScan scan = SnapshotChunk.scan(system.store(), table)) {
      while (scan.next()) {
        if ("adekxyz".indexOf(scan.row()[2]) < 0) { // else what is known of changes
          rows.add(new String(scan.row(), StandardCharsets.ISO_8859_1));
        }
      }
    }
    return rows;
  }
}
