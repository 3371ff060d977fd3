package aitta.server.strong.replica;

import aitta.core.codec.Rope;
import aitta.core.model.NodeId;
import aitta.core.raft.Confirmation;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.core.raft.ReplicaProgress;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.execution.LeaderRequest;
import aitta.server.strong.table.RaftFormat;
import aitta.server.support.concurrent.Stages;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * Passes commands to the {@link RaftReplica}s of this node: directly if the replica is ready,
 * otherwise through the {@link RaftSupervisor}. This class is thread-safe.
 *
 * @param running maps each started range to its replica actor, or to an empty value while the
 *     replica is not ready
 */
public record RaftRouter(
    RaftSetup setup,
    IntFunction<TableId> tables,
    Map<Integer, Optional<ActorRef<RaftReplica.Command>>> running,
    ActorRef<RaftSupervisor.Command> supervisor,
    Scheduler scheduler) {

  /**
   * Spawns the supervisor of a node's Raft replicas and returns a router for them.
   *
   * @param tables returns the current table of a range
   * @param failures observes the exceptions that replicas throw, in addition to Pekko's logging
   */
  public static RaftRouter start(
      RaftSetup setup,
      IntFunction<TableId> tables,
      Consumer<Throwable> failures,
      Function<Behavior<RaftSupervisor.Command>, ActorRef<RaftSupervisor.Command>> spawn,
      Scheduler scheduler) {
    Map<Integer, Optional<ActorRef<RaftReplica.Command>>> running = new ConcurrentHashMap<>();
    ActorRef<RaftSupervisor.Command> supervisor =
        spawn.apply(RaftSupervisor.create(setup, tables, running, failures));
    return new RaftRouter(setup, tables, running, supervisor, scheduler);
  }

  public RaftStates states() {
    return setup.states();
  }

  /**
   * Returns whether this node may vote on the next replica set of a range. It may if its Raft log
   * has an entry of the current epoch (version of the replica set), or if the next epoch has
   * already been agreed. This method starts the replica if necessary, so that a later call can
   * succeed.
   */
  public boolean isSettled(Owners owners, int range) {
    begin(range);
    return states().isSettled(range, owners.replicaSet(range).epoch());
  }

  /** Starts the Raft replica of a range unless it has already been started. */
  public void begin(int range) {
    if (!running.containsKey(range)) {
      supervisor.tell(new RaftSupervisor.Start(range));
    }
  }

  /** Notifies the replica of a range that the range has new owners. */
  public void learn(Owners owners, int range) {
    if (running.containsKey(range)) {
      tell(range, new RaftReplica.OwnersChanged(setup.members().apply(range)));
    } else {
      beginIfUrgent(owners, range);
    }
  }

  /** Notifies all Raft replicas that the ring or the set of reachable nodes has changed. */
  public void viewChanged(Owners owners, Set<NodeId> reachable) {
    states().noteRingMembers(owners.members());
    states().reach(reachable);
    supervisor.tell(new RaftSupervisor.ViewChanged(reachable, owners.ring(), setup.level().get()));
    for (int range = 0; range < owners.ranges(); range++) {
      if (!running.containsKey(range)) {
        beginIfUrgent(owners, range);
      }
    }
  }

  /**
   * Starts the replica of an unused range now if its first election could become impossible later.
   * The first leader of a new replica set needs votes from the previous set. For example, after
   * {A,B,C} has become {A,B,D} and C has left the cluster, a failure of A would block the election.
   * The same risk exists if only one of two owners stays, because that owner may lose its disk. A
   * replica that is not verified needs all other owners, so it must not wait until one of them has
   * failed.
   */
  private void beginIfUrgent(Owners owners, int range) {
    ReplicaSet set = owners.replicaSet(range);
    Ring ring = owners.ring();
    Members members = RaftSetup.membersOf(owners, range);
    boolean isUrgent =
        set.before().stream()
                .filter(former -> !set.isOwner(former))
                .anyMatch(former -> ring.isLeaving(former) || !ring.members().containsKey(former))
            || !members.keepsMajority()
            || !setup.isVerified(range);
    if (isUrgent && set.isOwner(owners.self())) {
      supervisor.tell(new RaftSupervisor.Start(range));
    }
  }

  /** Wakes all replicas, so that they notice the new phase of a node. */
  public void wakeAll() {
    running.keySet().forEach(range -> tell(range, RaftReplica.Resume.INSTANCE));
  }

  /** Returns the ranges whose replicas are blocked by lost or damaged data. */
  public int[] waiting() {
    return states().waiting();
  }

  /**
   * Passes on an operator's decision to accept data loss, so that the blocked replica of a range
   * resumes with the data that it has.
   */
  public void acceptLoss(int range) {
    if (running.containsKey(range)) {
      tell(range, RaftReplica.AcceptLoss.INSTANCE);
    }
  }

  /** Makes the replica of a range look at the holes of its table. */
  public void damageFound(int range) {
    tell(range, RaftReplica.Resume.INSTANCE);
  }

  /** Describes the data that the replica of a range cannot read. */
  public List<String> unreadable(int range) {
    return setup.store().holes(tables.apply(range)).spans().stream()
        .map(hole -> "range " + range + ": " + HoleFiller.describe(hole))
        .distinct()
        .toList();
  }

  /**
   * Finds out which of these ranges this node leads, and waits until their tables have every write
   * that was acknowledged before the call.
   *
   * @return for each range whose leadership was confirmed before the deadline, the current time
   *     according to its Raft log
   */
  public CompletionStage<Map<Integer, Long>> confirmLeadership(
      List<Integer> ranges, long deadlineNanos) {
    Duration timeout =
        Duration.ofMillis(1).plusNanos(Math.max(0, deadlineNanos - setup.clock().nanos()));
    Map<Integer, CompletableFuture<Long>> times = new HashMap<>();
    for (int range : ranges) {
      CompletionStage<RaftReplica.AwaitResponse> response =
          AskPattern.ask(
              supervisor,
              replyTo ->
                  new RaftSupervisor.Deliver(
                      range, new RaftReplica.AwaitApplied(deadlineNanos, replyTo)),
              timeout,
              scheduler);
      CompletableFuture<Long> time = new CompletableFuture<>();
      times.put(range, time);
      // Without an executor, Pekko would run this step on the common pool.
      response.whenCompleteAsync(
          (result, timedOut) ->
              time.complete(
                  result instanceof RaftReplica.Applied applied ? applied.logMillis() : null),
          Runnable::run);
    }
    return Stages.nonNullResults(times);
  }

  /**
   * Returns the progress of each replica that has been started, by range. It is {@link
   * ReplicaProgress#UNKNOWN} if the replica is not ready or does not respond within the timeout.
   */
  public CompletionStage<Map<Integer, ReplicaProgress>> progress(Duration timeout) {
    Map<Integer, CompletableFuture<ReplicaProgress>> all = new HashMap<>();
    running.forEach((range, replica) ->
        all.put(
            range,
            replica.isEmpty()
                ? CompletableFuture.completedFuture(ReplicaProgress.UNKNOWN)
                : Stages.direct(
                        AskPattern.<RaftReplica.Command, ReplicaProgress>ask(
                            replica.get(), RaftReplica.ReportProgress::new, timeout, scheduler))
                    .exceptionally(timedOut -> ReplicaProgress.UNKNOWN)
                    .toCompletableFuture()));
    return Stages.nonNullResults(all);
  }

  /**
   * Forwards a peer request to the Raft replica that it addresses.
   *
   * @param deadlineNanos on the monotonic clock of this node
   * @return false if the request is not meant for a Raft replica
   */
  public boolean answer(
      NodeId from,
      PeerMessage.PeerRequest peerRequest,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replyTo) {
    if (peerRequest instanceof StrongMessage.ForwardToLeader ask) {
      LeaderRequest request =
          new LeaderRequest(
              ask.id(),
              from,
              ask.tenant(),
              ask.request(),
              ask.confirmation(),
              deadlineNanos,
              replyTo);
      tell(ask.range(), new RaftReplica.Execute(request));
    } else if (peerRequest instanceof StrongMessage.RaftPayload raft) {
      deliver(from, raft.range(), RaftFormat.decodeMessage(raft.message()));
    } else if (peerRequest instanceof StrongMessage.FetchObjects fetch) {
      tell(fetch.range(), new RaftReplica.FetchSnapshotChunk(from, fetch, replyTo));
    } else if (peerRequest instanceof StrongMessage.FetchRows fetch) {
      tell(fetch.range(), new RaftReplica.FetchRows(fetch, replyTo));
    } else if (peerRequest instanceof StrongMessage.LeaderSuspected suspicion) {
      setup.peers().phases().suspect(suspicion.leader());
      tell(suspicion.range(), new RaftReplica.LeaderSuspected(suspicion.leader()));
    } else if (peerRequest instanceof RangeMessage.FetchChanges fetch && fetch.strong()) {
      tell(fetch.range(), new RaftReplica.FetchChanges(fetch, deadlineNanos, replyTo));
    } else {
      return false;
    }
    return true;
  }

  /**
   * Passes a Raft message to its replica. A request to confirm the current leader is answered here
   * instead, because waking the replica would cost more than the rest of the confirmation.
   */
  private void deliver(NodeId from, int range, Message message) {
    if (setup.rollbacks().hasFailed()) {
      return;
    }
    Confirmation confirmation = states().confirmation(range);
    if (confirmation != null && confirmation.isRequestedBy(message)) {
      Rope response = RaftFormat.encode(confirmation.responseTo(message));
      setup.peers().ask(from, new StrongMessage.RaftPayload(0, range, response), 0);
      return;
    }
    if (message.body() == Message.Signal.NEWER_TERM) {
      states().noteDecided(range, message.epoch());
    }
    if (setup.transfers().received().admit(range, message)) {
      tell(range, new RaftReplica.RaftMessage(from, message));
    }
  }

  /** Sends a command to the replica of a range, and starts the replica if necessary. */
  public void tell(int range, RaftReplica.Command command) {
    Optional<ActorRef<RaftReplica.Command>> replica = running.getOrDefault(range, Optional.empty());
    if (replica.isPresent()) {
      replica.get().tell(command);
    } else {
      supervisor.tell(new RaftSupervisor.Deliver(range, command));
    }
  }
}
