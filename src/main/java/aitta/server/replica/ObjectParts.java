package aitta.server.replica;

import aitta.core.model.BoundedMap;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.quorum.Request;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Newest;
import aitta.core.version.ObjectEnd;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.storage.RowScan;
import aitta.server.storage.RowStore;
import aitta.server.storage.TableId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Reads all parts of an object at once. Used by the replica's thread. */
final class ObjectParts {
  /** Objects of a node that are noted as having ended fields; a few MB with usual names. */
  private static final int MAX_NOTED = 1 << 15;

  private final TableId table;
  private final RowStore store;
  private final ReplicaState state;
  private final ReplicaSiblings siblings;
  private final RecentTotals recent;
  private final Set<Key> withEnded;
  private boolean hasRows;

  ObjectParts(
      TableId table, RowStore store, ReplicaState state, ReplicaSiblings siblings, int ranges) {
    this.recent = new RecentTotals(ranges);
    this.withEnded =
        Collections.newSetFromMap(BoundedMap.ofLastAdded(Math.max(1, MAX_NOTED / ranges)));
    this.table = table;
    this.store = store;
    this.state = state;
    this.siblings = siblings;
    byte[] counts = RowNames.PART_COUNTS;
    try (RowScan scan = store.scan(table, counts, RowNames.endOf(counts))) {
      hasRows = scan.next();
    }
  }

  /** Whether the replica has parts of any object. Most have none, and spare the questions below. */
  boolean exist() {
    hasRows |= state.hasParts();
    return hasRows;
  }

  /**
   * Objects of which fields were last seen to have ended; tombstone garbage collection removes
   * those that it is done with. In memory only: an object that is forgotten here is noted again at
   * its next end, or found once its own row is dead.
   */
  Set<Key> withEndedFields() {
    return withEnded;
  }

  /** Whether an object has parts, written or not. */
  private boolean has(Key object) {
    return exist()
        && (state.hasPendingParts(object) || store.get(table, RowNames.partCount(object)) != null);
  }

  /** Whether a written field may be live. Spares reading the many of a deleted object. */
  private boolean mayHaveLive(Key object) {
    return exist() && PartCount.of(object, table, store).live() > 0;
  }

  /**
   * Returns what a write or delete needs to end all parts of an object, written or not: their
   * context, and the newest version that a conditional write has made. That ends only by a later
   * timestamp, and the leader's clock may be ahead.
   */
  Related toEnd(Key object) {
    if (!has(object)) {
      return Related.NOTHING;
    }
    Context context = Context.EMPTY;
    Newest newest = Newest.NONE;
    byte[] from = RowNames.parts(object, null);
    try (RowScan scan = store.scan(table, from, RowNames.endOf(from))) {
      while (scan.next()) {
        byte[] row = scan.value();
        Context ofRow = SiblingsFormat.contextOf(row);
        context = context.join(ofRow);
        if (ofRow.highestOf(Dot.CONDITIONAL) > 0) {
          newest = newest.orConditionalOf(SiblingsFormat.decode(row));
        }
      }
    }
    for (Key pending : state.pendingParts(object)) {
      context = context.join(state.pending(pending).context());
      newest = newest.orConditionalOf(state.pending(pending));
    }
    return new Related(null, context.withoutMarkers(), newest);
  }

  /**
   * Sums up the fields of an object, to judge a condition on all of it. Expired ones are in the
   * context, too: a write has to replace them, as their end may turn out to be none.
   */
  Related fieldsOf(Key object, long nowMillis) {
    if (!mayHaveLive(object)) {
      return Related.NOTHING;
    }
    Version newest = null;
    byte[] from = RowNames.parts(object, null);
    try (RowScan scan = store.scan(table, from, RowNames.endOf(from))) {
      while (scan.next()) {
        Siblings field =
            siblings.withObject(RowNames.keyOf(scan.row()), SiblingsFormat.decode(scan.value()));
        for (Version version : field.shown(nowMillis).versions()) {
          boolean isNewest = newest == null || version.isNewerThan(newest);
          newest = version.isLive(nowMillis) && isNewest ? version : newest;
        }
      }
    }
    return Related.toFields(toEnd(object).fields(), newest);
  }

  /**
   * Drops versions of fields that a write or delete of their object has replaced, if the field has
   * other versions. Say a field has a1 and b1, and the delete has seen a1 alone: a1 goes now. A
   * field with a1 alone is left to tombstone garbage collection.
   *
   * @return whether versions of fields are left. Tombstones count: other owners may still have what
   *     those have deleted
   */
  boolean dropReplacedFields(Key object) {
    return dropEndedFields(object, 0);
  }

  /**
   * Like {@link #dropReplacedFields}, and also drops expired versions whose expiry no write has
   * recorded.
   *
   * @param expiredMillis wall clock, ms since 1970, by which they must have expired; 0 to drop no
   *     expired ones
   */
  boolean dropEndedFields(Key object, long expiredMillis) {
    if (!has(object)) {
      return false;
    }
    Map<Key, Siblings> pending = new HashMap<>();
    state.pendingParts(object).forEach(part -> pending.put(part, state.pending(part)));
    boolean isAnyLeft = false;
    for (Map.Entry<Key, Siblings> field : pending.entrySet()) {
      isAnyLeft |= isLeft(field.getKey(), field.getValue(), expiredMillis);
    }
    byte[] from = RowNames.parts(object, null);
    try (RowScan scan = store.scan(table, from, RowNames.endOf(from))) {
      while (scan.next()) {
        Key part = RowNames.keyOf(scan.row());
        if (!pending.containsKey(part)) {
          isAnyLeft |= isLeft(part, SiblingsFormat.decode(scan.value()), expiredMillis);
        }
      }
    }
    return isAnyLeft;
  }

  /**
   * Drops what has ended of a field, and says whether anything is left, here or at other owners. A
   * conditional write ends by its time alone; others may still have what it has replaced.
   */
  private boolean isLeft(Key part, Siblings held, long expiredMillis) {
    return dropEnded(part, held, held, expiredMillis).hasMoreThanMarkers()
        || held.context().highestOf(Dot.CONDITIONAL) > 0
            && !siblings.newest(part.object()).context().covers(held.context().withoutMarkers());
  }

  /**
   * Drops what has ended of a field that has just changed, as {@link #dropReplacedFields} does.
   *
   * @param before its siblings before the change
   */
  void fieldChanged(Key field, Siblings before) {
    Siblings after = siblings.newest(field);
    recent.changed(field, before, after);
    dropEnded(field, before, after, 0);
  }

  /**
   * Drops ended versions of a field unless none is left, and stores the markers of {@link
   * ObjectEnd#endedTotals}; returns what is left.
   */
  private Siblings dropEnded(Key part, Siblings before, Siblings held, long expiredMillis) {
    Siblings object = siblings.newest(part.object());
    Siblings left = held.withObject(object).shown(expiredMillis);
    if (!left.hasMoreThanMarkers()) {
      withEnded.add(part.object());
    } else if (!object.isEmpty()) {
      Siblings markers =
          held.isNumber()
              ? ObjectEnd.of(object).endedTotals(held, before, recent.of(part))
              : Siblings.EMPTY;
      recent.changed(part, held, state.join(part, held, left.join(markers)));
    }
    return left;
  }

  /**
   * Whether an object is shown with its fields: it has live ones, and no live value that is newer.
   * Both can be there if they were written at once.
   */
  boolean showsFields(Key object, Siblings value, long nowMillis) {
    return kindShown(object, value, nowMillis) != null;
  }

  /**
   * Returns the kind of an object that is {@linkplain #showsFields shown} with fields; else null.
   */
  PartKind kindShown(Key object, Siblings value, long nowMillis) {
    if (!mayHaveLive(object)) {
      return null;
    }
    long newest = value.hasLive(nowMillis) ? ObjectEnd.of(value).replacedAt() : 0;
    byte[] from = RowNames.parts(object, null);
    try (RowScan scan = store.scan(table, from, RowNames.endOf(from))) {
      while (scan.next()) {
        Key part = RowNames.keyOf(scan.row());
        Siblings field = siblings.withObject(part, SiblingsFormat.decode(scan.value()));
        if (field.hasLive(nowMillis) && field.highestTimestamp() > newest) {
          return part.kind();
        }
      }
    }
    return null;
  }

  /**
   * Finds a live row of an object that a write does not fit: its value, or a field of another kind.
   * Returns null if there is none. Deletes fit everything, and so does a value: it replaces all
   * fields.
   */
  Key conflict(Request.Write write, long nowMillis) {
    boolean fits = write.content() == null || !write.key().isPart() && !write.adds();
    return fits ? null : conflict(write.key(), nowMillis);
  }

  /**
   * Finds a live row of an object, written or not, that a new field or an addition to the object
   * does not fit. Of a value and fields, only what is shown counts.
   */
  Key conflict(Key key, long nowMillis) {
    Key object = key.object();
    Siblings value = siblings.newest(object);
    if (value.hasLive(nowMillis)
        && liveField(object, null, ObjectEnd.of(value).replacedAt(), nowMillis) == null) {
      return key.isPart() ? object : null;
    }
    return has(object) ? fieldOfOther(object, key.kind(), nowMillis) : null;
  }

  /** Finds a live field of another kind; null if there is none, or one of this kind, too. */
  private Key fieldOfOther(Key object, PartKind kind, long nowMillis) {
    if (kind != null && (hasOnly(object, kind) || liveField(object, kind, 0, nowMillis) != null)) {
      return null; // nearly always
    }
    Key found = null;
    for (PartKind other : PartKind.values()) {
      found = found == null && other.isField() ? liveField(object, other, 0, nowMillis) : found;
    }
    return found;
  }

  /** Whether an object has no rows of other kinds. Reads none of the many that may have ended. */
  private boolean hasOnly(Key object, PartKind kind) {
    if (state.pendingParts(object).stream().anyMatch(part -> part.kind() != kind)) {
      return false;
    }
    byte[] from = RowNames.parts(object, null);
    try (RowScan scan = store.scan(table, from, RowNames.endOf(from))) {
      if (scan.next() && RowNames.keyOf(scan.row()).kind() != kind) {
        return false;
      }
      scan.seek(RowNames.endOf(RowNames.parts(object, kind)));
      return !scan.next();
    }
  }

  /**
   * Finds a live field, written or not; null for none.
   *
   * @param kind of the field; null for any
   * @param above its timestamp is higher than this
   */
  private Key liveField(Key object, PartKind kind, long above, long nowMillis) {
    if (!mayHaveLive(object) && !state.hasPendingParts(object)) {
      return null;
    }
    Siblings newest = siblings.newest(object);
    Predicate<Siblings> isLive =
        field -> field.highestTimestamp() > above && field.withObject(newest).hasLive(nowMillis);
    byte[] from = RowNames.parts(object, kind);
    try (RowScan scan = store.scan(table, from, RowNames.endOf(from))) {
      while (scan.next()) {
        Key part = RowNames.keyOf(scan.row());
        Siblings pending = state.pending(part);
        if (isLive.test(pending == null ? SiblingsFormat.decode(scan.value()) : pending)) {
          return part;
        }
      }
    }
    for (Key part : state.pendingParts(object)) {
      if ((kind == null || part.kind() == kind) && isLive.test(state.pending(part))) {
        return part;
      }
    }
    return null;
  }
}
