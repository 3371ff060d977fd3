package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings that limit the effect of clock skew between nodes.
 *
 * @param maxSkew a received timestamp that is further ahead of this node's clock than this does not
 *     advance the hybrid logical clock
 */
public record ClockSettings(Duration maxSkew) {
  static ClockSettings read(SettingReader reader) {
    return new ClockSettings(reader.duration("aitta.clock.max-skew", "1s", "365d"));
  }
}
