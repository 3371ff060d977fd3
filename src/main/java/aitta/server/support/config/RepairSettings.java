package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings for anti-entropy, which compares and repairs the replicas of each range.
 *
 * @param interval the period within which every pair of owners compares a range once
 * @param rateBytesPerSecond the maximum rate at which this node sends repair data
 * @param concurrency the maximum number of ranges that are compared concurrently
 */
public record RepairSettings(Duration interval, long rateBytesPerSecond, int concurrency) {
  static RepairSettings read(SettingReader reader) {
    return new RepairSettings(
        reader.duration("aitta.repair.interval", "1s", "7d"),
        reader.size("aitta.repair.rate", "64KiB", "10GiB"),
        reader.integer("aitta.repair.concurrency", 1, 64));
  }
}
