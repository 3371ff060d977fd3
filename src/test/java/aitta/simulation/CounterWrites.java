package aitta.simulation;

import static aitta.simulation.LifeWrites.MILLI;
import static aitta.simulation.LifeWrites.SKEW;
import static aitta.simulation.LifeWrites.TIMEOUT;

import aitta.core.version.Dot;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Writes to a number with times to live, and what must follow from them. Each adds or sets another
 * power of four, so the number shows how often each counts.
 */
final class CounterWrites {
  private static final long NEVER = Long.MAX_VALUE / 4;

  enum Kind {
    ADD,
    SET,
    DELETE,
    TOUCH
  }

  /** A number that a client has asked for at some time, in ns. */
  record Read(BigInteger number, long asked) {}

  /** A write, as its client knows it; times in ns. */
  static final class Sent {
    final int index;
    final Kind kind;
    final BigInteger number;
    final long ttl; // 0 for none
    final boolean isStrict;
    final Read read; // whose context it has; null for none
    final long asked;
    final Set<Sent> known = new HashSet<>(); // earlier writes that all owners had by then
    long done = NEVER;
    Dot dot; // null unless it is done
    boolean isRefused;

    private Sent(int index, Kind kind, long ttl, boolean isStrict, Read read, long asked) {
      this.index = index;
      this.kind = kind;
      this.number = BigInteger.ONE.shiftLeft(2 * index);
      this.ttl = ttl;
      this.isStrict = isStrict;
      this.read = read;
      this.asked = asked;
    }

    int timesIn(BigInteger sum) {
      return sum.shiftRight(2 * index).intValue() & 3;
    }

    private boolean replaces() {
      return kind == Kind.SET || kind == Kind.DELETE;
    }

    /** Latest time at which its time to live may be over. */
    private long last() {
      return Math.min(done, asked + TIMEOUT.toNanos() + 5_000 * MILLI) + ttl + SKEW;
    }

    @Override
    public String toString() {
      return "%s c%d%s%s%s"
          .formatted(
              kind,
              index,
              ttl == 0 ? "" : " for " + ttl / MILLI + " ms",
              read == null ? "" : " after a read",
              isStrict ? "" : ", sloppy");
    }
  }

  final List<Sent> all = new ArrayList<>();

  Sent add(Kind kind, long ttl, boolean isStrict, Read read, long now) {
    Sent sent = new Sent(all.size(), kind, ttl, isStrict, read, now);
    all.add(sent);
    return sent;
  }

  String describe(BigInteger sum) {
    return all.stream()
        .filter(one -> one.timesIn(sum) > 0)
        .map(one -> "c" + one.index)
        .toList()
        .toString();
  }

  private Stream<Sent> others(Sent sent) {
    return all.stream().filter(other -> other != sent && !other.isRefused);
  }

  /** Whether a write was replaced before some time. A touch beside that may have kept a copy. */
  boolean isReplaced(Sent sent, long by) {
    return others(sent)
        .filter(end -> end.replaces() && end.done < by)
        .filter(
            end -> end.read == null ? sent.isStrict && sent.done < end.asked : isIn(end.read, sent))
        .anyMatch(
            end ->
                others(sent)
                    .filter(touch -> touch.kind == Kind.TOUCH && touch.asked <= end.done)
                    .noneMatch(touch -> end.read != null || touch.done >= end.asked));
  }

  /** A value whose write is under way may get another version after the read. */
  private static boolean isIn(Read read, Sent sent) {
    return sent.timesIn(read.number()) > 0 && (sent.kind == Kind.ADD || sent.done < read.asked());
  }

  /**
   * Whether, where all writes have a time to live, there was a moment after a write and before some
   * time at which all were over.
   */
  boolean hasExpired(Sent sent, long by) {
    long over = sent.last();
    for (Sent other : all) { // in the order in which they were asked
      boolean prolongs = !other.isRefused && other.ttl != 0 && other.asked < over + SKEW;
      over = prolongs ? Math.max(over, other.last()) : over;
    }
    return over < by;
  }

  /**
   * Whether a write was acknowledged before one time, and nothing can have ended it until another.
   */
  boolean mustBeThere(Sent sent, long from, long until) {
    if (sent.done >= from || sent.kind == Kind.DELETE || sent.kind == Kind.TOUCH) {
      return false;
    }
    boolean mayBeReplaced =
        others(sent)
            .filter(other -> other.replaces() || other.kind == Kind.TOUCH && sent.kind == Kind.SET)
            .anyMatch(other -> other.done + (sent.isStrict ? 0 : SKEW) >= sent.asked);
    return !mayBeReplaced && all.stream().noneMatch(life -> mayEnd(life, sent, until));
  }

  /**
   * Whether a value may have a sibling that clocks take for newer, though it was set just before.
   * Additions count from the newest one alone.
   */
  boolean mayHaveNewerSibling(Sent value) {
    return value.kind == Kind.SET
        && value.read != null
        && others(value)
            .filter(other -> other.kind == Kind.SET && other.done >= value.read.asked())
            .anyMatch(other -> other.done + SKEW >= value.asked);
  }

  /** An owner that has missed the write that replaced a time to live goes on with that. */
  private boolean mayEnd(Sent life, Sent sent, long until) {
    boolean isDue = life.ttl != 0 && !life.isRefused && life.asked + life.ttl - SKEW <= until;
    boolean isOver = life.last() + SKEW < sent.asked;
    boolean isReplaced =
        sent.known.stream()
            .anyMatch(end -> end.replaces() && end.read == null && end.known.contains(life));
    return isDue && !isOver && !isReplaced;
  }
}
