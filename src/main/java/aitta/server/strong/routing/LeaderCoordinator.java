package aitta.server.strong.routing;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.core.strong.request.RequestExecutor;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Caller.RequestTrace;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RunningRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Has a request on a strong bucket answered by the leader of its range, whichever owner that is.
 *
 * <pre>
 * Asking ── refused ──▶ Pausing ── its time is over ──▶ Asking
 *    └───── another leader is named, or this one is gone ───┘
 * </pre>
 *
 * <p>A write goes to another owner only if the last one has surely not done it: one whose answer is
 * lost may be decided, and would be done twice. What only reads may ask anybody again, and so may
 * commands, which have a {@link Request.Place} by which the next leader knows them.
 */
final class LeaderCoordinator implements Coordinator {
  /** Time without an answer after which the others are told that the leader may be gone. */
  private static final Duration SUSPECT_AFTER = Duration.ofMillis(500);

  /**
   * The same for one whose node answers other requests meanwhile, and is probably only busy. At
   * most half of the time that is left: the question may be lost.
   */
  private static final Duration SUSPECT_BUSY_AFTER = Duration.ofSeconds(2);

  /** The same for one that only another owner can reach: it may have died, unnoticed there. */
  private static final Duration SUSPECT_UNREACHABLE_AFTER = Duration.ofMillis(100);

  /** Time between two checks whether the leader can still be reached. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  private final RoutingContext shared;
  private final Request request;
  private final boolean isChange; // commands that write: may be committed despite a redirect
  private final boolean hasPlace; // by which leaders recognize a repetition, see Request.Place
  private final RequestTrace trace;
  private final RunningRequest running;
  private final Search search = new Search();
  private Phase phase;
  private long id; // of the last question, or a repeated refusal would pass for one of the next
  private long deadlineNanos;
  private boolean isRepeated; // as the first question, or its answer, may be lost
  private boolean isClosed;

  LeaderCoordinator(RoutingContext shared, Request request, RunningRequest running) {
    this.shared = shared;
    this.isChange = request instanceof Request.RunCommands && !request.isRead();
    this.hasPlace = isChange && ((Request.RunCommands) request).waiter() == null;
    this.request =
        hasPlace ? ((Request.RunCommands) request).at(shared.leaders().takePlace()) : request;
    this.deadlineNanos = running.deadlineNanos();
    this.trace = running.caller().trace();
    this.running = running;
    ask(null);
  }

  /**
   * @param leader as another owner says, who may know better than this node whether it can be
   *     reached; null if it is unknown: then the owners are asked in turn
   */
  private void ask(NodeId leader) {
    Route route = shared.routes().of(request.key());
    NodeId known = leader == null ? shared.leaders().of(route.range()) : leader;
    boolean isGood = // a former owner would keep the request, and wait for a leader
        leader == null
            ? known != null && route.isOwner(known) && route.reachable().contains(known)
            : route.reachable().contains(leader) || mayAskAnother();
    NodeId asked = isGood ? known : search.next(route, shared.health()::isSilent);
    if (asked == null) {
      pause(route);
      return;
    }
    shared.leaders().learn(route.range(), isGood ? known : null);
    trace.add("asked as leader", asked);
    running.close(id);
    id = running.open();
    int budget = running.millisUntil(deadlineNanos);
    Request sent =
        isRepeatedChange() ? ((Request.RunCommands) request).at(place().repeated()) : request;
    PeerMessage.AskLeader question = new PeerMessage.AskLeader(id, route.range(), sent);
    if (request instanceof Request.RunCommands commands && commands.waiter() != null) {
      // The leader later wakes a blocked client through the same replyTo, under an id of
      // WaitingClients. Only Peers knows that id, so even a local leader must respond through it.
      shared.peers().ask(asked, question, budget);
    } else {
      running.send(asked, question, budget);
    }
    phase = new Asking(route, asked);
    wakeAfter(CHECK_INTERVAL.toNanos());
  }

  private void pause(Route route) {
    phase = new Pausing(route);
    wakeAfter(search.pauseNanos(shared.clock().nanos()));
  }

  private Request.Place place() {
    return ((Request.RunCommands) request).place();
  }

  /** Whether it is a change for which an earlier question has got no answer, and may still come. */
  private boolean isRepeatedChange() {
    return isRepeated && hasPlace;
  }

  /** Whether nothing is done twice if another owner is asked, too. */
  private boolean mayAskAnother() {
    return request.mayRepeat();
  }

  private void wakeAfter(long time) {
    long nanos = shared.clock().nanos() + time;
    running.wakeAt(nanos - deadlineNanos < 0 ? nanos : deadlineNanos);
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.Reply reply) {
    trace.add("answer of", from);
    shared.health().answeredAsLeader(from, shared.clock().nanos());
    if (reply instanceof PeerMessage.Forwarded answer) {
      shared.leaders().learn(phase.route.range(), from);
      end(isRepeatedChange() ? unlessRefused(answer.outcome()) : answer.outcome());
    } else if (reply instanceof PeerMessage.Underway) {
      extendDeadline();
    } else {
      running.close(id); // a question that this refusal has overtaken is void

      if (phase instanceof Asking asking) {
        asking.refused(reply);
      }
    }
    return isClosed ? ENDED : this;
  }

  /**
   * Turns the refusal of a repeated change into "may have been done", as leaders remember results
   * but not refusals. Say A sends B a change twice, and the first message is delayed. B refuses the
   * second as its disk is full, gets room, and then carries out the first.
   */
  private Outcome unlessRefused(Outcome outcome) {
    if (outcome instanceof Outcome.CommandsDone
        || outcome instanceof Outcome.QuorumNotMet unclear && unclear.received() > 0) {
      return outcome;
    }
    return notMet("were asked twice, and refused it the second time" + whatWasDone(true));
  }

  /** Waits for longer, as the leader says that the request takes it long. */
  private void extendDeadline() {
    deadlineNanos =
        shared.clock().nanos() + RequestExecutor.LONGEST.plus(request.timeout()).toNanos();
    if (phase instanceof Asking asking) {
      asking.suspectAtNanos = deadlineNanos;
    }
  }

  @Override
  public Coordinator onWake() {
    long now = shared.clock().nanos();
    phase.wake(now, now - deadlineNanos >= 0);
    return isClosed ? ENDED : this;
  }

  /** What the request waits for. An answer to the last question is taken in either phase. */
  private abstract static sealed class Phase {
    final Route route; // as it was when an owner was last looked for

    Phase(Route route) {
      this.route = route;
    }

    abstract void wake(long nowNanos, boolean isLate);
  }

  /** An owner is asked as the leader, and watched until it answers. */
  private final class Asking extends Phase {
    private final NodeId asked;
    private final boolean wasReachable; // as this node saw it then
    private final long busyUntilNanos;
    private long suspectAtNanos;

    Asking(Route route, NodeId asked) {
      super(route);
      this.asked = asked;
      this.wasReachable = route.reachable().contains(asked);
      long now = shared.clock().nanos();
      this.suspectAtNanos =
          now + (wasReachable ? SUSPECT_AFTER : SUSPECT_UNREACHABLE_AFTER).toNanos();
      this.busyUntilNanos = now + Math.min(SUSPECT_BUSY_AFTER.toNanos(), (deadlineNanos - now) / 2);
    }

    void refused(PeerMessage.Reply reply) {
      if (reply instanceof PeerMessage.LeaderIs is
          && !is.leader().isEmpty()
          && search.takeReferral()) {
        ask(is.leader().get(0));
      } else {
        search.forgetReferrals();
        shared.leaders().learn(route.range(), null); // it has refused, so nothing was done
        pause(route);
      }
    }

    /**
     * Node A has asked B, and hears nothing. If B can no longer be reached, A asks C, unless B may
     * have done the write: then its client is told so. If B is only silent, A tells C, which may
     * elect another leader. A request without a place that cannot be done twice is then asked once
     * more, as a message may be lost; others wait for B.
     */
    @Override
    void wake(long now, boolean isLate) {
      boolean isGone =
          wasReachable && !shared.routes().of(request.key()).reachable().contains(asked);
      boolean isSilent = !isLate && now - suspectAtNanos >= 0 && !isBusy(now);
      if (isGone || isSilent) {
        shared.leaders().learn(route.range(), null); // for those that come now
        shared.health().silent(asked, now);
        reportSuspect();
        suspectAtNanos = now + SUSPECT_AFTER.toNanos();
      }
      boolean isLost = isSilent && (!wasReachable || !isRepeated && !hasPlace);
      if ((isGone || isLost) && mayAskAnother() && !isLate) {
        isRepeated = true;
        ask(null);
      } else if (isGone || isLate) {
        end(
            notMet(
                "were led by "
                    + asked
                    + ", which does not answer"
                    + whatWasDone(isChange || !request.mayRepeat())));
      } else {
        wakeAfter(CHECK_INTERVAL.toNanos());
      }
    }

    private boolean isBusy(long now) {
      return wasReachable
          && now - busyUntilNanos < 0
          && shared.health().hasAnsweredAsLeader(asked, now - SUSPECT_AFTER.toNanos());
    }

    /** Tells the other owners that the leader does not answer this node. */
    private void reportSuspect() {
      for (NodeId owner : route.owners()) {
        if (!owner.equals(asked) && route.reachable().contains(owner)) {
          running.send(owner, new PeerMessage.LeaderSuspected(0, route.range(), asked), 0);
        }
      }
    }
  }

  /** No owner can be reached, or the last one has refused: they are asked again in a moment. */
  private final class Pausing extends Phase {
    Pausing(Route route) {
      super(route);
    }

    @Override
    void wake(long now, boolean isLate) {
      if (isLate) {
        end(notMet("have no leader" + whatWasDone(isChange)));
      } else {
        ask(null);
      }
    }
  }

  private static String whatWasDone(boolean isUnclear) {
    return isUnclear ? "; it may have been done" : "; nothing was done";
  }

  private Outcome notMet(String why) {
    Route route = phase.route;
    int n = route.owners().size();
    return new Outcome.QuorumNotMet(
        n / 2 + 1, 0, "the owners " + route.owners() + " of range " + route.range() + " " + why);
  }

  private void end(Outcome outcome) {
    close();
    running.answer(outcome);
  }

  @Override
  public void close() {
    if (hasPlace && !isClosed) {
      shared.leaders().givePlace(place());
    }
    isClosed = true;
    running.close(id);
  }

  /** Decides whom to ask, and when, while the leader is unknown. It outlasts the phases. */
  private static final class Search {
    /** Time until owners without a leader are asked again, at first. */
    private static final Duration PAUSE = Duration.ofMillis(10);

    /** Later pauses are 1/8 of the time without a leader so far: many requests wait for one. */
    private static final int BACKOFF_DIVISOR = 8;

    /** Redirects that are followed without a pause: A may name B as the leader, and B name A. */
    private static final int MAX_REFERRALS = 2;

    private int turn; // counts the owners that were asked without knowing the leader
    private int referrals; // since the last pause after a refusal
    private long lostNanos; // when the first pause began; 0 for none

    /**
     * Next owner in turn; one that is silent only if all are, since a write may be lost there.
     *
     * @return null if none can be reached
     */
    NodeId next(Route route, Predicate<NodeId> isSilent) {
      List<NodeId> here = route.owners().stream().filter(route.reachable()::contains).toList();
      List<NodeId> responsive = here.stream().filter(isSilent.negate()).toList();
      List<NodeId> asked = responsive.isEmpty() ? here : responsive;
      return asked.isEmpty() ? null : asked.get(turn++ % asked.size());
    }

    /** Counts a redirect, and says whether to follow it. */
    boolean takeReferral() {
      return referrals++ < MAX_REFERRALS;
    }

    void forgetReferrals() {
      referrals = 0;
    }

    /** Length of a pause that begins now. */
    long pauseNanos(long nowNanos) {
      lostNanos = lostNanos == 0 ? nowNanos : lostNanos;
      return Math.max(PAUSE.toNanos(), (nowNanos - lostNanos) / BACKOFF_DIVISOR);
    }
  }
}
