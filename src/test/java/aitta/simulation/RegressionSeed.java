package aitta.simulation;

import aitta.simulation.scenario.Schedule;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A schedule that once found a bug, in the product or in a check, and a description of that bug.
 */
record RegressionSeed(Schedule schedule, String what) {
  /**
   * Reads {@code found-schedules.txt}. Each line has a schedule, a space, and a description of the
   * bug.
   */
  static List<RegressionSeed> all() {
    try (InputStream in = RegressionSeed.class.getResourceAsStream("found-schedules.txt")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" ", 2))
          .map(parts -> new RegressionSeed(Schedule.parse(parts[0]), parts[1]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
