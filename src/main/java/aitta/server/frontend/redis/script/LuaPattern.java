package aitta.server.frontend.redis.script;

import java.util.Arrays;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/**
 * A backtracking matcher for Lua patterns (Lua 5.1 reference manual, section 5.4.1). Because
 * backtracking can take very many steps, the matcher checks the script's time limit as it runs.
 */
final class LuaPattern {
  private static final int MAX_CAPTURES = 32;
  private static final int MAX_DEPTH = 200;
  private static final int OPEN = -1;
  private static final int POSITION = -2;

  private final ScriptExecution run = ScriptExecution.current();
  private final byte[] text;
  private final byte[] pattern;
  private final int[] from = new int[MAX_CAPTURES];
  private final int[] length = new int[MAX_CAPTURES];
  private int captures;
  private int depth;

  LuaPattern(byte[] text, byte[] pattern) {
    this.text = text;
    this.pattern = pattern;
  }

  /**
   * Tries to match the pattern at index {@code start} of the text.
   *
   * @param at the index in the pattern at which to begin; 1 skips a leading {@code ^}
   * @return the index in the text after the match, or -1 if there is no match
   */
  int match(int start, int at) {
    captures = 0;
    depth = 0;
    return matchNested(start, at);
  }

  private int matchNested(int start, int at) {
    if (++depth > MAX_DEPTH) {
      throw new LuaError("pattern too complex");
    }
    try {
      return steps(start, at);
    } finally {
      depth--;
    }
  }

  private int steps(int start, int at) {
    int s = start;
    int p = at;
    while (p < pattern.length) {
      run.step();
      int c = pattern[p];
      if (c == '(') {
        boolean isPosition = p + 1 < pattern.length && pattern[p + 1] == ')';
        return open(s, isPosition ? p + 2 : p + 1, isPosition ? POSITION : OPEN);
      }
      if (c == ')') {
        return close(s, p + 1);
      }
      if (c == '$' && p + 1 == pattern.length) {
        return s == text.length ? s : -1;
      }
      if (c == '%' && p + 1 < pattern.length) {
        int kind = pattern[p + 1];
        if (kind == 'b') {
          s = balanced(s, p + 2);
          p += 4;
        } else if (kind == 'f') {
          s = frontier(s, p + 2) ? s : -1;
          p = classEnd(p + 2);
        } else if (kind >= '0' && kind <= '9') {
          s = backReference(s, kind - '1');
          p += 2;
        } else {
          kind = -1;
        }
        if (s < 0) {
          return -1;
        }
        if (kind >= 0) {
          continue;
        }
      }
      int end = classEnd(p);
      int repeats = end < pattern.length ? pattern[end] : 0;
      if (repeats == '*' || repeats == '+') {
        return repeats == '+' && !fits(s, p, end) ? -1 : most(s, p, end, repeats == '+' ? 1 : 0);
      }
      if (repeats == '-') {
        return least(s, p, end);
      }
      boolean fits = fits(s, p, end);
      if (repeats == '?') {
        int rest = fits ? matchNested(s + 1, end + 1) : -1;
        if (rest >= 0) {
          return rest;
        }
        p = end + 1;
      } else if (fits) {
        s++;
        p = end;
      } else {
        return -1;
      }
    }
    return s;
  }

  private int open(int s, int p, int kind) {
    if (captures == MAX_CAPTURES) {
      throw new LuaError("too many captures");
    }
    from[captures] = s;
    length[captures++] = kind;
    int end = matchNested(s, p);
    if (end < 0) {
      captures--;
    }
    return end;
  }

  private int close(int s, int p) {
    int last = captures - 1;
    while (last >= 0 && length[last] != OPEN) {
      last--;
    }
    if (last < 0) {
      throw new LuaError("invalid pattern capture");
    }
    length[last] = s - from[last];
    int end = matchNested(s, p);
    if (end < 0) {
      length[last] = OPEN;
    }
    return end;
  }

  private int most(int s, int p, int end, int least) {
    int count = 0;
    while (fits(s + count, p, end)) {
      run.step();
      count++;
    }
    for (; count >= least; count--) {
      int found = matchNested(s + count, end + 1);
      if (found >= 0) {
        return found;
      }
    }
    return -1;
  }

  private int least(int start, int p, int end) {
    for (int s = start; ; s++) {
      run.step();
      int found = matchNested(s, end + 1);
      if (found >= 0 || !fits(s, p, end)) {
        return found;
      }
    }
  }

  private int balanced(int s, int p) {
    if (p + 1 >= pattern.length) {
      throw new LuaError("unbalanced pattern");
    }
    if (s >= text.length || text[s] != pattern[p]) {
      return -1;
    }
    int open = 1;
    for (int i = s + 1; i < text.length; i++) {
      run.step();
      if (text[i] == pattern[p + 1]) {
        if (--open == 0) {
          return i + 1;
        }
      } else if (text[i] == pattern[p]) {
        open++;
      }
    }
    return -1;
  }

  private boolean frontier(int s, int p) {
    if (p >= pattern.length || pattern[p] != '[') {
      throw new LuaError("missing '[' after '%f' in pattern");
    }
    int end = classEnd(p);
    int before = s == 0 ? 0 : text[s - 1] & 0xff;
    int now = s < text.length ? text[s] & 0xff : 0;
    return !isInSet(before, p, end - 1) && isInSet(now, p, end - 1);
  }

  private int backReference(int s, int capture) {
    if (capture < 0 || capture >= captures || length[capture] == OPEN) {
      throw new LuaError("invalid capture index");
    }
    int size = Math.max(0, length[capture]);
    int first = from[capture];
    run.meter().poll(size);
    boolean isSame =
        text.length - s >= size && Arrays.equals(text, first, first + size, text, s, s + size);
    return isSame ? s + size : -1;
  }

  private int classEnd(int at) {
    int p = at;
    int c = pattern[p++];
    if (c == '%') {
      if (p == pattern.length) {
        throw new LuaError("malformed pattern (ends with '%')");
      }
      return p + 1;
    }
    if (c == '[') {
      p += p < pattern.length && pattern[p] == '^' ? 1 : 0;
      do {
        if (p >= pattern.length) {
          throw new LuaError("malformed pattern (missing ']')");
        }
        p += pattern[p] == '%' ? 2 : 1;
      } while (p >= pattern.length || pattern[p] != ']');
      run.meter().poll(p - at);
      return p + 1;
    }
    return p;
  }

  private boolean fits(int s, int p, int end) {
    if (s >= text.length) {
      return false;
    }
    int c = text[s] & 0xff;
    return switch (pattern[p]) {
      case '.' -> true;
      case '%' -> isOf(c, pattern[p + 1] & 0xff);
      case '[' -> isInSet(c, p, end - 1);
      default -> (pattern[p] & 0xff) == c;
    };
  }

  private boolean isInSet(int c, int open, int close) {
    run.meter().poll(close - open);
    int p = open + 1;
    boolean isIn = pattern[p] != '^';
    p += isIn ? 0 : 1;
    while (p < close) {
      if (pattern[p] == '%') {
        if (isOf(c, pattern[p + 1] & 0xff)) {
          return isIn;
        }
        p += 2;
      } else if (p + 2 < close && pattern[p + 1] == '-') {
        if ((pattern[p] & 0xff) <= c && c <= (pattern[p + 2] & 0xff)) {
          return isIn;
        }
        p += 3;
      } else if ((pattern[p++] & 0xff) == c) {
        return isIn;
      }
    }
    return !isIn;
  }

  private static boolean isOf(int c, int kind) {
    boolean isLetter = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
    boolean isDigit = c >= '0' && c <= '9';
    boolean fits =
        switch (kind | 0x20) {
          case 'a' -> isLetter;
          case 'd' -> isDigit;
          case 'l' -> c >= 'a' && c <= 'z';
          case 'u' -> c >= 'A' && c <= 'Z';
          case 's' -> c == ' ' || c >= '\t' && c <= '\r';
          case 'w' -> isLetter || isDigit;
          case 'x' -> isDigit || (c | 0x20) >= 'a' && (c | 0x20) <= 'f';
          case 'c' -> c < ' ' || c == 127;
          case 'p' -> c > ' ' && c < 127 && !isLetter && !isDigit;
          case 'z' -> c == 0;
          default -> kind == c;
        };
    boolean isClass = "adluswxcpz".indexOf(kind | 0x20) >= 0;
    return isClass && kind < 'a' ? !fits : fits;
  }

  /**
   * Returns the number of values that a match yields: one per capture, or one for the whole match
   * if the pattern has no captures.
   */
  int results() {
    return Math.max(1, captures);
  }

  int captures() {
    return captures;
  }

  /** Returns a capture of the last match, or the whole match if the pattern has no captures. */
  LuaValue capture(int index, int start, int end) {
    if (index >= captures) {
      if (index == 0) {
        return part(start, end);
      }
      throw new LuaError("invalid capture index");
    }
    if (length[index] == OPEN) {
      throw new LuaError("unfinished capture");
    }
    return length[index] == POSITION
        ? LuaValue.valueOf(from[index] + 1)
        : part(from[index], from[index] + length[index]);
  }

  /** Returns a substring of the text. */
  LuaString part(int start, int end) {
    run.meter().reserve(end - start);
    return LuaString.valueUsing(Arrays.copyOfRange(text, start, end));
  }
}
