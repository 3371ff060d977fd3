package aitta.server.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.ConditionalRound;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.quorum.WriteRound;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.server.peer.PeerMessage;
import aitta.server.replica.RangeReplica;
import aitta.server.replica.VersionAssignment;
import aitta.server.replica.WaitingWrite;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Carries out one conditional write as the leader of its range: reads from a strict quorum, checks
 * the precondition, writes to a strict quorum. {@link ConditionalRound} and {@link WriteRound}
 * decide, this class sends.
 *
 * <p>Once it knows what the write replaces, it asks the client's node whether to go on: the client
 * may have gone, or the node may have given the write to another leader.
 *
 * <p>The time to live of a field is in the row of its object, where only replicas give out dots. So
 * this node's replica sets it once the write goes on, and that row is sent with the field: no owner
 * has the field without it, and a write that is refused sets none.
 *
 * <p>Owners answer only while they serve this leader. Where too few do, another one leads by now,
 * and gets the write, unless a version was sent already.
 */
final class ConditionalCoordinator implements Coordinator {
  /** Outcome of a write for which nothing was done, and which its node may send again. */
  static final Outcome FOR_NEXT_LEADER = null;

  /** This write, as the replica sees it that gives its object the time to live. */
  private final class Waiting implements WaitingWrite {
    @Override
    public boolean isWanted() {
      return !isLate();
    }

    @Override
    public void assigned(Assignment reply) {
      running.tell(new VersionAssigned(reply));
    }

    @Override
    public void stored(PeerMessage.Reply reply) {} // the field is stored when it is sent
  }

  /** Time between two checks whether the client's node can still say that it goes on. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  private final CoordinatorContext shared;
  private final Coordinators.Lead lead;
  private final Request.Write write;
  private final Route route;
  private final RunningRequest running;
  private final ConditionalRound read;
  private final long id; // of the questions before the version is sent

  /**
   * Whether it came from another node with hardly any time left. That node knows better: its
   * messages seem late for a moment after its clock has stood still.
   */
  private final boolean cameLate;

  private boolean isLed = true; // as far as the owners say
  private AssignedVersion version; // null before there is one
  private boolean prolongs; // whether this node's replica was asked for the time to live
  private SentVersion sent; // null before that is on its way
  private WriteRound round; // of the same; null before
  private final Set<NodeId> answered = new HashSet<>(); // nodes that have answered it
  private final Set<NodeId> unaware = new HashSet<>(); // owners that do not serve this leader yet
  private boolean fails; // whether the version makes the precondition fail

  private ConditionalCoordinator(
      CoordinatorContext shared, Coordinators.Lead lead, Route route, RunningRequest running) {
    this.shared = shared;
    this.lead = lead;
    this.write = (Request.Write) lead.request().request();
    this.route = route;
    this.running = running;
    this.read = new ConditionalRound(route.owners());
    this.id = running.open(shared);
    long leftNanos = running.deadlineNanos() - shared.clock().nanos();
    this.cameLate = lead.request().from() != null && leftNanos < write.timeout().toNanos() / 8;
  }

  /**
   * @param route to owners of the epoch in which this node leads
   */
  static Coordinator create(
      CoordinatorContext shared, Coordinators.Lead lead, Route route, RunningRequest running) {
    ConditionalCoordinator one = new ConditionalCoordinator(shared, lead, route, running);
    running.wakeAt(running.deadlineNanos());
    PeerMessage.FetchContext fetch =
        new PeerMessage.FetchContext(one.id, one.write.key(), route.epoch(), true);
    route.owners().forEach(owner -> one.ask(owner, fetch));
    return one;
  }

  private void ask(NodeId owner, PeerMessage.OfReplica question) {
    trace("asked", owner);
    shared.peers().ask(owner, led(question), shared.budgetMillis(running.deadlineNanos()));
  }

  private PeerMessage.OfLeader led(PeerMessage.OfReplica question) {
    return new PeerMessage.OfLeader(lead.turn().term(), question);
  }

  private void trace(String what, NodeId who) {
    running.caller().trace().add(what, who);
  }

  @Override
  public Coordinator onReplied(Replied message) {
    NodeId from = message.from();
    PeerMessage.Reply reply = message.reply();
    trace("answer of", from);
    if (sent != null) {
      return sent.isAnswered(reply) ? stored(from, reply) : this;
    }
    if (isLate()) {
      return onWake();
    }
    if (version != null) {
      return prolongs ? this : onGoOn(reply);
    }
    if (reply instanceof PeerMessage.DataReply data) {
      if (data.isOther() && data.caughtUp() && write.content() != null) {
        read.isOfOtherKind(from);
      } else {
        read.read(from, data.siblings(), data.caughtUp());
      }
    } else {
      boolean seemsLate = isRefusedAsLate(reply); // after this node's clock has stood still
      isLed &=
          !(reply instanceof PeerMessage.LeaderIs)
              && !Retry.isReplicaSetChanging(shared, reply)
              && !seemsLate;
      read.failed(from);
    }
    return follow();
  }

  private Coordinator follow() {
    long now = shared.clock().millis();
    ConditionalRound.Step step = read.step(write.precondition(), write.latest(), now);
    if (step instanceof ConditionalRound.Write judged) {
      Siblings current = judged.current();
      version =
          VersionAssignment.conditional(current, write, dot(current), shared.clock().hybrid(), now);
      shared.clock().observe(version.timestamp());
      lead.request().askBack(id);
      awaitGoOn();
    } else if (step instanceof ConditionalRound.Renew renew) {
      Dot dot = dot(renew.current());
      return failWith(renew.current().renewed(dot.counter()), dot);
    } else if (step instanceof ConditionalRound.Spread spread) {
      return failWith(spread.current(), dot(spread.current()));
    } else if (step instanceof ConditionalRound.Fail fail) {
      return end(new Outcome.PreconditionFailed(fail.current()));
    } else if (step == ConditionalRound.WrongKind.INSTANCE) {
      return end(new Outcome.WrongKind("of another kind"));
    } else if (step == ConditionalRound.GiveUp.INSTANCE) {
      return end(isLed ? notMet() : FOR_NEXT_LEADER);
    }
    return this;
  }

  /** Brings what makes the precondition fail to a strict quorum, before the client hears of it. */
  private Coordinator failWith(Siblings current, Dot dot) {
    version = new AssignedVersion(current, dot, current.context(), current.highestTimestamp());
    fails = true;
    return send();
  }

  /** The dot of this turn, or a later one: a range that has lost most owners may repeat numbers. */
  private Dot dot(Siblings current) {
    Dot dot = lead.turn().dot();
    long highest = current.context().highestOf(dot.writer());
    return highest < dot.counter() ? dot : new Dot(dot.writer(), highest + 1);
  }

  private void awaitGoOn() {
    running.wakeAt(
        Math.min(running.deadlineNanos(), shared.clock().nanos() + CHECK_INTERVAL.toNanos()));
  }

  /** Whether the client's node may still say that it goes on. Others wait for this write. */
  private boolean mayGoOnCome() {
    NodeId client = lead.request().from();
    return version != null
        && !isLate()
        && (client == null || shared.routes().of(write.key()).reachable().contains(client));
  }

  /** Owners refuse nothing as late before the deadline: only the client's node does. */
  private Coordinator onGoOn(PeerMessage.Reply reply) {
    return isRefusedAsLate(reply)
        ? end(WriteOutcomes.UNWANTED)
        : reply instanceof PeerMessage.GoOn ? goOn() : this;
  }

  private Coordinator goOn() {
    if (!write.key().isPart() || write.untilMillis() == 0) {
      return send();
    }
    prolongs = true;
    running.wakeAt(running.deadlineNanos());
    RangeReplica.AssignVersion request =
        new RangeReplica.AssignVersion(
            route.epoch(), write, Context.EMPTY, 0, version, false, new Waiting());
    shared.assigner().assign(route.range(), request);
    return this;
  }

  @Override
  public Coordinator onVersionAssigned(VersionAssigned message) {
    if (sent != null) {
      return this;
    }
    if (isLate()) {
      return onWake();
    }
    if (message.reply() instanceof WaitingWrite.Assigned assigned) {
      version = (AssignedVersion) assigned.outcome();
      return send();
    }
    return end(FOR_NEXT_LEADER);
  }

  private static boolean isRefusedAsLate(PeerMessage.Reply reply) {
    return reply instanceof PeerMessage.Refused refused
        && refused.reason() == PeerMessage.Reason.LATE;
  }

  /** Sends to the owners that were read, too, whatever other nodes say of their reachability. */
  private Coordinator send() {
    Set<NodeId> reachable = new HashSet<>(route.reachable());
    reachable.addAll(read.answering());
    Route known =
        new Route(route.range(), route.owners(), route.epoch(), reachable, route.fallbacks());
    sent = new SentVersion(shared, write, route, version, running, this::store);
    round = new WriteRound(WriteRound.Plan.of(shared.self(), known, required(), true, 0));
    running.wakeAt(
        Math.min(
            running.deadlineNanos(), shared.clock().nanos() + shared.fallbackAfter().toNanos()));
    round.startHere().forEach(sent::send);
    round.start().forEach(sent::send);
    return settle();
  }

  private PeerMessage.Question store(long id) {
    PeerMessage.Store store =
        new PeerMessage.Store(id, write.key(), version.siblings(), route.epoch());
    return isDecided() ? store : led(store);
  }

  /** Whether a strict quorum has the version: no later leader can miss it then. */
  private boolean isDecided() {
    return round != null && round.count() >= quorum();
  }

  /**
   * Takes the reply of an owner. One that has yet to hear of this leader, as after its election,
   * gets the version from anybody once it is decided.
   */
  private Coordinator stored(NodeId from, PeerMessage.Reply reply) {
    answered.add(from);
    if (reply instanceof PeerMessage.LeaderIs) {
      unaware.add(from);
    } else {
      round.replied(sent.read(from, reply)).forEach(sent::send);
    }
    long silent = route.owners().stream().filter(owner -> !answered.contains(owner)).count();
    if (isDecided()) {
      unaware.forEach(owner -> sent.send(new WriteRound.SendStore(owner)));
      unaware.clear();
    } else if (round.count() + silent < quorum()) {
      unaware.forEach(owner -> round.replied(new WriteRound.NotStored(owner)).forEach(sent::send));
      unaware.clear();
    }
    return settle();
  }

  private Coordinator settle() {
    if (round.isMet() && !isLate()) {
      running.answer(
          fails ? new Outcome.PreconditionFailed(version.siblings()) : sent.done(round.count()));
    } else if (round.isHopeless()) {
      running.answer(notMet());
    }
    return running.isAnswered() && round.isOver() ? end() : this;
  }

  /**
   * Whether the time for the write is over. Checked before acting on any reply: the process may
   * have been paused since, and the reply be long outdated.
   */
  private boolean isLate() {
    return shared.clock().nanos() - running.deadlineNanos() >= 0;
  }

  @Override
  public Coordinator onWake() {
    if (sent == null && mayGoOnCome()) {
      awaitGoOn();
      return this;
    }
    if (sent == null) {
      return end(isLate() && cameLate && !prolongs ? FOR_NEXT_LEADER : notMet());
    }
    round.slow().forEach(sent::send);
    long next = running.deadlineNanos();
    if (isLate()) {
      if (running.isAnswered()) {
        return end();
      }
      running.answer(notMet());
      next = shared.clock().nanos() + shared.fallbackAfter().toNanos();
    }
    running.wakeAt(next);
    return settle();
  }

  private int quorum() {
    return route.owners().size() / 2 + 1;
  }

  private int required() {
    return Math.max(quorum(), write.w().of(route.owners().size()));
  }

  private Outcome notMet() {
    return new Outcome.QuorumNotMet(
        required(),
        sent == null ? read.answering().size() : round.count(),
        "a conditional write to range "
            + route.range()
            + " is checked against and written to a strict quorum of its owners "
            + route.owners()
            + WriteOutcomes.catchingUp(read.catchingUp())
            + (sent == null && !prolongs
                ? "; nothing was done"
                : "; it may still take effect, but never over a later winner"));
  }

  private Coordinator end(Outcome outcome) {
    running.answer(outcome);
    return end();
  }

  private Coordinator end() {
    close();
    return ENDED;
  }

  @Override
  public void close() {
    shared.peers().close(id);
    if (sent != null) {
      sent.close();
    }
  }
}
