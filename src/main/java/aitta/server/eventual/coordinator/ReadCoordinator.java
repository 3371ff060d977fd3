package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.ReadRound;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.DroppedResponse;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.LocalResponse;
import aitta.server.cluster.request.RunningRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Coordinates one read. It sends the requests that {@link ReadRound} selects, responds to the
 * client, and then performs read repair on stale owners.
 *
 * <p>While a change of owners is pending, a replica is sealed, and its node stores new writes as
 * hints. If an owner stays sealed, a sloppy read fetches that owner's hints first and its replica
 * second. In this order, the read cannot miss a version that is being moved from the hints to the
 * replica.
 */
final class ReadCoordinator implements Coordinator {
  private static final int REPAIR_BUDGET_MILLIS = 5_000;

  private record Granted(long id) implements LocalResponse {}

  private final CoordinatorContext shared;
  private final Request.Read request;
  private final RunningRequest running;
  private final Route route;
  private final ReadRound round;
  private final long id;
  private final Map<NodeId, Long> askedNanos = new HashMap<>();
  private final Map<NodeId, PeerMessage.Reason> refusals = new LinkedHashMap<>();
  private final ReadMemory memory;
  private final List<ReadRound.ReplicaRequest> waiting =
      // Requests that have not been sent because no memory was available for their responses.
      new ArrayList<>();

  // Owners that refused the read because the range is changing owners. They are asked again with
  // ANY_EPOCH, which skips that check.
  private final Set<NodeId> sealed = new HashSet<>();
  // The id of the requests that fetch hints from the owners in the set above. It is 0 until the
  // first of these requests is sent.
  private long hintsId;

  private ReadCoordinator(CoordinatorContext shared, Request.Read request, RunningRequest running) {
    this.shared = shared;
    this.request = request;
    this.running = running;
    this.route = shared.routes().of(request.key());
    this.round = new ReadRound(plan(), shared.clock().millis());
    this.id = running.open();
    this.memory = new ReadMemory(shared.accounts().replies(), running.tenant());
  }

  static Coordinator create(
      CoordinatorContext shared, Request.Read request, RunningRequest running) {
    ReadCoordinator read = new ReadCoordinator(shared, request, running);
    try {
      return read.followInTime();
    } catch (RuntimeException e) {
      read.close(); // The actor does not know this coordinator yet, so it cannot free the memory.
      throw e;
    }
  }

  private ReadRound.Plan plan() {
    List<NodeId> reachable = new ArrayList<>();
    List<NodeId> unreachable = new ArrayList<>();
    route.owners().forEach(o -> (route.reachable().contains(o) ? reachable : unreachable).add(o));
    List<NodeId> order = shared.readOrder(reachable, shared.self());
    int r = request.r().of(route.owners().size(), route.quorum(request.strict()));
    return new ReadRound.Plan(
        route.localFirst(order), unreachable, fallbacks(), r, request.strict());
  }

  /**
   * Returns the fallback nodes to ask for hints. If this node is not an owner it comes first,
   * because it may hold hints itself.
   */
  private List<NodeId> fallbacks() {
    List<NodeId> fallbacks = new ArrayList<>();
    if (!route.isOwner(shared.self())) {
      fallbacks.add(shared.self());
    }
    for (NodeId node : route.fallbacks()) {
      if (!fallbacks.contains(node)) {
        fallbacks.add(node);
      }
    }
    return fallbacks;
  }

  private Coordinator followInTime() {
    Coordinator next = follow();
    if (next == this) {
      setTimer();
    }
    return next;
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.PeerResponse reply) {
    running.trace().add("answer of", from);
    if (reply.id() == hintsId) {
      return onHints(from, reply);
    }
    Long asked = askedNanos.remove(from);
    if (!memory.replied(from, reply)) {
      return refuseForLackOfMemory();
    }
    if (from.equals(shared.self())) {
      shared.health().answered(from);
    } else if (asked != null) {
      shared.health().answered(from, (shared.clock().nanos() - asked) / 1000);
    }
    boolean bypassesSeal =
        Retry.awaitsDecision(reply) && Retry.hasWaitedEnough(shared, request, running);
    if (reply instanceof EventualMessage.DataReply data) {
      round.replied(from, data.siblings(), data.caughtUp());
    } else if (reply instanceof EventualMessage.DigestReply digested) {
      round.replied(from, digested.digest(), digested.caughtUp());
    } else if (bypassesSeal && Retry.hasReplica(reply)) {
      askForHints(from);
      return this;
    } else if (!bypassesSeal
        && (Retry.isReplicaSetChanging(shared, reply) || DroppedResponse.isNotice(reply))
        && Retry.hasTimeToRetry(shared, running.deadlineNanos())) {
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
    running.send(
        owner, new EventualMessage.FetchHint(hintsId, request.key(), route.owners(), true));
  }

  private Coordinator onHints(NodeId owner, PeerMessage.PeerResponse reply) {
    if (reply instanceof EventualMessage.DataReply hints) {
      round.hinted(hints.siblings());
    }
    ask(new ReadRound.ReplicaRequest(owner, false, true));
    return this;
  }

  private Coordinator restart() {
    running.trace().add("restarted", null);
    close();
    return Retry.create(shared, running, () -> create(shared, request, running));
  }

  private Coordinator refuseForLackOfMemory() {
    running.answer(
        new Outcome.Overloaded(
            "this node has no memory left to read a large object, because other large reads are in"
                + " progress; retry later"));
    close();
    return ENDED;
  }

  @Override
  public Coordinator onWake() {
    long now = shared.clock().nanos();
    if (!waiting.isEmpty()) {
      return refuseForLackOfMemory();
    }
    long least = shared.hedgeAfterMin().toNanos();
    askedNanos.forEach((node, asked) -> {
      // A node that has had less time than this to respond is not recorded as slow.
      if (now - asked >= least) {
        shared.health().silent(node, now);
      }
    });
    if (now - running.deadlineNanos() >= 0) {
      round.late();
    } else {
      shared.statistics().hedges().increment();
      round.slow();
    }
    return followInTime();
  }

  @Override
  public Coordinator onLocalResponse(LocalResponse granted) {
    memory.granted();
    List<ReadRound.ReplicaRequest> again = List.copyOf(waiting);
    waiting.clear();
    again.forEach(this::ask);
    if (waiting.isEmpty()) {
      setTimer();
    }
    return this;
  }

  /**
   * Sets the timer for the next hedged request, or for the deadline if that comes first. The
   * hedging delay follows the usual latency of the owners that were asked. It is capped at half of
   * the remaining time, so that other nodes can still respond.
   */
  private void setTimer() {
    long now = shared.clock().nanos();
    if (!waiting.isEmpty()) {
      return; // While the read waits for memory, the timer is set to the deadline.
    }
    long least = shared.hedgeAfterMin().toNanos();
    long usual = TimeUnit.MICROSECONDS.toNanos(shared.health().usualMicros(askedNanos.keySet()));
    if (involvesAnotherRegion()) {
      usual = Math.max(usual, shared.fallbackAfter().toNanos());
    }
    long hedge = now + Math.max(least, Math.min(usual, (running.deadlineNanos() - now) / 2));
    running.wakeAt(hedge - running.deadlineNanos() < 0 ? hedge : running.deadlineNanos());
  }

  /**
   * Returns whether the read waits for a remote node or would hedge to one. It then waits as long
   * as a write does. A remote node may lack this region's latest writes, and is asked too rarely
   * for its usual latency to be known.
   */
  private boolean involvesAnotherRegion() {
    return !route.remote().isEmpty()
        && !Stream.concat(askedNanos.keySet().stream(), Stream.ofNullable(round.nextCandidate()))
            .allMatch(route::isLocal);
  }

  private Coordinator follow() {
    switch (round.step()) {
      case ReadRound.SendRequests asking -> {
        asking.requests().forEach(this::ask);
        return this;
      }
      case ReadRound.Respond answer -> {
        running.keepReply(answer.merged().valueBytes());
        running.answer(
            new Outcome.ReadDone(answer.merged(), answer.answered(), route.owners().size(), false));
        if (sealed.isEmpty() && shared.clock().nanos() - running.deadlineNanos() < 0) {
          // Skip read repair if an owner is blocked by a pending change of owners, because its
          // replica accepts no writes. Also skip it after the deadline. This process may have been
          // paused for a long time, and the values that it read may have been deleted and their
          // tombstones garbage-collected. A repair would then resurrect the values.
          answer.repairs().forEach(stale -> repair(stale, answer.merged()));
        }
      }
      case ReadRound.GiveUp gaveUp ->
          running.answer(
              new Outcome.QuorumNotMet(gaveUp.required(), gaveUp.received(), describe(gaveUp)));
    }
    close();
    return ENDED;
  }

  /**
   * Sends one request of the fan-out: to an owner for its value or digest, or to a fallback node
   * for its hints.
   */
  private void ask(ReadRound.ReplicaRequest ask) {
    int maxBytes = ask.full() && !ask.fallback() ? reserve(ask.node()) : 0;
    if (maxBytes == 0 && ask.full() && !ask.fallback()) {
      waiting.add(ask);
      running.wakeAt(running.deadlineNanos());
      return;
    }

    running.trace().add(ask.fallback() ? "asked fallback node" : "asked", ask.node());
    if (ask.fallback()) {
      shared.statistics().fallbacks().increment();
    }
    askedNanos.put(ask.node(), shared.clock().nanos());
    if (!route.isLocal(ask.node())) {
      setTimer();
    }
    int epoch =
        sealed.contains(ask.node()) ? EventualMessage.ReplicaRequest.ANY_EPOCH : route.epoch();
    running.send(
        ask.node(),
        ask.fallback()
            ? new EventualMessage.FetchHint(id, request.key(), route.owners(), ask.full())
            : new EventualMessage.Fetch(id, request.key(), maxBytes, epoch));
  }

  private int reserve(NodeId node) {
    ActorRef<LocalResponse> replyTo = running.localReplyTo();
    return memory.reserve(node, () -> replyTo.tell(new Granted(id)));
  }

  private void repair(NodeId stale, Siblings merged) {
    shared.statistics().readRepairs().increment();
    running.send(stale, new EventualMessage.Store(0, request.key(), merged), REPAIR_BUDGET_MILLIS);
  }

  private String describe(ReadRound.GiveUp gaveUp) {
    if (gaveUp.received() >= gaveUp.required()) {
      // A digest, or a fallback node without a hint, counts as a response but carries no value.
      return String.format(
          "a read of range %s got enough responses, but none of its owners %s sent the current"
              + " value within %s ms; retry later, and check that the owners are up",
          route.range(), route.owners(), request.timeout().toMillis());
    }
    return String.format(
        "a read of range %s needs %s of its %s %s to respond within %s ms, but only %s did%s%s;"
            + " retry later, and check that the owners are up",
        route.range(),
        gaveUp.required(),
        request.strict() ? "owners" : "owners or their fallback nodes",
        route.owners(),
        request.timeout().toMillis(),
        gaveUp.received(),
        refusals.isEmpty() ? "" : "; refused by " + refusals,
        WriteOutcomes.catchingUp(gaveUp.catchingUp()));
  }

  @Override
  public void close() {
    running.close(id);
    running.close(hintsId);
    memory.release();
  }
}
