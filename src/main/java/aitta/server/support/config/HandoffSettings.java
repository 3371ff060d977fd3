package aitta.server.support.config;

/**
 * Limits on moving ranges to other owners.
 *
 * @param rateBytesPerSecond that this node may send
 * @param concurrency ranges handed off at once
 */
public record HandoffSettings(long rateBytesPerSecond, int concurrency) {
  static HandoffSettings read(SettingReader reader) {
    return new HandoffSettings(
        reader.size("aitta.handoff.rate", "64KiB", "10GiB"),
        reader.integer("aitta.handoff.concurrency", 1, 64));
  }
}
