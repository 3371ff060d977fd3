package aitta.server.eventual.hint;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.replica.VersionAssignment;
import aitta.server.eventual.replica.WaitingWrite;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableMark;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Hints of a store whose log is open: stores and assigns, looks up and deletes. Used by the hint
 * store's thread; each start of the log has its own.
 */
final class OpenHints {
  private static final long MAX_BATCH_BYTES = 4L << 20;

  private final HintSetup setup;
  private final HintTables tables;
  private final HintRows rows;
  private final Logger logger;
  private final Consumer<RowsChanged> log;
  private final HintState state;
  private final HintLookup lookup;
  private final HintAdmission admission;
  private final HintAcknowledgements acknowledgements = new HintAcknowledgements();

  /**
   * @param log writes an event; {@link #written} follows
   */
  OpenHints(
      HintSetup setup,
      HintTables tables,
      HintRows rows,
      TableMark mark,
      Logger logger,
      Consumer<RowsChanged> log) {
    this.setup = setup;
    this.tables = tables;
    this.rows = rows;
    this.logger = logger;
    this.log = log;
    this.state = new HintState(mark.note(), HintLookup.count(rows), setup.limits().maxBytes());
    this.lookup = new HintLookup(setup.disk().store(), tables.inUse(), state);
    this.admission = new HintAdmission(setup, state, logger);
    new OutdatedHints(setup, logger).dropFrom(state, rows);
    writeNext();
    publish();
  }

  // Requests

  void answer(PeerMessage.OfHints question, long deadlineNanos, Consumer<PeerMessage.Reply> reply) {
    boolean isComplete = !(question instanceof PeerMessage.FetchHint) || !tables.isSalvaging();
    Reason reason = admission.refusalOfRead(isComplete, deadlineNanos);
    if (reason != null) {
      reply.accept(new PeerMessage.Refused(question.id(), reason, "hints"));
      return;
    }
    try {
      if (question instanceof PeerMessage.FetchHint fetch) {
        Siblings known = HintLookup.joined(fetch.key(), fetch.owners(), lookup::stored);
        reply.accept(
            fetch.full()
                ? new PeerMessage.DataReply(fetch.id(), known, true)
                : new PeerMessage.DigestReply(fetch.id(), known.digest(), true));
      } else {
        storeHint((PeerMessage.StoreHint) question, reply);
      }
    } catch (StorageException | MalformedException e) {
      logger.error("hints of key {}: {}", question.key(), e.getMessage());
      reply.accept(
          new PeerMessage.Refused(question.id(), HintAdmission.reasonOf(e), e.getMessage()));
    }
  }

  PeerMessage.Reply about(RangeMessage.HintsAbout question, long deadlineNanos) {
    Reason reason = admission.refusalOfRead(!tables.isSalvaging(), deadlineNanos);
    if (reason != null) {
      return new PeerMessage.Refused(question.id(), reason, "hints");
    }
    try {
      return lookup.about(question);
    } catch (StorageException | MalformedException e) {
      return new PeerMessage.Refused(question.id(), HintAdmission.reasonOf(e), e.getMessage());
    }
  }

  /** Whether hints have live versions of a bucket, or some cannot be read now. */
  boolean mayHaveLive(String bucket) {
    try {
      return tables.isSalvaging() || lookup.hasLive(bucket, rows, setup.clock().millis());
    } catch (StorageException e) {
      logger.error("hints of bucket {}: {}", bucket, e.getMessage());
      return true;
    }
  }

  private void storeHint(PeerMessage.StoreHint question, Consumer<PeerMessage.Reply> reply) {
    Reason refusal = admission.refusalOfWrite();
    if (refusal != null) {
      reply.accept(admission.refused(question.id(), refusal));
      return;
    }
    setup.clock().observe(question.siblings().highestTimestamp());
    PeerMessage.HintStored stored = new PeerMessage.HintStored(question.id(), question.targets());
    store(question.key(), question.siblings(), stored, reply);
  }

  void assign(HintStore.AssignVersion message) {
    Reason reason = tables.isSalvaging() ? Reason.STARTING : admission.refusalOfWrite();
    if (reason != null) {
      String detail = admission.refused(0, reason).detail();
      message.waiting().refuse(reason, detail);
      return;
    }
    try {
      assignVersion(message);
    } catch (StorageException | MalformedException e) {
      logger.error("hints of key {}: {}", message.write().key(), e.getMessage());
      Reason why = HintAdmission.reasonOf(e);
      message.waiting().refuse(why, e.getMessage());
    }
  }

  private void assignVersion(HintStore.AssignVersion message) {
    Request.Write write = message.write();
    Key key = write.key();
    WaitingWrite waiting = message.waiting();
    long above = Math.max(message.replaced().timestamp(), setup.clock().hybrid());
    long now = setup.clock().millis();
    Siblings current = HintLookup.joined(key, message.owners(), lookup::newest);
    if (!waiting.isWanted(setup.clock().nanos())) {
      waiting.refuse(Reason.LATE, "hints");
      return;
    }
    HintWriters writers = state.writers();
    long writer = writers.of(key, current, Dot.drawWriter(setup.random()));
    NextVersion outcome =
        VersionAssignment.onFallback(
            writer, current, write, message.replaced(), above, now, setup.limits().ofKey());
    waiting.assigned(outcome);
    if (outcome instanceof AssignedVersion assigned) {
      writers.assigned(key, assigned.dot());
      setup.clock().observe(assigned.timestamp());
      PeerMessage.HintStored stored = new PeerMessage.HintStored(0, Set.copyOf(message.owners()));
      store(key, assigned.siblings(), stored, waiting::stored);
    }
  }

  // Storing and deleting

  private void store(
      Key key,
      Siblings siblings,
      PeerMessage.HintStored stored,
      Consumer<PeerMessage.Reply> reply) {
    setup.statistics().stored();
    long now = setup.clock().millis();
    HintAcknowledgements.Acknowledgement acknowledgement =
        new HintAcknowledgements.Acknowledgement(
            () -> reply.accept(stored),
            () -> reply.accept(new PeerMessage.Refused(stored.id(), Reason.DISK, "hint log")));
    for (NodeId target : stored.targets()) {
      HintId id = new HintId(target, key);
      Hint newest = lookup.newest(id);
      if (newest != null && !setup.limits().ofKey().canJoin(newest.siblings(), siblings)) {
        reply.accept(new PeerMessage.Refused(stored.id(), Reason.TOO_LARGE, "hints of " + key));
        return;
      }
      state.store(id, newest, siblings, now);
      if (state.isWaiting(id)) {
        acknowledgements.waitFor(id, acknowledgement);
      } else if (state.isWriting(id)) {
        acknowledgements.waitForBatch(acknowledgement);
      }
    }
    acknowledgement.written();
    writeNext();
  }

  /**
   * Deletes a hint unless it has gained versions beyond {@code acknowledged}, which its target, or
   * others in its place, have on disk.
   *
   * @return whether it was deleted
   */
  boolean delete(HintId id, Siblings acknowledged) {
    boolean isDeleted = false;
    try {
      isDeleted = state.delete(id, lookup.newest(id), acknowledged);
    } catch (StorageException | MalformedException e) {
      logger.error("hint {}: {}", id, e.getMessage());
    }
    writeNext();
    return isDeleted;
  }

  /** Moves the next few hints out of a damaged table. */
  void salvage() {
    try {
      new OutdatedHints(setup, logger).salvage(state, tables, lookup);
      writeNext();
    } catch (StorageException | MalformedException e) {
      logger.error("hints in a damaged table: {}", e.getMessage());
    }
  }

  private void writeNext() {
    admission.chargeBudget(state.unwrittenBytes());
    HintState.Batch batch = state.nextBatch(MAX_BATCH_BYTES);
    if (batch != null) {
      acknowledgements.writing(batch.ids());
      log.accept(new RowsChanged(batch.changes(), batch.metadata()));
      publish();
    }
  }

  /** The last event is on disk. */
  void written() {
    state.written();
    admission.chargeBudget(state.unwrittenBytes());
    acknowledgements.written();
    writeNext();
  }

  /** Number of hints for each target that has any. */
  Map<NodeId, Long> counts() {
    return state.counts();
  }

  void publish() {
    setup.statistics().hold(state.counts(), state.bytes(), rows.damagedPlaces());
  }

  /** Fails what waits for the disk. */
  void close() {
    admission.chargeBudget(0);
    acknowledgements.fail();
  }
}
