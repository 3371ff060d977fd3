package aitta.server.strong.routing;

import aitta.core.model.NodeId;
import aitta.core.raft.Confirmation;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.DroppedResponse;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.cluster.request.RunningRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Routes one request on a strong bucket to the Raft leader of its range, following redirects and
 * retrying until the deadline.
 *
 * <pre>
 * Asking ── refused ──▶ Pausing ── backoff elapsed ──▶ Asking
 *    └────── redirected, or the leader is unreachable ─────┘
 * </pre>
 *
 * <p>A write is sent to another owner only if the previous owner has certainly not executed it. If
 * a response is lost, the write may have been committed, and a retry would execute it twice. Reads
 * can always be retried. So can Redis commands, because leaders deduplicate them by their {@link
 * Request.DedupId}.
 *
 * <p>A Redis client cannot choose a timeout. Each progress report of the leader therefore restarts
 * the timeout of a Redis command, here and at the leader, unless it is a write that has already
 * expired. Other requests keep the deadline that their client has chosen.
 */
final class LeaderCoordinator implements Coordinator {
  /** Interval between checks of whether the leader is still reachable. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /** The wait for a Redis reply after the leader has announced a large transfer. */
  private static final Duration MAX_TRANSFER = Duration.ofSeconds(30);

  /** The slowest transfer of a large Redis command that is waited for. */
  private static final long SLOWEST_NANOS_PER_BYTE = 2_000;

  /** The size in bytes from which a Redis command gets additional time for its transfer. */
  private static final int LARGE_BYTES = 128 << 10;

  private final RoutingContext shared;
  private final Request request;
  // Whether the request is a Redis write. Such a write may be committed even if the leader responds
  // with a redirect.
  private final boolean isChange;
  private final boolean hasDedupId; // whether the request has an id for deduplication
  private final RequestTrace trace;
  private final RunningRequest running;
  private final Search search = new Search();
  private @Nullable Phase phase;
  // The correlation id. Each attempt gets a new id, so that a duplicated refusal is not attributed
  // to a later attempt.
  private long id;
  private long deadlineNanos; // when to give up
  private long lastAttemptNanos; // the deadline for a leader to begin the request
  private boolean isRepeated; // whether the request was resent after an attempt without a response
  private @Nullable Outcome overloaded; // set while the latest attempt was refused for overload
  private boolean isClosed;

  LeaderCoordinator(RoutingContext shared, Request request, RunningRequest running) {
    this.shared = shared;
    this.isChange = request instanceof Request.RunCommands && !request.isRead();
    this.hasDedupId = isChange && ((Request.RunCommands) request).waiter() == null;
    this.request =
        hasDedupId
            ? ((Request.RunCommands) request).at(shared.leaders().acquireDedupId())
            : request;
    this.deadlineNanos = running.deadlineNanos();
    this.lastAttemptNanos = deadlineNanos;
    this.trace = running.trace();
    this.running = running;
    ask(null);
  }

  /**
   * Sends the request to the presumed leader.
   *
   * @param leader the leader named in a redirect, which may be more current than this node's view
   *     of reachability. If null, the cached leader is used, or else the owners are tried in
   *     rotation
   */
  private void ask(@Nullable NodeId leader) {
    Route route = shared.routes().of(request.key());
    NodeId known = leader == null ? shared.leaders().of(route.range()) : leader;
    // A cached leader must still be an owner: a former owner would queue the request and wait for
    // an election.
    boolean isUsableLeader =
        leader == null
            ? known != null
                && route.isOwner(known)
                && route.reachable().contains(known)
                && shared.peers().phases().isServing(known)
            : mayFollow(leader, route);
    NodeId asked = isUsableLeader ? known : search.next(route, this::isAvoided);
    // The longer wait for a transfer does not allow a later attempt at a write.
    if (request.isRead() && phase instanceof Asking last && last.hasReported) {
      lastAttemptNanos =
          earlier(deadlineNanos, shared.clock().nanos() + request.timeout().toNanos());
    }
    boolean isLate = shared.clock().nanos() - lastAttemptNanos >= 0;
    if (asked == null || isLate || running.isCancelled()) {
      pause(route);
      return;
    }
    shared.leaders().learn(route.range(), isUsableLeader ? known : null);
    trace.add("asked as leader", asked);
    overloaded = null;
    running.close(id);
    id = running.open();
    Request sent =
        isRepeatedChange() ? ((Request.RunCommands) request).at(dedupId().repeated()) : request;
    Confirmation confirmation =
        request.isRead() ? shared.leaders().confirmation(route.range()) : null;
    StrongMessage.ForwardToLeader message =
        new StrongMessage.ForwardToLeader(id, route.range(), sent, confirmation, running.tenant());
    if (request instanceof Request.RunCommands commands && commands.waiter() != null) {
      // The leader later wakes a blocked client by sending a second response to the same replyTo,
      // under an id that BlockingCommandTracker has registered with Peers. So the request must go
      // through Peers even if the leader is this node.
      shared.peers().askUntil(asked, message, lastAttemptNanos);
    } else {
      running.sendUntil(asked, message, lastAttemptNanos);
    }
    phase = new Asking(route, asked, isUsableLeader);
    deadlineNanos = lastAttemptNanos + transferNanos(asked);
    wakeAfter(CHECK_INTERVAL.toNanos());
  }

  /** Returns whether to follow a redirect. A node of unknown phase may be frozen or starting. */
  private boolean mayFollow(NodeId leader, Route route) {
    return route.reachable().contains(leader)
        ? shared.peers().phases().isKnown(leader)
        : mayAskAnother();
  }

  private boolean isAvoided(NodeId owner) {
    return shared.health().isSilent(owner) || !shared.peers().phases().isServing(owner);
  }

  /** Returns the additional time for sending a large Redis command to another node. */
  private long transferNanos(NodeId to) {
    return request instanceof Request.RunCommands run
            && run.commands().length >= LARGE_BYTES
            && !to.equals(shared.peers().self())
        ? Math.min(MAX_TRANSFER.toNanos(), run.commands().length * SLOWEST_NANOS_PER_BYTE)
        : 0;
  }

  private void pause(Route route) {
    deadlineNanos = lastAttemptNanos;
    phase = new Pausing(route);
    wakeAfter(search.pauseNanos(shared.clock().nanos()));
  }

  private static long later(long oneNanos, long otherNanos) {
    return oneNanos - otherNanos > 0 ? oneNanos : otherNanos;
  }

  private static long earlier(long oneNanos, long otherNanos) {
    return oneNanos - otherNanos < 0 ? oneNanos : otherNanos;
  }

  private Request.DedupId dedupId() {
    return Objects.requireNonNull(((Request.RunCommands) request).dedupId());
  }

  /**
   * Returns whether this is a retried write whose earlier attempt got no response and may still
   * reach a leader.
   */
  private boolean isRepeatedChange() {
    return isRepeated && hasDedupId;
  }

  /** Returns whether the request can be retried at another owner without being executed twice. */
  private boolean mayAskAnother() {
    return request.mayRepeat();
  }

  private void wakeAfter(long time) {
    long nanos = shared.clock().nanos() + time;
    running.wakeAt(nanos - deadlineNanos < 0 ? nanos : deadlineNanos);
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.PeerResponse reply) {
    trace.add("answer of", from);
    shared.health().answeredAsLeader(from, shared.clock().nanos());
    Outcome outcome = outcomeOf(reply);
    if (reply instanceof PeerMessage.Forwarded timed) {
      trace.leaderSpent(1000 * timed.executingMicros(), 1000 * timed.replicatingMicros());
    }
    if (DroppedResponse.isNotice(reply) && mayAskAnother()) {
      isRepeated = true;
      pause(phase().route);
    } else if (outcome != null) {
      shared.leaders().learn(phase().route.range(), from);
      if (request.isRead()) {
        close();
        return QueuedRead.answerOrWait(shared, request, running, outcome);
      }
      end(isRepeated && isChange ? unlessRefused(outcome) : outcome);
    } else if (reply instanceof PeerMessage.InProgress report) {
      if (phase instanceof Asking asking) {
        asking.progressed(report);
      }
    } else {
      running.close(id); // ignore any later response to the refused attempt

      if (phase instanceof Asking asking) {
        asking.refused(reply);
      }
    }
    return isClosed ? ENDED : this;
  }

  /** Returns the outcome in a leader's response, or null if the response is not final. */
  static @Nullable Outcome outcomeOf(PeerMessage.PeerResponse reply) {
    if (reply instanceof PeerMessage.Refused refused
        && refused.reason() == PeerMessage.Reason.INTERNAL_ERROR) {
      return new Outcome.Failed(refused.detail());
    }
    return reply instanceof PeerMessage.Forwarded answer ? answer.outcome() : null;
  }

  /**
   * Converts the refusal of a retried write into an unknown outcome. Leaders remember results but
   * not refusals, so an earlier attempt may still be executed. For example, A sends a write to B
   * twice, and the first message is delayed. B refuses the second message because its disk is full,
   * frees some space, and then executes the first message.
   */
  private Outcome unlessRefused(Outcome outcome) {
    if (outcome instanceof Outcome.CommandsDone
        || outcome instanceof Outcome.Blocked
        || outcome instanceof Outcome.QuorumNotMet notMetOutcome && notMetOutcome.received() > 0) {
      return outcome;
    }
    return notMet("refused a retry of the request after the first attempt got no response", true);
  }

  @Override
  public Coordinator onWake() {
    long now = shared.clock().nanos();
    phase().wake(now, now - deadlineNanos >= 0);
    return isClosed ? ENDED : this;
  }

  /**
   * The state of the routed request. A response to the latest attempt is accepted in every state.
   */
  private abstract static sealed class Phase {
    final Route route; // the route at the start of this state

    Phase(Route route) {
      this.route = route;
    }

    abstract void wake(long nowNanos, boolean isLate);
  }

  /** The request has been sent to the presumed leader, which is monitored until it responds. */
  private final class Asking extends Phase {
    private final NodeId asked;
    private final boolean isKnownLeader; // false for an owner that was tried in rotation
    private final boolean wasReachable; // this node's view when the request was sent
    private final LeaderSuspicion suspicion;
    private long transferUntilNanos; // the request is not resent during a large transfer
    private long halfTimeNanos; // halfway from the last sign of life to the deadline
    private long reportedNanos; // when the last progress report arrived, if there was one
    private boolean hasReported;

    Asking(Route route, NodeId asked, boolean isKnownLeader) {
      super(route);
      this.asked = asked;
      this.isKnownLeader = isKnownLeader;
      this.wasReachable = route.reachable().contains(asked);
      long now = shared.clock().nanos();
      this.suspicion =
          new LeaderSuspicion(now, lastAttemptNanos, wasReachable, !route.remote().isEmpty());
      this.transferUntilNanos = now + transferNanos(asked);
      this.halfTimeNanos = now + (lastAttemptNanos - now) / 2;
    }

    /**
     * Handles a progress report or, if it needs no confirmation, the announcement of a transfer.
     */
    void progressed(PeerMessage.InProgress report) {
      long now = shared.clock().nanos();
      boolean isRedis = request instanceof Request.RunCommands;
      boolean isTransfer = isRedis && report.proceedId() == 0;
      hasReported = true;
      reportedNanos = now;
      halfTimeNanos = now + request.timeout().toNanos() / 2;
      suspicion.restart(now, isTransfer);
      long queuedNanos = running.overdueNanos(now);
      if (!isRedis
          || running.isCancelled()
          || (isChange && now - deadlineNanos >= 0)
          || queuedNanos > RunningRequest.MAX_QUEUED.plus(MAX_TRANSFER).toNanos()) {
        return;
      }
      long renewedNanos = now + request.timeout().toNanos();
      if (isTransfer) {
        transferUntilNanos = now + MAX_TRANSFER.toNanos();
        deadlineNanos = later(deadlineNanos, transferUntilNanos);
      } else if (queuedNanos <= RunningRequest.MAX_QUEUED.toNanos()) {
        lastAttemptNanos = later(lastAttemptNanos, renewedNanos);
        shared.peers().tell(asked, new PeerMessage.Proceed(report.proceedId()));
      }
      deadlineNanos = later(deadlineNanos, renewedNanos);
    }

    void refused(PeerMessage.PeerResponse reply) {
      if (reply instanceof StrongMessage.LeaderHint is
          && !is.leader().isEmpty()
          && search.countRedirect()) {
        NodeId leader = is.leader().get(0);
        if (!mayFollow(leader, route)) {
          // Followers get no heartbeats, so nothing else may reveal that their leader is dead.
          running.send(asked, new StrongMessage.LeaderSuspected(0, route.range(), leader), 0);
        }
        ask(leader);
      } else {
        if (isKnownLeader
            && reply instanceof PeerMessage.Refused refusal
            && refusal.reason() == PeerMessage.Reason.STARTING) {
          reportSuspect(); // The followers may not know that their leader has restarted.
        }
        if (reply instanceof PeerMessage.Refused busy
            && busy.reason() == PeerMessage.Reason.OVERLOADED) {
          overloaded = new Outcome.Overloaded(busy.detail());
        }
        search.resetRedirects();
        // the request was refused, so it has not been executed
        shared.leaders().learn(route.range(), null);
        pause(route);
      }
    }

    /**
     * Checks on a leader that has not responded yet. Suppose node A has sent the request to B.
     *
     * <p>If B has become unreachable, A retries at C if that is safe, and otherwise reports an
     * unknown outcome to the client. If B is reachable but unresponsive, A notifies C, which may
     * start an election. An idempotent request without a deduplication id is then resent once, in
     * case a message was lost. A refusal of a resent write leaves its outcome unknown, so a write
     * with such an id is resent only if B sends nothing at all, or after half of its time. Other
     * requests keep waiting for B.
     */
    @Override
    void wake(long now, boolean isLate) {
      boolean isGone =
          wasReachable && !shared.routes().of(request.key()).reachable().contains(asked);
      boolean isSilent =
          !isLate
              && suspicion.isDue(now, since -> shared.health().hasAnsweredAsLeader(asked, since));
      if (isGone || isSilent) {
        shared.leaders().learn(route.range(), null); // keep new requests away from this leader
        shared.health().silent(asked, now);
        shared.peers().phases().suspect(asked);
        reportSuspect();
        suspicion.restart(now, false);
      }
      boolean isInTransfer = now - transferUntilNanos < 0;
      boolean mayResend =
          hasDedupId
              ? now - halfTimeNanos >= 0 || !isRepeated && !shared.peers().phases().isKnown(asked)
              : !isRepeated;
      boolean isLost = isSilent && (!wasReachable || mayResend && !isInTransfer);
      if ((isGone || isLost) && mayAskAnother() && !isLate) {
        isRepeated = true;
        ask(null);
      } else if (isLate && !isGone && hasReportedRecently(now)) {
        end(stillWorking());
      } else if (isGone || isLate) {
        end(
            notMet(
                isKnownLeader || hasReported
                    ? "elected " + asked + " as their leader, but it does not respond"
                    : "may still be electing a leader, and " + asked + " does not respond",
                isChange || !request.mayRepeat()));
      } else {
        wakeAfter(CHECK_INTERVAL.toNanos());
      }
    }

    private Outcome stillWorking() {
      String why =
          "the leader "
              + asked
              + " of range "
              + route.range()
              + " "
              + Outcome.QuorumNotMet.STILL_WORKING;
      return request.isRead()
          ? new Outcome.Busy(why)
          : new Outcome.QuorumNotMet(route.quorum(true), 0, why + "; it may have been done");
    }

    private boolean hasReportedRecently(long now) {
      return hasReported && now - reportedNanos < 2 * LeaderSuspicion.SUSPECT_AFTER.toNanos();
    }

    /** Notifies the other owners that the leader is not responding to this node. */
    private void reportSuspect() {
      for (NodeId owner : route.owners()) {
        if (!owner.equals(asked) && route.reachable().contains(owner)) {
          running.send(owner, new StrongMessage.LeaderSuspected(0, route.range(), asked), 0);
        }
      }
    }
  }

  /**
   * The request backs off before the next attempt, because no owner is reachable or the last
   * attempt was refused.
   */
  private final class Pausing extends Phase {
    Pausing(Route route) {
      super(route);
    }

    @Override
    void wake(long now, boolean isLate) {
      if (isLate) {
        boolean mayHaveTakenEffect = isChange || (isRepeated && !request.isRead());
        end(
            overloaded == null || mayHaveTakenEffect
                ? notMet("have no leader", isChange)
                : overloaded);
      } else if (running.isCancelled()) {
        end(notMet("did not respond before the command was cancelled", isChange));
      } else {
        ask(null);
      }
    }
  }

  private Outcome notMet(String why, boolean mayHaveTakenEffect) {
    Route route = phase().route;
    int majority = route.quorum(true);
    String detail = "the owners " + route.owners() + " of range " + route.range() + " " + why;
    return mayHaveTakenEffect
        ? new Outcome.QuorumNotMet(majority, 0, detail + "; it may have been done")
        : Outcome.QuorumNotMet.withoutEffect(majority, detail);
  }

  private void end(Outcome outcome) {
    close();
    running.answer(outcome);
  }

  @Override
  public void close() {
    if (hasDedupId && !isClosed) {
      shared.leaders().releaseDedupId(dedupId());
    }
    isClosed = true;
    running.close(id);
  }

  /**
   * Chooses the next owner to try, and the backoff, while the leader is unknown. Its state is kept
   * across attempts.
   */
  private static final class Search {
    /** Minimum backoff before the next attempt when no leader is known. */
    private static final Duration PAUSE = Duration.ofMillis(10);

    /**
     * The backoff is the time spent without a leader divided by this number. It has to grow,
     * because many requests may be retrying at once.
     */
    private static final int BACKOFF_DIVISOR = 8;

    /**
     * Maximum number of redirects to follow without a backoff. It breaks loops in which A names B
     * as the leader and B names A.
     */
    private static final int MAX_REDIRECTS = 2;

    private int rotation; // round-robin counter over the owners
    private int redirects; // redirects since the last backoff
    private long lostNanos; // start of the first backoff; 0 before it

    /**
     * Returns the next reachable owner in round-robin order. Unresponsive owners are skipped unless
     * all owners are unresponsive, because a write that gets no response has an unknown outcome.
     *
     * @return null if no owner is reachable
     */
    @Nullable NodeId next(Route route, Predicate<NodeId> isSilent) {
      List<NodeId> here = route.owners().stream().filter(route.reachable()::contains).toList();
      List<NodeId> responsive = here.stream().filter(isSilent.negate()).toList();
      List<NodeId> asked = responsive.isEmpty() ? here : responsive;
      return asked.isEmpty() ? null : asked.get(rotation++ % asked.size());
    }

    /** Counts a redirect and returns whether it may be followed without a backoff. */
    boolean countRedirect() {
      return redirects++ < MAX_REDIRECTS;
    }

    void resetRedirects() {
      redirects = 0;
    }

    /** Returns the duration of a backoff that starts now. */
    long pauseNanos(long nowNanos) {
      lostNanos = lostNanos == 0 ? nowNanos : lostNanos;
      return Math.max(PAUSE.toNanos(), (nowNanos - lostNanos) / BACKOFF_DIVISOR);
    }
  }

  private Phase phase() {
    return Objects.requireNonNull(phase);
  }
}
