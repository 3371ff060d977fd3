package aitta.server.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.server.coordinator.Caller.RequestTrace;
import aitta.server.log.Judge;
import aitta.server.peer.PeerMessage;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Has a request on a strong bucket, or a conditional write, answered by the leader of its range,
 * whichever owner that is.
 *
 * <p>A write goes to another owner only if the last one has surely not done it: one whose answer is
 * lost may be decided, and would be done twice. What only reads may ask anybody again, and so may
 * commands, which have a {@link Request.Place} by which the next leader knows them. In eventual
 * buckets a leader asks back before it writes, and does nothing without an answer.
 */
final class LeaderCoordinator implements Coordinator {
  /** Time until owners without a leader are asked again, at first. */
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** Later pauses are 1/8 of the time without a leader so far: many requests wait for one. */
  private static final int BACKOFF_DIVISOR = 8;

  /** Time without an answer after which the others are told that the leader may be gone. */
  private static final Duration SUSPECT_AFTER = Duration.ofMillis(500);

  /** The same for one that only another owner can reach: it may have died, unnoticed there. */
  private static final Duration SUSPECT_UNREACHABLE_AFTER = Duration.ofMillis(100);

  /** Time between two checks whether the leader can still be reached. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /** Redirects that are followed without a pause: A may name B as the leader, and B name A. */
  private static final int MAX_REFERRALS = 2;

  private final CoordinatorContext shared;
  private final Request request;
  private Request.Place place; // of a change that may come again; null for others, and at the end
  private final RequestTrace trace;
  private final RunningRequest running;
  private final UnaryOperator<Outcome> translate;
  private long deadlineNanos;
  private long lostNanos; // when the first pause without a leader began; 0 for none
  private long id; // of the last question, or a repeated refusal would pass for one of the next
  private Route route;
  private NodeId asked; // null during a pause
  private boolean wasReachable; // what was asked, as this node saw it then
  private boolean isRepeated; // as the first question, or its answer, may be lost
  private long suspectAtNanos;
  private boolean mayBeDone; // by the owner that is asked
  private int referrals; // since the last pause
  private int turn; // counts the owners that were asked without knowing the leader

  private LeaderCoordinator(
      CoordinatorContext shared,
      Request request,
      RunningRequest running,
      UnaryOperator<Outcome> translate) {
    this.shared = shared;
    boolean isPlaced =
        request instanceof Request.RunCommands run && !run.isRead() && run.waiter() == null;
    this.place = isPlaced ? shared.leaders().takePlace() : null;
    this.request = isPlaced ? ((Request.RunCommands) request).at(place) : request;
    this.deadlineNanos = running.deadlineNanos();
    this.trace = running.caller().trace();
    this.running = running;
    this.translate = translate;
    this.mayBeDone = !request.mayRepeat() && shared.buckets().isStrong(request.key().bucket());
  }

  static Coordinator create(CoordinatorContext shared, Request request, RunningRequest running) {
    return create(shared, request, running, outcome -> outcome);
  }

  /**
   * @param translate makes the client's outcome of the leader's
   */
  static Coordinator create(
      CoordinatorContext shared,
      Request request,
      RunningRequest running,
      UnaryOperator<Outcome> translate) {
    return new LeaderCoordinator(shared, request, running, translate).ask(null);
  }

  /**
   * @param leader as another owner says, who may know better than this node whether it can be
   *     reached; null if it is unknown: then the owners are asked in turn
   */
  private Coordinator ask(NodeId leader) {
    route = shared.routes().of(request.key());
    NodeId known = leader == null ? shared.leaders().of(route.range()) : leader;
    boolean isGood =
        known != null && (route.reachable().contains(known) || leader != null && mayAskAnother());
    asked = isGood ? known : next();
    if (asked == null) {
      return pause();
    }
    wasReachable = route.reachable().contains(asked);
    shared.leaders().learn(route.range(), isGood ? known : null);
    trace.add("asked as leader", asked);
    shared.peers().close(id);
    id = shared.peers().open((from, reply) -> running.tell(new Replied(from, reply)));
    int budget = shared.budgetMillis(deadlineNanos);
    Request sent =
        isRepeatedChange() ? ((Request.RunCommands) request).at(place.repeated()) : request;
    shared.peers().ask(asked, new PeerMessage.AskLeader(id, route.range(), sent), budget);
    suspectAtNanos =
        shared.clock().nanos()
            + (wasReachable ? SUSPECT_AFTER : SUSPECT_UNREACHABLE_AFTER).toNanos();
    wakeAfter(CHECK_INTERVAL.toNanos());
    return this;
  }

  /** Whether it is a change for which an earlier question has got no answer, and may still come. */
  private boolean isRepeatedChange() {
    return isRepeated && place != null;
  }

  /** Whether nothing is done twice if another owner is asked, too. */
  private boolean mayAskAnother() {
    return place != null || !mayBeDone;
  }

  /** Next owner in turn; one that is silent only if all are, since a write may be lost there. */
  private NodeId next() {
    List<NodeId> here =
        route.owners().stream().filter(owner -> route.reachable().contains(owner)).toList();
    List<NodeId> responsive =
        here.stream().filter(owner -> !shared.health().isSilent(owner)).toList();
    List<NodeId> asked = responsive.isEmpty() ? here : responsive;
    return asked.isEmpty() ? null : asked.get(turn++ % asked.size());
  }

  private Coordinator pause() {
    asked = null;
    long now = shared.clock().nanos();
    lostNanos = lostNanos == 0 ? now : lostNanos;
    wakeAfter(Math.max(PAUSE.toNanos(), (now - lostNanos) / BACKOFF_DIVISOR));
    return this;
  }

  private void wakeAfter(long time) {
    long nanos = shared.clock().nanos() + time;
    running.wakeAt(nanos - deadlineNanos < 0 ? nanos : deadlineNanos);
  }

  @Override
  public Coordinator onReplied(Replied message) {
    trace.add("answer of", message.from());
    shared.health().answered(message.from());
    if (message.reply().id() != id) {
      return onEarlierLeader(message); // it came while another owner was asked
    }
    if (message.reply() instanceof PeerMessage.Forwarded answer) {
      shared.leaders().learn(route.range(), message.from());
      return end(isRepeatedChange() ? unlessRefused(answer.outcome()) : answer.outcome());
    }
    if (message.reply() instanceof PeerMessage.Underway underway) {
      return underway.back() == 0 ? extendDeadline() : confirmWanted(message.from(), underway);
    }
    if (!message.from().equals(asked)) {
      return this;
    }
    boolean isReferred =
        message.reply() instanceof PeerMessage.LeaderIs is && !is.leader().isEmpty();
    if (isReferred && referrals++ < MAX_REFERRALS) {
      return ask(((PeerMessage.LeaderIs) message.reply()).leader().get(0));
    }
    referrals = 0;
    shared.leaders().learn(route.range(), null); // it has refused, so nothing was done
    return pause();
  }

  /**
   * A leader keeps its answer to a repeated change, but no refusal: one whose disk is full refuses
   * the second question, and does the first, which comes late, when there is room again.
   */
  private Outcome unlessRefused(Outcome outcome) {
    if (outcome instanceof Outcome.CommandsDone
        || outcome instanceof Outcome.QuorumNotMet unclear && unclear.received() > 0) {
      return outcome;
    }
    return notMet("were asked twice, and refused it the second time" + whatWasDone(true));
  }

  /** Keeps an earlier leader from doing what the next one was asked for. */
  private Coordinator onEarlierLeader(Replied message) {
    if (message.reply() instanceof PeerMessage.Underway underway) {
      shared.peers().tell(message.from(), underway.unwanted());
    }
    return this;
  }

  /** Waits for longer, as the leader says that the request takes it long. */
  private Coordinator extendDeadline() {
    deadlineNanos = shared.clock().nanos() + Judge.LONGEST.plus(request.timeout()).toNanos();
    suspectAtNanos = deadlineNanos;
    return this;
  }

  private Coordinator confirmWanted(NodeId by, PeerMessage.Underway underway) {
    if (running.isWanted()) {
      mayBeDone = true;
      shared.peers().tell(by, new PeerMessage.GoOn(underway.back()));
      return this;
    }
    shared.peers().tell(by, underway.unwanted());
    return end(WriteOutcomes.UNWANTED);
  }

  @Override
  public Coordinator onWake() {
    long now = shared.clock().nanos();
    boolean isLate = now - deadlineNanos >= 0;
    if (asked == null) {
      return isLate ? end(notMet("have no leader" + whatWasDone(place != null))) : ask(null);
    }
    boolean isGone = wasReachable && !shared.routes().of(request.key()).reachable().contains(asked);
    boolean isSilent = !isLate && now - suspectAtNanos >= 0;
    if (isGone || isSilent) {
      shared.leaders().learn(route.range(), null); // for those that come now
      shared.health().silent(asked, now);
      reportSuspect();
      suspectAtNanos = now + SUSPECT_AFTER.toNanos();
    }
    boolean isLost = isSilent && (!wasReachable || !isRepeated && place == null);
    if ((isGone || isLost) && mayAskAnother() && !isLate) {
      isRepeated = true;
      return ask(null);
    }
    if (isGone || isLate) {
      String what = whatWasDone(mayBeDone);
      return end(notMet("were led by " + asked + ", which does not answer" + what));
    }
    wakeAfter(CHECK_INTERVAL.toNanos());
    return this;
  }

  private static String whatWasDone(boolean isUnclear) {
    return isUnclear ? "; it may have been done" : "; nothing was done";
  }

  /** Tells the other owners that the leader does not answer this node. */
  private void reportSuspect() {
    for (NodeId owner : route.owners()) {
      if (!owner.equals(asked) && route.reachable().contains(owner)) {
        shared.peers().ask(owner, new PeerMessage.DoubtLeader(0, route.range(), asked), 0);
      }
    }
  }

  private Outcome notMet(String why) {
    int n = route.owners().size();
    return new Outcome.QuorumNotMet(
        n / 2 + 1, 0, "the owners " + route.owners() + " of range " + route.range() + " " + why);
  }

  private Coordinator end(Outcome outcome) {
    close();
    running.answer(translate.apply(outcome));
    return ENDED;
  }

  @Override
  public void close() {
    if (place != null) {
      shared.leaders().givePlace(place);
      place = null;
    }
    shared.peers().close(id);
  }
}
