package aitta.server.frontend.redis.command;

import aitta.core.model.Key;
import aitta.server.frontend.redis.protocol.RedisError;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Pattern for names: {@code *} is any bytes, {@code ?} any byte, {@code [a-c]} one of these, {@code
 * [^a]} any other, and a backslash takes the next byte as it is.
 *
 * <p>An element takes one byte. While a name is read, a set of bits says how many elements the
 * bytes so far may have used up: so each byte costs the same few steps, whatever the pattern.
 */
public final class Glob {
  static final Glob ALL = new Glob(new byte[] {'*'});

  /** Elements that get a bit. A longer pattern can only match a long field, by backtracking. */
  private static final int MOST = Key.MAX_NAME_BYTES + 1;

  /** Steps that backtracking may take for each byte of the name and the pattern. */
  private static final int MAX_STEPS_PER_BYTE = 32;

  private final byte[] pattern;
  private final int words; // of 64 bits
  private final long[] stars; // before which elements there is one
  private final long[] takers; // for each byte, the elements that take it
  private int size;

  public Glob(byte[] pattern) {
    this.pattern = pattern;
    words = Math.min(pattern.length, MOST) / Long.SIZE + 1;
    stars = new long[words];
    takers = new long[256 * words];
    int at = 0;
    while (at < pattern.length && size < MOST) {
      if (pattern[at] == '*') {
        stars[size / Long.SIZE] |= 1L << size;
        at++;
      } else {
        BitSet taken = new BitSet(256);
        at = read(at, taken);
        for (int b = taken.nextSetBit(0); b >= 0; b = taken.nextSetBit(b + 1)) {
          takers[b * words + size / Long.SIZE] |= 1L << size;
        }
        size++;
      }
    }
  }

  /** Reads an element with the bytes that it takes, and returns where the next one begins. */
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

  /** Bytes with which all names begin that match, at most as many as names have. */
  public byte[] prefix() {
    int length = 0;
    while (length < Math.min(pattern.length, Key.MAX_NAME_BYTES)
        && "*?[\\".indexOf(pattern[length]) < 0) {
      length++;
    }
    return Arrays.copyOf(pattern, length);
  }

  /** Whether a name matches. */
  public boolean matches(byte[] name) {
    if (size == MOST) {
      return name.length >= MOST && matchesByBacktracking(name);
    }
    long[] used = new long[words];
    used[0] = 1;
    for (byte b : name) {
      int first = (b & 0xff) * words;
      long carry = 0;
      for (int i = 0; i < words; i++) {
        long taking = used[i] & takers[first + i];
        used[i] = used[i] & stars[i] | taking << 1 | carry;
        carry = taking >>> Long.SIZE - 1;
      }
    }
    return (used[size / Long.SIZE] >>> size & 1) != 0;
  }

  /** After a mismatch, lets the most recent star take one more byte and continues from there. */
  private boolean matchesByBacktracking(byte[] name) {
    long stepsLeft = (long) MAX_STEPS_PER_BYTE * (name.length + pattern.length);
    BitSet taken = new BitSet(256);
    int at = 0;
    int afterStar = -1;
    int starEnd = 0; // in the name
    for (int i = 0; i < name.length || at < pattern.length; ) {
      if (at < pattern.length && pattern[at] == '*') {
        afterStar = ++at;
        starEnd = i;
        continue;
      }
      taken.clear();
      int next = at < pattern.length ? read(at, taken) : at;
      stepsLeft -= Math.max(1, next - at);
      if (stepsLeft < 0) {
        throw new RedisError(
            "ERR the pattern is too expensive to match; use one of at most "
                + (MOST - 1)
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
