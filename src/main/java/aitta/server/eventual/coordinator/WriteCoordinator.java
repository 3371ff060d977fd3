package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.PlainWrite;
import aitta.core.quorum.Request;
import aitta.core.quorum.WriteRound;
import aitta.core.quorum.WriteStep;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.NextVersion;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.WaitingWrite;
import java.util.function.Function;

/**
 * Coordinates one plain write, as an owner, or as a fallback node if no owner can be reached: does
 * what {@link PlainWrite} decides, and tells it the replies.
 */
class WriteCoordinator implements Coordinator {
  /** Continues the request when this node cannot assign a version. */
  interface OnRefusal extends Function<WaitingWrite.Refused, Coordinator> {}

  final CoordinatorContext shared;
  final Request.Write request;
  final RunningRequest running;
  private final OnRefusal onRefusal;
  private final long assignUntil;
  private final PlainWrite write;
  private final RoutedWrite task;
  private long assignment; // for the version that was asked for last
  private long storing; // for the version that was sent last; 0 unless it was stored so
  private SentVersion sent; // the newest one; null before the first
  private ContextReader reader; // null unless the context is being read

  /**
   * @param assignUntil monotonic clock, in ns; no version is assigned from then on
   */
  WriteCoordinator(
      CoordinatorContext shared,
      RoutedWrite task,
      PlainWrite.OwnReplica own,
      long assignUntil,
      RunningRequest running,
      OnRefusal onRefusal) {
    this.shared = shared;
    this.request = task.request();
    this.running = running;
    this.onRefusal = onRefusal;
    this.assignUntil = assignUntil;
    this.task = task;
    long fallbackAfter = shared.fallbackAfter().toNanos();
    this.write =
        new PlainWrite(
            shared.self(),
            request,
            task.earlierAttempts(),
            new PlainWrite.Times(running.deadlineNanos(), assignUntil, fallbackAfter),
            task.route(),
            own,
            now());
  }

  /** Coordinates a write of this node's client. */
  static Coordinator create(
      CoordinatorContext shared, RoutedWrite task, RunningRequest running, OnRefusal onRefusal) {
    long until = running.deadlineNanos();
    return new WriteCoordinator(shared, task, ownReplica(shared, task), until, running, onRefusal)
        .follow();
  }

  /**
   * Coordinates a sloppy write of this node's client as a fallback node, although it is an owner.
   */
  static Coordinator createAtSealedOwner(
      CoordinatorContext shared, RoutedWrite task, RunningRequest running, OnRefusal onRefusal) {
    long until = running.deadlineNanos();
    return new WriteCoordinator(
            shared, task, PlainWrite.OwnReplica.SEALED, until, running, onRefusal)
        .follow();
  }

  static PlainWrite.OwnReplica ownReplica(CoordinatorContext shared, RoutedWrite task) {
    return shared.assigner().isCaughtUp(task.route().range())
        ? PlainWrite.OwnReplica.CAUGHT_UP
        : PlainWrite.OwnReplica.NOT_CAUGHT_UP;
  }

  final long now() {
    return shared.clock().nanos();
  }

  final boolean isOwner() {
    return write.isOwner();
  }

  /** Does the next steps. */
  final Coordinator follow() {
    for (WriteStep step : write.steps()) {
      if (step instanceof WriteRound.Send send) {
        sent.send(send);
      } else if (step instanceof WriteStep.Replicate next) {
        storing = next.isStored() ? assignment : 0;
        replicate(next.version());
      } else if (step instanceof WriteStep.Assign next) {
        assign(next.replaced());
      } else if (step instanceof WriteStep.Succeed done) {
        running.answer(sent.done(done.count()));
      } else if (step instanceof WriteStep.Fail failed) {
        running.answer(
            WriteOutcomes.notMet(write.route(), request, failed.count(), failed.catchingUp()));
      } else if (step == WriteStep.End.INSTANCE) {
        close();
        return ENDED;
      } else {
        return readContext();
      }
    }
    if (!isReading()) {
      closeReader();
      running.wakeAt(write.wakeAt());
    }
    return this;
  }

  // The versions that are there

  private boolean isReading() {
    return write.at(now()).isReading();
  }

  private Coordinator readContext() {
    closeReader();
    reader = new ContextReader(shared, write, request.key(), running, assignUntil, this::isSlow);
    return onceContextIsRead();
  }

  private Coordinator onceContextIsRead() {
    if (!reader.isDone()) {
      return this;
    }
    write.at(now()).contextRead(reader.context(), reader.hasQuorum());
    return follow();
  }

  /** Whether this is the refusal of an owner whose pending change the write no longer waits for. */
  private boolean isSealedForTooLong(PeerMessage.Reply reply) {
    return Retry.awaitsDecision(reply) && Retry.hasWaitedEnough(shared, request, running);
  }

  private Coordinator onVersions(NodeId from, PeerMessage.Reply reply) {
    if (isSealedForTooLong(reply)) {
      reader.sealed(from, reply);
      return onceContextIsRead();
    }
    if (!Retry.isReplicaSetChanging(shared, reply)
        || !Retry.isTime(shared, running.deadlineNanos())) {
      reader.replied(from, reply);
      return onceContextIsRead();
    }
    if (write.isPreparing()) {
      return refuse(PeerMessage.Reason.SEALED);
    }
    write.at(now()).waitsForOwners();
    return follow();
  }

  /** Learns that the write takes longer than usual, as owners are slow. */
  void isSlow() {}

  // The new version

  void assign(ClientContext replaced) {
    if (isOwner()) {
      assignAsOwner(replaced, RangeReplica.Mode.Store.INSTANCE);
    } else {
      WaitingWrite waiting = running.awaitVersion(assignUntil);
      assignment = waiting.id();
      shared
          .assigner()
          .assign(new HintStore.AssignVersion(write.route().owners(), request, replaced, waiting));
    }
  }

  /** See {@link RangeReplica.AssignVersion}. */
  final void assignAsOwner(ClientContext replaced, RangeReplica.Mode mode) {
    WaitingWrite waiting = running.awaitVersion(assignUntil);
    assignment = waiting.id();
    Route route = write.route();
    shared
        .assigner()
        .assign(
            route.range(),
            new RangeReplica.AssignVersion(route.epoch(), request, replaced, mode, waiting));
  }

  @Override
  public Coordinator onVersionAssigned(VersionAssigned message) {
    trace("version assigned by", shared.self());
    if (message.reply() instanceof WaitingWrite.Refused refused) {
      return refused(refused);
    }
    NextVersion outcome = ((WaitingWrite.Assigned) message.reply()).outcome();
    if (outcome instanceof AssignedVersion version) {
      return assigned(version);
    }
    if (write.isPreparing()) {
      running.answer(
          task.mayBeStored()
              ? WriteOutcomes.notMet(write.route(), request, 0)
              : WriteOutcomes.ofRejected(outcome));
      return end();
    }
    write.at(now()).notAssigned();
    return follow();
  }

  /** Takes a version that this node stores already. */
  Coordinator assigned(AssignedVersion version) {
    return assigned(version, true);
  }

  final Coordinator assigned(AssignedVersion version, boolean isStored) {
    write.at(now()).assigned(version, isStored);
    return follow();
  }

  final Coordinator refuse(PeerMessage.Reason reason) {
    return refused(new WaitingWrite.Refused(0, reason, "range " + write.route().range()));
  }

  private Coordinator refused(WaitingWrite.Refused refused) {
    if (!write.isPreparing() && !mayHandBack(refused)) {
      write.at(now()).notAssigned();
      return follow();
    }
    if (now() - running.deadlineNanos() >= 0) {
      return onWake();
    }
    if (!running.isWanted()) {
      running.answer(
          task.mayBeStored()
              ? WriteOutcomes.notMet(write.route(), request, 0)
              : WriteOutcomes.UNWANTED);
      return end();
    }
    close();
    return onRefusal.apply(refused);
  }

  /** Whether another node may go on, though a version was sent. */
  boolean mayHandBack(WaitingWrite.Refused refused) {
    return false;
  }

  // Its replicas

  private void replicate(AssignedVersion version) {
    closeSent();
    sent = new SentVersion(shared, request, write.route(), version, running);
  }

  @Override
  public Coordinator onReplied(Replied message) {
    NodeId from = message.from();
    PeerMessage.Reply reply = message.reply();
    if (reader != null && reply.id() == reader.id()) {
      trace("versions of", from);
      return onVersions(from, reply);
    }
    if (sent == null || !sent.isAnswered(reply)) {
      return this;
    }
    trace("answer of", from);
    if (isSealedForTooLong(reply)) {
      write.at(now()).replied(new WriteRound.Sealed(from));
      return follow();
    }
    if (Retry.isReplicaSetChanging(shared, reply) && write.at(now()).waitsForOwners()) {
      return follow();
    }
    write.at(now()).replied(sent.read(from, reply));
    return follow();
  }

  @Override
  public Coordinator onStoredHere(StoredHere message) {
    if (message.id() != storing) {
      return this;
    }
    trace("on disk of", shared.self());
    write.at(now()).replied(sent.read(shared.self(), message.reply(), !isOwner()));
    return follow();
  }

  // The end

  @Override
  public Coordinator onWake() {
    boolean isLate = now() - running.deadlineNanos() >= 0;
    if (isReading() && !isLate) {
      reader.wake();
      return onceContextIsRead();
    }
    write.at(now()).wake(shared.routes().of(request.key()));
    return follow();
  }

  private void trace(String what, NodeId who) {
    running.caller().trace().add(what, who);
  }

  private Coordinator end() {
    close();
    return ENDED;
  }

  private void closeReader() {
    if (reader != null) {
      shared.peers().close(reader.id());
      reader = null;
    }
  }

  private void closeSent() {
    if (sent != null) {
      sent.close();
    }
  }

  @Override
  public void close() {
    closeReader();
    closeSent();
  }
}
