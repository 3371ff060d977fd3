package aitta.server.replica;

import aitta.core.model.BoundedMap;
import aitta.core.model.Key;
import aitta.core.quorum.ExpiryCheck;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.ObjectEnd;
import aitta.core.version.ObjectLife;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.peer.PeerMessage;
import aitta.server.peer.PeerMessage.Reason;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Stores versions of single keys: those of other nodes, and new ones that this replica assigns.
 * They wait in the {@link ReplicaState} for the next event. Used by the replica's thread.
 */
final class KeyWrites {
  /** Objects of a node whose end is noted as unconfirmed; a few MB with usual names. */
  private static final int MAX_UNCONFIRMED = 1 << 15;

  private final int range;
  private final ReplicaSetup shared;
  private final ReplicaState state;
  private final ReplicaSiblings siblings;
  private final ObjectParts parts;
  private final PendingAcknowledgements pending;
  private final BooleanSupplier isCaughtUp;
  private final SentSiblings sent = new SentSiblings(); // used until caught up
  private final Set<Key> besideFields = new HashSet<>(); // objects that wait for the disk
  private final Set<Key> unconfirmedEnds; // objects, see mustConfirmExpiry; in memory only

  KeyWrites(
      int range,
      ReplicaSetup shared,
      ReplicaState state,
      ReplicaSiblings siblings,
      ObjectParts parts,
      PendingAcknowledgements pending,
      BooleanSupplier isCaughtUp) {
    this.range = range;
    this.shared = shared;
    this.state = state;
    this.siblings = siblings;
    this.parts = parts;
    this.pending = pending;
    this.isCaughtUp = isCaughtUp;
    int most = Math.max(1, MAX_UNCONFIRMED / shared.ranges());
    this.unconfirmedEnds = Collections.newSetFromMap(BoundedMap.ofLastAdded(most));
  }

  /** Forgets what was sent: once caught up, versions build on what is on disk. */
  void forgetSent() {
    sent.clear();
  }

  /**
   * Joins siblings that another node has sent.
   *
   * @param reply told when they are on disk, or that they will not be
   */
  void join(Key key, Siblings incoming, long id, Consumer<PeerMessage.Reply> reply) {
    Siblings current = siblings.newest(key);
    if (!shared.limits().canJoin(current, incoming)) {
      reply.accept(new PeerMessage.Refused(id, Reason.TOO_LARGE, "the siblings of " + key));
      return;
    }
    shared.clock().observe(incoming.highestTimestamp());
    if (key.isPart()) {
      joinObject(key.object(), incoming.related().ends());
      if (isCaughtUp.getAsBoolean()
          && ObjectLife.isEndMissedBy(incoming, siblings.newest(key.object()))) {
        updateExpiry(key.object(), null, 0, 0);
      }
      current = siblings.newest(key);
    }
    Siblings joined = state.join(key, current, incoming);
    if (key.isPart()) {
      parts.fieldChanged(key, current);
    }
    // Many writes at once may bring the same row of an expired object, with millions of fields.
    boolean mayEndFields = !key.isPart() && (id != 0 || !current.includes(incoming));
    boolean hasFields = mayEndFields && parts.dropReplacedFields(key);
    if (hasFields) {
      besideFields.add(key);
    }
    boolean isConcurrent =
        joined.versions().size() > 1 || hasFields || current.hasNotesUnseenBy(incoming);
    boolean isObjectLast = !state.isWaiting(key) && state.isWaiting(key.object());
    boolean lacksObject =
        key.isPart()
            ? ObjectEnd.of(siblings.newest(key.object())).isMissedBy(incoming)
            : joined.hasOtherEndThan(incoming);
    pending.waitFor(
        isObjectLast ? key.object() : key, // where the field was there before
        new PendingAcknowledgements.Waiter(
            id,
            joined.timestampToExceed(incoming),
            isCaughtUp.getAsBoolean(),
            isConcurrent,
            lacksObject,
            reply));
  }

  /** Joins siblings of an object that have come with one of its fields. */
  private void joinObject(Key object, Siblings ends) {
    Siblings before = siblings.newest(object);
    if (!before.includes(ends)) {
      dropFieldsIfEnded(object, before, state.join(object, before, ends));
    }
  }

  private void dropFieldsIfEnded(Key object, Siblings before, Siblings after) {
    if (!ObjectEnd.of(before).endsSame(ObjectEnd.of(after))) {
      parts.dropReplacedFields(object);
    }
  }

  /**
   * Drops versions of an object's fields that expired at least a grace period ago and have live
   * siblings. No write has dropped them, and the object's row cannot be collected while they exist.
   */
  void dropExpiredFields(Key object) {
    parts.dropEndedFields(object, Math.max(0, shared.clock().millis() - shared.grace().toMillis()));
  }

  /** Assigns the next version of a key, if its client still waits. */
  void assign(RangeReplica.AssignVersion message) {
    Request.Write write = message.write();
    Key key = write.key();
    long above = Math.max(message.replaced().timestamp(), shared.clock().hybrid());
    long now = shared.clock().millis();
    if (!message.waiting().isWanted()) {
      message.waiting().assigned(new WaitingWrite.Refused(Reason.LATE, "range " + range));
      return;
    }
    if (message.sentField() != null) {
      AssignedVersion field = withTimeToLive(write, message.sentField());
      message.waiting().assigned(new WaitingWrite.TimeToLiveSet(field));
      return;
    }
    if (write.precondition() != null) {
      AssignedVersion version = prolong(write, message.prepared(), now);
      message.waiting().assigned(new WaitingWrite.Assigned(version));
      return;
    }
    if ((key.isPart() || write.adds())
        && mustConfirmExpiry(key.object(), message.waiting().expiryCheck(), now)) {
      message.waiting().assigned(new WaitingWrite.Assigned(NextVersion.Expired.INSTANCE));
      return;
    }
    Key conflict = parts.conflict(write, now);
    if (conflict != null) {
      message.waiting().assigned(new WaitingWrite.Assigned(new NextVersion.WrongKind(conflict)));
      return;
    }
    NextVersion outcome = null;
    if (message.prepared() != null) {
      outcome =
          next(
              write,
              true,
              above,
              now,
              own -> state.prepareAgain(siblings.newest(key), own, write, message.prepared()));
    }
    boolean storesNow = message.storeNow() && (message.prepared() == null || outcome != null);
    if (outcome == null) {
      boolean endsFields = !key.isPart() && write.replacesAll();
      Related fields = endsFields ? parts.toEnd(key) : Related.NOTHING;
      ClientContext replaced = message.replaced().join(ClientContext.of(fields.fields()));
      // The clock has seen them when they came, but not after a restart.
      long floor = Math.max(above, fields.newest().timestamp());
      outcome =
          next(
              write,
              storesNow,
              above,
              now,
              own -> state.prepare(held(write, now), own, write, replaced, floor, now));
    }
    if (outcome instanceof AssignedVersion assigned) {
      shared.clock().observe(assigned.timestamp());
      if (storesNow) {
        store(key, assigned, message.waiting());
      }
    }
    message.waiting().assigned(new WaitingWrite.Assigned(outcome));
  }

  /**
   * Whether other owners have to be asked before a write goes by the expiry of an object. A is cut
   * off, and writes down an end at 10:00, which B and C have put off. Were A to go by that once it
   * is back, an addition would begin its field at 0. So its writes ask until a quorum has answered.
   */
  private boolean mustConfirmExpiry(Key object, ExpiryCheck check, long now) {
    if (check == ExpiryCheck.CONFIRMED) {
      unconfirmedEnds.remove(object);
      return false;
    }
    if (!unconfirmedEnds.contains(object) && !ObjectLife.isOver(siblings.newest(object), now)) {
      return false;
    }
    if (check == ExpiryCheck.UNCONFIRMED) {
      unconfirmedEnds.add(object);
    }
    return check == ExpiryCheck.OPEN;
  }

  /**
   * Returns the siblings of a key by which a write is made. An addition takes the life of its
   * number from them. So until the replica has caught up, it leaves out what is so old that it may
   * have been deleted and collected elsewhere.
   */
  private Siblings held(Request.Write write, long now) {
    Siblings held = siblings.newest(write.key());
    if (!write.adds() || isCaughtUp.getAsBoolean()) {
      return held;
    }
    long since = now - shared.grace().toMillis();
    List<Version> young =
        held.versions().stream().filter(one -> one.lastModifiedMillis() > since).toList();
    return new Siblings(held.context(), young, held.newest());
  }

  /**
   * See {@link VersionAssignment#withExpiry}.
   *
   * @param isFinal whether the version will be sent: one that is only prepared sets no time to live
   */
  private NextVersion next(
      Request.Write write,
      boolean isFinal,
      long above,
      long now,
      Function<Siblings, NextVersion> version) {
    Key key = write.key();
    Siblings current = siblings.newest(key);
    long floor = Math.max(above, current.highestTimestamp());
    return VersionAssignment.withExpiry(
        write,
        isCaughtUp.getAsBoolean() ? current : sent.of(key),
        isFinal ? write.untilMillis() : 0,
        now,
        until -> updateExpiry(key.object(), null, until, floor),
        version);
  }

  private void store(Key key, AssignedVersion assigned, WaitingWrite waiting) {
    Siblings current = siblings.newest(key);
    state.store(key, current, assigned);
    keepSent(key, assigned.siblings());
    if (key.isPart()) {
      parts.fieldChanged(key, current);
    } else if (parts.exist()) {
      dropFieldsIfEnded(key, current, siblings.newest(key));
    }
    pending.waitFor(
        key,
        new PendingAcknowledgements.Waiter(
            0, assigned.timestamp(), isCaughtUp.getAsBoolean(), false, false, waiting::stored));
  }

  /**
   * Gives an object the time to live of a conditional write to a field, as it would that of a plain
   * one. The field is not stored yet: owners take it from their leader only.
   *
   * @param judged version of the field, with what a quorum knows of the object
   */
  private AssignedVersion prolong(Request.Write write, AssignedVersion judged, long now) {
    Key object = write.key().object();
    Related read = judged.siblings().related();
    joinObject(object, read.ends());
    // A value does not come with the ends, yet it may have replaced the time to live that is here.
    Siblings row = updateExpiry(object, read.object(), write.untilMillis(), judged.timestamp());
    AssignedVersion version = VersionAssignment.withObject(judged, row, now);
    shared.clock().observe(version.timestamp());
    return version;
  }

  /** Sets the time to live of a field that was sent, and returns it with the row of its object. */
  private AssignedVersion withTimeToLive(Request.Write write, AssignedVersion field) {
    Key object = write.key().object();
    Siblings newest = siblings.newest(object);
    Siblings sendable = isCaughtUp.getAsBoolean() ? newest : sent.of(object);
    Siblings row =
        state.setLateTimeToLive(object, newest, sendable, field.timestamp(), write.untilMillis());
    keepSent(object, row);
    dropFieldsIfEnded(object, newest, siblings.newest(object));
    return field.joinObject(row);
  }

  /**
   * Brings the expiry in the row of an object up to date, and returns that row; see {@link
   * ReplicaState#updateExpiry}.
   */
  private Siblings updateExpiry(Key object, Siblings told, long until, long above) {
    Siblings newest = siblings.newest(object);
    Siblings sendable = isCaughtUp.getAsBoolean() ? newest : sent.of(object);
    Siblings row =
        state.updateExpiry(object, newest, sendable, told, until, above, shared.clock().millis());
    if (row != sendable) {
      keepSent(object, row);
      dropFieldsIfEnded(object, newest, siblings.newest(object));
    }
    return row;
  }

  private void keepSent(Key key, Siblings row) {
    if (!isCaughtUp.getAsBoolean() && !sent.keep(key, row)) {
      state.renewWriter(Dot.drawWriter(shared.random()));
    }
  }

  /**
   * Records that siblings are on disk, and reports it. Makes reads of objects ask for fields that
   * are newer: those from memory know only values.
   */
  void written(Set<Key> keys) {
    for (Key key : keys) {
      if (key.isPart() || besideFields.remove(key)) {
        siblings.forget(key.object());
      }
      shared.published().signals().changed(range, key);
    }
  }
}
