package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Unique id of one write: a writer id and a counter. A replica has one counter for all its keys, so
 * those of one key have gaps. Never reused, since each start of a replica, and each term of a Raft
 * leader, has a new writer id. Preguiça et al., <em>Dotted Version Vectors</em>, 2012, section 4.
 *
 * @param writer 64 random bits, or {@link #DECIDED}
 * @param counter from 1 on
 */
public record Dot(long writer, long counter) implements Comparable<Dot> {

  /**
   * Reserved writer id whose counters are the change ids of one range's Raft log. These restart in
   * a new cluster, so the versions that clients see have the random writer id of a leader instead.
   */
  public static final long DECIDED = 2;

  /** Lowest random writer id, unsigned. */
  public static final long FIRST_RANDOM = 1L << 16;

  /** Draws a new writer id. */
  public static long drawWriter(RandomGenerator random) {
    long writer = random.nextLong();
    while (Long.compareUnsigned(writer, FIRST_RANDOM) < 0) {
      writer = random.nextLong();
    }
    return writer;
  }

  public Dot {
    if (counter < 1) {
      throw new IllegalArgumentException("the counter of a dot starts at 1, not at " + counter);
    }
  }

  @Override
  public int compareTo(Dot other) {
    int order = Long.compareUnsigned(writer, other.writer);
    return order != 0 ? order : Long.compare(counter, other.counter);
  }

  /** Strong entity tag, without quotes. */
  public String etag() {
    return Long.toHexString(writer) + "-" + Long.toHexString(counter);
  }

  public void writeTo(Output out) {
    out.putLong(writer).putVarint(counter);
  }

  /**
   * @throws MalformedException unless the bytes are what {@link #writeTo} makes
   */
  public static Dot readFrom(Input in) {
    long writer = in.getLong();
    long counter = in.getVarint();
    if (counter < 1) {
      throw new MalformedException("a dot with counter " + counter);
    }
    return new Dot(writer, counter);
  }

  /** Writes the number of dots, then each of them. */
  static void writeAll(List<Dot> dots, Output out) {
    out.putVarint(dots.size());
    dots.forEach(dot -> dot.writeTo(out));
  }

  /** Reads what {@link #writeAll} wrote of a sorted list. */
  static List<Dot> readAscending(Input in) {
    int count = in.getCount(9);
    List<Dot> dots = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Dot dot = readFrom(in);
      if (i > 0 && dots.get(i - 1).compareTo(dot) >= 0) {
        throw new MalformedException("the dots are not in order");
      }
      dots.add(dot);
    }
    return List.copyOf(dots);
  }

  @Override
  public String toString() {
    return etag();
  }
}
