package aitta.server.backup.continuous;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Interprets the times in the file names of a continuous backup, some of which may come from a
 * wrong clock. The sequence numbers give the true order of the backups.
 *
 * <p>A wrong clock leaves a run of times between a forward jump and a backward jump. For example,
 * in 10, 11, 50, 51, 14 the clock was ahead, and in 10, 11, 2, 3, 14 it was behind. Such a run gets
 * the time of the backup after it, which is 14 in both cases. The files of the run contain no later
 * write, and no other file is affected.
 */
final class Timeline {
  private static final long NO_JUMP = Long.MAX_VALUE;

  private Timeline() {}

  /** Returns the files with times that never decrease from one backup to the next. */
  static List<Increment> corrected(List<Increment> all) {
    NavigableMap<Long, Instant> named = times(all);
    long[] millis = named.values().stream().mapToLong(Instant::toEpochMilli).toArray();
    for (int i = 1; i < millis.length; i++) {
      if (millis[i] < millis[i - 1]) {
        raiseIfBehind(millis, i);
      }
    }
    for (int i = millis.length - 2; i >= 0; i--) {
      millis[i] = Math.min(millis[i], millis[i + 1]);
    }
    Map<Long, Instant> changed = new TreeMap<>();
    int i = 0;
    for (Map.Entry<Long, Instant> backup : named.entrySet()) {
      Instant time = Instant.ofEpochMilli(millis[i++]);
      if (!time.equals(backup.getValue())) {
        changed.put(backup.getKey(), time);
      }
    }
    return all.stream().map(one -> one.at(changed.getOrDefault(one.to(), one.until()))).toList();
  }

  /**
   * Handles a backward jump to {@code millis[first]}. The clock was behind from then on if a later
   * forward jump matches the backward jump better than an earlier one does.
   */
  private static void raiseIfBehind(long[] millis, int first) {
    long back = millis[first - 1] - millis[first];
    int before = first - 1;
    while (before > 0 && millis[before - 1] > millis[first]) {
      before--;
    }
    int after = first + 1;
    while (after < millis.length && millis[after] < millis[first - 1]) {
      after++;
    }
    if (jump(millis, after, back) < jump(millis, before, back)) {
      Arrays.fill(millis, first, after, millis[after]);
    }
  }

  /** Returns the size of the forward jump to {@code millis[to]}, if it is at least {@code min}. */
  private static long jump(long[] millis, int to, long min) {
    boolean exists = to > 0 && to < millis.length && millis[to] - millis[to - 1] >= min;
    return exists ? millis[to] - millis[to - 1] : NO_JUMP;
  }

  /**
   * Returns the time of the last backup that is at least {@code age} older than the newest one, or
   * {@link Instant#MIN} if there is none. The longest gap between two backups does not count
   * towards the age, because it may be the jump of a clock that is still ahead.
   *
   * @param all files with {@linkplain #corrected corrected} times
   */
  static Instant olderThan(Duration age, List<Increment> all) {
    List<Instant> newestFirst = List.copyOf(times(all).descendingMap().values());
    Duration longest = Duration.ZERO;
    for (int i = 1; i < newestFirst.size(); i++) {
      Instant time = newestFirst.get(i);
      Duration gap = Duration.between(time, newestFirst.get(i - 1));
      longest = gap.compareTo(longest) > 0 ? gap : longest;
      if (!time.plus(age).plus(longest).isAfter(newestFirst.get(0))) {
        return time;
      }
    }
    return Instant.MIN;
  }

  /** Returns the time of each backup that wrote a file, by sequence number. */
  private static NavigableMap<Long, Instant> times(List<Increment> all) {
    NavigableMap<Long, Instant> times = new TreeMap<>();
    all.stream().filter(one -> !one.isMarker()).forEach(one -> times.put(one.to(), one.until()));
    return times;
  }
}
