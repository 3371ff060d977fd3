package aitta.server.store.backup.continuous;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * File of a node's running backup, by its name: what has changed on the node after its save {@code
 * from}, as of its save {@code to}. The first save has everything, so what is {@code from} 0 is a
 * base.
 *
 * @param until time of that save, by the node's clock: it has all from before, and nothing later
 */
record Increment(long from, long to, Instant until) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
  private static final Pattern NAME = Pattern.compile("([0-9]{10})-([0-9]{10})-([0-9T.]+Z)\\.zst");

  /** Parses a file's name; empty for other files. */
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

  /** Whether it is an empty file that says that nothing has changed up to its time. */
  boolean isMark() {
    return from == to;
  }

  String fileName() {
    return "%010d-%010d-%s.zst".formatted(from, to, TIME.format(until));
  }

  /**
   * Finds the fewest files that follow each other and have everything after a save, up to a time.
   *
   * @param byStart files by {@link #from}
   * @param from number of that save; 0 for a base and what follows it
   * @param to number of the last save that may be in them
   */
  static List<Increment> path(
      Map<Long, List<Increment>> byStart, long from, long to, Instant until) {
    List<Increment> path = new ArrayList<>();
    long reached = from;
    while (true) {
      Optional<Increment> next =
          byStart.getOrDefault(reached, List.of()).stream()
              .filter(one -> !one.isMark() && one.to <= to && !one.until.isAfter(until))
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
}
