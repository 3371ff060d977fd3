package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * An immutable causal context: a set of dots, represented as a version vector plus single dots. The
 * vector entry {@code i:n} stands for the dots 1 to n of writer i. Single dots are the dots that
 * the vector does not cover.
 */
public final class Context {
  public static final Context EMPTY = new Context(new long[0], new long[0], List.of());

  private final long[] writers; // The writer ids of the vector, in ascending unsigned order.
  private final long[] counters; // The counter of the writer at the same index.
  private final List<Dot> dots; // The single dots, ascending. The vector covers none of them.

  private Context(long[] writers, long[] counters, List<Dot> dots) {
    this.writers = writers;
    this.counters = counters;
    this.dots = dots;
  }

  /** Returns a context that contains only {@code dot}. */
  public static Context ofDot(Dot dot) {
    return new Context(new long[0], new long[0], List.of(dot));
  }

  /** Returns a context that contains exactly the given dots, as single dots. */
  public static Context ofDots(List<Dot> dots) {
    return EMPTY.withDots(dots, List.of());
  }

  /**
   * Returns a context that contains the dots 1 to {@code counter} of {@code writer}. It is empty if
   * {@code counter} is 0.
   *
   * @throws IllegalArgumentException if {@code counter} is negative
   */
  public static Context upTo(long writer, long counter) {
    if (counter < 0) {
      throw new IllegalArgumentException("the counter must not be negative, but is " + counter);
    }
    if (counter == 0) {
      // An entry with counter 0 would be a second representation of the empty context.
      return EMPTY;
    }
    return new Context(new long[] {writer}, new long[] {counter}, List.of());
  }

  public boolean isEmpty() {
    return writers.length == 0 && dots.isEmpty();
  }

  /**
   * Returns the number of vector entries plus single dots, which determines the size of a context
   * token.
   */
  public int size() {
    return writers.length + dots.size();
  }

  /** Returns the counter of {@code writer} in the version vector, or 0 if it has no entry. */
  public long counterOf(long writer) {
    int at = indexOf(writer);
    return at < 0 ? 0 : counters[at];
  }

  /**
   * Returns the highest counter of {@code writer} in the vector or among the single dots, or 0 if
   * there is none.
   */
  public long highestOf(long writer) {
    long highest = counterOf(writer);
    for (Dot dot : dots) {
      if (dot.writer() == writer) {
        highest = Math.max(highest, dot.counter());
      }
    }
    return highest;
  }

  public boolean covers(Dot dot) {
    return vectorCovers(dot) || (!dots.isEmpty() && Collections.binarySearch(dots, dot) >= 0);
  }

  /**
   * Returns whether this context contains everything in {@code other}. A vector entry of {@code
   * other} is never considered covered by single dots, because it is unknown which counters the
   * writer has used for this key.
   */
  public boolean covers(Context other) {
    if (this == other) {
      return true;
    }
    for (int i = 0; i < other.writers.length; i++) {
      if (counterOf(other.writers[i]) < other.counters[i]) {
        return false;
      }
    }
    return other.dots.isEmpty() || coversAll(other.dots);
  }

  public boolean coversAll(List<Dot> others) {
    for (Dot dot : others) {
      if (!covers(dot)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the union of both contexts. */
  public Context join(Context other) {
    if (covers(other)) {
      return this;
    }
    if (other.covers(this)) {
      return other;
    }
    long[] ids = new long[writers.length + other.writers.length];
    long[] highs = new long[ids.length];
    int size = 0;
    int a = 0;
    int b = 0;
    while (a < writers.length || b < other.writers.length) {
      int order = orderAt(a, other, b);
      ids[size] = order <= 0 ? writers[a] : other.writers[b];
      highs[size] = Math.max(order <= 0 ? counters[a] : 0, order >= 0 ? other.counters[b] : 0);
      a += order <= 0 ? 1 : 0;
      b += order >= 0 ? 1 : 0;
      size++;
    }
    Context vector = new Context(Arrays.copyOf(ids, size), Arrays.copyOf(highs, size), List.of());
    return vector.withDots(dots, other.dots);
  }

  private int orderAt(int a, Context other, int b) {
    if (a == writers.length) {
      return 1;
    }
    return b == other.writers.length ? -1 : Long.compareUnsigned(writers[a], other.writers[b]);
  }

  private Context withDots(List<Dot> some, List<Dot> more) {
    if (some.isEmpty() && more.isEmpty()) {
      return this;
    }
    List<Dot> kept = new ArrayList<>(some.size() + more.size());
    kept.addAll(some);
    kept.addAll(more);
    kept.removeIf(this::vectorCovers);
    return new Context(writers, counters, kept.stream().sorted().distinct().toList());
  }

  /** Returns a context that also contains {@code dot}, without the writer's earlier dots. */
  public Context with(Dot dot) {
    return join(ofDot(dot));
  }

  /**
   * Returns a context that also contains {@code dot} and all earlier dots of its writer. Only that
   * writer may call this, because only it is certain to have seen them all.
   */
  public Context advancedTo(Dot dot) {
    return join(upTo(dot.writer(), dot.counter()));
  }

  /**
   * Returns a copy that keeps the whole vector but only the {@code most} highest single dots of
   * each writer.
   */
  Context withSingleDotsLimitedTo(int most) {
    if (dots.size() <= most) {
      return this;
    }
    List<Dot> kept = new ArrayList<>(dots.size());
    for (int i = 0; i < dots.size(); i++) {
      int later = i + most;
      if (later >= dots.size() || dots.get(later).writer() != dots.get(i).writer()) {
        kept.add(dots.get(i));
      }
    }
    return kept.size() == dots.size() ? this : new Context(writers, counters, List.copyOf(kept));
  }

  private boolean vectorCovers(Dot dot) {
    return counterOf(dot.writer()) >= dot.counter();
  }

  /** Returns the index of {@code writer} in the vector, or -1 if it has no entry. */
  int indexOf(long writer) {
    int low = 0;
    int high = writers.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = Long.compareUnsigned(writers[middle], writer);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  Dot entryAt(long index) {
    if (index < 0 || index >= writers.length) {
      throw new MalformedException(
          "index %s is out of bounds for a version vector with %s entries"
              .formatted(index, writers.length));
    }
    return new Dot(writers[(int) index], counters[(int) index]);
  }

  int encodedSizeBound() {
    return 20 + 18 * size();
  }

  public void writeTo(Output out) {
    out.putVarint(writers.length);
    for (int i = 0; i < writers.length; i++) {
      out.putLong(writers[i]).putVarint(counters[i]);
    }
    Dot.writeAll(dots, out);
  }

  /**
   * Reads a context that {@link #writeTo} wrote.
   *
   * @throws MalformedException if the input is not a valid encoding
   */
  public static Context readFrom(Input in) {
    int entries = in.getCount(9);
    long[] writers = new long[entries];
    long[] counters = new long[entries];
    for (int i = 0; i < entries; i++) {
      writers[i] = in.getLong();
      counters[i] = in.getVarint();
      if (counters[i] < 1 || i > 0 && Long.compareUnsigned(writers[i - 1], writers[i]) >= 0) {
        throw new MalformedException(
            "invalid context: vector entries must be sorted by writer and have positive counters");
      }
    }
    List<Dot> dots = Dot.readAscending(in);
    Context context = new Context(writers, counters, dots);
    if (!dots.isEmpty() && dots.stream().anyMatch(context::vectorCovers)) {
      throw new MalformedException(
          "invalid context: a single dot is already covered by the version vector");
    }
    return context;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Context that
        && Arrays.equals(writers, that.writers)
        && Arrays.equals(counters, that.counters)
        && dots.equals(that.dots);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * Arrays.hashCode(writers) + Arrays.hashCode(counters)) + dots.hashCode();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    for (int i = 0; i < writers.length; i++) {
      text.append(i > 0 ? " " : "").append("..").append(entryAt(i));
    }
    for (Dot dot : dots) {
      text.append(' ').append(dot);
    }
    return text.append('}').toString();
  }
}
