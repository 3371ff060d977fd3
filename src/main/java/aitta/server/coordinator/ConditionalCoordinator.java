package aitta.server.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.ConditionalRound;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.quorum.WriteRound;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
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
 * <pre>
 * Reading ── the precondition holds ──▶ AwaitingGoOn ──▶ (Prolonging) ──▶ ConditionalStoring
 *    └────── it fails, by a version that too few owners have ───────────────────┘
 * </pre>
 *
 * <p>Owners answer only while they serve this leader. Where too few do, another one leads by now,
 * and gets the write, unless its own version was sent already.
 */
final class ConditionalCoordinator implements Coordinator {
  /** Outcome of a write for which nothing was done, and which its node may send again. */
  static final Outcome FOR_NEXT_LEADER = null;

  /**
   * Time between two checks whether the client's node can still say that it goes on, and for which
   * a further owner is awaited.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  private static final String NOTHING_DONE = "; nothing was done";
  static final String UNCLEAR = "; it may still take effect, but never over a later winner";

  final CoordinatorContext shared;
  final Request.Write write;
  final Route route;
  final RunningRequest running;
  private final Coordinators.Lead lead;
  private final ConditionalRound read;
  private final long id; // of the questions before the version is sent
  private Phase phase = new Reading();
  private boolean isClosed;

  private ConditionalCoordinator(
      CoordinatorContext shared, Coordinators.Lead lead, Route route, RunningRequest running) {
    this.shared = shared;
    this.lead = lead;
    this.write = (Request.Write) lead.request().request();
    this.route = route;
    this.running = running;
    this.read = new ConditionalRound(route.owners());
    this.id = running.open(shared);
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

  PeerMessage.OfLeader led(PeerMessage.OfReplica question) {
    return new PeerMessage.OfLeader(lead.turn().term(), question);
  }

  private void trace(String what, NodeId who) {
    running.caller().trace().add(what, who);
  }

  @Override
  public Coordinator onReplied(Replied message) {
    trace("answer of", message.from());
    if (!(phase instanceof ConditionalStoring) && isLate()) {
      return onWake();
    }
    phase.replied(message.from(), message.reply());
    return next();
  }

  @Override
  public Coordinator onVersionAssigned(VersionAssigned message) {
    if (phase instanceof Prolonging prolonging) {
      prolonging.assigned(message.reply());
    }
    return next();
  }

  @Override
  public Coordinator onWake() {
    phase.wake();
    return next();
  }

  private Coordinator next() {
    return isClosed ? ENDED : this;
  }

  /** What the write waits for. Replies of earlier phases may still come. */
  sealed interface Phase permits Reading, AwaitingGoOn, Prolonging, ConditionalStoring {
    void replied(NodeId from, PeerMessage.Reply reply);

    /** Its wake-up time has come, or the deadline has passed. */
    void wake();
  }

  /** The owners are asked what they have, until a strict quorum decides on the precondition. */
  private final class Reading implements Phase {
    private boolean isLed = true; // as far as the owners say
    private boolean waitsBriefly;

    @Override
    public void replied(NodeId from, PeerMessage.Reply reply) {
      if (reply instanceof PeerMessage.DataReply data) {
        if (data.isOther() && data.caughtUp() && write.content() != null) {
          read.isOfOtherKind(from);
        } else {
          read.read(from, data.siblings(), data.caughtUp());
        }
      } else if (reply instanceof PeerMessage.Stored stored) {
        read.stored(from, stored.caughtUp());
      } else {
        boolean seemsLate = isRefusedAsLate(reply); // after this node's clock has stood still
        isLed &=
            !(reply instanceof PeerMessage.LeaderIs)
                && !Retry.isReplicaSetChanging(shared, reply)
                && !seemsLate;
        read.failed(from);
      }
      follow();
    }

    private void follow() {
      long now = shared.clock().millis();
      ConditionalRound.Step step = read.step(write.precondition(), write.latest(), now);
      if (step instanceof ConditionalRound.Write judged) {
        Siblings current = judged.current();
        AssignedVersion version =
            VersionAssignment.conditional(
                current, write, dot(current), shared.clock().hybrid(), now);
        shared.clock().observe(version.timestamp());
        become(new AwaitingGoOn(version)).begin();
      } else if (step instanceof ConditionalRound.WriteBack back) {
        running.wakeAt(running.deadlineNanos());
        var store = new PeerMessage.Store(id, write.key(), back.current(), route.epoch());
        back.to().forEach(owner -> ask(owner, store));
      } else if (step instanceof ConditionalRound.Renew renew) {
        Dot dot = dot(renew.current());
        failWith(renew.current().renewed(dot.counter()), dot);
      } else if (step instanceof ConditionalRound.Spread spread) {
        failWith(spread.current(), dot(spread.current()));
      } else if (step instanceof ConditionalRound.Fail fail) {
        end(new Outcome.PreconditionFailed(fail.current()));
      } else if (step == ConditionalRound.WrongKind.INSTANCE) {
        end(new Outcome.WrongKind("of another kind"));
      } else if (step == ConditionalRound.WaitBriefly.INSTANCE) {
        waitBriefly();
      } else if (step == ConditionalRound.GiveUp.INSTANCE) {
        end(isLed ? notMet(NOTHING_DONE) : FOR_NEXT_LEADER);
      }
    }

    /** Leaves half of the time to the write, and waits for no owner that is known to be away. */
    private void waitBriefly() {
      waitsBriefly = true;
      if (read.silent().stream().noneMatch(route.reachable()::contains)) {
        wake();
      } else {
        long half = (running.deadlineNanos() - shared.clock().nanos()) / 2;
        wakeAfter(Duration.ofNanos(Math.min(half, CHECK_INTERVAL.toNanos())));
      }
    }

    /**
     * Brings what makes the precondition fail to a strict quorum, before the client hears of it.
     */
    private void failWith(Siblings current, Dot dot) {
      AssignedVersion version =
          new AssignedVersion(current, dot, current.context(), current.highestTimestamp());
      store(version, true);
    }

    /**
     * The dot of this turn, or a later one: a range that has lost most owners may repeat numbers.
     */
    private Dot dot(Siblings current) {
      Dot dot = lead.turn().dot();
      long highest = current.context().highestOf(dot.writer());
      return highest < dot.counter() ? dot : new Dot(dot.writer(), highest + 1);
    }

    @Override
    public void wake() {
      if (waitsBriefly && !isLate()) {
        read.waited();
        follow();
      } else {
        giveUp();
      }
    }
  }

  /**
   * It is known what the write replaces, and the client's node is asked whether to go on. The
   * client may have gone. Or its node A has found this leader B silent, and given the write to C:
   * if B went on, it would be done twice.
   */
  private final class AwaitingGoOn implements Phase {
    private final AssignedVersion version;

    AwaitingGoOn(AssignedVersion version) {
      this.version = version;
    }

    void begin() {
      lead.request().askBack(id);
      wakeAfter(CHECK_INTERVAL);
    }

    /**
     * A refusal as late is that of the client's node, or of an owner after this node's clock has
     * stood still. In the second case the client still waits, and its node asks again.
     */
    @Override
    public void replied(NodeId from, PeerMessage.Reply reply) {
      if (isRefusedAsLate(reply)) {
        end(FOR_NEXT_LEADER);
      } else if (reply instanceof PeerMessage.GoOn) {
        if (write.prolongsObject()) {
          become(new Prolonging()).begin(version);
        } else {
          store(version, false);
        }
      }
    }

    /** Waits only while the client's node may still answer: others wait for this write. */
    @Override
    public void wake() {
      NodeId client = lead.request().from();
      if (!isLate()
          && (client == null || shared.routes().of(write.key()).reachable().contains(client))) {
        wakeAfter(CHECK_INTERVAL);
      } else {
        giveUp();
      }
    }
  }

  /**
   * This node's replica sets the time to live of a field. That is in the row of its object, where
   * only replicas give out dots. It is set once the write goes on, and that row is sent with the
   * field: no owner has the field without it, and a write that is refused sets none.
   */
  private final class Prolonging implements Phase {
    void begin(AssignedVersion field) {
      running.wakeAt(running.deadlineNanos());
      RangeReplica.AssignVersion request =
          new RangeReplica.AssignVersion(
              route.epoch(), write, ClientContext.NOTHING, field, false, new Waiting());
      shared.assigner().assign(route.range(), request);
    }

    void assigned(WaitingWrite.Assignment reply) {
      if (isLate()) {
        wake();
      } else if (reply instanceof WaitingWrite.Assigned assigned) {
        store((AssignedVersion) assigned.outcome(), false);
      } else {
        end(FOR_NEXT_LEADER);
      }
    }

    @Override
    public void replied(NodeId from, PeerMessage.Reply reply) {} // of an owner, read too late

    @Override
    public void wake() {
      end(notMet(UNCLEAR));
    }
  }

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

  /** Sends to the owners that were read, too, whatever other nodes say of their reachability. */
  private void store(AssignedVersion version, boolean fails) {
    Set<NodeId> reachable = new HashSet<>(route.reachable());
    reachable.addAll(read.answering());
    Route known =
        new Route(route.range(), route.owners(), route.epoch(), reachable, route.fallbacks());
    WriteRound round =
        new WriteRound(WriteRound.Plan.of(shared.self(), known, required(), true, 0));
    become(new ConditionalStoring(this, version, fails, round)).begin();
  }

  private <P extends Phase> P become(P next) {
    phase = next;
    return next;
  }

  void wakeAfter(Duration time) {
    running.wakeAt(Math.min(running.deadlineNanos(), shared.clock().nanos() + time.toNanos()));
  }

  private static boolean isRefusedAsLate(PeerMessage.Reply reply) {
    return reply instanceof PeerMessage.Refused refused
        && refused.reason() == PeerMessage.Reason.LATE;
  }

  /**
   * Whether the time for the write is over. Checked before acting on any reply: the process may
   * have been paused since, and the reply be long outdated.
   */
  boolean isLate() {
    return shared.clock().nanos() - running.deadlineNanos() >= 0;
  }

  private int required() {
    return Math.max(route.owners().size() / 2 + 1, write.w().of(route.owners().size()));
  }

  /** Ends a write for which nothing was done. */
  private void giveUp() {
    end(isLate() && lead.cameLate() ? FOR_NEXT_LEADER : notMet(NOTHING_DONE));
  }

  private Outcome notMet(String whatWasDone) {
    return notMet(read.received(), whatWasDone);
  }

  Outcome notMet(int received, String whatWasDone) {
    return new Outcome.QuorumNotMet(
        required(),
        received,
        "a conditional write to range "
            + route.range()
            + " is checked against and written to a strict quorum of its owners "
            + route.owners()
            + WriteOutcomes.catchingUp(read.catchingUp())
            + whatWasDone);
  }

  private void end(Outcome outcome) {
    running.answer(outcome);
    close();
  }

  @Override
  public void close() {
    isClosed = true;
    shared.peers().close(id);
    if (phase instanceof ConditionalStoring storing) {
      storing.close();
    }
  }
}
