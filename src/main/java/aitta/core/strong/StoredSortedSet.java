package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.quorum.PartOrder;
import aitta.core.strong.row.Layout;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.StreamSupport;

/**
 * Members with scores, in the order of these, too; of equal ones the lower name comes first. Scores
 * are compared as doubles, and stored as they are written.
 */
public final class StoredSortedSet extends Fields {
  private static final byte[] NOTHING = new byte[0];

  /** Below it, all doubles without a fraction are written as integers. */
  private static final double INTEGERS = 1e17;

  StoredSortedSet(ObjectStore store, Key key) {
    super(store, key, ObjectType.SORTED_SET);
  }

  /** Score of a member; null if there is none. */
  public Double score(byte[] name) {
    StoredValue member = find(name);
    return member == null ? null : scoreOf(member);
  }

  /** Sets the score of a member, which is any number or infinite. Returns whether it is new. */
  public boolean put(byte[] name, double score) {
    return put(name, text(score), DecimalText.TYPE, "");
  }

  @Override
  void index(long generation, byte[] name, StoredValue before, StoredValue after, long count) {
    byte[] old = before == null ? null : position(scoreOf(before), name);
    byte[] next = after == null ? null : position(scoreOf(after), name);
    LongKeyMap byScore = new LongKeyMap(store.rows(), Layout.NUMBERS, generation);
    if (old != null) {
      byScore.remove(old);
    }
    if (next != null) {
      byScore.put(next, after.encode());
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
   * Members between two places in the order of scores.
   *
   * @param from {@link #before} or {@link #behind} a score, or the {@link #position} of a member
   * @param to excluded, the same; null for the end
   * @param reversed whether to begin with the highest
   */
  public Iterable<Field> byScore(byte[] from, byte[] to, boolean reversed) {
    StoredObject object = object();
    if (object == null) {
      return List.of();
    }
    Iterable<LongKeyMap.Entry> entries =
        new LongKeyMap(store.rows(), Layout.NUMBERS, object.generation()).range(from, to, reversed);
    return () ->
        StreamSupport.stream(entries.spliterator(), false)
            .map(
                entry ->
                    new Field(PartOrder.nameAt(entry.key()), StoredValue.decode(entry.value())))
            .iterator();
  }

  /** All members, lowest score first. */
  public Iterable<Field> byScore(boolean reversed) {
    return byScore(NOTHING, null, reversed);
  }

  /**
   * Returns the number of members before one, lowest score first; -1 if there is no such member.
   * Reads up to some 1000 rows, and one more for each 1000 members.
   */
  public long rank(byte[] name) {
    Double score = score(name);
    return score == null ? -1 : counts().before(position(score, name));
  }

  /**
   * Counts the members between two places, both as in {@link #byScore}. Costs as much as two {@link
   * #rank}.
   */
  public long count(byte[] from, byte[] to) {
    StoredObject object = object();
    if (object == null) {
      return 0;
    }
    long end = to == null ? object.count() : counts().before(to);
    return Math.max(0, end - counts().before(from));
  }

  /**
   * Members from a rank on. Finding the first costs as much as {@link #rank}.
   *
   * @param rank from 0 on; of the lowest score, or of the highest if {@code reversed}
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
    return new RankIndex(store.rows(), object().generation());
  }

  /** Place before all members with a score. */
  public static byte[] before(double score) {
    return PartOrder.LOWEST.from(score);
  }

  /** Place behind all members with a score. */
  public static byte[] behind(double score) {
    return PartOrder.LOWEST.behind(score);
  }

  /** Place of a member with a score. */
  public static byte[] position(double score, byte[] name) {
    return PartOrder.ofMember(score, name);
  }

  /** Score of a member, as it is compared. */
  public static double scoreOf(StoredValue member) {
    String text = new String(member.bytes(), StandardCharsets.US_ASCII);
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
