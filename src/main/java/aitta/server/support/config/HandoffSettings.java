package aitta.server.support.config;

/**
 * Limits on transferring key ranges to new owners.
 *
 * @param rateBytesPerSecond the maximum rate at which this node sends range data
 * @param concurrency the maximum number of ranges that are transferred concurrently
 */
public record HandoffSettings(long rateBytesPerSecond, int concurrency) {
  static HandoffSettings read(SettingReader reader) {
    return new HandoffSettings(
        reader.size("aitta.handoff.rate", "64KiB", "10GiB"),
        reader.integer("aitta.handoff.concurrency", 1, 64));
  }
}
