package aitta.server.strong.replica;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.raft.Message;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.cluster.peer.Inbox;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.strong.table.RaftFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Passes messages to the logs of this node's ranges. Safe for use by many threads.
 *
 * @param running logs by range, as the supervisor has them
 * @param states what the logs say of themselves
 */
public record RaftRouter(
    ConcurrentHashMap<Integer, Inbox<RaftReplica.Command>> running,
    RaftStates states,
    ActorRef<RaftSupervisor.Command> supervisor) {

  /** Read that any leader answers as soon as others have confirmed it. */
  private static final Request ANY_READ =
      new Request.Read(Key.of("any", "any"), ConsistencyLevel.ONE, false, Duration.ZERO);

  /**
   * Whether this node may vote for the next replica set of a range: its log has begun the present
   * epoch, or the next one is decided already. Starts the log if need be, so that it soon has.
   */
  public boolean isSettled(Owners owners, int range) {
    begin(range);
    return states.isSettled(range, owners.replicaSet(range).epoch());
  }

  /** Starts the log of a range, unless it runs. */
  public void begin(int range) {
    if (!running.containsKey(range)) {
      supervisor.tell(new RaftSupervisor.Begin(range, null));
    }
  }

  /** Tells a log of its range's new owners. */
  public void learn(Owners owners, int range) {
    Inbox<RaftReplica.Command> log = running.get(range);
    if (log != null) {
      log.tell(new RaftReplica.Learn(RaftSetup.membersOf(owners, range)));
    } else {
      beginIfUrgent(owners, range);
    }
  }

  /** Tells all logs that the ring has changed, or which nodes can be reached. */
  public void viewChanged(Owners owners, Set<NodeId> reachable) {
    states.reach(reachable);
    supervisor.tell(new RaftSupervisor.Reach(reachable));
    for (int range = 0; range < owners.ranges(); range++) {
      if (!running.containsKey(range)) {
        beginIfUrgent(owners, range);
      }
    }
  }

  /**
   * Starts a log that nobody has asked for yet, if its first election may be impossible later. When
   * {A,B,C} has become {A,B,D}, that needs A or C: once C has left the cluster, A must not fail.
   * The same holds where only one of two owners stays, and may lose its disk.
   */
  private void beginIfUrgent(Owners owners, int range) {
    ReplicaSet set = owners.replicaSet(range);
    Ring ring = owners.ring();
    boolean isUrgent =
        set.before().stream()
                .filter(former -> !set.isOwner(former))
                .anyMatch(former -> ring.isLeaving(former) || !ring.members().containsKey(former))
            || !RaftSetup.membersOf(owners, range).keepsMajority();
    if (isUrgent && set.isOwner(owners.self())) {
      supervisor.tell(new RaftSupervisor.Begin(range, null));
    }
  }

  /** Lets another owner lead a range, as far as one can. */
  public void handOver(int range) {
    Inbox<RaftReplica.Command> log = running.get(range);
    if (log != null) {
      log.tell(RaftReplica.Order.HAND_OVER);
    }
  }

  /** Ranges whose logs wait to be told what they have forgotten. */
  public int[] waiting() {
    return states.waiting();
  }

  /** Lets the log of a range go on without what it has forgotten, if it waits for that. */
  public void acceptLoss(int range) {
    Inbox<RaftReplica.Command> log = running.get(range);
    if (log != null) {
      log.tell(RaftReplica.Order.ACCEPT_LOSS);
    }
  }

  /**
   * Finds out which ranges this node leads now, and has everything in their tables that was
   * acknowledged before.
   *
   * @return the time of the log, by range; may never complete, if the time ends before a range has
   *     a leader
   */
  public CompletionStage<Map<Integer, Long>> led(List<Integer> ranges, long deadlineNanos) {
    List<CompletableFuture<Long>> answers = new ArrayList<>();
    for (int range : ranges) {
      CompletableFuture<Long> answer = new CompletableFuture<>();
      answers.add(answer);
      tell(
          range,
          confirmation(
              deadlineNanos,
              () -> tell(range, new RaftReplica.Apply(answer::complete)),
              () -> answer.complete(null)));
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done ->
                IntStream.range(0, ranges.size())
                    .filter(i -> answers.get(i).join() != null)
                    .boxed()
                    .collect(Collectors.toMap(ranges::get, i -> answers.get(i).join())));
  }

  /**
   * Returns a request that finds out whether this node leads a range.
   *
   * @param then run if it leads, and knows all entries that were committed before
   * @param otherwise run if it does not lead, or cannot respond now
   */
  static LeaderRequest confirmation(long deadlineNanos, Runnable then, Runnable otherwise) {
    Consumer<PeerMessage.Reply> answered =
        reply -> {
          boolean leads =
              reply instanceof PeerMessage.Forwarded read
                  && !(read.outcome() instanceof Outcome.Busy);
          (leads ? then : otherwise).run();
        };
    return new LeaderRequest(0, null, ANY_READ, deadlineNanos, answered);
  }

  /**
   * Passes a question on, if it is for a log.
   *
   * @param deadlineNanos on the monotonic clock of this node
   * @return false for other questions
   */
  public boolean answer(
      NodeId from,
      PeerMessage.Question question,
      long deadlineNanos,
      Consumer<PeerMessage.Reply> reply) {
    if (question instanceof PeerMessage.AskLeader ask) {
      tell(ask.range(), new LeaderRequest(ask.id(), from, ask.request(), deadlineNanos, reply));
    } else if (question instanceof PeerMessage.OfRaft ofLog) {
      Message message = RaftFormat.decodeMessage(ofLog.message());
      if (message.body() == Message.Signal.NEWER_TERM) {
        states.noteDecided(ofLog.range(), message.epoch());
      }
      tell(ofLog.range(), new RaftReplica.Hear(from, message));
    } else if (question instanceof PeerMessage.FetchObjects fetch) {
      tell(fetch.range(), new RaftReplica.Serve(from, fetch, reply));
    } else if (question instanceof PeerMessage.LeaderSuspected doubt) {
      tell(doubt.range(), new RaftReplica.Doubt(doubt.leader()));
    } else if (question instanceof RangeMessage.FetchChanges fetch && fetch.strong()) {
      tell(fetch.range(), new RaftReplica.Follow(fetch, deadlineNanos, reply, false));
    } else {
      return false;
    }
    return true;
  }

  private void tell(int range, RaftReplica.Command message) {
    Inbox<RaftReplica.Command> log = running.get(range);
    if (log == null) {
      supervisor.tell(new RaftSupervisor.Begin(range, message));
    } else {
      log.tell(message);
    }
  }
}
