package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings for tombstone garbage collection.
 *
 * @param grace the minimum time for which a tombstone is kept; an older tombstone is still kept
 *     until all owners are known to have it
 * @param settleTime an upper bound on how long a write, hint or repair message can be in flight
 */
public record TombstoneSettings(Duration grace, Duration settleTime) {
  static TombstoneSettings read(SettingReader reader) {
    return new TombstoneSettings(
        reader.duration("aitta.tombstone.grace", "1s", "365d"),
        reader.duration("aitta.tombstone.settle-time", "1s", "1h"));
  }
}
