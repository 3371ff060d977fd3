package aitta.server.frontend.redis.datatype;

import aitta.core.strong.Fields.Field;
import aitta.core.strong.StoredSortedSet;
import aitta.core.strong.row.Layout;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import java.util.Arrays;
import java.util.List;

/**
 * A range of consecutive members of a sorted set.
 *
 * @param first the 0-based rank of the range's lowest-scored member
 */
record RankRange(StoredSortedSet members, long first, long count) {
  /** Selects the members between two ranks, both inclusive. A negative rank counts from the end. */
  static RankRange ofRanks(StoredSortedSet members, long start, long last, boolean reversed) {
    long all = members.count();
    long from = Math.max(0, start < 0 ? start + all : start);
    long to = Math.min(all - 1, last < 0 ? last + all : last);
    long count = Math.max(0, to - from + 1);
    return new RankRange(members, reversed ? all - from - count : from, count);
  }

  /**
   * Selects the members between two scores. A bound is a number, {@code -inf} or {@code +inf}, and
   * is exclusive if it starts with {@code (}.
   */
  static RankRange ofScores(StoredSortedSet members, byte[] least, byte[] max) {
    return between(members, score(least, false), score(max, true));
  }

  private static byte[] score(byte[] text, boolean isLast) {
    boolean isExcluded = text.length > 0 && text[0] == '(';
    byte[] number = isExcluded ? Arrays.copyOfRange(text, 1, text.length) : text;
    double score = Score.parse(number, "ERR min or max is not a float");
    return isExcluded == isLast ? StoredSortedSet.before(score) : StoredSortedSet.after(score);
  }

  /**
   * Selects members lexicographically, assuming that all have the same score. The bound {@code [a}
   * is inclusive and {@code (a} is exclusive; {@code -} and {@code +} are unbounded.
   */
  static RankRange ofNames(StoredSortedSet members, byte[] least, byte[] max) {
    checkName(least);
    checkName(max);
    if (members.count() == 0) {
      return new RankRange(members, 0, 0);
    }
    double score = Score.of(members.fromRank(0, false).iterator().next());
    return between(members, name(least, false, score), name(max, true, score));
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
      return text[0] == '-' ? StoredSortedSet.before(score) : StoredSortedSet.after(score);
    }

    byte[] name = Arrays.copyOfRange(text, 1, text.length);
    return StoredSortedSet.position(score, text[0] == '[' == isLast ? Layout.next(name) : name);
  }

  private static RankRange between(StoredSortedSet members, byte[] from, byte[] to) {
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return new RankRange(members, 0, 0);
    }
    long first = members.count(CommandCall.EMPTY, from);
    return new RankRange(members, first, members.count(CommandCall.EMPTY, to) - first);
  }

  /**
   * Applies {@code LIMIT offset count}: skips {@code skipped} members and keeps at most {@code
   * max}, starting at the highest rank if {@code reversed}.
   */
  RankRange limited(long skipped, long max, boolean reversed) {
    long left = Math.min(max, Math.max(0, count - skipped));
    return new RankRange(
        members, reversed ? first + count - skipped - left : first + skipped, left);
  }

  /** Reads the members and charges them to the reply's memory budget. */
  List<Field> read(CommandCall call, boolean reversed) {
    long start = reversed ? members.count() - first - count : first;
    return count == 0 ? List.of() : call.read(members.fromRank(start, reversed), count);
  }

  /** Removes the members from the sorted set and returns them. */
  List<Field> remove(CommandCall call, boolean reversed) {
    List<Field> removed = read(call, reversed);
    removed.forEach(member -> members.remove(member.name()));
    return removed;
  }
}
