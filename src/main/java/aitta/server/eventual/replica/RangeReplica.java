package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Request;
import aitta.core.ring.Acceptor;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.OwnershipProtocol.Learn;
import aitta.server.eventual.replica.OwnershipProtocol.ReplicaSetAccepted;
import aitta.server.eventual.replica.OwnershipProtocol.ReplicaSetPromised;
import aitta.server.eventual.replica.OwnershipProtocol.Vote;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.RecoveryProtocol.ApplyVerdict;
import aitta.server.eventual.replica.RecoveryProtocol.Gathered;
import aitta.server.eventual.replica.RecoveryProtocol.MergeOutdated;
import aitta.server.eventual.replica.RecoveryProtocol.PeerPositionsRecorded;
import aitta.server.eventual.replica.RecoveryProtocol.RecoveryStateChanged;
import aitta.server.eventual.replica.RecoveryProtocol.SaveIncarnations;
import aitta.server.eventual.replica.RecoveryProtocol.Verdict;
import aitta.server.eventual.replica.TombstoneProtocol.CollectionsKept;
import aitta.server.eventual.replica.TombstoneProtocol.CollectionsSkipped;
import aitta.server.eventual.replica.TombstoneProtocol.DeadKeys;
import aitta.server.eventual.replica.TombstoneProtocol.DiscardExpired;
import aitta.server.eventual.replica.TombstoneProtocol.ExpiredDiscarded;
import aitta.server.eventual.replica.TombstoneProtocol.FindDeadKeys;
import aitta.server.eventual.replica.TombstoneProtocol.Rebuild;
import aitta.server.eventual.replica.TombstoneProtocol.TombstonesCollected;
import aitta.server.eventual.replica.table.KeyChecksum;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.ReplicaTable;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.StoredSiblings;
import aitta.server.eventual.replica.table.TombstoneCollection;
import aitta.server.persistence.Damage;
import aitta.server.persistence.EventSourcedTable;
import aitta.server.persistence.RequestGuard;
import aitta.server.persistence.journal.OfflineJournal;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.RecoveryTimedOut;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandlerBuilder;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;

/**
 * The event-sourced actor that stores this node's replica of one key range. Dynamo, SOSP 2007,
 * section 4.3.
 *
 * <p>Commands are not persisted individually. Each command adds its changes and its response to a
 * {@link PendingBatch}, and {@link Flush} persists the batch, so that one fsync serves many writes
 * (group commit). The event handler derives rows, indexes and Merkle leaves from the events ({@link
 * ReplicaTable}). These rows reach RocksDB once the journal has confirmed the events, and the
 * flushed table is the actor's snapshot.
 *
 * <p>Other actors send their commands through the parent, {@link ReplicaGuardian}, which also
 * serves the reads of single keys. After a {@code Flush}, the parent sends nothing until it
 * receives {@link Ready}.
 *
 * <p>The messages for background work are in {@link OwnershipProtocol}, {@link TombstoneProtocol}
 * and {@link RecoveryProtocol}.
 */
public final class RangeReplica
    extends EventSourcedBehavior<RangeReplica.Command, RangeReplica.Event, RangeReplica.State> {

  // Commands

  public sealed interface Command extends ReplicaGuardian.Command
      permits Refusable,
          Flush,
          Learn,
          Rebuild,
          ApplyVerdict,
          Gathered,
          MergeOutdated,
          SaveIncarnations {}

  /** Merges a key's siblings into the replica. Responds with {@link EventualMessage.Stored}. */
  record Put(
      NodeId from,
      EventualMessage.Store request,
      long deadlineNanos,
      ActorRef<PeerResponse> replyTo)
      implements PeerCommand {
    @Override
    public long addedBytes() {
      return SiblingsFormat.sizeBound(request.siblings());
    }

    @Override
    public boolean isDelete() {
      return request.siblings().endsWithDelete();
    }
  }

  /** Persists the pending batch, sends its responses, and reports {@link Ready}. */
  enum Flush implements Command {
    INSTANCE
  }

  // Events

  public sealed interface Event
      permits VersionsStored,
          TombstonesCollected,
          CollectionsSkipped,
          CollectionsKept,
          ReplicaSetPromised,
          ReplicaSetAccepted,
          RecoveryStateChanged,
          PeerPositionsRecorded,
          FeedPositionsRecorded {}

  /**
   * Records that keys were written.
   *
   * @param keys all siblings of each changed key, after the change
   * @param peerPositions the same data as in {@link PeerPositionsRecorded}; included here to avoid
   *     a second event per write
   */
  public record VersionsStored(List<KeySiblings> keys, Map<NodeId, PeerPosition> peerPositions)
      implements Event {}

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final ActorRef<Report> parent;
  private final ReplicaSetup setup;
  private final ReplicaGuardian.Origin origin;
  private final int range;
  private final RowCache.OfReplica cache;
  private final EventSourcedTable<State> rows;
  private final ReplicaTable table;
  private final PendingBatch pending;

  // The following objects include the changes in the pending batch, so they are ahead of the
  // persisted state. They are recreated after each journal replay.
  private ReplicaWriter writer;
  private ReplicaEpoch epoch;
  private RecoveryTracker tracker;
  private ChangeFeed feed;
  private RangeRequests rangeRequests;
  private boolean isStarting;

  @Override
  public CommandHandler<Command, Event, State> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Flush.class, (state, flush) -> flush(state))
        .onCommand(Put.class, (state, put) -> ifAdmitted(put, () -> onPut(state, put)))
        .onCommand(AssignVersion.class, assign -> ifAdmitted(assign, () -> onAssignVersion(assign)))
        .onCommand(Vote.class, (state, vote) -> ifAdmitted(vote, () -> onVote(state, vote)))
        .onCommand(
            RangeRequest.class,
            (state, request) -> ifAdmitted(request, () -> onRangeRequest(state, request)))
        .onCommand(FindDeadKeys.class, find -> ifAdmitted(find, () -> onFindDeadKeys(find)))
        .onCommand(DiscardExpired.class, discard -> ifAdmitted(discard, () -> onDiscard(discard)))
        .onCommand(Learn.class, this::onLearn)
        .onCommand(ApplyVerdict.class, this::onVerdict)
        .onCommand(Rebuild.class, this::onRebuild)
        .onCommand(SaveIncarnations.class, (state, save) -> onSaveIncarnations(state))
        .onCommand(Gathered.class, this::onGathered)
        .onCommand(MergeOutdated.class, this::onMergeOutdated)
        .build();
  }

  // A put: command, event and reply

  private void onPut(State state, Put put) {
    EventualMessage.Store store = put.request();
    PeerResponse refusal = epoch.refusal(store.id(), store.epoch());
    if (refusal != null) {
      put.replyTo().tell(refusal);
      return;
    }
    recordPeerPosition(state, put.from(), store.incarnation(), store.seqNr());
    Siblings merged = pending.merge(store.key(), store.siblings(), setup.limits());
    if (merged == null) {
      put.refuse(
          Reason.TOO_LARGE,
          "the merged siblings of " + store.key() + " would exceed the size limit");
      return;
    }
    writer.stored(store.key(), merged);
    setup.clock().observe(store.siblings().highestTimestamp());
    long newest = merged.timestampToExceed(store.siblings());
    boolean isConcurrent = merged.versions().size() > 1;
    pending.respondWhenDurable(
        new EventualMessage.Stored(store.id(), newest, tracker.isCaughtUp(), isConcurrent, 0, 0),
        put.replyTo()::tell);
  }

  private Effect<Event, State> flush(State state) {
    boolean hasEvents = pending.hasChanges() && !rows.hasUncommittedEvents();
    return Effect().persist(hasEvents ? takeEvents(state) : List.of()).thenRun(this::onPersisted);
  }

  @Override
  public EventHandler<State, Event> eventHandler() {
    EventHandler<State, Event> handler =
        newEventHandlerBuilder()
            .forAnyState()
            .onEvent(VersionsStored.class, this::onVersionsStored)
            .onAnyEvent(otherEvents()::apply);
    return rows.wrap(handler, () -> lastSequenceNumber(context), behindGap -> {});
  }

  private State onVersionsStored(State state, VersionsStored event) {
    RangeStatistics growth = table.storeVersions(event.keys());
    return grown(state, growth, event.keys()).withPeerPositions(event.peerPositions());
  }

  /** Commits the rows of the persisted events, and sends the responses once no change is left. */
  private void onPersisted(State state) {
    try {
      if (rows.hasUncommittedEvents()) {
        rows.commit(state);
        List<Key> changed = table.committed();
        feed.committed(!changed.isEmpty());
        changed.forEach(key -> setup.published().signals().changed(range, key));
      }
      if (pending.hasChanges()) {
        context.getSelf().tell(Flush.INSTANCE);
        return;
      }
      table.saveLost();
      if (isStarting && tracker.recovery() == RecoveryState.CATCHING_UP) {
        // The table may be new. Flush it to disk, or the next startup would use an older table.
        setup.store().flush();
      }
      tracker.persisted();
    } catch (DiskFullException e) {
      // The disk is full, so retry the commit later. The events are safe in the journal, and the
      // parent actor keeps serving reads.
      timers.startSingleTimer(Flush.INSTANCE, EventSourcedTable.RETRY_DELAY);
      return;
    }
    isStarting = false;
    setup.published().statistics().setRepairing(range, table.lost() != null);
    // Notify the parent actor before publishing the state. A thread that sees the published state
    // can then be sure that the parent accepts its requests.
    parent.tell(new Ready(tracker.outdated().areNeeded()));
    publish(state);
    pending.complete(tracker.incarnationForPeers(), rows.seqNr());
  }

  /**
   * Takes the events for one atomic journal write from the pending batch. A large batch needs
   * several such writes.
   */
  private List<Event> takeEvents(State state) {
    List<Event> events = new ArrayList<>();
    tracker.takeChange().ifPresent(events::add);
    if (rangeRequests.keptFrom() != state.keptFrom()) {
      events.add(new CollectionsKept(rangeRequests.keptFrom()));
    }
    if (rangeRequests.skippedCollections() > state.collections()) {
      events.add(new CollectionsSkipped(rangeRequests.skippedCollections()));
    }
    feed.unsavedPlaces().map(FeedPositionsRecorded::new).ifPresent(events::add);
    Map<NodeId, PeerPosition> positions = peerPositions().of(range);
    if (!pending.startsWithVersions() && !positions.equals(state.peerPositions())) {
      events.add(new PeerPositionsRecorded(positions));
    }
    events.addAll(pending.takeEvents(positions));
    return events;
  }

  // Creating versions

  /**
   * Creates the next version of a key, for a write that this node coordinates. Responds with {@link
   * VersionRequester.Assigned} at once, and with {@link VersionRequester.Stored} when the version
   * is durable.
   *
   * @param replaced the causal context of further versions to supersede, in addition to the
   *     client's context
   */
  public record AssignVersion(
      int epoch, Request.Write write, ClientContext replaced, Mode mode, VersionRequester requester)
      implements Refusable {
    @Override
    public void refuse(Reason reason, String detail) {
      requester.refuse(reason, detail);
    }

    @Override
    public boolean isLate(long nowNanos) {
      return requester.isLate(nowNanos);
    }

    @Override
    public long addedBytes() {
      return VersionAssignment.sizeOf(write);
    }

    @Override
    public boolean isDelete() {
      return write.content() == null;
    }
  }

  /** Determines whether the replica stores a newly created version or only prepares it. */
  public sealed interface Mode {
    /** Stores the version immediately. */
    enum Store implements Mode {
      INSTANCE
    }

    /**
     * Prepares the version without storing it, because the node that forwarded the write must
     * approve the version first.
     */
    enum Prepare implements Mode {
      INSTANCE
    }

    /**
     * Stores a version that was prepared and approved earlier, for a write with a causal context.
     * If the key has received a later version or too many siblings in the meantime, the replica
     * prepares a new version instead.
     */
    record StorePrepared(AssignedVersion version) implements Mode {}
  }

  private void onAssignVersion(AssignVersion command) {
    PeerResponse refusal = epoch.refusal(0, command.epoch());
    if (refusal != null) {
      Reason reason = refusal instanceof PeerMessage.Refused no ? no.reason() : Reason.NOT_OWNER;
      command.refuse(reason, refusal.toString());
      return;
    }
    // Read the clocks before checking the deadline. If the process pauses after that check, this
    // version is still older than anything that is written after the deadline.
    long above = Math.max(command.replaced().timestamp(), setup.clock().hybrid());
    long now = setup.clock().millis();
    if (command.isLate(setup.clock().nanos())) {
      command.refuse(Reason.LATE, "range " + range);
      return;
    }
    Request.Write write = command.write();
    boolean replacesAll = write.replacesAll() && !(command.mode() instanceof Mode.StorePrepared);
    Siblings current = pending.newestBeforeWrite(write.key(), held -> replacesAll);
    Siblings base = tracker.isCaughtUp() ? current : writer.sent(write.key());
    NextVersion outcome =
        command.mode() instanceof Mode.StorePrepared approved
                && writer.isStorable(current, approved.version())
            ? writer.prepareAgain(base, write, approved.version())
            : null;
    boolean isStored = outcome instanceof AssignedVersion;
    if (!(outcome instanceof AssignedVersion)) {
      outcome = writer.prepare(current, base, write, command.replaced(), above, now);
      isStored = command.mode() == Mode.Store.INSTANCE;
    }
    if (outcome instanceof AssignedVersion version) {
      setup.clock().observe(version.timestamp());
      if (isStored) {
        store(write.key(), current, version, command.requester());
      } else {
        writer.rememberPrepared(write, version);
      }
    }
    command.requester().assigned(outcome);
  }

  private void store(Key key, Siblings current, AssignedVersion version, VersionRequester waiting) {
    Invariant.check(
        !current.context().covers(version.dot()),
        "dot %s would be issued twice in range %s",
        version.dot(),
        rows.id());
    Invariant.check(!epoch.isSealed(), "the sealed replica %s would create a version", rows.id());
    pending.put(key, current.join(version.siblings()));
    if (!tracker.isCaughtUp()) {
      writer.rememberSent(key, version.siblings());
    }
    pending.respondWhenDurable(
        new EventualMessage.Stored(0, version.timestamp(), tracker.isCaughtUp(), false, 0, 0),
        waiting::stored);
  }

  // Admitting commands

  /** A command whose sender waits for a response. */
  public sealed interface Refusable extends Command
      permits PeerCommand, AssignVersion, FindDeadKeys, DiscardExpired {
    void refuse(Reason reason, String detail);

    /** Returns whether the sender has stopped waiting, by this node's monotonic clock. */
    default boolean isLate(long nowNanos) {
      return false;
    }

    /** Returns the approximate size of the data that the command adds, or 0 if it adds none. */
    default long addedBytes() {
      return 0;
    }

    /** Returns whether the command only deletes, so that a full disk accepts it. */
    default boolean isDelete() {
      return false;
    }
  }

  /**
   * A command that wraps a request of the inter-node protocol. The response carries the request's
   * id.
   */
  sealed interface PeerCommand extends Refusable permits Put, Vote, RangeRequest {
    PeerMessage.PeerRequest request();

    long deadlineNanos();

    ActorRef<PeerResponse> replyTo();

    @Override
    default void refuse(Reason reason, String detail) {
      replyTo().tell(request().refusal(reason, detail));
    }

    @Override
    default boolean isLate(long nowNanos) {
      return deadlineNanos() - nowNanos < 0;
    }
  }

  /**
   * Runs a command's handler. Refuses the command instead if its deadline has passed, the disk is
   * full or overloaded, the table cannot be read, or the handler throws.
   */
  private Effect<Event, State> ifAdmitted(Refusable command, Runnable handler) {
    Reason refusal = command.addedBytes() > 0 ? setup.disk().refusal(command.isDelete()) : null;
    if (command instanceof PeerCommand && command.isLate(setup.clock().nanos())) {
      refusal = Reason.LATE;
    }
    if (refusal != null) {
      command.refuse(refusal, "range " + range);
      return Effect().none();
    }
    try {
      handler.run();
    } catch (StorageException | MalformedException e) {
      reportReadFailure(e);
      command.refuse(LocalDisk.reasonOf(e), String.valueOf(e.getMessage()));
    } catch (Invariant.Violation e) {
      // The pending batch may be invalid too, so the replica restarts without persisting it.
      command.refuse(Reason.INTERNAL_ERROR, RequestGuard.report(e));
      throw e;
    } catch (RuntimeException | Error e) {
      command.refuse(Reason.INTERNAL_ERROR, RequestGuard.report(e));
    }
    return Effect().none();
  }

  private void reportReadFailure(RuntimeException e) {
    context
        .getLog()
        .error(
            "Range {}: cannot read table {}; check the disk for errors: {}",
            range,
            rows.id(),
            e.getMessage());
    if (Damage.isDamage(e)) {
      parent.tell(new Damaged(e, 0));
    }
  }

  // Other commands and events

  /**
   * A request about the whole range, for anti-entropy, tombstone garbage collection or a change
   * feed; see {@link RangeRequests}.
   */
  record RangeRequest(
      NodeId from,
      RangeMessage.RangeMaintenanceRequest request,
      long deadlineNanos,
      ActorRef<PeerResponse> replyTo)
      implements PeerCommand {
    @Override
    public long addedBytes() {
      return request instanceof RangeMessage.StoreSiblings store
          ? 1
              + store.siblings().stream()
                  .mapToLong(k -> SiblingsFormat.sizeBound(k.siblings()))
                  .sum()
          : 0;
    }

    @Override
    public boolean isDelete() {
      return request instanceof RangeMessage.StoreSiblings store
          && !store.siblings().isEmpty()
          && store.siblings().stream().allMatch(key -> key.siblings().endsWithDelete());
    }
  }

  private void onVote(State state, Vote vote) {
    boolean mayVote = tracker.hasItsVotes() && setup.ownership().mayVote().test(range);
    Acceptor.Reply decision = epoch.vote(vote.request(), mayVote);
    PeerResponse response = new OwnerMessage.Voted(vote.request().id(), decision);
    if (decision instanceof Acceptor.Promised || decision instanceof Acceptor.Sealed) {
      // If this vote accepts a new replica set, the replica must stop serving reads before the
      // proposer sees the vote.
      publish(state);
      pending.putAcceptor(epoch.acceptor());
      pending.respondWhenDurable(response, vote.replyTo()::tell);
    } else {
      vote.replyTo().tell(response);
    }
  }

  private void onRangeRequest(State state, RangeRequest command) {
    ReplicaStatus peer = RangeRequests.senderStatus(command.request());
    if (peer != null) {
      recordPeerPosition(state, command.from(), peer.incarnation(), peer.seqNr());
    }
    rangeRequests.handle(command, state.statistics());
  }

  private void onFindDeadKeys(FindDeadKeys command) {
    RangeReads.DeadPage page = rangeRequests.deadKeys(command.from(), command.max());
    command.replyTo().tell(new DeadKeys(range, page.keys(), page.next()));
  }

  private void onDiscard(DiscardExpired command) {
    long millis = command.millis();
    boolean hasMore = false;
    if (tracker.isCaughtUp()) {
      rangeRequests.dropExpiredRounds();
      hasMore = table.visitExpired(millis, key -> pending.discardExpired(key, millis));
      hasMore = hasMore || table.visitExpiredSiblings(millis, pending::newest, pending::put);
    }
    command.replyTo().tell(new ExpiredDiscarded(range, hasMore));
  }

  private Effect<Event, State> onLearn(State state, Learn command) {
    ReplicaSet before = epoch.replicaSet();
    if (epoch.learn(command.replicaSet())) {
      ReplicaSet next = epoch.replicaSet();
      long incarnation = tracker.incarnation();
      tracker.learn(next, next.mayBeForcedAfter(before) || setup.ownership().isForced().test(next));
      if (tracker.incarnation() != incarnation) {
        writer.renew();
      }
      publish(state);
    }
    return Effect().none();
  }

  private Effect<Event, State> onVerdict(State state, ApplyVerdict command) {
    if (command.incarnation() == tracker.incarnation()) {
      if (command.verdict() == Verdict.LOSS_ACCEPTED && table.lost() != null) {
        context
            .getLog()
            .warn(
                "Range {}: giving up {}",
                range,
                setup.published().statistics().unreadableForLog(range));
      }
      tracker.apply(command.verdict());
      publish(state);
    }
    return Effect().none();
  }

  private Effect<Event, State> onRebuild(Rebuild command) {
    if (command.incarnation() == tracker.incarnation()) {
      rangeRequests.rebuildIfOutdated(command.collections());
    }
    return Effect().none();
  }

  private Effect<Event, State> onSaveIncarnations(State state) {
    peerPositions().of(range).forEach((peer, known) -> saveIfNew(state, peer, known.incarnation()));
    return Effect().none();
  }

  private void recordPeerPosition(State state, NodeId peer, long incarnation, long seqNr) {
    if (!peer.equals(setup.self())) {
      peerPositions().record(range, peer, incarnation, seqNr);
      saveIfNew(state, peer, incarnation);
    }
  }

  /**
   * Schedules a flush if a peer's replica has a new incarnation that is not yet on disk. If both
   * nodes crashed now, this node would compare the peer with its old incarnation, and wrongly
   * conclude that the peer has lost writes.
   */
  private void saveIfNew(State state, NodeId peer, long incarnation) {
    PeerPosition saved = state.peerPositions().get(peer);
    if (incarnation != 0 && (saved == null || saved.incarnation() != incarnation)) {
      pending.markChanged();
    }
  }

  private Effect<Event, State> onGathered(Gathered command) {
    if (command.incarnation() == tracker.incarnation()) {
      tracker.gathered(command.withoutQuorum());
    }
    return Effect().none();
  }

  private void mergeOutdated(Key key, Siblings siblings) {
    if (!rangeRequests.repair(key, siblings)) {
      context
          .getLog()
          .error("The outdated siblings of {} are too large to merge, and are lost", key);
    }
  }

  private Effect<Event, State> onMergeOutdated(MergeOutdated command) {
    if (command.incarnation() == tracker.incarnation() && setup.disk().refusal(false) == null) {
      try {
        tracker.outdated().mergeBatch(command.withoutQuorum(), this::mergeOutdated);
      } catch (StorageException | MalformedException e) {
        reportReadFailure(e);
      }
    }
    return Effect().none();
  }

  private EventHandler<State, Event> otherEvents() {
    return EventHandlerBuilder.<State, Event>builder()
        .forAnyState()
        .onEvent(
            TombstonesCollected.class,
            (state, event) -> {
              TombstoneCollection round = event.collection();
              if (table.isBehindGap(round, state.collections())) {
                return state; // The replica fetches this round from another owner.
              }
              if (state.keptFrom() != 0 && state.keptFrom() <= round.number()) {
                table.keepCollection(round);
              }
              return grown(state, table.collectTombstones(round), List.of())
                  .withCollectionsUpTo(round.number());
            })
        .onEvent(
            CollectionsKept.class,
            (state, event) -> {
              if (state.keptFrom() != 0) {
                table.dropCollections(
                    state.keptFrom(), Math.min(event.from() - 1, state.collections()));
              }
              return state.withKeptFrom(event.from());
            })
        .onEvent(
            CollectionsSkipped.class, (state, event) -> state.withCollectionsUpTo(event.number()))
        .onEvent(ReplicaSetPromised.class, (state, event) -> voted(state, event.acceptor()))
        .onEvent(ReplicaSetAccepted.class, (state, event) -> voted(state, event.acceptor()))
        .onEvent(
            RecoveryStateChanged.class,
            (state, event) -> {
              table.storeRecovery(event.completeness(), event.sources(), event.directoryId());
              return state.withRecovery(event.incarnation(), event.unverifiedSeqNr());
            })
        .onEvent(
            PeerPositionsRecorded.class,
            (state, event) -> state.withPeerPositions(event.peerPositions()))
        .onEvent(
            FeedPositionsRecorded.class,
            (state, event) -> {
              table.storePlaces(event.places());
              // Each start has this event, so even a table without writes gets a checksum.
              return grown(state, RangeStatistics.NONE, List.of());
            })
        .build();
  }

  private State voted(State state, Acceptor acceptor) {
    table.storeAcceptor(acceptor);
    return state;
  }

  // State

  /**
   * The part of the state that is kept in memory. The keys and their indexes are in the {@link
   * ReplicaTable}.
   *
   * @param incarnation a random number that changes whenever the replica may have lost data, or 0
   *     before the first event
   * @param unverifiedSeqNr the sequence number that the other owners have yet to confirm after a
   *     restart, or 0 if there is none
   * @param collections the number of the last round of tombstone garbage collection that was
   *     applied
   * @param keptFrom see {@link KeptRounds#oldest}
   */
  public record State(
      RangeStatistics statistics,
      long incarnation,
      long unverifiedSeqNr,
      long collections,
      Map<NodeId, PeerPosition> peerPositions,
      long keptFrom,
      KeyChecksum checksum) {
    static final State EMPTY =
        new State(RangeStatistics.NONE, 0, 0, 0, Map.of(), 0, KeyChecksum.UNKNOWN);

    public State {
      peerPositions = Map.copyOf(peerPositions);
    }

    boolean isEmpty() {
      return incarnation == 0;
    }

    State withKeys(RangeStatistics size, KeyChecksum sum) {
      return new State(
          size, incarnation, unverifiedSeqNr, collections, peerPositions, keptFrom, sum);
    }

    State withRecovery(long newIncarnation, long newUnverifiedSeqNr) {
      return new State(
          statistics,
          newIncarnation,
          newUnverifiedSeqNr,
          collections,
          peerPositions,
          keptFrom,
          checksum);
    }

    State withCollectionsUpTo(long number) {
      return new State(
          statistics,
          incarnation,
          unverifiedSeqNr,
          Math.max(collections, number),
          peerPositions,
          keptFrom,
          checksum);
    }

    State withPeerPositions(Map<NodeId, PeerPosition> positions) {
      return new State(
          statistics, incarnation, unverifiedSeqNr, collections, positions, keptFrom, checksum);
    }

    State withKeptFrom(long number) {
      return new State(
          statistics, incarnation, unverifiedSeqNr, collections, peerPositions, number, checksum);
    }
  }

  private State grown(State state, RangeStatistics growth, List<KeySiblings> stored) {
    return state.withKeys(
        state.statistics().plus(growth), table.checksum(state.checksum(), stored));
  }

  /**
   * Publishes the replica's status, so that other threads can use it without messaging this actor.
   */
  private void publish(State state) {
    if (tracker.isCaughtUp()) {
      writer.forgetSent();
    }
    ReplicaSet replicaSet = epoch.replicaSet();
    boolean serves = tracker.isCaughtUp() && !epoch.isSealed() && replicaSet.isOwner(setup.self());
    cache.publish(serves ? replicaSet.epoch() : 0);
    ReplicaStatistics.ReplicaSummary summary =
        new ReplicaStatistics.ReplicaSummary(
            rows.id(),
            state.statistics(),
            rangeRequests.status(tracker.incarnation()),
            tracker.recovery(),
            tracker.seqNrToVerify(),
            replicaSet,
            epoch.isSealed(),
            tracker.canVerifyPeer(),
            tracker.predecessor(),
            tracker.hasOnlyNewWrites());
    setup.published().statistics().put(range, summary);
  }

  private PeerPositions peerPositions() {
    return setup.published().peerPositions();
  }

  // Reports to the parent

  sealed interface Report extends ReplicaGuardian.Command {}

  /**
   * Reports that the replica has replayed its journal or completed a flush, and is ready for more
   * commands.
   */
  record Ready(boolean needsOutdatedTables) implements Report {}

  /** The journal or the table has failed, and Pekko will restart the replica. */
  record Restarting(boolean hasReplayTimedOut) implements Report {}

  /** The replica's table can no longer be used, and the parent must repair or replace it. */
  sealed interface Unusable extends Report {}

  /**
   * The table or its events are damaged.
   *
   * @param lastMissingEvent the end of the gap that has stopped the journal replay, or 0
   */
  record Damaged(Throwable cause, long lastMissingEvent) implements Unusable {}

  /**
   * The replica has missed a round of tombstone garbage collection, so its rows could resurrect
   * deleted keys.
   */
  record Outdated(long collections) implements Unusable {}

  // Startup and failure handling

  /**
   * Creates the supervised behavior of a replica.
   *
   * @param origin how the table was created
   */
  static Behavior<Command> create(
      TableId table,
      ReplicaGuardian.Origin origin,
      RowCache.OfReplica cache,
      ReplicaSetup setup,
      ActorRef<Report> parent) {
    return EventSourcedTable.supervise(
        Behaviors.setup(context ->
            Behaviors.withTimers(
                timers -> new RangeReplica(context, timers, table, origin, cache, setup, parent))));
  }

  @SuppressWarnings("NullAway.Init") // Pekko handles no command before the recovery has completed.
  private RangeReplica(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      TableId id,
      ReplicaGuardian.Origin origin,
      RowCache.OfReplica cache,
      ReplicaSetup setup,
      ActorRef<Report> parent) {
    super(PersistenceId.ofUniqueId(id.persistenceId()), EventSourcedTable.RESTART);
    context.setLoggerName(RangeReplica.class);
    this.context = context;
    this.timers = timers;
    this.parent = parent;
    this.setup = setup;
    this.origin = origin;
    this.range = id.range();
    this.cache = cache;
    this.rows = new EventSourcedTable<>(id, setup.store(), RangeReplicaSerializer::encodeState);
    this.table = new ReplicaTable(rows, setup.ranges(), cache);
    this.pending = new PendingBatch(table, setup.disk().budget());
  }

  @Override
  public State emptyState() {
    return State.EMPTY;
  }

  @Override
  public String snapshotPluginId() {
    return EventSourcedTable.SNAPSHOT_PLUGIN;
  }

  @Override
  public SnapshotAdapter<State> snapshotAdapter() {
    return rows.snapshotAdapter(RangeReplicaSerializer::decodeState, State.EMPTY);
  }

  @Override
  public SignalHandler<State> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecoveryCompleted)
        .onSignal(RecoveryFailed.class, (state, signal) -> onFailure(signal.getFailure()))
        .onSignal(PreRestart.instance(), state -> onFailure(rows.failure()))
        .onSignal(PostStop.instance(), state -> close("the replica has stopped"))
        .build();
  }

  private void onRecoveryCompleted(State state) {
    rows.finishReplay(lastSequenceNumber(context));
    // Load the Merkle tree now, so that any damage to it is detected before the replica serves
    // requests.
    table.tree();
    // Peers may have dots that this replica has lost, so every restart needs fresh writer ids.
    writer = new ReplicaWriter(setup.limits(), () -> Dot.drawWriter(setup.random()));
    ReplicaSet newest = setup.ownership().replicaSets().apply(range);
    epoch = new ReplicaEpoch(setup.self(), table.acceptor(), newest);
    tracker = new RecoveryTracker(setup, table, pending, state, origin, epoch.replicaSet());
    long collections = Math.max(origin.collections(), state.collections());
    feed =
        new ChangeFeed(setup, table, pending, epoch, state.isEmpty() ? origin : null, collections);
    rangeRequests =
        new RangeRequests(
            setup, table, pending, epoch, tracker, feed, collections, state.keptFrom(), parent);
    state.peerPositions().forEach((peer, known) -> peerPositions().restore(range, peer, known));
    onSaveIncarnations(state);
    isStarting = true;
    context.getSelf().tell(Flush.INSTANCE);
  }

  private void onFailure(@Nullable Throwable signalled) {
    Throwable cause = rows.failure() != null ? rows.failure() : signalled;
    if (cause != null && Damage.isDamage(cause)) {
      parent.tell(new Damaged(cause, rows.lastMissingEvent(cause)));
    }
    close("the replica is restarting after a failure");
    parent.tell(new Restarting(cause instanceof RecoveryTimedOut));
  }

  /**
   * Stops serving reads and refuses the pending writes. Whether those writes reached the journal is
   * unknown until the next replay.
   */
  private void close(String why) {
    cache.publish(0);
    setup.published().statistics().remove(rows.id());
    pending.fail("range " + range + ": " + why);
    table.reset();
    rows.reset();
  }

  /**
   * Copies the keys in an offline journal into a replica's table, for an export. This reads no row,
   * so damage to the table cannot stop it. It updates no index and keeps all tombstones.
   */
  public static void replay(OfflineJournal journal, TableId id, RowStore store)
      throws InterruptedException {
    EventSourcedTable<byte[]> rows = new EventSourcedTable<>(id, store, note -> note);
    rows.replay(
        journal,
        rows.mark().note(),
        Event.class,
        (note, event) -> {
          if (event instanceof VersionsStored stored) {
            for (KeySiblings key : stored.keys()) {
              rows.stage(
                  RowChange.put(
                      RowNames.of(key.key()), new StoredSiblings(key.siblings(), 0).encode()));
            }
          }
          return note;
        });
  }
}
