package aitta.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** What the simulation once found, in the product or in its own checks. */
record Finding(Schedule schedule, String what) {
  /** Reads {@code found-schedules.txt}: on each line a schedule, a space, and what was found. */
  static List<Finding> all() {
    try (InputStream in = Finding.class.getResourceAsStream("found-schedules.txt")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" ", 2))
          .map(parts -> new Finding(Schedule.parse(parts[0]), parts[1]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
