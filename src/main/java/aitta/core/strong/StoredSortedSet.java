package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.request.FieldOrder;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.row.Layout;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set: its members are indexed both by name and by score, with ties broken by name. Scores
 * are compared as doubles, but stored as the text that was written.
 */
public final class StoredSortedSet extends Fields {
  private static final byte[] NOTHING = new byte[0];

  /** Whole-number scores below this magnitude are formatted as integers. */
  private static final double INTEGERS = 1e17;

  StoredSortedSet(ObjectStore store, Key key) {
    super(store, key, ObjectType.SORTED_SET);
  }

  public @Nullable Double score(byte[] name) {
    long mark = store.meter().mark();
    StoredValue member = find(name);
    Double score = member == null ? null : scoreOf(member);
    store.meter().discardSince(mark);
    return score;
  }

  /**
   * Sets the score of a member and returns whether the member is new. The score may be infinite,
   * but not NaN.
   */
  public boolean put(byte[] name, double score) {
    return store.meter().discarding(() -> put(name, text(score), DecimalText.TYPE, ""));
  }

  @Override
  void index(
      long generation,
      byte[] name,
      @Nullable StoredValue before,
      @Nullable StoredValue after,
      long count) {
    byte[] old = before == null ? null : position(scoreOf(before), name);
    byte[] next = after == null ? null : position(scoreOf(after), name);
    LongKeyMap byScore = new LongKeyMap(store.rows(), Layout.NUMBERS, generation);
    if (old != null) {
      byScore.remove(old);
    }
    if (next != null) {
      byScore.put(next, Objects.requireNonNull(after).encode());
    }
    if (!Arrays.equals(old, next)) {
      RankIndex counts = new RankIndex(store.rows(), generation);
      if (old != null) {
        counts.removed(old, count);
      }
      if (next != null) {
        counts.added(next, count);
      }
    }
  }

  /**
   * Returns the members between two bounds, in score order.
   *
   * @param from the inclusive lower bound: a result of {@link #before}, {@link #after} or {@link
   *     #position}
   * @param to the exclusive upper bound in the same form, or null for no bound
   * @param reversed whether to start with the highest score
   */
  public Iterable<Field> byScore(byte[] from, byte @Nullable [] to, boolean reversed) {
    StoredObject object = object();
    if (object == null) {
      return List.of();
    }
    Iterable<LongKeyMap.Entry> entries =
        new LongKeyMap(store.rows(), Layout.NUMBERS, object.generation()).range(from, to, reversed);
    return () ->
        StreamSupport.stream(entries.spliterator(), false)
            .map(entry ->
                new Field(FieldOrder.nameAt(entry.key()), StoredValue.decode(entry.value())))
            .iterator();
  }

  /**
   * Returns all members in ascending order of score, or in descending order if {@code reversed}.
   */
  public Iterable<Field> byScore(boolean reversed) {
    return byScore(NOTHING, null, reversed);
  }

  /**
   * Returns a member's zero-based rank by ascending score, or -1 if the member does not exist.
   * Reads up to about 1,000 rows, plus one row per 1,000 members.
   */
  public long rank(byte[] name) {
    Double score = score(name);
    return score == null ? -1 : counts().before(position(score, name));
  }

  /**
   * Counts the members between two bounds, which have the same form as in {@link #byScore}. Costs
   * as much as two calls of {@link #rank}.
   */
  public long count(byte[] from, byte @Nullable [] to) {
    StoredObject object = object();
    if (object == null) {
      return 0;
    }
    long end = to == null ? object.count() : counts().before(to);
    return Math.max(0, end - counts().before(from));
  }

  /**
   * Returns the members starting at a rank. Finding the first one costs as much as a call of {@link
   * #rank}.
   *
   * @param rank zero-based, counted from the lowest score, or from the highest if {@code reversed}
   */
  public Iterable<Field> fromRank(long rank, boolean reversed) {
    long count = count();
    if (rank >= count) {
      return List.of();
    }
    if (rank == 0) {
      return byScore(reversed);
    }
    byte[] first = counts().at(reversed ? count - 1 - rank : rank);
    return reversed ? byScore(NOTHING, Layout.next(first), true) : byScore(first, null, false);
  }

  private RankIndex counts() {
    return new RankIndex(store.rows(), existing().generation());
  }

  /** Returns a bound that sorts before all members with the given score. */
  public static byte[] before(double score) {
    return FieldOrder.LOWEST.from(score);
  }

  /** Returns a bound that sorts after all members with the given score. */
  public static byte[] after(double score) {
    return FieldOrder.LOWEST.after(score);
  }

  /** Returns the key under which a member sorts in the score index. */
  public static byte[] position(double score, byte[] name) {
    return FieldOrder.ofMember(score, name);
  }

  /** Parses a member's stored score into the double by which it is ordered. */
  public static double scoreOf(StoredValue member) {
    return scoreOf(member.bytes());
  }

  static double scoreOf(byte[] stored) {
    String text = new String(stored, StandardCharsets.US_ASCII);
    return switch (text) {
      case "inf" -> Double.POSITIVE_INFINITY;
      case "-inf" -> Double.NEGATIVE_INFINITY;
      default -> Double.parseDouble(text);
    };
  }

  private static byte[] text(double score) {
    String text;
    if (Double.isInfinite(score)) {
      text = score > 0 ? "inf" : "-inf";
    } else if (score == Math.rint(score) && Math.abs(score) < INTEGERS) {
      text = score == 0 && 1 / score < 0 ? "-0" : Long.toString((long) score);
    } else {
      String plain = new BigDecimal(Double.toString(score)).toPlainString();
      text = plain.length() <= DecimalText.MAX_LENGTH ? plain : Double.toString(score);
    }
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
