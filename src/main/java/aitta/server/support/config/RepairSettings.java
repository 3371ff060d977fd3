package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings of anti-entropy between owners.
 *
 * @param interval within which each pair of owners of a range compares it
 * @param rateBytesPerSecond that this node may send
 * @param concurrency ranges compared at once
 */
public record RepairSettings(Duration interval, long rateBytesPerSecond, int concurrency) {
  static RepairSettings read(SettingReader reader) {
    return new RepairSettings(
        reader.duration("aitta.repair.interval", "1s", "7d"),
        reader.size("aitta.repair.rate", "64KiB", "10GiB"),
        reader.integer("aitta.repair.concurrency", 1, 64));
  }
}
