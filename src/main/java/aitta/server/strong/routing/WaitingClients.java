package aitta.server.strong.routing;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Caller;
import aitta.server.cluster.request.RequestActor;
import aitta.server.cluster.request.RequestPool;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Actor with the clients of this node that are in a blocking command, such as {@code BLPOP}. They
 * wait at the leader of a range; here each has an entry and a timer. The leader is asked again when
 * it says so or can't be reached any more, and now and then, since an answer may be lost. When the
 * time of a client is over it is asked a last time, so that nothing is taken for somebody who has
 * an answer already. There is one question at a time: one that overtakes the last would wait for
 * nobody, and take a job.
 */
public final class WaitingClients extends AbstractBehavior<WaitingClients.Command> {
  public sealed interface Command {}

  /**
   * Runs a request of a client that may wait.
   *
   * @param replyTo receives one outcome, perhaps after hours
   */
  public record Submit(Request.RunCommands request, Caller caller, ActorRef<Outcome> replyTo)
      implements Command {}

  /**
   * Lets a client wait no longer.
   *
   * @param client id of the {@link Request.Waiter}
   * @param isGone whether it wants no answer any more, so that nothing may be taken for it
   */
  public record Release(long client, boolean isGone) implements Command {}

  private record Answered(long replyId, Request.RunCommands asked, Outcome outcome)
      implements Command {}

  private record Replied(long client, PeerMessage.Reply reply) implements Command {}

  private record Wake(long client, long replyId) implements Command {}

  private enum Look implements Command {
    INSTANCE
  }

  /** Time until the owners are asked again after they could not answer. */
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** Time for which owners that can't answer are asked again, since all is done once. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Time beyond the timeout of a request after which its router counts as failed. */
  private static final Duration ROUTER_GRACE = Duration.ofMinutes(1);

  /**
   * Time per blocked client between renewals: questions that are repeated in case an answer was
   * lost. Each client renews after its request's timeout, or after this times the number of clients
   * if that is longer: 5 s for 1,000 clients.
   */
  private static final Duration RENEWAL_SPACING = Duration.ofMillis(5);

  /** Longest time between two renewals: a leader must still remember an answer that was lost. */
  private static final Duration MAX_RENEWAL = Duration.ofSeconds(60);

  /** Time between two checks of the nodes that can be reached, while somebody waits. */
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(250);

  /** One client with its request. */
  private static final class Waiting {
    Request.RunCommands request;
    final Caller caller;
    final ActorRef<Outcome> replyTo;
    final long sinceNanos;
    long replyId; // id for replies of the leader
    boolean isAsking; // whether a question has no answer yet
    boolean isRecalled; // whether the leader has wished to be asked again meanwhile
    boolean hasWaited;
    boolean mayBeServed; // as it waits at a leader, or an answer was lost
    boolean isDue; // whether it is to wait no longer
    boolean isLast; // whether it was asked a last time
    long failedNanos; // when the owners could not answer first, since their last answer
    boolean hasFailed;

    Waiting(Submit message, long sinceNanos) {
      this.request = message.request();
      this.caller = message.caller();
      this.replyTo = message.replyTo();
      this.sinceNanos = sinceNanos;
    }

    long client() {
      return request.waiter().id();
    }

    Key key() {
      return request.key();
    }
  }

  private final TimerScheduler<Command> timers;
  private final Peers peers;
  private final NodeClock clock;
  private final Route.Routes routes;
  private final Leaders leaders;
  private final RequestPool routers;
  private final Map<Long, Waiting> waiting = new HashMap<>();
  private Set<NodeId> reachable = Set.of();

  private WaitingClients(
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
   * @param routers send each request to the leader
   */
  public static Behavior<Command> create(RoutingContext shared, RequestPool routers) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new WaitingClients(context, timers, shared, routers)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Submit.class, this::onSubmit)
        .onMessage(Release.class, this::onRelease)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Wake.class, this::onWake)
        .onMessage(Look.class, message -> onLook())
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  private Behavior<Command> onSubmit(Submit message) {
    Waiting one = new Waiting(message, clock.nanos());
    long client = one.client();
    one.replyId = peers.open(getContext().getSelf(), (from, reply) -> new Replied(client, reply));
    waiting.put(client, one);
    ask(one);
    return this;
  }

  private void ask(Waiting one) {
    timers.cancel(one);
    one.isAsking = true;
    one.isRecalled = false;
    one.isLast = one.isDue;
    long replyId = one.replyId;
    Caller caller = one.caller;
    NodeId self = peers.self();
    Request.RunCommands asked =
        new Request.RunCommands(
            one.key(),
            one.request.commands(),
            one.request.isRead(),
            timeout(one),
            state(one, one.isLast ? 0 : replyId));
    getContext()
        .ask(
            Outcome.class,
            routers.actorFor(asked.key()),
            asked.timeout().plus(ROUTER_GRACE),
            replyTo -> new RequestActor.Submit(asked, caller, replyTo),
            (outcome, failure) ->
                new Answered(
                    replyId, asked, failure == null ? outcome : RequestActor.aborted(self)));
  }

  /**
   * Timeout of the next question: the request's, or after a failure at most what is left of {@link
   * #RETRY_NANOS}.
   */
  private Duration timeout(Waiting one) {
    Duration usual = one.request.timeout();
    if (!one.hasFailed || one.hasWaited && !one.isLast) {
      return usual;
    }
    long left = Math.max(PAUSE.toNanos(), RETRY_NANOS - (clock.nanos() - one.failedNanos));
    return usual.toNanos() < left ? usual : Duration.ofNanos(left);
  }

  private Request.Waiter state(Waiting one, long replyId) {
    Request.Waiter client = one.request.waiter();
    return new Request.Waiter(
        client.id(), client.number(), client.maxMillis(), waitedMillis(one), replyId);
  }

  private long waitedMillis(Waiting one) {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - one.sinceNanos);
  }

  /** Returns the waiting client, or null if the request with this reply id has ended. */
  private Waiting find(long client, long replyId) {
    Waiting one = waiting.get(client);
    return one != null && one.replyId == replyId ? one : null;
  }

  private Behavior<Command> onAnswered(Answered message) {
    Waiting one = find(message.asked().waiter().id(), message.replyId());
    Outcome outcome = message.outcome();
    if (one == null) {
      if (outcome instanceof Outcome.NothingYet) {
        tellGone(message.asked()); // as it went before the leader had the question
      }
      return this;
    }
    one.isAsking = false;
    one.mayBeServed |=
        outcome instanceof Outcome.NothingYet || outcome instanceof Outcome.QuorumNotMet;
    if (outcome instanceof Outcome.NothingYet nothing) {
      one.hasWaited = true;
      one.hasFailed = false;
      one.request = one.request.with(nothing.commands());
      wakeAfter(one.isDue || one.isRecalled ? Duration.ZERO : renewal(one), one);
    } else if (outcome instanceof Outcome.CommandsDone) {
      end(one, outcome);
    } else if (isRetried(one, outcome)) {
      timers.startSingleTimer(one, new Wake(one.client(), one.replyId), PAUSE);
    } else {
      fail(one, outcome);
    }
    return this;
  }

  /** A refusal of the last question says nothing of earlier ones: a job may have been taken. */
  private void fail(Waiting one, Outcome outcome) {
    if (one.hasWaited) {
      tellGone(one.request);
    }
    if (!one.mayBeServed || one.request.isRead() || outcome instanceof Outcome.QuorumNotMet) {
      end(one, outcome);
      return;
    }
    int quorum = routes.of(one.key()).owners().size() / 2 + 1;
    end(
        one,
        new Outcome.QuorumNotMet(
            quorum, 0, "the leader could not be asked again; it may have been done"));
  }

  /**
   * Whether to ask again though the owners can't answer: a client that is blocked already stays so.
   */
  private boolean isRetried(Waiting one, Outcome outcome) {
    if (!one.hasFailed) {
      one.hasFailed = true;
      one.failedNanos = clock.nanos();
    }
    return one.hasWaited && !one.isLast
        || (one.mayBeServed || outcome instanceof Outcome.Busy)
            && clock.nanos() - one.failedNanos < RETRY_NANOS;
  }

  /** Time after which the leader is asked again. */
  private Duration renewal(Waiting one) {
    Duration inTurn = RENEWAL_SPACING.multipliedBy(waiting.size());
    Duration wanted = one.request.timeout().compareTo(inTurn) > 0 ? one.request.timeout() : inTurn;
    return wanted.compareTo(MAX_RENEWAL) < 0 ? wanted : MAX_RENEWAL;
  }

  private void wakeAfter(Duration time, Waiting one) {
    long left = one.request.waiter().maxMillis() - waitedMillis(one);
    long millis = Math.max(0, Math.min(time.toMillis(), left));
    timers.startSingleTimer(one, new Wake(one.client(), one.replyId), Duration.ofMillis(millis));
    if (!timers.isTimerActive(Look.INSTANCE)) {
      timers.startTimerWithFixedDelay(Look.INSTANCE, Look.INSTANCE, LOOK_INTERVAL);
    }
  }

  private Behavior<Command> onWake(Wake message) {
    Waiting one = find(message.client(), message.replyId());
    if (one != null && !one.isAsking) {
      one.isDue |= waitedMillis(one) >= one.request.waiter().maxMillis();
      ask(one);
    }
    return this;
  }

  /** Takes an answer of the leader, or its wish to be asked again. */
  private Behavior<Command> onReplied(Replied message) {
    Waiting one = find(message.client(), message.reply().id());
    if (one == null) {
      return this;
    }
    if (message.reply() instanceof PeerMessage.Forwarded answer) {
      end(one, answer.outcome());
    } else if (!one.caller.isWaiting().getAsBoolean()) {
      giveUp(one);
    } else if (one.isAsking) {
      one.isRecalled = true; // the answer that is on its way may be from before
    } else {
      ask(one);
    }
    return this;
  }

  /** Asks the next leader for those who wait at one that can't be reached any more. */
  private Behavior<Command> onLook() {
    Set<NodeId> now = routes.reachable();
    if (now != reachable) {
      reachable = now;
      for (Waiting one : List.copyOf(waiting.values())) {
        NodeId leader = leaders.of(routes.of(one.key()).range());
        if (!one.isAsking && (leader == null || !now.contains(leader))) {
          ask(one);
        }
      }
    }
    return this;
  }

  private Behavior<Command> onRelease(Release message) {
    Waiting one = waiting.get(message.client());
    if (one == null) {
      return this;
    }
    if (message.isGone()) {
      giveUp(one);
    } else if (!one.isDue) {
      one.isDue = true;
      if (!one.isAsking) {
        ask(one);
      }
    }
    return this;
  }

  private void giveUp(Waiting one) {
    tellGone(one.request);
    end(one, new Outcome.NotReady("the client has gone"));
  }

  private void tellGone(Request.RunCommands request) {
    int range = routes.of(request.key()).range();
    NodeId leader = leaders.of(range);
    if (leader != null) {
      Request.Waiter client = request.waiter();
      Request.Waiter gone =
          new Request.Waiter(
              client.id(), client.number(), client.maxMillis(), client.waitedMillis(), 0);
      Request last =
          new Request.RunCommands(request.key(), new byte[0], true, request.timeout(), gone);
      peers.ask(leader, new PeerMessage.AskLeader(0, range, last), 0);
    }
  }

  private void end(Waiting one, Outcome outcome) {
    waiting.remove(one.request.waiter().id());
    peers.close(one.replyId);
    timers.cancel(one);
    if (waiting.isEmpty()) {
      timers.cancel(Look.INSTANCE);
    }
    one.replyTo.tell(outcome);
  }

  private Behavior<Command> onEnd() {
    for (Waiting one : List.copyOf(waiting.values())) {
      end(one, new Outcome.NotReady("this node is stopping"));
    }
    return this;
  }
}
