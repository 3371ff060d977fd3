package aitta.server.eventual.replica;

import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Request;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.ClientContext;
import aitta.core.version.Siblings;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.engine.Retention;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/** Starts a replica actor for a test, and sends it the requests that a coordinator would send. */
public final class ReplicaUnderTest {
  public static final TableId TABLE = TableId.range(3, 1);
  public static final NodeId SELF = new NodeId("self");
  public static final NodeId PEER = new NodeId("peer");

  /** A directory id that makes the replica treat its data directory as a copy. */
  static final String COPIED_DIRECTORY = "copied";

  private final TestSystem system;
  final NodeClock clock;
  public final AtomicBoolean diskFull = new AtomicBoolean();
  public final ReplicaStatistics statistics = new ReplicaStatistics();
  public final PeerPositions peerPositions = new PeerPositions();
  public final List<TableId> discarded = new CopyOnWriteArrayList<>();
  final RowCache cache = new RowCache(1 << 20);
  // The ranges for which the replica has requested anti-entropy.
  final Queue<Integer> compared = new ConcurrentLinkedQueue<>();
  final Permit budget;
  volatile long backedUpRound = Long.MAX_VALUE;
  public final CountedRows rows;
  public final ActorRef<ReplicaGuardian.Command> actor;
  private final Behavior<ReplicaGuardian.Command> behavior;
  private ActorRef<ReplicaGuardian.Command> requests;
  private final AtomicLong ids = new AtomicLong();

  private ReplicaUnderTest(TestSystem system, long budgetBytes, boolean fresh) {
    this(system, budgetBytes, fresh, Writes.NO_LIMITS);
  }

  private ReplicaUnderTest(
      TestSystem system, long budgetBytes, boolean fresh, SiblingLimits limits) {
    this(
        system,
        system.store(),
        budgetBytes,
        fresh,
        "directory-1",
        List.of(SELF, PEER),
        1,
        0,
        limits);
  }

  private ReplicaUnderTest(
      TestSystem system,
      RowStore first,
      long budgetBytes,
      boolean fresh,
      String directoryId,
      List<NodeId> owners,
      int epoch,
      int forced,
      SiblingLimits limits) {
    this.system = system;
    clock = system.pauseFreeClock();
    budget = new Account("storing", budgetBytes).newPermit();
    rows = new CountedRows(system.store(), first);
    ReplicaSetup shared =
        new ReplicaSetup(
            new LocalDisk(rows, budget, diskFull::get, discarded::add),
            new ReplicaSetup.Directory(directoryId, () -> directoryId.equals(COPIED_DIRECTORY)),
            clock,
            new SecureRandom(),
            limits,
            new Retention(Duration.ZERO, Optional::empty, range -> backedUpRound),
            new ReplicaSetup.Ownership(
                SELF,
                128,
                range -> new ReplicaSet(range, epoch, owners),
                replicaSet -> forced == replicaSet.epoch(),
                any -> true,
                compared::add),
            new ReplicaSetup.Published(statistics, peerPositions, cache, new ChangeSignals()),
            new LogStarts(SELF, new SecureRandom().nextLong()));
    List<TableId> tables = new ArrayList<>(List.of(TABLE));
    while (system.store().tables().contains(tables.get(tables.size() - 1).next())) {
      tables.add(tables.get(tables.size() - 1).next());
    }
    behavior = ReplicaGuardian.create(tables, fresh, shared);
    actor = system.spawn(behavior);
    requests = actor;
  }

  /**
   * Spawns the same behavior again, as a supervisor would. Later requests go to the new actor, but
   * {@link #actor} still refers to the old one.
   */
  void startAgain(TestSystem system) {
    requests = system.spawn(behavior);
  }

  /** Starts a replica without waiting for its journal replay to finish. */
  public static ReplicaUnderTest starting(TestSystem system) {
    return new ReplicaUnderTest(system, 1 << 20, true);
  }

  /** Starts a replica, waits for its journal replay, and confirms that it has lost no writes. */
  static ReplicaUnderTest ready(TestSystem system) {
    return ready(system, 1 << 20);
  }

  static ReplicaUnderTest ready(TestSystem system, long budgetBytes) {
    ReplicaUnderTest replica = new ReplicaUnderTest(system, budgetBytes, true);
    replica.awaitReady();
    replica.applyVerdict(RecoveryProtocol.Verdict.CONFIRMED);
    return replica;
  }

  /** Starts a replica with the given limit on the total size of a key's siblings. */
  static ReplicaUnderTest limited(TestSystem system, int maxSiblingsBytes) {
    SiblingLimits limits = new SiblingLimits(100, maxSiblingsBytes);
    ReplicaUnderTest replica = new ReplicaUnderTest(system, 1 << 20, true, limits);
    replica.awaitReady();
    return replica;
  }

  /**
   * Starts a replica whose first row read goes to {@code first}, which may fail, and waits until
   * the replica has recovered.
   */
  static ReplicaUnderTest onceUnreadable(TestSystem system, RowStore first) {
    ReplicaUnderTest replica =
        new ReplicaUnderTest(
            system,
            first,
            1 << 20,
            true,
            "directory-1",
            List.of(SELF, PEER),
            1,
            0,
            Writes.NO_LIMITS);
    replica.awaitReady();
    return replica;
  }

  /** Starts a replica of an existing range, which must catch up if its table is empty. */
  public static ReplicaUnderTest lost(TestSystem system) {
    ReplicaUnderTest replica = new ReplicaUnderTest(system, 1 << 20, false);
    replica.awaitReady();
    return replica;
  }

  /** Starts a replica with the given directory id and replica set, on whatever data is on disk. */
  public static ReplicaUnderTest withReplicaSet(
      TestSystem system, String directoryId, ReplicaSet replicaSet) {
    return forced(system, directoryId, replicaSet, false);
  }

  /**
   * Starts a replica with the given directory id and replica set.
   *
   * @param forced whether the replica set results from a change of owners that an operator has
   *     forced
   */
  static ReplicaUnderTest forced(
      TestSystem system, String directoryId, ReplicaSet replicaSet, boolean forced) {
    ReplicaUnderTest replica =
        new ReplicaUnderTest(
            system,
            system.store(),
            1 << 20,
            false,
            directoryId,
            replicaSet.owners(),
            replicaSet.epoch(),
            forced ? replicaSet.epoch() : 0,
            Writes.NO_LIMITS);
    replica.awaitReady();
    return replica;
  }

  /** Returns the published state of the replica. */
  public ReplicaStatistics.ReplicaSummary replica() {
    return statistics.of(TABLE.range()).orElseThrow();
  }

  /**
   * Sends a recovery verdict for the replica's current incarnation, and waits until the replica has
   * processed it.
   */
  public void applyVerdict(RecoveryProtocol.Verdict verdict) {
    actor.tell(new RecoveryProtocol.ApplyVerdict(verdict, replica().status().incarnation()));
    awaitHandled();
  }

  /** Notifies the replica of a new replica set, and waits until the replica has processed it. */
  public void learn(ReplicaSet replicaSet) {
    actor.tell(new OwnershipProtocol.Learn(replicaSet));
    awaitHandled();
  }

  /**
   * Waits until all earlier commands have been processed, by sending a request that is queued
   * behind them. A key read would bypass the queue.
   */
  private void awaitHandled() {
    get(ask(new RangeMessage.FetchCollection(ids.incrementAndGet(), TABLE.range(), 0)));
  }

  /** Waits until the replica is caught up and has persisted that state. */
  public void awaitCaughtUp() {
    await().until(() -> replica().recovery() == RecoveryState.CAUGHT_UP);
  }

  public void awaitReady() {
    system.awaitUntil(() -> statistics.readyRanges() == 1);
  }

  public CompletableFuture<PeerMessage.PeerResponse> store(Key key, Siblings siblings) {
    return ask(new EventualMessage.Store(ids.incrementAndGet(), key, siblings));
  }

  public Siblings fetch(Key key) {
    PeerMessage.PeerResponse reply =
        get(ask(new EventualMessage.Fetch(ids.incrementAndGet(), key, true)));
    return ((EventualMessage.DataReply) reply).siblings();
  }

  public CompletableFuture<PeerMessage.PeerResponse> ask(PeerMessage.PeerRequest request) {
    return ask(request, clock.nanos() + TestLimits.WAIT.toNanos());
  }

  /** Sends a request as the replica's own node does. */
  public CompletableFuture<PeerMessage.PeerResponse> askLocally(PeerMessage.PeerRequest request) {
    return ask(SELF, request, clock.nanos() + TestLimits.WAIT.toNanos());
  }

  CompletableFuture<PeerMessage.PeerResponse> ask(
      PeerMessage.PeerRequest request, long deadlineNanos) {
    return ask(PEER, request, deadlineNanos);
  }

  private CompletableFuture<PeerMessage.PeerResponse> ask(
      NodeId from, PeerMessage.PeerRequest request, long deadlineNanos) {
    CompletableFuture<PeerMessage.PeerResponse> reply = new CompletableFuture<>();
    requests.tell(
        new ReplicaGuardian.HandleReplicaRequest(
            from, request, deadlineNanos, DirectRef.of(reply::complete)));
    return reply;
  }

  public NewVersion assign(Request.Write write) {
    return assignUnder(EventualMessage.ReplicaRequest.ANY_EPOCH, write);
  }

  NewVersion assignUnder(int epoch, Request.Write write) {
    return assign(epoch, write, NewVersion.NEVER);
  }

  NewVersion assign(int epoch, Request.Write write, long deadlineNanos) {
    return assign(epoch, write, RangeReplica.Mode.Store.INSTANCE, deadlineNanos);
  }

  NewVersion assign(Request.Write write, RangeReplica.Mode mode) {
    return assign(EventualMessage.ReplicaRequest.ANY_EPOCH, write, mode, NewVersion.NEVER);
  }

  NewVersion prepare(Request.Write write, ClientContext replaced) {
    NewVersion version = new NewVersion(NewVersion.NEVER);
    requests.tell(
        new RangeReplica.AssignVersion(
            EventualMessage.ReplicaRequest.ANY_EPOCH,
            write,
            replaced,
            RangeReplica.Mode.Prepare.INSTANCE,
            version.requester()));
    return version;
  }

  private NewVersion assign(
      int epoch, Request.Write write, RangeReplica.Mode mode, long deadlineNanos) {
    NewVersion version = new NewVersion(deadlineNanos);
    requests.tell(
        new RangeReplica.AssignVersion(
            epoch, write, ClientContext.NOTHING, mode, version.requester()));
    return version;
  }

  public static <T> T get(CompletableFuture<T> future) {
    return future.orTimeout(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
  }
}
