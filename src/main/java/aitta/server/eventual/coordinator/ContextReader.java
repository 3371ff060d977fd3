package aitta.server.eventual.coordinator;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.ContextRound;
import aitta.core.quorum.PlainWrite;
import aitta.core.ring.Route;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.RunningRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Reads the context that a plain overwrite supersedes, as {@link ContextRound} decides. For the
 * coordinator's thread.
 */
final class ContextReader {
  private final CoordinatorContext shared;
  private final Key key;
  private final int range;
  private final int epoch;
  private final RunningRequest running;
  private final long id; // of the questions
  private final boolean isStrict;
  private final long latestNanos;
  private final Runnable slow;
  private final boolean owner; // this node
  private final ContextRound round;
  private final Map<NodeId, Long> askedNanos = new HashMap<>(); // of owners that have not answered
  private long untilNanos; // 0 until an answer is overdue
  private boolean isOver;

  /**
   * @param write with a strict quorum it waits for owners that are starting or catching up, and
   *     asks them again: one of them may be the only reachable owner with the newest version
   * @param latestNanos when the version must be assigned
   * @param slow told once answers are overdue
   */
  ContextReader(
      CoordinatorContext shared,
      PlainWrite write,
      Key key,
      RunningRequest running,
      long latestNanos,
      Runnable slow) {
    Route route = write.route();
    this.shared = shared;
    this.key = key;
    this.range = route.range();
    this.epoch = route.epoch();
    this.running = running;
    this.id = running.open();
    this.isStrict = write.isStrictQuorum();
    this.latestNanos = latestNanos;
    this.slow = slow;
    this.owner = write.isOwner();
    int half = route.owners().size() / 2;
    List<NodeId> others =
        route.owners().stream()
            .filter(node -> node.equals(shared.self()) ? !owner : route.reachable().contains(node))
            .toList();
    this.round =
        new ContextRound(
            owner ? half : half + 1,
            isCaughtUp(),
            shared.health().order(others, route.first(shared.self()), shared.clock().nanos()));
    round.asks().forEach(this::ask);
    long left = (running.deadlineNanos() - shared.clock().nanos()) / 2;
    wakeAfter(Math.min(left, Math.min(shared.fallbackAfter().toNanos(), hedgeNanos())));
  }

  long id() {
    return id;
  }

  private void wakeAfter(long nanos) {
    long at = shared.clock().nanos() + nanos;
    running.wakeAt(at - running.deadlineNanos() < 0 ? at : running.deadlineNanos());
  }

  private void ask(NodeId node) {
    ask(node, epoch);
  }

  private void ask(NodeId node, int inEpoch) {
    askedNanos.put(node, shared.clock().nanos());
    PeerMessage.Question question = new PeerMessage.FetchContext(id, key, inEpoch);
    running.send(node, question);
  }

  /** Reads what an owner has that refused because it awaits the decision on the next owners. */
  void sealed(NodeId from, PeerMessage.Reply refusal) {
    if (Retry.hasReplica(refusal)) {
      ask(from, PeerMessage.OfReplica.ANY_EPOCH);
    } else {
      replied(from, refusal);
    }
  }

  void replied(NodeId from, PeerMessage.Reply reply) {
    if (isStrict && isTransient(reply)) {
      return; // treated as no answer
    }
    Long asked = askedNanos.remove(from);
    if (asked != null) {
      shared.health().answered(from, (shared.clock().nanos() - asked) / 1000);
    }
    if (reply instanceof PeerMessage.ContextReply found) {
      round.replied(from, found.context(), found.caughtUp());
    } else {
      round.failed(from);
    }
    round.asks().forEach(this::ask);
  }

  /**
   * Whether the owner will answer in a moment: it is starting, or takes this node's messages for
   * late since this node was paused.
   */
  private static boolean isTransient(PeerMessage.Reply reply) {
    return reply instanceof PeerMessage.Refused refused
        && (refused.reason() == PeerMessage.Reason.STARTING
            || refused.reason() == PeerMessage.Reason.LATE);
  }

  /** Time without answers, in ns, after which all other owners are asked too. */
  private long hedgeNanos() {
    long usual = TimeUnit.MICROSECONDS.toNanos(shared.health().usualMicros(askedNanos.keySet()));
    return Math.max(shared.hedgeAfterMin().toNanos(), usual);
  }

  /**
   * Goes on as answers are overdue: asks all remaining owners, and those again that have not
   * answered, since their link may be back, or may have caught up.
   *
   * <p>After half of the write's time, its version is assigned without those that have not
   * answered; versions that only they know become siblings. A strict quorum keeps waiting for one
   * of the owners, as it must supersede what earlier ones wrote, and for a moment for owners that
   * are catching up.
   */
  void wake() {
    long now = shared.clock().nanos();
    if (untilNanos == 0) {
      untilNanos = now + (latestNanos - now) / 2;
      slow.run();
    }
    long left = (isStrict && !round.hasQuorum() ? latestNanos : untilNanos) - now;
    isOver = left <= 0;
    if (isOver) {
      return;
    }
    askedNanos.keySet().forEach(node -> shared.health().silent(node, now));
    Set<NodeId> again = new HashSet<>(askedNanos.keySet());
    again.addAll(isStrict ? round.catchingUp() : Set.of());
    again.forEach(this::ask);
    round.slow().forEach(this::ask);
    round.ownIs(isCaughtUp());
    wakeAfter(Math.min(left, shared.fallbackAfter().toNanos()));
  }

  /** A fallback node has no replica that counts, and none to wait for. */
  private boolean isCaughtUp() {
    return !owner || shared.assigner().isCaughtUp(range);
  }

  boolean isDone() {
    return isOver || round.isDone() && !isWorthWaiting();
  }

  /**
   * Whether to wait for owners that are catching up. One that has just joined the replica set needs
   * only a moment, and lacks earlier writes until then.
   */
  private boolean isWorthWaiting() {
    return isStrict
        && round.lacksCaughtUp()
        && shared.health().mayCatchUpSoon(range, epoch, shared.clock().nanos());
  }

  /** Whether a quorum has answered. Only those count that have caught up. */
  boolean hasQuorum() {
    return round.isComplete();
  }

  /** Context of all versions that reachable owners know. */
  ClientContext context() {
    return round.context();
  }
}
