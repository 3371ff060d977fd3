package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Caller.RequestTrace;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RunningRequest;
import aitta.server.eventual.replica.WaitingWrite;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Forwards a write to an owner that coordinates it: the first that can be reached, then the next if
 * that one refuses or does not answer. If no owner is left, this node coordinates as a fallback
 * node.
 */
final class WriteForwarder implements Coordinator {
  /**
   * Factor by which to wait longer for an owner that has confirmed that it is working, up to three
   * quarters of the remaining time. A second owner would create a second version of the write, but
   * one that stops must not use up all the time.
   */
  private static final int PATIENCE = 6;

  /**
   * Time reserved for the owner's answer to return before the client's deadline. Timers of both
   * nodes may be up to 10 ms late.
   */
  private static final int MAX_RETURN_MILLIS = 50;

  /**
   * Owner that has the write now.
   *
   * @param patienceMillis how long to wait once it is working
   * @param untilNanos when the next owner gets the write
   * @param before the write as it got it
   */
  private record Asked(
      NodeId owner, int patienceMillis, boolean isWorking, long untilNanos, RoutedWrite before) {
    Asked working(long nowNanos) {
      long patience = TimeUnit.MILLISECONDS.toNanos(patienceMillis);
      return isWorking ? this : new Asked(owner, patienceMillis, true, nowNanos + patience, before);
    }
  }

  private final CoordinatorContext shared;
  private final Request.Write write;
  private RoutedWrite task; // with what owners asked so far may have made
  private final Route route;
  private final long deadlineNanos;
  private final RequestTrace trace;
  private final RunningRequest running;
  private final long id;
  private final Deque<NodeId> candidates;
  private Asked asked;
  private Outcome settled; // outcome from an owner asked earlier
  private NodeId goesOn; // last owner that was told to go on; null for none
  private final Set<NodeId> waiting =
      new HashSet<>(); // owners that were asked, and have not refused
  private Outcome lastRefusal;
  private final Map<NodeId, PeerMessage.Reason> refusals = new LinkedHashMap<>();

  private WriteForwarder(CoordinatorContext shared, RoutedWrite task, RunningRequest running) {
    this.shared = shared;
    this.write = task.request();
    this.task = task;
    this.route = task.route();
    this.deadlineNanos = running.deadlineNanos();
    this.trace = running.caller().trace();
    this.running = running;
    this.candidates = new ArrayDeque<>(candidates());
    this.id = running.open();
  }

  static Coordinator create(CoordinatorContext shared, RoutedWrite task, RunningRequest running) {
    return new WriteForwarder(shared, task, running).next();
  }

  /**
   * @param own why this node, an owner itself, does not coordinate
   */
  static Coordinator create(
      CoordinatorContext shared,
      RoutedWrite task,
      RunningRequest running,
      WaitingWrite.Refused own) {
    WriteForwarder forwarder = new WriteForwarder(shared, task, running);
    forwarder.refused(shared.self(), own.reason(), own.detail());
    return forwarder.next();
  }

  private void refused(NodeId owner, PeerMessage.Reason reason, String detail) {
    refusals.put(owner, reason);
    if (reason == PeerMessage.Reason.OVERLOADED) {
      lastRefusal = new Outcome.Overloaded(detail);
    }
  }

  /** Other owners in the order in which to ask them. */
  private List<NodeId> candidates() {
    List<NodeId> here = new ArrayList<>(route.owners());
    here.removeIf(node -> node.equals(shared.self()) || !route.reachable().contains(node));
    return shared.health().order(here, route.first(shared.self()), shared.clock().nanos());
  }

  private Coordinator next() {
    NodeId next = candidates.poll();
    if (next == null) {
      return fallback();
    }
    waiting.add(next);
    int left = running.millisUntil(deadlineNanos);
    int silence = silenceMillis(left);
    int patience = patienceMillis(left, silence);
    long until = shared.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(silence);
    asked = new Asked(next, patience, false, until, task);
    int timeout = left - Math.min(MAX_RETURN_MILLIS, left / 8);
    PeerMessage.Forward forward =
        new PeerMessage.Forward(
            id,
            write.within(Duration.ofMillis(timeout)),
            patience - silence,
            task.earlierAttempts());
    trace.add("forwarded to", next);
    shared.statistics().forwarded();
    running.send(next, forward, silence);
    wakeBy(until);
    return this;
  }

  /**
   * Waiting time for the first sign of life: leaves as much for each remaining candidate, and twice
   * as much for the work.
   */
  private int silenceMillis(int left) {
    int share = left / (candidates.size() + 3);
    return Math.max(1, (int) Math.min(share, shared.fallbackAfter().toMillis()));
  }

  private int patienceMillis(int left, int silence) {
    long most = PATIENCE * shared.fallbackAfter().toMillis();
    return (int) Math.max(silence, Math.min(most, left * 3L / 4));
  }

  private void wakeBy(long nanos) {
    running.wakeAt(nanos - deadlineNanos < 0 ? nanos : deadlineNanos);
  }

  /** Coordinates as a fallback node, since no owner is left. */
  private Coordinator fallback() {
    running.close(id);
    if (route.isOwner(shared.self())) {
      return end(lastRefusal != null && nothingDone() ? lastRefusal : uncoordinated());
    }
    return WriteCoordinator.create(shared, task, running, this::afterOwnRefusal);
  }

  private Coordinator afterOwnRefusal(RoutedWrite latest, WaitingWrite.Refused refused) {
    task = latest;
    return Retry.isReplicaSetChanging(refused.reason()) && Retry.isTime(shared, deadlineNanos)
        ? restart()
        : end(outcomeOf(refused));
  }

  private Outcome uncoordinated() {
    boolean allRefused = nothingDone() && refusals.keySet().containsAll(route.owners());
    return allRefused
        ? WriteOutcomes.refused(route, write, refusals)
        : WriteOutcomes.unanswered(route, write, null);
  }

  /**
   * Whether a refusal may be returned: only if no silent owner may still be writing, and none has
   * stored a version before it handed the write back.
   */
  private boolean nothingDone() {
    return waiting.isEmpty() && !task.mayBeStored();
  }

  private Outcome outcomeOf(WaitingWrite.Refused refused) {
    return refused.reason() == PeerMessage.Reason.OVERLOADED && nothingDone()
        ? new Outcome.Overloaded(refused.detail())
        : WriteOutcomes.notMet(route, write, 0);
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.Reply reply) {
    trace.add("answer of", from);
    if (reply instanceof PeerMessage.Underway underway) {
      return from.equals(asked.owner()) && settled == null ? letWork(underway) : this;
    }
    if (reply instanceof PeerMessage.Forwarded forwarded) {
      Outcome outcome = forwarded.outcome();
      boolean nothingDone =
          outcome instanceof Outcome.Overloaded || outcome instanceof Outcome.NotReady;
      if (!nothingDone) {
        return settle(from, outcome);
      }
      lastRefusal = outcome;
    } else if (reply instanceof PeerMessage.Refused refused) {
      refused(from, refused.reason(), refused.detail());
      if (refused.reason() == PeerMessage.Reason.OVERLOADED && from.equals(asked.owner())) {
        task = asked.before(); // what it had prepared is never stored
      }
    }
    if (settled != null) {
      return from.equals(asked.owner()) ? end(settled) : this;
    }
    waiting.remove(from);
    boolean ownersChanged = waiting.isEmpty() && Retry.isReplicaSetChanging(shared, reply);
    boolean goesAround =
        Retry.awaitsDecision(reply) && Retry.hasWaitedEnough(shared, write, running);
    if (ownersChanged && !goesAround && Retry.isTime(shared, deadlineNanos)) {
      return restart();
    }
    return from.equals(asked.owner()) ? next() : this;
  }

  /**
   * Accepts an outcome. If another owner was asked since, that one may still assign a version,
   * which would stay beside the client's next write; so the answer waits until its deadline. A
   * successful write stays successful, whatever the other owner answers. A refusal says nothing of
   * what the other owner does: A is slow, B is allowed to proceed and writes, and then A finds too
   * many siblings.
   */
  private Coordinator settle(NodeId by, Outcome outcome) {
    boolean isDone = settled instanceof Outcome.WriteDone;
    if (!isDone || outcome instanceof Outcome.WriteDone) {
      boolean isRefusal =
          !(outcome instanceof Outcome.WriteDone || outcome instanceof Outcome.QuorumNotMet);
      boolean isUnclear = isRefusal && goesOn != null && !goesOn.equals(by);
      settled = isUnclear ? WriteOutcomes.unanswered(route, write, goesOn) : outcome;
    }
    if (by.equals(asked.owner())) {
      return end(settled);
    }
    wakeBy(asked.untilNanos());
    return this;
  }

  private Coordinator restart() {
    close();
    return Retry.create(
        shared, running, () -> RoutedWrite.start(shared, write, task.earlierAttempts(), running));
  }

  /**
   * Gives more time to an owner that is working. Lets it go on, if it asks, unless the client has
   * gone: it knows which versions the write replaces by now.
   */
  private Coordinator letWork(PeerMessage.Underway underway) {
    asked = asked.working(shared.clock().nanos());
    if (underway.back() != 0) {
      if (!running.isWanted()) {
        boolean mayBeDone = goesOn != null || task.mayBeStored();
        return end(
            mayBeDone ? WriteOutcomes.unanswered(route, write, goesOn) : WriteOutcomes.UNWANTED);
      }
      task = task.after(underway.made());
      goesOn = asked.owner();
      shared.peers().tell(asked.owner(), new PeerMessage.GoOn(underway.back()));
    }
    wakeBy(asked.untilNanos());
    return this;
  }

  @Override
  public Coordinator onWake() {
    if (settled != null) {
      return end(settled);
    }
    long now = shared.clock().nanos();
    boolean late = now - deadlineNanos >= 0;
    shared.health().silent(asked.owner(), now);
    if (late) {
      return end(WriteOutcomes.unanswered(route, write, asked.owner()));
    }
    return next();
  }

  private Coordinator end(Outcome outcome) {
    close();
    running.answer(outcome);
    return ENDED;
  }

  @Override
  public void close() {
    running.close(id);
  }
}
