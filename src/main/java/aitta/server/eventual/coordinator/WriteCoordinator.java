package aitta.server.eventual.coordinator;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.quorum.EventualWrite;
import aitta.core.quorum.WriteRound;
import aitta.core.quorum.WriteStep;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.LocalResponse;
import aitta.server.cluster.request.QueuedWrite;
import aitta.server.cluster.request.RunningRequest;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.VersionRequester;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates one write of an eventual bucket, as an owner, or as a fallback node if no owner can
 * be reached. Dynamo, SOSP 2007, sections 4.5 and 4.6.
 *
 * <ol>
 *   <li>{@link #assign} asks this node's replica for the next version, which the replica stores.
 *   <li>{@link #executeSteps} fans that version out: it calls {@link #send} for each other owner,
 *       and for each fallback node that gets a hint.
 *   <li>{@link #onResponse} counts their acknowledgements, and the client gets its outcome at w.
 * </ol>
 *
 * <p>{@link EventualWrite} makes all decisions; this class only carries them out. {@link
 * CoordinatorActor} creates it through {@link RoutedWrite#start}.
 */
class WriteCoordinator implements Coordinator {
  /**
   * Decides how a write continues when this node refuses to assign a version: on another owner, or
   * after a pause.
   */
  interface OnRefusal {
    /**
     * Returns the coordinator that takes over the write. Its version must supersede any versions
     * that earlier attempts have created.
     */
    Coordinator apply(RoutedWrite write, VersionRequester.Refused refused);
  }

  /**
   * A version that is being replicated, with the ids of its requests.
   *
   * @param own status of this node's replica, which is reported to the other owners
   * @param storeId id of the requests to owners
   * @param hintId id of the requests to fallback nodes
   * @param localId id of the request that assigned and stored the version on this node; 0 if this
   *     node instead receives the version in an ordinary store request
   * @param holders the owners that have acknowledged a large version so far
   */
  private record Sent(
      AssignedVersion version,
      Route route,
      ReplicaStatus own,
      long storeId,
      long hintId,
      long localId,
      Set<NodeId> holders) {}

  /** What the coordinator holds in each phase of the write. */
  private sealed interface Phase {}

  /** No version has been assigned yet. */
  private enum Preparing implements Phase {
    INSTANCE
  }

  /** A phase in which a version has been sent, and responses for it may arrive. */
  private sealed interface Sending extends Phase {
    Sent sent();
  }

  /** The client waits for w acknowledgements. */
  private record Replicating(Sent sent) implements Sending {}

  /**
   * The client has its response, and the write still waits for a slow owner.
   *
   * @param memory covers the values in the account for lingering writes
   */
  private record Lingering(Sent sent, Permit memory) implements Sending {}

  private static final int HINT_BUDGET_MILLIS = 5_000;

  final CoordinatorContext shared;
  final Request.Write request;
  final RunningRequest running;
  private final OnRefusal onRefusal;
  private final long assignUntil;
  private final EventualWrite write;
  // The versions that earlier attempts at this write may have stored on some node.
  private ClientContext earlierAttempts;
  private long assignId; // The id of the last request to assign a version.
  private boolean wasRefusedByDisk;
  private Phase phase = Preparing.INSTANCE;
  // The read of the causal context from the owners, which can happen before or after a version is
  // sent.
  private @Nullable ContextReader reader;

  /**
   * Creates the coordinator. The caller starts it with {@link #executeSteps}.
   *
   * @param assignUntil the deadline for assigning a version, in ns on the monotonic clock
   */
  WriteCoordinator(
      CoordinatorContext shared,
      RoutedWrite task,
      EventualWrite.OwnReplica own,
      long assignUntil,
      RunningRequest running,
      OnRefusal onRefusal) {
    this.shared = shared;
    this.request = task.request();
    this.running = running;
    this.onRefusal = onRefusal;
    this.assignUntil = assignUntil;
    this.earlierAttempts = task.earlierAttempts();
    long fallbackAfter = shared.fallbackAfter().toNanos();
    this.write =
        new EventualWrite(
            shared.self(),
            request,
            task.earlierAttempts(),
            new EventualWrite.Times(running.deadlineNanos(), assignUntil, fallbackAfter),
            task.route(),
            own,
            now());
  }

  /** Starts to coordinate a write that this node received directly from a client. */
  static Coordinator create(
      CoordinatorContext shared, RoutedWrite task, RunningRequest running, OnRefusal onRefusal) {
    long until = running.deadlineNanos();
    return new WriteCoordinator(shared, task, ownReplica(shared, task), until, running, onRefusal)
        .executeSteps();
  }

  /**
   * Starts to coordinate a sloppy write on an owner whose replica is sealed (blocked by a pending
   * change of owners). The node acts as a fallback node and stores the version as a hint.
   */
  static Coordinator createAtSealedOwner(
      CoordinatorContext shared, RoutedWrite task, RunningRequest running, OnRefusal onRefusal) {
    long until = running.deadlineNanos();
    return new WriteCoordinator(
            shared, task, EventualWrite.OwnReplica.SEALED, until, running, onRefusal)
        .executeSteps();
  }

  static EventualWrite.OwnReplica ownReplica(CoordinatorContext shared, RoutedWrite task) {
    return shared.assigner().isCaughtUp(task.route().range())
        ? EventualWrite.OwnReplica.CAUGHT_UP
        : EventualWrite.OwnReplica.NOT_CAUGHT_UP;
  }

  final long now() {
    return shared.clock().nanos();
  }

  final boolean isOwner() {
    return write.isOwner();
  }

  /**
   * Executes the pending steps of the write's state machine, and returns the coordinator that
   * handles the next event.
   */
  final Coordinator executeSteps() {
    for (WriteStep step : write.steps()) {
      switch (step) {
        case WriteRound.Send send -> send(send);
        case WriteStep.Replicate next -> replicate(next.version(), next.isStored());
        case WriteStep.Assign next -> assign(next.replaced());
        case WriteStep.Succeed done -> running.answer(succeeded(done.count()));
        case WriteStep.Fail failed -> {
          Outcome notMet =
              WriteOutcomes.notMet(write.route(), request, failed.count(), failed.catchingUp());
          running.answer(wasRefusedByDisk ? notMet.causedByFullDisk() : notMet);
        }
        case WriteStep.End.INSTANCE -> {
          close();
          return ENDED;
        }
        case WriteStep.ReadContext.INSTANCE -> {
          return readContext();
        }
      }
    }
    if (running.isAnswered() && !mayLinger()) {
      return end();
    }
    if (!isReading()) {
      closeReader();
      long checkAt = now() + shared.fallbackAfter().toNanos();
      boolean checksFirst = waitsForMinority() && checkAt - write.wakeAt() < 0;
      running.wakeAt(checksFirst ? checkAt : write.wakeAt());
    }
    return this;
  }

  /** Returns whether a majority of the owners has a large write whose client waits for more. */
  private boolean waitsForMinority() {
    return phase instanceof Replicating replicating
        && !running.isAnswered()
        && request.writtenBytes() > QueuedWrite.SMALL_WRITE_BYTES
        && replicating.sent().holders().size() > replicating.sent().route().owners().size() / 2;
  }

  /**
   * Reserves memory for a write that has responded and still waits for a slow owner. Admission
   * control no longer counts such a write, but it keeps its values in case it needs a hint. A write
   * that gets no memory ends, and anti-entropy repairs the owner if the version never arrives.
   */
  private boolean mayLinger() {
    if (phase instanceof Replicating replicating) {
      long bytes = replicating.sent().version().siblings().valueBytes();
      Permit memory = shared.accounts().lingering().newPermit(running.tenant());
      if (!memory.tryAcquire(bytes)) {
        return false;
      }
      phase = new Lingering(replicating.sent(), memory);
    }
    return true;
  }

  // Reading the causal context

  private boolean isReading() {
    return write.at(now()).isReading();
  }

  private Coordinator readContext() {
    closeReader();
    reader =
        new ContextReader(
            shared, write, request.key(), running, assignUntil, this::onSlowResponses);
    return onceContextIsRead(reader);
  }

  private Coordinator onceContextIsRead(ContextReader reader) {
    if (!reader.isDone()) {
      return this;
    }
    write.at(now()).contextRead(reader.context(), reader.hasQuorum());
    return executeSteps();
  }

  /**
   * Returns whether an owner refused because a change of owners is pending, and the write must stop
   * waiting for that change.
   */
  private boolean isSealedForTooLong(PeerMessage.PeerResponse reply) {
    return Retry.awaitsDecision(reply) && Retry.hasWaitedEnough(shared, request, running);
  }

  private Coordinator onVersions(
      ContextReader reader, NodeId from, PeerMessage.PeerResponse reply) {
    if (isSealedForTooLong(reply)) {
      reader.sealed(from, reply);
      return onceContextIsRead(reader);
    }
    if (!Retry.isReplicaSetChanging(shared, reply)
        || !Retry.hasTimeToRetry(shared, running.deadlineNanos())) {
      reader.replied(from, reply);
      return onceContextIsRead(reader);
    }
    if (write.isPreparing()) {
      return refuse(PeerMessage.Reason.SEALED);
    }
    write.at(now()).waitsForOwners();
    return executeSteps();
  }

  /**
   * Called when the owners' responses become overdue. A forwarded write overrides this method to
   * notify the forwarding node.
   */
  void onSlowResponses() {}

  // Assigning the version

  void assign(ClientContext replaced) {
    if (isOwner()) {
      assignAsOwner(replaced, RangeReplica.Mode.Store.INSTANCE);
    } else {
      VersionRequester waiting = awaitVersion();
      shared
          .assigner()
          .assign(new HintStore.AssignVersion(write.hintTargets(), request, replaced, waiting));
    }
  }

  /** Asks this node's replica to assign a version. See {@link RangeReplica.AssignVersion}. */
  final void assignAsOwner(ClientContext replaced, RangeReplica.Mode mode) {
    VersionRequester waiting = awaitVersion();
    Route route = write.route();
    shared
        .assigner()
        .assign(
            route.range(),
            new RangeReplica.AssignVersion(route.epoch(), request, replaced, mode, waiting));
  }

  private VersionRequester awaitVersion() {
    if (!isStoringHere(assignId)) {
      running.close(assignId);
    }
    assignId = running.open();
    return new VersionRequester(assignId, assignUntil, running.localReplyTo().narrow());
  }

  /** Returns whether the request with this id is storing the current version on this node. */
  private boolean isStoringHere(long id) {
    return phase instanceof Sending sending && sending.sent().localId() == id;
  }

  @Override
  public Coordinator onLocalResponse(LocalResponse response) {
    if (response instanceof VersionRequester.Stored stored) {
      return onStoredHere(stored);
    }
    trace("version assigned by", shared.self());
    running.trace().beginReplicating();
    if (response instanceof VersionRequester.Refused refused) {
      return refused(refused);
    }
    NextVersion outcome = ((VersionRequester.Assigned) response).outcome();
    if (outcome instanceof AssignedVersion version) {
      return assigned(version);
    }
    if (write.isPreparing()) {
      running.answer(
          soFar().mayBeStored()
              ? WriteOutcomes.notMet(write.route(), request, 0)
              : WriteOutcomes.ofRejected(outcome));
      return end();
    }
    write.at(now()).notAssigned();
    return executeSteps();
  }

  /**
   * Starts to replicate a newly assigned version. This node has already begun to store the version.
   */
  Coordinator assigned(AssignedVersion version) {
    return assigned(version, true);
  }

  final Coordinator assigned(AssignedVersion version, boolean isStored) {
    write.at(now()).assigned(version, isStored);
    return executeSteps();
  }

  final Coordinator refuse(PeerMessage.Reason reason) {
    return refused(new VersionRequester.Refused(0, reason, "range " + write.route().range()));
  }

  /**
   * Handles a local refusal to assign a version. A change of owners or a slow disk never fails a
   * write before its deadline (the "always writable" guarantee). The write starts over instead, and
   * supersedes any versions that it has already sent.
   */
  private Coordinator refused(VersionRequester.Refused refused) {
    boolean isTransient =
        Retry.isReplicaSetChanging(refused.reason()) || Retry.isBusy(refused.reason());
    if (!write.isPreparing() && !isTransient) {
      write.at(now()).notAssigned();
      return executeSteps();
    }
    if (now() - running.deadlineNanos() >= 0) {
      return onWake();
    }
    // To a forwarding node, OVERLOADED would mean that this node has stored no version.
    boolean isStalled = !write.isPreparing() && Retry.isBusy(refused.reason());
    PeerMessage.Reason reason = isStalled ? PeerMessage.Reason.STALLED : refused.reason();
    close();
    return onRefusal.apply(
        soFar(), new VersionRequester.Refused(refused.id(), reason, refused.detail()));
  }

  private RoutedWrite soFar() {
    return new RoutedWrite(request, earlierAttempts, write.route());
  }

  // Replicating the version

  private void replicate(AssignedVersion version, boolean isStored) {
    closeSent();
    Route route = write.route();
    Sent sent =
        new Sent(
            version,
            route,
            shared.assigner().ownReplica(route.range()),
            running.open(),
            running.open(),
            isStored ? assignId : 0,
            new HashSet<>());
    phase = new Replicating(sent);
    earlierAttempts =
        earlierAttempts.join(new ClientContext(Context.ofDot(version.dot()), version.timestamp()));
  }

  /** Returns the current version, for the events that can occur only after one was assigned. */
  private Sent sent() {
    if (phase instanceof Sending sending) {
      return sending.sent();
    }
    throw new Invariant.Violation(
        "a write to range " + write.route().range() + " has no version to replicate");
  }

  /** Sends the version to one owner's replica, or as a hint to one fallback node. */
  private void send(WriteRound.Send send) {
    trace("sent to", send.to());
    Sent sent = sent();
    Siblings siblings = sent.version().siblings();
    switch (send) {
      case WriteRound.SendHint hint -> {
        shared.statistics().fallbacks().increment();
        running.send(
            hint.to(),
            new EventualMessage.StoreHint(sent.hintId(), request.key(), hint.targets(), siblings),
            HINT_BUDGET_MILLIS);
      }
      case WriteRound.SendOptionalHint hint -> {
        if (shared.hasSpaceForOptionalHints().getAsBoolean()) {
          running.send(
              hint.to(),
              new EventualMessage.StoreHint(0, request.key(), hint.targets(), siblings),
              HINT_BUDGET_MILLIS);
        }
      }
      case WriteRound.SendStore _ ->
          running.send(
              send.to(),
              new EventualMessage.Store(
                  sent.storeId(),
                  request.key(),
                  siblings,
                  sent.own().incarnation(),
                  sent.own().seqNr(),
                  sent.route().epoch()));
    }
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.PeerResponse reply) {
    if (reader != null && reply.id() == reader.id()) {
      trace("versions of", from);
      return onVersions(reader, from, reply);
    }

    trace("answer of", from);
    if (isSealedForTooLong(reply)) {
      write.at(now()).replied(new WriteRound.Sealed(from));
      return executeSteps();
    }
    if (Retry.isReplicaSetChanging(shared, reply) && write.at(now()).waitsForOwners()) {
      return executeSteps();
    }
    return count(from, reply, reply.id() == sent().hintId());
  }

  private Coordinator onStoredHere(VersionRequester.Stored stored) {
    if (!isStoringHere(stored.id())) {
      return this;
    }
    trace("on disk of", shared.self());
    return count(shared.self(), stored.reply(), !isOwner());
  }

  /** Counts a node's acknowledgement or refusal of the version, or of a hint for it. */
  private Coordinator count(NodeId from, PeerMessage.PeerResponse reply, boolean isHint) {
    WriteRound.Reply counted;
    if (reply instanceof EventualMessage.Stored stored) {
      if (request.writtenBytes() > QueuedWrite.SMALL_WRITE_BYTES) {
        sent().holders().add(from);
      }
      if (waitsForMinority()) {
        running.leaveWindow();
      }
      shared.clock().observe(stored.newestTimestamp());
      shared
          .assigner()
          .recordPosition(sent().route().range(), from, stored.incarnation(), stored.seqNr());
      counted =
          new WriteRound.Stored(
              from, stored.caughtUp(), stored.concurrent(), stored.newestTimestamp());
    } else if (reply instanceof EventualMessage.HintStored hint) {
      counted = new WriteRound.HintStored(from, hint.targets());
    } else if (!isHint
        && reply instanceof PeerMessage.Refused busy
        && Retry.isBusy(busy.reason())) {
      counted = new WriteRound.Busy(from);
    } else {
      wasRefusedByDisk |=
          reply instanceof PeerMessage.Refused refused
              && refused.reason() == PeerMessage.Reason.DISK;
      counted = isHint ? new WriteRound.HintNotStored(from) : new WriteRound.NotStored(from);
    }
    write.at(now()).replied(counted);
    return executeSteps();
  }

  private Outcome succeeded(int copies) {
    Sent sent = sent();
    AssignedVersion version = sent.version();
    return new Outcome.WriteDone(
        version.siblings(),
        version.dot(),
        version.siblings().seenByWriterOf(version.dot(), version.superseded()),
        copies,
        sent.route().owners().size());
  }

  // Timeouts and cleanup

  @Override
  public Coordinator onWake() {
    boolean isLate = now() - running.deadlineNanos() >= 0;
    if (reader != null && isReading() && !isLate) {
      reader.wake();
      return onceContextIsRead(reader);
    }
    if (waitsForMinority() && !isLate) {
      Account requests = shared.accounts().requests();
      if (requests.waiting() > 0
          && !requests.isWithinShare(running.tenant(), 1)
          && sent().holders().size() < write.w()) {
        // The value occupies memory that other requests need, and they may not need the slow owner.
        running.answer(WriteOutcomes.gaveWay(write.route(), request, sent().holders().size()));
        return end();
      } else if (now() - write.wakeAt() < 0) {
        return executeSteps();
      }
    }
    write.at(now()).wake(shared.routes().of(request.key()));
    return executeSteps();
  }

  private void trace(String what, NodeId who) {
    running.trace().add(what, who);
  }

  private Coordinator end() {
    write.deferredHints().forEach(this::send);
    close();
    return ENDED;
  }

  private void closeReader() {
    if (reader != null) {
      running.close(reader.id());
      reader = null;
    }
  }

  private void closeSent() {
    if (phase instanceof Sending sending) {
      running.close(sending.sent().storeId());
      running.close(sending.sent().hintId());
      running.close(sending.sent().localId());
    }
    if (phase instanceof Lingering lingering) {
      lingering.memory().release();
    }
    phase = Preparing.INSTANCE;
  }

  @Override
  public void close() {
    closeReader();
    closeSent();
    running.close(assignId);
  }
}
