package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings of tombstone garbage collection.
 *
 * @param grace least time that a tombstone is kept; other conditions must hold too
 * @param settleTime longer than any write, hint or repair message is on its way
 */
public record TombstoneSettings(Duration grace, Duration settleTime) {
  static TombstoneSettings read(SettingReader reader) {
    return new TombstoneSettings(
        reader.duration("aitta.tombstone.grace", "1s", "365d"),
        reader.duration("aitta.tombstone.settle-time", "1s", "1h"));
  }
}
