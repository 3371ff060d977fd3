package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The unique id of one write, consisting of a writer id and a counter. Preguiça et al., <em>Dotted
 * Version Vectors</em>, 2012, section 4.
 *
 * <p>A replica uses one counter for all its keys, so the counters of one key have gaps. A dot is
 * never reused, because a replica draws a new writer id whenever it restarts, and a Raft leader
 * draws one for each term.
 *
 * @param writer 64 random bits, or {@link #DECIDED}
 * @param counter the writer's sequence number, starting at 1
 */
public record Dot(long writer, long counter) implements Comparable<Dot> {

  /**
   * A reserved writer id for backups of strong buckets. The counter of such a dot is the id of a
   * change in the range's Raft log. Clients never see this writer id, because change ids start over
   * in a new cluster. Their versions carry the random writer id of a leader instead.
   */
  public static final long DECIDED = 2;

  /** The lowest random writer id, compared as unsigned. Lower ids are reserved. */
  public static final long FIRST_RANDOM = 1L << 16;

  /** Returns a new random writer id outside the reserved range. */
  public static long drawWriter(RandomGenerator random) {
    long writer = random.nextLong();
    while (Long.compareUnsigned(writer, FIRST_RANDOM) < 0) {
      writer = random.nextLong();
    }
    return writer;
  }

  public Dot {
    if (counter < 1) {
      throw new IllegalArgumentException("the counter of a dot must be at least 1, not " + counter);
    }
  }

  @Override
  public int compareTo(Dot other) {
    int order = Long.compareUnsigned(writer, other.writer);
    return order != 0 ? order : Long.compare(counter, other.counter);
  }

  /** Returns the dot as a strong HTTP entity tag, without quotes. */
  public String etag() {
    return Long.toHexString(writer) + "-" + Long.toHexString(counter);
  }

  public void writeTo(Output out) {
    out.putLong(writer).putVarint(counter);
  }

  /**
   * Reads a dot that {@link #writeTo} wrote.
   *
   * @throws MalformedException if the input is not a valid encoding
   */
  public static Dot readFrom(Input in) {
    long writer = in.getLong();
    long counter = in.getVarint();
    if (counter < 1) {
      throw new MalformedException("the counter of a dot must be at least 1, not " + counter);
    }
    return new Dot(writer, counter);
  }

  /** Writes the number of dots, then each of them. */
  static void writeAll(List<Dot> dots, Output out) {
    out.putVarint(dots.size());
    for (int i = 0; i < dots.size(); i++) {
      dots.get(i).writeTo(out);
    }
  }

  /**
   * Reads a list that {@link #writeAll} wrote, and checks that its dots are in strictly ascending
   * order.
   */
  static List<Dot> readAscending(Input in) {
    int count = in.getCount(9);
    Dot[] dots = new Dot[count];
    for (int i = 0; i < count; i++) {
      Dot dot = readFrom(in);
      if (i > 0 && dots[i - 1].compareTo(dot) >= 0) {
        throw new MalformedException("invalid list of dots: expected strictly ascending order");
      }
      dots[i] = dot;
    }
    return List.of(dots);
  }

  @Override
  public String toString() {
    return etag();
  }
}
