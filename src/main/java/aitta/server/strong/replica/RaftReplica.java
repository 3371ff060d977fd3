package aitta.server.strong.replica;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.core.raft.PersistentState;
import aitta.core.raft.Position;
import aitta.core.raft.Promise;
import aitta.core.raft.RaftProtocol;
import aitta.core.raft.ReplicaProgress;
import aitta.core.strong.row.EntryEffects;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.persistence.Damage;
import aitta.server.persistence.journal.DeferrableEvent;
import aitta.server.persistence.journal.OfflineJournal;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.execution.LeaderRequest;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AbstractPersistentActorWithTimers;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * One owner's replica of the Raft log of one key range, together with the objects that the log has
 * produced. Ongaro, chapter 3.
 *
 * <p>Commands drive the pure {@link RaftProtocol} through {@link ActiveRaftReplica}. Whatever the
 * protocol needs on disk is persisted as {@link Event}s, and {@link State#apply} derives the rows
 * of the range's table from them. The flushed table is the snapshot.
 *
 * <p>This is a classic persistent actor because it needs {@code persistAsync}. A typed {@code
 * EventSourcedBehavior} stashes commands during a write, but Raft must keep running then. A leader
 * collects its followers' acknowledgements while its own disk writes the entry, and serves reads
 * while it applies entries. A replica whose disk stalls must still confirm the leader, notice a
 * newer term and step down. The protocol itself holds back every message that depends on an
 * unfinished write.
 *
 * <p>One batch of events is in flight at a time, and what accumulates meanwhile becomes the next
 * batch. After any failure the actor stops, and {@link RaftSupervisor} has it restarted with
 * backoff. It runs on the storage dispatcher, whose threads may block on the disk.
 */
public final class RaftReplica extends AbstractPersistentActorWithTimers {

  // ---- Commands

  public sealed interface Command {}

  /**
   * Executes a client's request if this node leads the range. The response is {@link
   * PeerMessage.Forwarded} with the outcome, or the redirect {@link StrongMessage.LeaderHint}.
   */
  public record Execute(LeaderRequest request) implements Command {}

  /** A Raft message from another replica of the range. */
  public record RaftMessage(NodeId from, Message message) implements Command {}

  /**
   * Reads a chunk of a snapshot. The response is {@link StrongMessage.ObjectsPage} or a refusal.
   */
  public record FetchSnapshotChunk(
      NodeId from, StrongMessage.FetchObjects request, ActorRef<PeerMessage.PeerResponse> replyTo)
      implements Command {}

  /**
   * Reads a page of a change feed if this node leads the range. The response is {@link
   * RangeMessage.Changes} or a refusal.
   */
  public record FetchChanges(
      RangeMessage.FetchChanges request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replyTo)
      implements Command {}

  /**
   * Waits until the replica has confirmed its leadership and applied all committed entries, so that
   * a listing can read the table linearizably. Ongaro, section 6.4.
   */
  public record AwaitApplied(long deadlineNanos, ActorRef<AwaitResponse> replyTo)
      implements Command {}

  /** Reports the replica's progress. A replica that is not ready does not respond. */
  record ReportProgress(ActorRef<ReplicaProgress> replyTo) implements Command {}

  /** The failure detector's view has changed; {@code nodes} are reachable now. */
  public record ReachabilityChanged(Set<NodeId> nodes) implements Command {}

  /** A client request that some node sent to {@code leader} has timed out. */
  public record LeaderSuspected(NodeId leader) implements Command {}

  public record OwnersChanged(Members members) implements Command {}

  /** Makes a future owner catch up, or a former owner ask whether it is still needed. */
  enum ContactLeader implements Command {
    INSTANCE
  }

  /**
   * Resumes a blocked replica although acknowledged writes may be lost. Only an operator triggers
   * this command.
   */
  public enum AcceptLoss implements Command {
    INSTANCE
  }

  /** The leader's response to this replica's request for a snapshot chunk. */
  record SnapshotChunkReceived(PeerMessage.PeerResponse response) implements Command {}

  /** The sender of a request has confirmed a progress report, so it is still waiting. */
  record StillWaiting(long confirmationId) implements Command {}

  /**
   * Memory or a transfer slot for which the replica has waited is available, its table has holes,
   * the set of slow disks has changed, or a peer has completed the check for a rollback.
   */
  enum Resume implements Command {
    INSTANCE
  }

  /** Reads rows that another replica has lost. A replica that is not ready does not respond. */
  record FetchRows(StrongMessage.FetchRows request, ActorRef<PeerMessage.PeerResponse> replyTo)
      implements Command {}

  /** A response to a request of the {@link HoleFiller}. */
  record RowsReceived(NodeId from, PeerMessage.PeerResponse response) implements Command {}

  /** Executes all requests that have arrived so far as one Raft entry (group commit). */
  private enum Flush implements Command {
    INSTANCE
  }

  /** Timer messages. Each constant also serves as the key of its timer. */
  enum Timeout implements Command {
    RAFT_TICK,
    APPLY_COMMITTED,
    SNAPSHOT_CHUNK,
    SNAPSHOT_IDLE,
    FILL_HOLES,
    GATHER_ENTRIES,
    CLEANUP,
    RESUME_EXECUTION,
    LIVENESS_CHECK,
    RETRY_ACTIVATION,
    RETRY_TABLE_WRITE
  }

  // ---- Responses other than peer messages

  public sealed interface AwaitResponse {}

  /**
   * The response to {@link AwaitApplied}: the table has every write that was acknowledged before
   * the request.
   *
   * @param logMillis the current time according to the Raft log, which the caller must use to
   *     decide whether objects have expired
   */
  public record Applied(long logMillis) implements AwaitResponse {}

  public enum NotLeader implements AwaitResponse {
    INSTANCE
  }

  // ---- Events

  public sealed interface Event {}

  public record TermAndVoteRecorded(HardState state) implements Event {}

  public record EntriesAppended(List<Entry> entries) implements Event {}

  /** The entries after index {@code keep} conflicted with the leader's and were removed. */
  public record EntriesTruncated(long keep) implements Event {}

  /**
   * The entries up to index {@code upTo} were committed and applied to the objects. The event does
   * not repeat their content, so the journal holds the bytes of each entry once.
   */
  public record EntriesApplied(long upTo) implements Event {}

  /** The Raft log was compacted: the already applied entries up to {@code base} were removed. */
  public record LogCompacted(Position base) implements Event {}

  /**
   * The votes and acknowledgements that the other owners have sent to this replica. An owner that
   * loses its disk can learn from them what it had promised.
   */
  public record PromisesRecorded(Map<NodeId, Promise> promises) implements Event {}

  /**
   * The replica's persistent Raft state accounts for a data loss of its node.
   *
   * @param loss the stamp of that data loss; see {@link LostRaftLogs}
   */
  public record LossRecorded(long loss) implements Event {}

  /**
   * A chunk of the leader's snapshot was installed.
   *
   * @param differences the row changes that made the local objects match the chunk
   */
  public record SnapshotChunkInstalled(List<RowChange> differences) implements Event {}

  /**
   * All chunks of the snapshot that ends with entry {@code at} were installed. The snapshot
   * replaces the whole Raft log.
   */
  public record SnapshotCompleted(Position at) implements Event {}

  /** These object rows were deleted because the range has moved to other owners. */
  public record ObjectsDiscarded(List<byte[]> rows) implements Event {}

  /**
   * Events that are journalled and written to the table atomically. Backups read the table at any
   * moment, and must not find a log that is truncated but not yet appended to.
   *
   * @param isDeferrable whether no request waits for the batch. This flag is not stored
   */
  public record EventBatch(List<Event> events, boolean isDeferrable) implements DeferrableEvent {
    public EventBatch(List<Event> events) {
      this(events, false);
    }

    public EventBatch {
      events = List.copyOf(events);
    }
  }

  // ---- State and event handler

  /**
   * The index bounds of the stored Raft log. The rest of the replica's state is in the table's
   * rows, which {@link RaftTable} describes.
   *
   * @param at the last entry that has been applied to the objects. Its epoch and term are 0 if
   *     release 1.1.0 has stored the state
   * @param first index of the first stored entry
   * @param last index of the last stored entry, or {@code first - 1} if there is none
   */
  public record State(Position at, long first, long last) {
    static final State EMPTY = new State(Position.START, 1, 0);

    public long applied() {
      return at.index();
    }

    static State of(TableMark mark) {
      if (mark.note().length == 0) {
        return EMPTY;
      }
      Input note = new Input(mark.note());
      long applied = note.getVarint();
      long first = note.getVarint();
      long last = note.getVarint();
      int epoch = (int) note.optional().getVarint();
      return new State(new Position(epoch, note.getVarint(), applied), first, last);
    }

    private byte[] toNote() {
      Output note = new Output(32).putVarint(applied()).putVarint(first).putVarint(last);
      return note.putVarint(at.epoch()).putVarint(at.term()).toBytes();
    }

    /**
     * Writes the rows that a batch of events changes, and returns the next state.
     *
     * @param effects looks up the effects of a stored entry by its index; null if it has none
     */
    State apply(
        EventBatch batch,
        long seqNr,
        RowStore store,
        TableId table,
        LongFunction<@Nullable EntryEffects> effects,
        LongFunction<Position> positions) {
      List<RowChange> rows = new ArrayList<>();
      State next = this;
      for (Event event : batch.events()) {
        if (event instanceof EntriesApplied committed) {
          next.applyEntries(committed.upTo(), effects, rows);
          next = new State(positions.apply(committed.upTo()), next.first, next.last);
        } else {
          next = next.apply(event, rows);
        }
      }
      store.apply(table, seqNr, rows, next.toNote());
      return next;
    }

    private State apply(Event event, List<RowChange> rows) {
      if (event instanceof EntriesAppended appended) {
        appended.entries().forEach(entry -> rows.add(RaftTable.putEntry(entry)));
        Entry newest = appended.entries().get(appended.entries().size() - 1);
        return new State(at, first, newest.at().index());
      } else if (event instanceof EntriesTruncated truncated) {
        deleteEntries(truncated.keep() + 1, last, rows);
        return new State(at, first, truncated.keep());
      } else if (event instanceof LogCompacted compacted) {
        long base = compacted.base().index();
        deleteEntries(first, Math.min(base, last), rows);
        rows.add(RaftTable.putBase(compacted.base()));
        return new State(at, base + 1, Math.max(base, last));
      } else if (event instanceof SnapshotCompleted snapshot) {
        deleteEntries(first, last, rows);
        rows.add(RaftTable.putBase(snapshot.at()));
        return new State(snapshot.at(), snapshot.at().index() + 1, snapshot.at().index());
      } else if (event instanceof TermAndVoteRecorded recorded) {
        rows.add(RaftTable.putHardState(recorded.state()));
      } else if (event instanceof PromisesRecorded recorded) {
        rows.add(RaftTable.putPromises(recorded.promises()));
      } else if (event instanceof LossRecorded recorded) {
        rows.add(RaftTable.putLoss(recorded.loss()));
      } else if (event instanceof SnapshotChunkInstalled chunk) {
        rows.addAll(chunk.differences());
      } else if (event instanceof ObjectsDiscarded discarded) {
        discarded.rows().forEach(row -> rows.add(RowChange.delete(row)));
      } else {
        throw Invariant.unexpectedType(Event.class, event);
      }
      return this;
    }

    private void applyEntries(
        long upTo, LongFunction<@Nullable EntryEffects> effects, List<RowChange> rows) {
      long millis = 0;
      for (long index = applied() + 1; index <= upTo; index++) {
        EntryEffects entry = effects.apply(index);
        if (entry != null) {
          millis = entry.millis();
          entry.rows().forEach(row -> rows.add(new RowChange(row.name(), row.value())));
        }
      }
      if (millis != 0) {
        rows.add(RaftTable.putMillis(millis));
      }
    }

    private static void deleteEntries(long from, long to, List<RowChange> rows) {
      for (long index = from; index <= to; index++) {
        rows.add(RowChange.delete(RaftTable.row(index)));
      }
    }
  }

  /**
   * Replays the events of an offline journal into a table, without starting the actor. Events after
   * a gap belong to a table that was dropped, and are ignored.
   */
  public static void replay(OfflineJournal journal, TableId table, RowStore store)
      throws InterruptedException {
    RaftTable log = new RaftTable(table, store);
    journal.replay(
        table.persistenceId(),
        store.mark(table).orElse(TableMark.NONE).seqNr() + 1,
        (seqNr, batch) -> {
          TableMark mark = store.mark(table).orElse(TableMark.NONE);
          if (seqNr != mark.seqNr() + 1) {
            return false;
          }
          State.of(mark)
              .apply((EventBatch) batch, seqNr, store, table, log::effectsOf, log::positionOf);
          return true;
        });
  }

  // ---- The actor

  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final int range;
  private final TableId table;
  private final RaftSetup setup;
  private final LogRepair repair;
  private final boolean hasLostEvents;
  private final ActorRef<RaftSupervisor.Command> supervisor;
  private final RaftTable rows;

  private State state = State.EMPTY;
  private long seqNr; // sequence number of the last batch written to the table
  // a batch that is in the journal, but not in the table because the disk is full
  private @Nullable EventBatch unwritten;
  private Holes repaired = Holes.NONE; // the holes that the repair of the log has seen
  private @Nullable ActiveRaftReplica active;
  private boolean isFlushScheduled;

  RaftReplica(
      int range, TableId table, RaftSetup setup, ActorRef<RaftSupervisor.Command> supervisor) {
    this.range = range;
    this.table = table;
    this.setup = setup;
    this.repair = new LogRepair(table, setup.store());
    this.hasLostEvents = setup.states().unreplayable.contains(range);
    this.supervisor = supervisor;
    this.rows = new RaftTable(table, setup.store());
  }

  @Override
  public String persistenceId() {
    return table.persistenceId();
  }

  @Override
  public String snapshotPluginId() {
    return "aitta.state-snapshots";
  }

  @Override
  public Recovery recovery() {
    long maxEvents = hasLostEvents ? 0 : Long.MAX_VALUE;
    return Recovery.create(SnapshotSelectionCriteria.latest(), Long.MAX_VALUE, maxEvents);
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(
            SnapshotOffer.class,
            offer -> {
              state = State.of((TableMark) offer.snapshot());
              seqNr = offer.metadata().sequenceNr();
            })
        .match(EventBatch.class, this::onReplayed)
        .match(RecoveryCompleted.class, completed -> stopOnStorageFailure(this::onRecovered))
        .build();
  }

  /** Applies a batch. Behind a gap or an unreadable entry, only keeps the entries of the batch. */
  private void onReplayed(EventBatch batch) {
    try {
      if (lastSequenceNr() == seqNr + 1 && !setup.store().hasLostHead(table)) {
        writeToTable(batch);
        return;
      }
    } catch (CorruptionException e) {
      if (!repair.isNeeded()) {
        throw e; // Events are given up only for damage that the store has confirmed.
      }
    }
    for (Event event : batch.events()) {
      if (event instanceof EntriesAppended appended) {
        appended.entries().forEach(repair::keep);
      }
    }
  }

  private void onRecovered() {
    if (!hasLostEvents && lastSequenceNr() != seqNr) {
      onRecoveryFailure(
          new JournalCorruptException(persistenceId(), seqNr, lastSequenceNr()), Option.empty());
    } else if (hasLostEvents || repair.isNeeded()) {
      repaired = setup.store().holes(table);
      state = repair.begin(state, hasLostEvents);
      seqNr = lastSequenceNr();
      persistBatch(new EventBatch(List.of())); // Every batch stores the state with the table.
    } else {
      activate();
    }
  }

  /** Starts the protocol from the recovered table. */
  private void activate() {
    setup.states().noteOpened(range);
    PersistentState stored = rows.read(state.applied());
    state = new State(rows.positionOf(state.applied()), state.first(), state.last());
    Members members = setup.members().apply(range);
    if (members.epoch() < stored.state().epoch()) {
      awaitEpoch(stored.state().epoch(), members.owners());
      return;
    }
    active =
        new ActiveRaftReplica(
            table, setup, members, stored, state, Adapter.toTyped(getSelf()), timers());
    active.begin(stored.state());
    supervisor.tell(new RaftSupervisor.ReplicaReady(range, Adapter.toTyped(getSelf())));
    advance();
  }

  /**
   * Delays activation because, after a restart, the replica's Raft log is in a newer epoch (version
   * of the replica set) than this node's ring. If all nodes have forgotten that epoch, the owners
   * must vote on it again, and will reach the same result. This replica therefore allows its own
   * node to vote, and notifies the other owners so that they vote too.
   */
  private void awaitEpoch(int epoch, List<NodeId> owners) {
    setup.states().note(range, epoch - 1, false, false);
    Rope message = RaftFormat.encode(new Message(epoch, 0, Message.Signal.NEWER_TERM));
    for (NodeId owner : owners) {
      if (!owner.equals(setup.self())) {
        setup.peers().ask(owner, new StrongMessage.RaftPayload(0, range, message), 0);
      }
    }
    timers().startSingleTimer(Timeout.RETRY_ACTIVATION, Timeout.RETRY_ACTIVATION, RETRY_DELAY);
  }

  /**
   * Handles commands after recovery. Client and peer commands arrive only after {@link #activate}
   * has published this actor's address.
   */
  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(Timeout.RETRY_ACTIVATION, retry -> stopOnStorageFailure(this::activate))
        .matchEquals(
            Timeout.RETRY_TABLE_WRITE, retry -> onPersisted(Objects.requireNonNull(unwritten)))
        .matchEquals(Flush.INSTANCE, flush -> stopOnStorageFailure(this::onFlush))
        .match(Command.class, command -> handle(() -> active().handle(command)))
        .match(
            PeerMessage.PeerResponse.class,
            reply -> handle(() -> active().leadershipChecked(reply)))
        .build();
  }

  private void handle(Runnable command) {
    stopOnStorageFailure(command);
    if (!isFlushScheduled) {
      isFlushScheduled = true;
      getSelf().tell(Flush.INSTANCE, getSelf());
    }
  }

  /** Returns the active phase. The supervisor sends no command before that phase has begun. */
  private ActiveRaftReplica active() {
    return Objects.requireNonNull(active);
  }

  private void onFlush() {
    isFlushScheduled = false;
    advance();
  }

  private void advance() {
    if (repair.isNeeded()) {
      getContext().stop(getSelf()); // The log is repaired after the restart.
      return;
    }
    EventBatch batch = active().advance();
    if (batch != null) {
      persistBatch(batch);
    }
  }

  private void persistBatch(EventBatch batch) {
    persistAsync(batch, this::onPersisted);
  }

  /**
   * Writes a journalled batch to the table. The journal reserves space but the table does not, so
   * this write can fail on a full disk. It is then retried, and the replica keeps serving reads
   * meanwhile.
   */
  private void onPersisted(EventBatch batch) {
    try {
      writeToTable(batch);
      unwritten = null;
    } catch (DiskFullException e) {
      unwritten = batch;
      timers().startSingleTimer(Timeout.RETRY_TABLE_WRITE, Timeout.RETRY_TABLE_WRITE, RETRY_DELAY);
      return;
    } catch (StorageException | MalformedException e) {
      restart(e); // After the restart, replaying this batch shows whether the table is damaged.
      return;
    }
    stopOnStorageFailure(this::onWritten);
  }

  private void writeToTable(EventBatch batch) {
    LongFunction<Position> positions =
        active == null ? rows::positionOf : any -> active().batchAt();
    state = state.apply(batch, seqNr + 1, setup.store(), table, this::effectsOf, positions);
    seqNr++;
  }

  private @Nullable EntryEffects effectsOf(long index) {
    EntryEffects cached = active == null ? null : active.cachedEffects(index);
    return cached != null ? cached : rows.effectsOf(index);
  }

  private void onWritten() {
    if (active == null) {
      repair.end(repaired);
      setup.states().unreplayable.remove(range);
      activate();
    } else if (active().written(state)) {
      advance();
    } else {
      getContext().stop(getSelf()); // after the restart, the log is reloaded from the table
    }
  }

  // ---- Failures

  private void stopOnStorageFailure(Runnable work) {
    try {
      work.run();
    } catch (StorageException e) {
      restart(e);
    }
  }

  @Override
  public void onRecoveryFailure(Throwable cause, Option<Object> event) {
    if (Damage.isDamageOfDisk(cause) && !(cause instanceof CorruptionException)) {
      setup.states().unreplayable.add(range);
    }
    restart(cause);
  }

  /**
   * Restarts the replica, because only recovery can determine whether the batch has reached the
   * journal.
   */
  @Override
  public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
    restart(cause);
  }

  @Override
  public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
    restart(cause);
  }

  private void restart(Throwable cause) {
    LOG.error("The Raft replica of table {} has failed and will be restarted", table, cause);
    getContext().stop(getSelf());
  }

  @Override
  public void postStop() throws Exception {
    if (active != null) {
      active.close();
    }
    setup.states().note(range, 0, false, true);
    setup.states().noteDiverged(range, false);
    super.postStop();
  }

  /**
   * Notifies a command's sender that the command was not executed. Commands that expect no response
   * are dropped.
   */
  static void refuse(Command command) {
    if (command instanceof Execute execute) {
      execute.request().redirect(null);
    } else if (command instanceof AwaitApplied await) {
      await.replyTo().tell(NotLeader.INSTANCE);
    } else if (command instanceof FetchChanges fetch) {
      fetch.replyTo().tell(notReady(fetch.request().id(), fetch.request().range()));
    } else if (command instanceof FetchSnapshotChunk fetch) {
      fetch.replyTo().tell(notReady(fetch.request().id(), fetch.request().range()));
    }
  }

  private static PeerMessage.Refused notReady(long id, int range) {
    String detail = "this node cannot serve range " + range + " as its leader now";
    return new PeerMessage.Refused(id, PeerMessage.Reason.NOT_CAUGHT_UP, detail);
  }
}
