package aitta.server.frontend.redis.command;

import aitta.core.model.Key;
import aitta.server.frontend.redis.protocol.RedisError;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongConsumer;

/**
 * A Redis glob pattern, as used by KEYS and SCAN. {@code *} matches any sequence of bytes, {@code
 * ?} any one byte, {@code [a-c]} one byte of a class, and {@code [^a]} one byte outside it. A
 * backslash escapes the next byte.
 *
 * <p>Matching simulates an NFA with bit operations (the shift-and algorithm). Each pattern element
 * other than a star consumes one byte, and bit i of the state is set if the input so far can match
 * the first i elements. The cost per input byte is therefore bounded for any pattern.
 */
public final class Glob {
  static final Glob ALL = new Glob(new byte[] {'*'});

  /**
   * The maximum number of pattern elements that the bit-parallel matcher supports. A longer pattern
   * is matched by backtracking. It is longer than any key, so it can match only a long field name.
   */
  private static final int MAX_ELEMENTS = Key.MAX_NAME_BYTES + 1;

  /**
   * Backtracking gives up after this many steps per byte of input, where the input is the name plus
   * the pattern.
   */
  private static final int MAX_STEPS_PER_BYTE = 32;

  private final byte[] pattern;
  private final int words; // the number of 64-bit words in each bit set
  private final long[] stars; // bit i is set if a star precedes element i
  private final long[] matchersByByte; // for each byte value, the elements that match it
  private int size;

  public Glob(byte[] pattern) {
    this.pattern = pattern;
    words = Math.min(pattern.length, MAX_ELEMENTS) / Long.SIZE + 1;
    stars = new long[words];
    matchersByByte = new long[256 * words];
    int at = 0;
    while (at < pattern.length && size < MAX_ELEMENTS) {
      if (pattern[at] == '*') {
        stars[size / Long.SIZE] |= 1L << size;
        at++;
      } else {
        BitSet taken = new BitSet(256);
        at = read(at, taken);
        for (int b = taken.nextSetBit(0); b >= 0; b = taken.nextSetBit(b + 1)) {
          matchersByByte[b * words + size / Long.SIZE] |= 1L << size;
        }
        size++;
      }
    }
  }

  /**
   * Parses the pattern element at index {@code at} and adds the byte values that it matches to
   * {@code taken}. Returns the index of the next element.
   */
  private int read(int at, BitSet taken) {
    if (pattern[at] == '?') {
      taken.set(0, 256);
      return at + 1;
    }
    if (pattern[at] == '[') {
      return readClass(at + 1, taken);
    }
    int literal = pattern[at] == '\\' && at + 1 < pattern.length ? at + 1 : at;
    taken.set(pattern[literal] & 0xff);
    return literal + 1;
  }

  private int readClass(int start, BitSet taken) {
    boolean isNegated = start < pattern.length && pattern[start] == '^';
    int at = isNegated ? start + 1 : start;
    while (at < pattern.length && pattern[at] != ']') {
      at += pattern[at] == '\\' && at + 1 < pattern.length ? 1 : 0;
      int low = pattern[at] & 0xff;
      int high = low;
      if (at + 2 < pattern.length && pattern[at + 1] == '-') {
        high = pattern[at + 2] & 0xff;
        at += 2;
      }
      taken.set(Math.min(low, high), Math.max(low, high) + 1);
      at++;
    }
    if (isNegated) {
      taken.flip(0, 256);
    }
    return Math.min(at + 1, pattern.length);
  }

  /** Returns the literal prefix that all matching names share, cut to the maximum key length. */
  public byte[] prefix() {
    int length = 0;
    while (length < Math.min(pattern.length, Key.MAX_NAME_BYTES)
        && "*?[\\".indexOf(pattern[length]) < 0) {
      length++;
    }
    return Arrays.copyOf(pattern, length);
  }

  /**
   * Returns true if the pattern matches the whole name.
   *
   * @throws RedisError if a very long pattern exceeds the step limit for backtracking
   */
  public boolean matches(byte[] name) {
    return matches(name, steps -> {});
  }

  /**
   * Acts like {@link #matches(byte[])}, and reports its work in steps, so that it can be stopped.
   */
  public boolean matches(byte[] name, LongConsumer work) {
    if (size == MAX_ELEMENTS) {
      return name.length >= MAX_ELEMENTS && matchesByBacktracking(name, work);
    }
    work.accept((long) name.length * words);
    long[] used = new long[words];
    used[0] = 1;
    for (byte b : name) {
      int first = (b & 0xff) * words;
      long carry = 0;
      for (int i = 0; i < words; i++) {
        long taking = used[i] & matchersByByte[first + i];
        used[i] = used[i] & stars[i] | taking << 1 | carry;
        carry = taking >>> Long.SIZE - 1;
      }
    }
    return (used[size / Long.SIZE] >>> size & 1) != 0;
  }

  /**
   * Matches by backtracking. After a mismatch, the most recent {@code *} consumes one more byte of
   * the name, and matching resumes after that star.
   */
  private boolean matchesByBacktracking(byte[] name, LongConsumer work) {
    long stepsLeft = (long) MAX_STEPS_PER_BYTE * (name.length + pattern.length);
    BitSet taken = new BitSet(256);
    int at = 0;
    int afterStar = -1;
    int starEnd = 0; // the index in the name after the bytes that the last star consumed
    for (int i = 0; i < name.length || at < pattern.length; ) {
      if (at < pattern.length && pattern[at] == '*') {
        afterStar = ++at;
        starEnd = i;
        continue;
      }
      taken.clear();
      int next = at < pattern.length ? read(at, taken) : at;
      stepsLeft -= Math.max(1, next - at);
      work.accept(next - at);
      if (stepsLeft < 0) {
        throw new RedisError(
            "ERR the pattern is too expensive to match; use one of at most "
                + (MAX_ELEMENTS - 1)
                + " bytes");
      } else if (i < name.length && taken.get(name[i] & 0xff)) {
        at = next;
        i++;
      } else if (afterStar >= 0 && i < name.length) {
        at = afterStar;
        i = ++starEnd;
      } else {
        return false;
      }
    }
    return true;
  }
}
