package aitta.server.frontend.redis.datatype;

import aitta.core.strong.Fields;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.StoredSortedSet;
import aitta.server.frontend.redis.command.Call;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import java.util.Arrays;
import java.util.List;

/**
 * Members of a sorted set that are next to each other.
 *
 * @param first rank of the one with the lowest score, from 0 on
 */
record Span(StoredSortedSet members, long first, long count) {
  /** Members between two ranks of an order; negative ones are counted from its end. */
  static Span ofRanks(StoredSortedSet members, long start, long last, boolean reversed) {
    long all = members.count();
    long from = Math.max(0, start < 0 ? start + all : start);
    long to = Math.min(all - 1, last < 0 ? last + all : last);
    long count = Math.max(0, to - from + 1);
    return new Span(members, reversed ? all - from - count : from, count);
  }

  /**
   * Members with scores between two: numbers, {@code -inf} or {@code +inf}. One with a {@code (} is
   * not in it.
   */
  static Span ofScores(StoredSortedSet members, byte[] least, byte[] most) {
    return between(members, score(least, false), score(most, true));
  }

  private static byte[] score(byte[] text, boolean isLast) {
    boolean isExcluded = text.length > 0 && text[0] == '(';
    byte[] number = isExcluded ? Arrays.copyOfRange(text, 1, text.length) : text;
    double score = Score.parse(number, "ERR min or max is not a float");
    return isExcluded == isLast ? StoredSortedSet.before(score) : StoredSortedSet.behind(score);
  }

  /**
   * Members with names between two, if all have the same score: {@code [a} is in it, {@code (a} is
   * not; {@code -} is before all names, {@code +} behind them.
   */
  static Span ofNames(StoredSortedSet members, byte[] least, byte[] most) {
    checkName(least);
    checkName(most);
    List<Field> first = members.count() == 0 ? List.of() : List.of(first(members));
    return first.isEmpty()
        ? new Span(members, 0, 0)
        : between(
            members,
            name(least, false, Score.of(first.get(0))),
            name(most, true, Score.of(first.get(0))));
  }

  private static Field first(StoredSortedSet members) {
    return members.fromRank(0, false).iterator().next();
  }

  private static void checkName(byte[] text) {
    char sign = text.length == 0 ? ' ' : (char) text[0];
    boolean isEnd = text.length == 1 && (sign == '-' || sign == '+');
    if (!isEnd && sign != '[' && sign != '(') {
      throw new RedisError("ERR min or max not valid string range item");
    }
  }

  private static byte[] name(byte[] text, boolean isLast, double score) {
    if (text[0] == '-' || text[0] == '+') {
      return text[0] == '-' ? StoredSortedSet.before(score) : StoredSortedSet.behind(score);
    }

    byte[] name = Arrays.copyOfRange(text, 1, text.length);
    return StoredSortedSet.position(score, text[0] == '[' == isLast ? Fields.behind(name) : name);
  }

  private static Span between(StoredSortedSet members, byte[] from, byte[] to) {
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return new Span(members, 0, 0);
    }
    long first = members.count(Call.NOTHING, from);
    return new Span(members, first, members.count(Call.NOTHING, to) - first);
  }

  /** Leaves out the first ones of an order, and takes no more than so many. */
  Span limited(long skipped, long most, boolean reversed) {
    long left = Math.min(most, Math.max(0, count - skipped));
    return new Span(members, reversed ? first + count - skipped - left : first + skipped, left);
  }

  /** Reads the members. */
  List<Field> read(Call call, boolean reversed) {
    long start = reversed ? members.count() - first - count : first;
    return count == 0 ? List.of() : call.read(members.fromRank(start, reversed), count);
  }

  /** Reads the members and removes them. */
  List<Field> remove(Call call, boolean reversed) {
    List<Field> removed = read(call, reversed);
    removed.forEach(member -> members.remove(member.name()));
    return removed;
  }
}
