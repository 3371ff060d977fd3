package aitta.server.backup.continuous;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Identifies one file of a node's continuous backup. A node numbers its incremental backups from 1.
 * The file holds the changes made after backup {@code from}, up to and including backup {@code to}.
 * A file with {@code from == 0} holds all data and is called a base.
 *
 * @param named the time in the file's name, which the node's clock showed at backup {@code to}
 * @param until the same time, unless the {@link Timeline} has corrected it. The file contains no
 *     write made after that time
 */
record Increment(long from, long to, Instant named, Instant until) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
  private static final Pattern NAME = Pattern.compile("([0-9]{10})-([0-9]{10})-([0-9T.]+Z)\\.zst");

  Increment(long from, long to, Instant named) {
    this(from, to, named, named);
  }

  Increment at(Instant corrected) {
    return new Increment(from, to, named, corrected);
  }

  /** Parses a file name. The result is empty if the name is not that of an incremental backup. */
  static Optional<Increment> parse(String fileName) {
    Matcher parts = NAME.matcher(fileName);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      Instant until = Instant.from(TIME.parse(parts.group(3)));
      return Optional.of(
          new Increment(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), until));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether this is an empty marker file, which records that nothing changed up to its
   * time.
   */
  boolean isMarker() {
    return from == to;
  }

  /** Returns whether this is the first file that the node wrote. */
  boolean isFirst() {
    return from == 0 && to == 1;
  }

  boolean coversSameBackups(Increment other) {
    return from == other.from && to == other.to;
  }

  String fileName() {
    return String.format(Locale.ROOT, "%010d-%010d-%s.zst", from, to, TIME.format(named));
  }

  /**
   * Finds the shortest chain of consecutive files that covers the changes after backup {@code
   * from}, up to the time {@code until}.
   *
   * @param byStart the files, grouped by {@link #from}
   * @param from the sequence number to start after; 0 to start with a file that holds all data
   * @param to the highest sequence number that the chain may include
   */
  static List<Increment> path(
      Map<Long, List<Increment>> byStart, long from, long to, Instant until) {
    List<Increment> path = new ArrayList<>();
    long reached = from;
    while (true) {
      Optional<Increment> next =
          byStart.getOrDefault(reached, List.of()).stream()
              .filter(one -> !one.isMarker() && one.to <= to && !one.until.isAfter(until))
              .max(Comparator.comparingLong(Increment::to).thenComparing(Increment::until));
      if (next.isEmpty()) {
        return path;
      }
      path.add(next.get());
      reached = next.get().to;
    }
  }

  static Map<Long, List<Increment>> byStart(Collection<Increment> all) {
    return all.stream().collect(Collectors.groupingBy(Increment::from));
  }

  /** Compares the files, because a corrected time depends on the other files in the folder. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Increment that
        && from == that.from
        && to == that.to
        && named.equals(that.named);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(to);
  }
}
