package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Precondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Writes to an object with times to live, and what must follow from them. */
final class LifeWrites {
  static final Duration TIMEOUT = Duration.ofSeconds(3);
  static final long MILLI = 1_000_000;
  static final long SKEW = 300 * MILLI; // of clocks, and of times in messages
  private static final long NEVER = Long.MAX_VALUE / 4;

  enum Kind {
    FIELD,
    NUMBER,
    VALUE,
    DELETE,
    TOUCH
  }

  /** A write, as its client knows it; times in ns. */
  static final class Sent {
    final Kind kind;
    final Key key;
    final String text;
    final long ttl; // 0 for none
    final Precondition condition; // null for none
    final boolean isConditional;
    final SimulatedNode node;
    final long asked;
    final boolean wasCutOff; // from all owners
    final Set<Sent> forgotten = new HashSet<>(); // earlier writes that no owner could tell it of
    final Set<Sent> missed = new HashSet<>(); // if it ends all: fields that its writer may lack
    long done = NEVER;
    Dot dot; // null unless it is done
    boolean stayedCutOff; // until it was done; else an owner may have done it, who knows no hints
    boolean isRefused;
    boolean knewAll = true; // the owners, of the number, when this ended it

    Sent(
        Kind kind,
        Key key,
        String text,
        long ttl,
        Precondition condition,
        SimulatedNode node,
        long asked,
        boolean wasCutOff) {
      this.kind = kind;
      this.key = key;
      this.text = text;
      this.ttl = ttl;
      this.condition = condition;
      this.isConditional = condition != null;
      this.node = node;
      this.asked = asked;
      this.wasCutOff = wasCutOff;
    }

    boolean isOfField() {
      return kind == Kind.FIELD || kind == Kind.NUMBER;
    }

    boolean isOfSameField(Sent other) {
      return kind == Kind.FIELD && key.equals(other.key);
    }

    boolean needsNothing() {
      return condition == Precondition.NothingLive.INSTANCE;
    }

    boolean endsAll() {
      return kind == Kind.VALUE || kind == Kind.DELETE;
    }

    /** Latest time at which it may have taken effect. */
    long latest() {
      return isDone() ? done : asked + TIMEOUT.toNanos() + 5_000 * MILLI;
    }

    /** Latest time at which it may end something by its time to live, or take effect. */
    long last() {
      return latest() + (ttl == 0 ? 0 : ttl + SKEW);
    }

    boolean isDone() {
      return done != NEVER;
    }

    boolean isSure() {
      return isDone() && !wasCutOff;
    }
  }

  final List<Sent> all = new ArrayList<>();
  private final boolean hasMostNodes;

  /**
   * @param hasMostNodes whether the owners are cut off from the others, once
   */
  LifeWrites(boolean hasMostNodes) {
    this.hasMostNodes = hasMostNodes;
  }

  /**
   * Whether an acknowledged write of a field was there from its answer until a time: nothing else
   * can have replaced or ended it.
   *
   * @param except a write that does not count
   */
  boolean mustBeThere(Sent field, Sent except, long until) {
    if (!field.isSure() || field.done >= (except == null ? until : except.asked)) {
      return false;
    }
    for (Sent other : all) {
      boolean replaces = other.endsAll() || other.isOfSameField(field) && other != field;
      if (other == except || other.isRefused) {
        continue;
      }
      long skew = field.isConditional ? skewOf(other) : 0; // such a field ends by its time
      if (replaces && other.latest() + skew >= field.asked && other.asked < until) {
        return false;
      }
      if (other.ttl != 0 && other.asked < until && mayEnd(other, field, until)) {
        return false;
      }
    }
    return true;
  }

  /** Whether a time to live may be that of the object when a field was written, or later. */
  private boolean mayEnd(Sent life, Sent field, long until) {
    if (life.asked + life.ttl - SKEW > until) {
      return false;
    }
    boolean isOver = life.isSure() && life.latest() + life.ttl + SKEW < field.asked;
    return !isOver
        && all.stream()
            .noneMatch(
                end ->
                    end.endsAll()
                        && end.isSure()
                        && end.asked > life.latest() + skewOf(life)
                        && end.done < field.asked);
  }

  /** Time by which only clocks say what is before a write, as no owner knew of it. */
  private static long skewOf(Sent sent) {
    return sent.wasCutOff ? SKEW : 0;
  }

  /** Whether a write of a field must have been replaced, or have ended with its object. */
  boolean mustBeGone(Sent field, long now) {
    for (Sent other : all) {
      if (field.kind == Kind.NUMBER && !other.knewAll) {
        continue;
      }
      boolean replaces = other.endsAll() || other.isOfSameField(field);
      boolean isLater = other.done <= now && other.asked > field.done;
      boolean knows =
          other.isSure() && field.isSure() && !other.forgotten.contains(field)
              || isSameSide(field, other);
      if (replaces && isLater && knows && other != field && !isRenewed(field, other)) {
        return true;
      }
      if (field.isSure() && other.isSure() && other.ttl != 0 && mustEnd(other, field, now)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a strict read may show a write of a field. */
  boolean mayBeShown(Sent field, long asked) {
    return !field.isDone() || !mustBeGone(field, asked);
  }

  /** Whether a condition may find the field that it is about. */
  boolean mayBeFound(Sent by) {
    return all.stream().anyMatch(one -> one.wasCutOff)
        || all.stream()
            .filter(one -> one != by && one.isOfSameField(by) && !one.isRefused)
            .anyMatch(one -> mayBeShown(one, by.asked));
  }

  /**
   * Whether a conditional write of a field got another dot while it was replaced, as the next one
   * does that when it fails.
   */
  private boolean isRenewed(Sent field, Sent replacing) {
    return field.isConditional
        && all.stream()
            .anyMatch(
                next ->
                    next.isConditional
                        && next != field
                        && next.asked <= replacing.done
                        && next.latest() >= replacing.asked);
  }

  /** Whether one node did both while it reached no owner, which happens once in a plan. */
  private boolean isSameSide(Sent field, Sent other) {
    return hasMostNodes
        && !other.isConditional // that waits for the owners, who know no hints
        && field.wasCutOff
        && other.wasCutOff
        && other.stayedCutOff
        && field.node == other.node;
  }

  /** Latest time at which a field was written within a life: an addition writes all of a total. */
  private long lastWritten(Sent field, Sent life) {
    return all.stream()
        .filter(one -> one.kind == Kind.NUMBER && field.kind == Kind.NUMBER && !one.isRefused)
        .filter(one -> one.asked <= life.last())
        .mapToLong(Sent::latest)
        .reduce(field.latest(), Math::max);
  }

  private boolean mustEnd(Sent life, Sent field, long now) {
    long latest = life.latest() + life.ttl + SKEW;
    if (latest >= now || field.done >= life.asked + life.ttl - SKEW) {
      return false;
    }
    for (Sent other : all) {
      if (other == life || other.isRefused) {
        continue;
      }
      boolean isBefore =
          other.latest() + SKEW < life.asked && other.latest() + other.ttl + SKEW < life.asked;
      boolean isAfter = field.kind == Kind.FIELD && other.asked > latest + SKEW;
      if (other.ttl != 0 && !isBefore && !isAfter && !isDeletedBetween(other, life)) {
        return false; // the object may have lived longer, or ended earlier
      }
      if (other.endsAll()
          && other.latest() + skewOf(other) >= life.asked
          && other.asked <= lastWritten(field, life) + skewOf(other)) {
        return false; // the field may belong to the next object
      }
      boolean isConfirmed = other.isSure() && other.done <= now;
      if (other.missed.contains(field) && !isConfirmed && other.asked <= latest) {
        return false; // it may have deleted the time to live, and not the field
      }
    }
    return true;
  }

  /** Whether the object was surely deleted after one write and before another. */
  private boolean isDeletedBetween(Sent first, Sent second) {
    return first.isSure()
        && all.stream()
            .filter(end -> end.kind == Kind.DELETE && end.isSure())
            .filter(end -> !end.forgotten.contains(first) && !second.forgotten.contains(end))
            .anyMatch(end -> end.asked > first.done && end.done < second.asked);
  }

  /**
   * Whether a conditional write of a field must have ended by its own time to live, even if it was
   * never answered: all times to live are over, and no write of the object can have removed it.
   */
  boolean mustHaveExpired(Sent field, long now) {
    return field.isConditional
        && field.ttl != 0
        && all.stream()
            .filter(other -> other == field || !other.isRefused)
            .noneMatch(
                other ->
                    other.ttl != 0 && other.last() >= now
                        || other.endsAll()
                            && other.latest() + SKEW >= field.asked
                            && other.asked <= field.latest() + SKEW);
  }

  /**
   * Whether a conditional write of a value and one of a field cannot both have been done: each was
   * done only if there was nothing, and nothing else can have ended the first of them.
   */
  boolean excludeEachOther(Sent value, Sent field) {
    if (field.kind != Kind.FIELD || !isRival(value) || !isRival(field)) {
      return false;
    }
    long from = Math.min(value.asked, field.asked);
    long until = Math.max(value.done, field.done);
    return all.stream()
        .filter(third -> third != value && third != field && !third.isRefused)
        .noneMatch(third -> third.asked <= until && third.last() >= from);
  }

  private static boolean isRival(Sent sent) {
    return sent.needsNothing() && sent.isSure() && sent.ttl == 0;
  }

  /**
   * Whether a field may be refused, as its object may have had a value: it is wrong if all of them
   * were surely deleted before.
   */
  boolean mayBeOfOtherKind(Sent field, long now) {
    return all.stream()
        .anyMatch(
            value ->
                value.kind == Kind.VALUE
                    && !value.isRefused
                    && value.asked <= now
                    && all.stream().noneMatch(end -> hasEnded(end, value, field)));
  }

  /** A value that no quorum of owners has confirmed may reach them after the delete, and stays. */
  private boolean hasEnded(Sent end, Sent value, Sent before) {
    return end.kind == Kind.DELETE
        && value.isSure()
        && end.isSure()
        && !end.forgotten.contains(value)
        && end.asked > value.latest()
        && end.done < before.asked
        && !isValueRenewed(value, end);
  }

  /** As {@link #isRenewed}, by a conditional write of the value that did not succeed. */
  private boolean isValueRenewed(Sent value, Sent delete) {
    return value.isConditional
        && all.stream()
            .filter(next -> next.kind == Kind.VALUE && next.isConditional && !next.isDone())
            .anyMatch(
                next ->
                    next != value && next.asked <= delete.done && next.latest() >= delete.asked);
  }
}
