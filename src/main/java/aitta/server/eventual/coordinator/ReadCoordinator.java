package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.ReadRound;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RunningRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Coordinates one read: sends what {@link ReadRound} decides, answers the client, then repairs
 * stale owners.
 *
 * <p>If an owner stays sealed, a sloppy read asks for its hints and then for its replica. In this
 * order it cannot miss a version that moves from one to the other.
 */
final class ReadCoordinator implements Coordinator {
  private static final int REPAIR_BUDGET_MILLIS = 5_000;

  /** Time until a read that found no memory looks again. */
  private static final long MEMORY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final CoordinatorContext shared;
  private final Request.Read request;
  private final RunningRequest running;
  private final Route route;
  private final ReadRound round;
  private final long id;
  private final Map<NodeId, Long> askedNanos = new HashMap<>();
  private final Map<NodeId, PeerMessage.Reason> refusals = new LinkedHashMap<>();
  private final ReadMemory memory;
  private final List<ReadRound.Ask> waiting = new ArrayList<>(); // for memory

  private final Set<NodeId> sealed = new HashSet<>(); // owners that are read in any epoch
  private long hintsId; // of the requests for their hints; 0 until there is one

  private ReadCoordinator(CoordinatorContext shared, Request.Read request, RunningRequest running) {
    this.shared = shared;
    this.request = request;
    this.running = running;
    this.route = shared.routes().of(request.key());
    this.round = new ReadRound(plan(), shared.clock().millis());
    this.memory = new ReadMemory(shared.reads());
    this.id = running.open();
  }

  static Coordinator create(
      CoordinatorContext shared, Request.Read request, RunningRequest running) {
    return new ReadCoordinator(shared, request, running).followInTime();
  }

  private ReadRound.Plan plan() {
    List<NodeId> here = new ArrayList<>();
    List<NodeId> away = new ArrayList<>();
    route.owners().forEach(o -> (route.reachable().contains(o) ? here : away).add(o));
    List<NodeId> order = shared.health().order(here, shared.self(), shared.clock().nanos());
    int r = request.r().of(route.owners().size());
    return new ReadRound.Plan(order, away, fallbacks(), r, request.strict());
  }

  /** Fallback nodes, this node first if it is no owner: it may hold hints itself. */
  private List<NodeId> fallbacks() {
    List<NodeId> fallbacks = new ArrayList<>();
    if (!route.isOwner(shared.self())) {
      fallbacks.add(shared.self());
    }
    route.fallbacks().stream().filter(node -> !fallbacks.contains(node)).forEach(fallbacks::add);
    return fallbacks;
  }

  private Coordinator followInTime() {
    Coordinator next = follow();
    if (next == this) {
      setAlarm();
    }
    return next;
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.Reply reply) {
    running.caller().trace().add("answer of", from);
    if (reply.id() == hintsId) {
      return onHints(from, reply);
    }
    Long asked = askedNanos.remove(from);
    memory.replied(from, reply);
    if (from.equals(shared.self())) {
      shared.health().answered(from);
    } else if (asked != null) {
      shared.health().answered(from, (shared.clock().nanos() - asked) / 1000);
    }
    boolean goesAround =
        Retry.awaitsDecision(reply) && Retry.hasWaitedEnough(shared, request, running);
    if (reply instanceof PeerMessage.DataReply data) {
      round.replied(from, data.siblings(), data.caughtUp());
    } else if (reply instanceof PeerMessage.DigestReply digested) {
      round.replied(from, digested.digest(), digested.caughtUp());
    } else if (ReadMemory.isTooLarge(reply)) {
      ask(new ReadRound.Ask(from, false, true));
      return this;
    } else if (goesAround && Retry.hasReplica(reply)) {
      askForHints(from);
      return this;
    } else if (!goesAround
        && Retry.isReplicaSetChanging(shared, reply)
        && Retry.isTime(shared, running.deadlineNanos())) {
      return restart();
    } else {
      if (reply instanceof PeerMessage.Refused refused) {
        refusals.put(from, refused.reason());
      }
      round.failed(from);
    }
    return follow();
  }

  private void askForHints(NodeId owner) {
    sealed.add(owner);
    if (hintsId == 0) {
      hintsId = running.open();
    }
    running.send(owner, new PeerMessage.FetchHint(hintsId, request.key(), route.owners(), true));
  }

  private Coordinator onHints(NodeId owner, PeerMessage.Reply reply) {
    if (reply instanceof PeerMessage.DataReply hints) {
      round.hinted(hints.siblings());
    }
    ask(new ReadRound.Ask(owner, false, true));
    return this;
  }

  private Coordinator restart() {
    running.caller().trace().add("restarted with the next replica set", null);
    close();
    return Retry.create(shared, running, () -> create(shared, request, running));
  }

  @Override
  public Coordinator onWake() {
    long now = shared.clock().nanos();
    if (!waiting.isEmpty()) {
      return onWakeWithoutMemory(now);
    }
    long least = shared.hedgeAfterMin().toNanos();
    askedNanos.forEach(
        (node, asked) -> {
          if (now - asked >= least) { // otherwise the deadline came early
            shared.health().silent(node, now);
          }
        });
    if (now - running.deadlineNanos() >= 0) {
      round.late();
    } else {
      shared.statistics().hedged();
      round.slow();
    }
    return followInTime();
  }

  private Coordinator onWakeWithoutMemory(long now) {
    if (now - running.deadlineNanos() >= 0) {
      running.answer(
          new Outcome.Overloaded(
              "the object is large, and this node has no memory left from reading others like it"));
      close();
      return ENDED;
    }
    List<ReadRound.Ask> again = List.copyOf(waiting);
    waiting.clear();
    again.forEach(this::ask);
    if (waiting.isEmpty()) {
      setAlarm();
    }
    return this;
  }

  /**
   * Sets the alarm for when an answer is overdue, or for the deadline. Owners that are usually slow
   * leave half of the time to the others.
   */
  private void setAlarm() {
    long now = shared.clock().nanos();
    if (!waiting.isEmpty()) {
      return; // set already
    }
    long least = shared.hedgeAfterMin().toNanos();
    long usual = TimeUnit.MICROSECONDS.toNanos(shared.health().usualMicros(askedNanos.keySet()));
    long hedge = now + Math.max(least, Math.min(usual, (running.deadlineNanos() - now) / 2));
    running.wakeAt(hedge - running.deadlineNanos() < 0 ? hedge : running.deadlineNanos());
  }

  private Coordinator follow() {
    ReadRound.Step step = round.step();
    if (step instanceof ReadRound.Asking asking) {
      asking.asks().forEach(this::ask);
      return this;
    }
    if (step instanceof ReadRound.Answer answer) {
      running.answer(
          new Outcome.ReadDone(answer.merged(), answer.answered(), route.owners().size(), false));
      if (sealed.isEmpty() && shared.clock().nanos() - running.deadlineNanos() < 0) {
        // A sealed replica takes no writes. After the deadline the process may have been paused,
        // and the tombstones of what it read may have been collected since.
        answer.repairs().forEach(stale -> repair(stale, answer.merged()));
      }
    } else {
      ReadRound.GiveUp gaveUp = (ReadRound.GiveUp) step;
      running.answer(
          new Outcome.QuorumNotMet(gaveUp.required(), gaveUp.received(), describe(gaveUp)));
    }
    close();
    return ENDED;
  }

  /** The fan-out: asks one owner for its value or digest, or a fallback node for its hints. */
  private void ask(ReadRound.Ask ask) {
    int maxBytes = ask.full() && !ask.fallback() ? memory.next(ask.node()) : 0;
    if (maxBytes == 0 && ask.full() && !ask.fallback()) {
      waiting.add(ask);
      long soon = shared.clock().nanos() + MEMORY_NANOS;
      running.wakeAt(soon - running.deadlineNanos() < 0 ? soon : running.deadlineNanos());
      return;
    }

    running.caller().trace().add(ask.fallback() ? "asked fallback node" : "asked", ask.node());
    if (ask.fallback()) {
      shared.statistics().fallbackAsked();
    }
    askedNanos.put(ask.node(), shared.clock().nanos());
    int epoch = sealed.contains(ask.node()) ? PeerMessage.OfReplica.ANY_EPOCH : route.epoch();
    running.send(
        ask.node(),
        ask.fallback()
            ? new PeerMessage.FetchHint(id, request.key(), route.owners(), ask.full())
            : new PeerMessage.Fetch(id, request.key(), maxBytes, epoch));
  }

  private void repair(NodeId stale, Siblings merged) {
    shared.statistics().repaired();
    running.send(stale, new PeerMessage.Store(0, request.key(), merged), REPAIR_BUDGET_MILLIS);
  }

  private String describe(ReadRound.GiveUp gaveUp) {
    return "a read of range "
        + route.range()
        + " needs "
        + gaveUp.required()
        + " of "
        + route.owners()
        + (request.strict() ? ", owners only," : "")
        + " and got "
        + gaveUp.received()
        + " answers that count within "
        + request.timeout().toMillis()
        + " ms"
        + (refusals.isEmpty() ? "" : "; refused by " + refusals)
        + WriteOutcomes.catchingUp(gaveUp.catchingUp());
  }

  @Override
  public void close() {
    running.close(id);
    running.close(hintsId);
    memory.giveBack();
  }
}
