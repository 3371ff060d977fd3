package aitta.simulation;

import java.util.List;
import java.util.StringJoiner;

/**
 * Gives each theme the same time. In plain turns the slowest ones, ten times as slow as others,
 * would take most of a search. For any thread.
 */
final class ThemeTurns {
  private final List<Long> themes;
  private final long offset;
  private final long step;
  private final long[] runs;
  private final long[] nanos;

  /**
   * @param themes their first seeds
   * @param offset of the first run from each of these
   * @param step distance of the seeds of a theme
   */
  ThemeTurns(List<Long> themes, long offset, long step) {
    this.themes = themes;
    this.offset = offset;
    this.step = step;
    this.runs = new long[themes.size()];
    this.nanos = new long[themes.size()];
  }

  /** Seeds before the first theme count as of that one. */
  static long themeOf(long seed) {
    return Plan.FIRST_SEEDS.stream()
        .filter(first -> first <= seed)
        .reduce(Plan.FIRST_SEED_WITH_ALL, Math::max);
  }

  /** Returns the next seed of the theme that has had the least time. */
  synchronized Schedule next() {
    int least = 0;
    for (int i = 1; i < nanos.length; i++) {
      least = nanos[i] < nanos[least] ? i : least;
    }
    return Schedule.of(themes.get(least) + offset + runs[least]++ * step);
  }

  /** Counts the time of a run, unless its seed is of none of the themes. */
  synchronized void took(Schedule schedule, long tookNanos) {
    int index = themes.indexOf(themeOf(schedule.seed() - offset));
    if (index >= 0) {
      nanos[index] += tookNanos;
    }
  }

  /** Runs of each theme, which is named in millions. */
  @Override
  public synchronized String toString() {
    StringJoiner text = new StringJoiner(", ");
    for (int i = 0; i < runs.length; i++) {
      text.add(themes.get(i) / 1_000_000 + ": " + runs[i]);
    }
    return text.toString();
  }
}
