package aitta.server.eventual.coordinator;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.Inbox;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Caller;
import aitta.server.cluster.request.HotKeys;
import aitta.server.eventual.coordinator.CoordinatorPool.Admission;
import aitta.server.eventual.replica.WaitingWrite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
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
 * Actor that runs requests: has a {@link Coordinator} for each, and wakes them in time. Each member
 * of a {@link CoordinatorPool} has its share of the keys.
 */
public final class Coordinators extends AbstractBehavior<Coordinators.Command> {
  public sealed interface Command {}

  /**
   * Runs a client's request.
   *
   * @param done called once, on a coordinator's thread
   */
  public record Submit(Request request, Caller caller, Consumer<Outcome> done) implements Command {}

  /**
   * Runs a write that another node forwarded to this owner.
   *
   * @param replyTo receives progress reports, then the outcome or a refusal
   */
  public record Accept(
      PeerMessage.Forward forward, long deadlineNanos, ActorRef<PeerMessage.Reply> replyTo)
      implements Command {}

  /**
   * Runs {@code then} once all requests are answered that run now. Later ones see which buckets are
   * closed by now.
   */
  record Settle(Runnable then) implements Command {}

  /** Requests and events have arrived. */
  record Arrived(Inbox<Command> inbox) implements Command {}

  private record FromAssigner(WaitingWrite.Response response) implements Command {}

  private enum Sweep implements Command {
    INSTANCE
  }

  private record ForRequest(RunningRequest running, Coordinator.Event event) implements Command {}

  /** Shortest time between two sweeps, and so the accuracy of all alarms. */
  private static final long SWEEP_NANOS = Duration.ofMillis(10).toNanos();

  /** Longest time between two sweeps, as when all requests wait for a silent node. */
  private static final long MAX_SWEEP_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * Limit of answered writes that still wait for an owner, which may hang without being
   * unreachable. Past it they end at once, and that owner gets the version by anti-entropy.
   */
  private static final int MAX_LINGERING = 512;

  private final Inbox<Command> events;
  private final TimerScheduler<Command> timers;
  private final CoordinatorContext shared;
  private final Admission admission;
  private final Set<RunningRequest> running = new LinkedHashSet<>();
  private final Map<Settle, List<RunningRequest>> settling = new HashMap<>(); // not answered then
  private final Map<Long, RunningRequest> byId = new HashMap<>();
  private final ActorRef<WaitingWrite.Response> assignments;
  private long lastId;
  private int lingering;
  private long sweepAtNanos; // if the timer is active

  private Coordinators(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      CoordinatorContext shared,
      Admission admission) {
    super(context);
    context.setLoggerName(Coordinators.class);
    this.events = new Inbox<>(context.getSelf(), Arrived::new);
    this.assignments = context.messageAdapter(WaitingWrite.Response.class, FromAssigner::new);
    this.lastId = shared.clock().nanos();
    this.shared = shared;
    this.timers = timers;
    this.admission = admission;
  }

  /**
   * Creates a coordinator for all keys.
   *
   * @param maxRunning maximum number of requests in progress; above it the answer is {@link
   *     Outcome.Overloaded}
   */
  public static Behavior<Command> create(CoordinatorContext shared, int maxRunning) {
    return create(shared, new Admission(maxRunning));
  }

  static Behavior<Command> create(CoordinatorContext shared, Admission admission) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new Coordinators(context, timers, shared, admission)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Submit.class, this::onSubmit)
        .onMessage(Accept.class, this::onAccept)
        .onMessage(FromAssigner.class, this::onFromAssigner)
        .onMessage(Settle.class, this::onSettle)
        .onMessage(Arrived.class, this::onArrived)
        .onMessage(Sweep.class, message -> onSweep())
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  private Behavior<Command> onSubmit(Submit message) {
    Request request = message.request();
    shared.statistics().asked(request.key()).ifPresent(this::logHotKey);
    long deadline = shared.clock().nanos() + request.timeout().toNanos();
    if (shared.buckets().isClosed(request.key().bucket())) {
      message.done().accept(WriteOutcomes.CLOSED);
    } else if (!admission.enter()) {
      message.done().accept(overloaded());
    } else {
      start(
          message.caller(),
          deadline,
          message.done(),
          running -> Coordinator.of(shared, request, running));
    }
    return this;
  }

  private Behavior<Command> onArrived(Arrived message) {
    message.inbox().take().forEach(this::handle);
    return this;
  }

  private Behavior<Command> handle(Command one) {
    return one instanceof ForRequest event
        ? onEvent(event)
        : one instanceof Submit submit ? onSubmit(submit) : onAccept((Accept) one);
  }

  private void logHotKey(HotKeys.Hot hot) {
    getContext()
        .getLog()
        .warn(
            "{} is hot: {} requests per second, {} % of all requests to this node",
            hot.key(), hot.perSecond(), Math.round(100 * hot.share()));
  }

  private Outcome.Overloaded overloaded() {
    return new Outcome.Overloaded(
        "this node has "
            + admission.max()
            + " requests in progress already; try again, or another node");
  }

  private Behavior<Command> onAccept(Accept message) {
    Route route = shared.routes().of(message.forward().write().key());
    if (shared.clock().nanos() - message.deadlineNanos() >= 0) {
      refuse(message, PeerMessage.Reason.LATE);
    } else if (!route.isOwner(shared.self())) {
      refuse(message, PeerMessage.Reason.NOT_OWNER);
    } else if (!admission.enter()) {
      refuse(message, PeerMessage.Reason.OVERLOADED);
    } else {
      PeerMessage.Forward forward = message.forward();
      start(
          Caller.THIS_NODE,
          shared.clock().nanos() + forward.write().timeout().toNanos(),
          outcome -> message.replyTo().tell(new PeerMessage.Forwarded(forward.id(), outcome)),
          running -> ForwardedWrite.create(shared, message, route, running));
    }
    return this;
  }

  private void refuse(Accept message, PeerMessage.Reason reason) {
    message
        .replyTo()
        .tell(new PeerMessage.Refused(message.forward().id(), reason, "node " + shared.self()));
  }

  private Behavior<Command> onSettle(Settle message) {
    settling.put(message, new ArrayList<>(running));
    settle();
    return this;
  }

  private void settle() {
    settling
        .entrySet()
        .removeIf(
            one -> {
              one.getValue().removeIf(RunningRequest::isAnswered);
              if (one.getValue().isEmpty()) {
                one.getKey().then().run();
              }
              return one.getValue().isEmpty();
            });
  }

  private void start(
      Caller caller,
      long deadlineNanos,
      Consumer<Outcome> done,
      Function<RunningRequest, Coordinator> coordinator) {
    RunningRequest one =
        new RunningRequest(
            caller,
            deadlineNanos,
            done,
            (running, event) -> events.tell(new ForRequest(running, event)),
            running -> {
              byId.put(++lastId, running);
              return lastId;
            },
            assignments);
    running.add(one);
    if (!timers.isTimerActive(Sweep.INSTANCE)) { // idle nodes are not woken
      sweepAfter(SWEEP_NANOS);
    }
    run(one, () -> one.become(coordinator.apply(one)));
  }

  private Behavior<Command> onFromAssigner(FromAssigner message) {
    RunningRequest one = byId.get(message.response().id());
    if (one != null) {
      run(
          one,
          () ->
              one.on(
                  message.response() instanceof WaitingWrite.Stored stored
                      ? new Coordinator.StoredHere(stored.id(), stored.reply())
                      : new Coordinator.VersionAssigned(
                          (WaitingWrite.Assignment) message.response())));
    }
    return this;
  }

  private void sweepAfter(long nanos) {
    sweepAtNanos = shared.clock().nanos() + nanos;
    timers.startSingleTimer(Sweep.INSTANCE, Duration.ofNanos(nanos));
  }

  private Behavior<Command> onEvent(ForRequest message) {
    RunningRequest one = message.running();
    run(one, () -> one.on(message.event()));
    return this;
  }

  /** Runs a step of one request. An exception ends only this request. */
  private void run(RunningRequest one, Runnable step) {
    boolean lingered = one.isAnswered();
    try {
      step.run();
    } catch (RuntimeException e) {
      getContext().getLog().error("A request was aborted by a defect", e);
      abort(one);
    }
    if (one.isAnswered() && !lingered) { // its client may send the next one
      admission.leave(1);
      lingering++;
      if (lingering > MAX_LINGERING) {
        one.end();
      }
    }
    long wakeAt = one.wakeAtNanos();
    if (wakeAt != RunningRequest.NEVER && wakeAt - sweepAtNanos < -SWEEP_NANOS) {
      sweepAfter(SWEEP_NANOS);
    }
    if (one.hasEnded() && running.remove(one)) {
      one.ids.forEach(byId::remove);
      if (one.isAnswered()) {
        lingering--;
      } else {
        admission.leave(1);
      }
    }
  }

  private void abort(RunningRequest one) {
    one.end();
    one.answer(WriteOutcomes.aborted(shared.self()));
  }

  private Behavior<Command> onSweep() {
    long now = shared.clock().nanos();
    List<RunningRequest> due = new ArrayList<>();
    for (RunningRequest one : running) {
      if (one.isDue(now)) {
        due.add(one);
      }
    }
    for (RunningRequest one : due) {
      run(one, () -> one.on(Coordinator.Wake.INSTANCE));
    }
    settle();
    if (!running.isEmpty()) {
      sweepAfter(settling.isEmpty() ? nanosToNextAlarm() : SWEEP_NANOS);
    }
    return this;
  }

  private long nanosToNextAlarm() {
    long now = shared.clock().nanos();
    long least = MAX_SWEEP_NANOS;
    for (RunningRequest one : running) {
      if (one.wakeAtNanos() != RunningRequest.NEVER) {
        least = Math.min(least, one.wakeAtNanos() - now);
      }
    }
    return Math.max(least, SWEEP_NANOS);
  }

  private Behavior<Command> onEnd() {
    running.forEach(this::abort);
    settle();
    admission.leave(running.size() - lingering);
    running.clear();
    lingering = 0;
    return this;
  }
}
