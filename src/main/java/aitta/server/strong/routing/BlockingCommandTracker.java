package aitta.server.strong.routing;

import aitta.core.fairness.Tenant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.DroppedResponse;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.cluster.request.RequestActor;
import aitta.server.cluster.request.RequestPool;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.concurrent.Stages;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the clients of this node that are in a blocking Redis command, such as {@code BLPOP}. The
 * clients are queued at the leader of the range; this actor keeps an entry and a timer for each
 * client.
 *
 * <p>The command is resent when the leader requests it, when the leader becomes unreachable, and
 * periodically in case a response was lost. When the client's timeout expires, a final non-blocking
 * attempt cancels the wait at the leader. The leader therefore pops no element for a client that
 * has already timed out.
 *
 * <p>Each client has at most one attempt in flight. Otherwise a delayed attempt could arrive after
 * the final attempt and pop an element that no client receives.
 */
public final class BlockingCommandTracker extends AbstractBehavior<BlockingCommandTracker.Command> {
  public sealed interface Command {}

  /**
   * Starts a blocking command.
   *
   * @param replyTo receives exactly one outcome, possibly hours later
   */
  public record Submit(
      Request.RunCommands request, Tenant tenant, RequestTrace trace, ActorRef<Outcome> replyTo)
      implements Command {}

  /**
   * Unblocks a client before its timeout.
   *
   * @param client id of the {@link Request.Waiter}
   * @param isGone whether the client has closed, which cancels the command. Only its first attempt
   *     still completes, because a client that has closed just its sending side reads the reply
   */
  public record Release(long client, boolean isGone) implements Command {}

  private record Answered(long replyId, Request.RunCommands asked, Outcome outcome)
      implements Command {}

  private record Replied(long client, PeerMessage.PeerResponse reply) implements Command {}

  private record Wake(long client, long replyId) implements Command {}

  private enum CheckReachability implements Command {
    INSTANCE
  }

  /** Delay before a failed attempt is retried. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  /**
   * How long failed attempts are retried. Retries are safe because the leader deduplicates them.
   */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Limits the rate at which blocked commands are resent in case a response was lost. The interval
   * between resends is this duration times the number of blocked clients (5 s for 1,000 clients),
   * but at least the request's timeout.
   */
  private static final Duration RENEWAL_SPACING = Duration.ofMillis(5);

  /**
   * Maximum interval between resends of a blocked command. It must be short enough that the leader
   * still remembers a lost response when the resend arrives.
   */
  private static final Duration MAX_RENEWAL = Duration.ofSeconds(60);

  /** Interval between checks of the leaders' reachability while any client is blocked. */
  private static final Duration REACHABILITY_CHECK_INTERVAL = Duration.ofMillis(250);

  /** The state of one client's blocking command. */
  private static final class BlockedCommand {
    Request.RunCommands request;
    final Tenant tenant;
    final RequestTrace trace;
    final ActorRef<Outcome> replyTo;
    final long sinceNanos;
    long replyId; // correlation id for the leader's later messages
    boolean isAsking; // whether an attempt is in flight
    boolean isResendRequested; // whether the leader asked for a resend during that attempt
    boolean hasWaited;
    // whether the leader may have popped an element: the client was queued there, or a response was
    // lost
    boolean mayBeServed;
    boolean isDue; // whether the client has timed out or was unblocked
    boolean isGone; // whether the client has closed
    boolean isLast; // whether the final, non-blocking attempt was sent
    long failedNanos; // start of the current series of failed attempts
    boolean hasFailed;

    BlockedCommand(Submit message, long sinceNanos) {
      this.request = message.request();
      this.tenant = message.tenant();
      this.trace = message.trace();
      this.replyTo = message.replyTo();
      this.sinceNanos = sinceNanos;
    }

    long client() {
      return waiterOf(request).id();
    }

    Key key() {
      return request.key();
    }
  }

  private final TimerScheduler<Command> timers;
  private final Peers peers;
  private final NodeClock clock;
  private final Route.Routes routes;
  private final LeaderCache leaders;
  private final RequestPool routers;
  private final Map<Long, BlockedCommand> waiting = new HashMap<>();
  private Set<NodeId> reachable = Set.of();

  private BlockingCommandTracker(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      RoutingContext shared,
      RequestPool routers) {
    super(context);
    this.timers = timers;
    this.peers = shared.peers();
    this.clock = shared.clock();
    this.routes = shared.routes();
    this.leaders = shared.leaders();
    this.routers = routers;
  }

  /**
   * Creates the actor.
   *
   * @param routers the actors that send each attempt to the leader
   */
  public static Behavior<Command> create(RoutingContext shared, RequestPool routers) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new BlockingCommandTracker(context, timers, shared, routers)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Submit.class, this::onSubmit)
        .onMessage(Release.class, this::onRelease)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Wake.class, this::onWake)
        .onMessage(CheckReachability.class, message -> onCheckReachability())
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  private Behavior<Command> onSubmit(Submit message) {
    BlockedCommand blocked = new BlockedCommand(message, clock.nanos());
    long client = blocked.client();
    blocked.replyId =
        peers.open(getContext().getSelf(), (from, reply) -> new Replied(client, reply));
    waiting.put(client, blocked);
    ask(blocked);
    return this;
  }

  private void ask(BlockedCommand blocked) {
    timers.cancel(blocked);
    blocked.isAsking = true;
    blocked.isResendRequested = false;
    blocked.isLast = blocked.isDue;
    long replyId = blocked.replyId;
    NodeId self = peers.self();
    Request.RunCommands asked =
        new Request.RunCommands(
            blocked.key(),
            blocked.request.commands(),
            blocked.request.isRead(),
            timeout(blocked),
            state(blocked, blocked.isLast ? 0 : replyId));
    long deadlineNanos = clock.nanos() + asked.timeout().toNanos();
    CompletionStage<Outcome> response =
        AskPattern.ask(
            routers.actorFor(asked.key()),
            replyTo ->
                new RequestActor.Submit(
                    asked, deadlineNanos, blocked.tenant, blocked.trace, null, replyTo),
            asked.timeout().plus(RequestActor.LOST_AFTER),
            getContext().getSystem().scheduler());
    // The context's own ask would deliver the response through a thread of the common pool.
    getContext()
        .pipeToSelf(
            Stages.direct(response),
            (outcome, failure) ->
                new Answered(
                    replyId, asked, failure == null ? outcome : RequestActor.aborted(self)));
  }

  /**
   * Returns the timeout of the next attempt. This is normally the request's own timeout. After a
   * failure, it is capped at the time that remains of {@link #RETRY_NANOS}.
   */
  private Duration timeout(BlockedCommand blocked) {
    Duration usual = blocked.request.timeout();
    if (!blocked.hasFailed || blocked.hasWaited && !blocked.isLast) {
      return usual;
    }
    long left =
        Math.max(RETRY_DELAY.toNanos(), RETRY_NANOS - (clock.nanos() - blocked.failedNanos));
    return usual.toNanos() < left ? usual : Duration.ofNanos(left);
  }

  private Request.Waiter state(BlockedCommand blocked, long replyId) {
    Request.Waiter client = waiterOf(blocked.request);
    return new Request.Waiter(
        client.id(), client.number(), client.maxMillis(), waitedMillis(blocked), replyId);
  }

  private long waitedMillis(BlockedCommand blocked) {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - blocked.sinceNanos);
  }

  /** Returns the waiting client, or null if the request with this reply id has ended. */
  private @Nullable BlockedCommand find(long client, long replyId) {
    BlockedCommand blocked = waiting.get(client);
    return blocked != null && blocked.replyId == replyId ? blocked : null;
  }

  private Behavior<Command> onAnswered(Answered message) {
    BlockedCommand blocked = find(waiterOf(message.asked()).id(), message.replyId());
    Outcome outcome = message.outcome();
    if (blocked == null) {
      if (outcome instanceof Outcome.Blocked) {
        // The client left before the leader queued it.
        cancelAtLeader(message.asked(), Tenant.SYSTEM);
      }
      return this;
    }
    blocked.isAsking = false;
    blocked.mayBeServed |= outcome instanceof Outcome.Blocked || outcome.failedWithPossibleEffect();
    if (blocked.isGone && !(outcome instanceof Outcome.CommandsDone)) {
      giveUp(blocked);
    } else if (outcome instanceof Outcome.Blocked blockedOutcome) {
      blocked.hasWaited = true;
      blocked.hasFailed = false;
      blocked.request = blocked.request.with(blockedOutcome.commands());
      wakeAfter(
          blocked.isDue || blocked.isResendRequested ? Duration.ZERO : renewal(blocked), blocked);
    } else if (outcome instanceof Outcome.CommandsDone) {
      end(blocked, outcome);
    } else if (!(outcome instanceof Outcome.Failed) && isRetried(blocked, outcome)) {
      timers.startSingleTimer(blocked, new Wake(blocked.client(), blocked.replyId), RETRY_DELAY);
    } else {
      fail(blocked, outcome);
    }
    return this;
  }

  /**
   * Fails a blocking command. If an earlier attempt may have popped an element, the outcome is
   * reported as unknown, even if the last attempt was refused.
   */
  private void fail(BlockedCommand blocked, Outcome outcome) {
    if (blocked.hasWaited) {
      cancelAtLeader(blocked.request, blocked.tenant);
    }
    boolean mayBeServed = blocked.mayBeServed || blocked.isAsking;
    if (!mayBeServed || blocked.request.isRead() || outcome.failedWithPossibleEffect()) {
      end(blocked, outcome);
      return;
    }
    int quorum = routes.of(blocked.key()).quorum(true);
    end(
        blocked,
        new Outcome.QuorumNotMet(
            quorum,
            0,
            "the blocking command could not be resent to the leader; it may have been done"));
  }

  /**
   * Returns whether to retry after a failed attempt. If the leader has already queued the client,
   * attempts are retried until the client's own timeout. Otherwise they are retried for at most
   * {@link #RETRY_NANOS}.
   */
  private boolean isRetried(BlockedCommand blocked, Outcome outcome) {
    if (!blocked.hasFailed) {
      blocked.hasFailed = true;
      blocked.failedNanos = clock.nanos();
    }
    return blocked.hasWaited && !blocked.isLast
        || (blocked.mayBeServed
                || outcome instanceof Outcome.QuorumNotMet
                || outcome instanceof Outcome.Busy)
            && clock.nanos() - blocked.failedNanos < RETRY_NANOS;
  }

  /** Returns the delay until the blocked command is resent to the leader. */
  private Duration renewal(BlockedCommand blocked) {
    Duration spread = RENEWAL_SPACING.multipliedBy(waiting.size());
    Duration wanted =
        blocked.request.timeout().compareTo(spread) > 0 ? blocked.request.timeout() : spread;
    return wanted.compareTo(MAX_RENEWAL) < 0 ? wanted : MAX_RENEWAL;
  }

  private void wakeAfter(Duration time, BlockedCommand blocked) {
    long left = waiterOf(blocked.request).maxMillis() - waitedMillis(blocked);
    long millis = Math.max(0, Math.min(time.toMillis(), left));
    timers.startSingleTimer(
        blocked, new Wake(blocked.client(), blocked.replyId), Duration.ofMillis(millis));
    if (!timers.isTimerActive(CheckReachability.INSTANCE)) {
      timers.startTimerWithFixedDelay(
          CheckReachability.INSTANCE, CheckReachability.INSTANCE, REACHABILITY_CHECK_INTERVAL);
    }
  }

  private Behavior<Command> onWake(Wake message) {
    BlockedCommand blocked = find(message.client(), message.replyId());
    if (blocked != null && !blocked.isAsking) {
      blocked.isDue |= waitedMillis(blocked) >= waiterOf(blocked.request).maxMillis();
      ask(blocked);
    }
    return this;
  }

  /**
   * Handles a message from the leader to a blocked client: either the result, or a request to
   * resend the command.
   */
  private Behavior<Command> onReplied(Replied message) {
    BlockedCommand blocked = find(message.client(), message.reply().id());
    if (blocked == null || message.reply() instanceof PeerMessage.InProgress) {
      return this;
    }
    Outcome outcome = LeaderCoordinator.outcomeOf(message.reply());
    if (outcome != null && !DroppedResponse.isNotice(message.reply())) {
      end(blocked, outcome);
    } else if (blocked.isAsking) {
      // The pending response may be older than the leader's resend request, so resend once that
      // response arrives.
      blocked.isResendRequested = true;
    } else {
      ask(blocked);
    }
    return this;
  }

  /** Resends the commands of the clients whose leader is unknown or has become unreachable. */
  private Behavior<Command> onCheckReachability() {
    Set<NodeId> now = routes.reachable();
    if (now != reachable) {
      reachable = now;
      for (BlockedCommand blocked : List.copyOf(waiting.values())) {
        NodeId leader = leaders.of(routes.of(blocked.key()).range());
        if (!blocked.isAsking && (leader == null || !now.contains(leader))) {
          ask(blocked);
        }
      }
    }
    return this;
  }

  private Behavior<Command> onRelease(Release message) {
    BlockedCommand blocked = waiting.get(message.client());
    if (blocked == null) {
      return this;
    }
    if (message.isGone()) {
      blocked.isGone = true;
      if (blocked.hasWaited || blocked.hasFailed) {
        giveUp(blocked);
      }
    } else if (!blocked.isDue) {
      blocked.isDue = true;
      if (!blocked.isAsking) {
        ask(blocked);
      }
    }
    return this;
  }

  private void giveUp(BlockedCommand blocked) {
    if (blocked.isAsking) {
      routers.actorFor(blocked.key()).tell(new RequestActor.Cancel(blocked.client()));
    }
    cancelAtLeader(blocked.request, blocked.tenant);
    end(blocked, new Outcome.NotReady("the client has disconnected"));
  }

  /**
   * Ends the wait of a client at the leader.
   *
   * @param tenant that of the command if the leader may not have executed it yet, because the
   *     leader keeps only the order of each tenant's requests
   */
  private void cancelAtLeader(Request.RunCommands request, Tenant tenant) {
    int range = routes.of(request.key()).range();
    NodeId leader = leaders.of(range);
    if (leader != null) {
      Request.Waiter client = waiterOf(request);
      Request.Waiter gone =
          new Request.Waiter(
              client.id(), client.number(), client.maxMillis(), client.waitedMillis(), 0);
      Request last =
          new Request.RunCommands(request.key(), new byte[0], true, request.timeout(), gone);
      peers.ask(leader, new StrongMessage.ForwardToLeader(0, range, last, null, tenant), 0);
    }
  }

  private void end(BlockedCommand blocked, Outcome outcome) {
    waiting.remove(waiterOf(blocked.request).id());
    peers.close(blocked.replyId);
    timers.cancel(blocked);
    if (waiting.isEmpty()) {
      timers.cancel(CheckReachability.INSTANCE);
    }
    blocked.replyTo.tell(outcome);
  }

  private Behavior<Command> onEnd() {
    for (BlockedCommand blocked : List.copyOf(waiting.values())) {
      fail(blocked, new Outcome.NotReady("this node is stopping"));
    }
    return this;
  }

  private static Request.Waiter waiterOf(Request.RunCommands blocking) {
    return Objects.requireNonNull(blocking.waiter());
  }
}
