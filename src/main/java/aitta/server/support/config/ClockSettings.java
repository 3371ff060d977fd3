package aitta.server.support.config;

import java.time.Duration;

/**
 * Limits of trust in clocks.
 *
 * @param maxSkew timestamps further ahead of this node's clock are not adopted
 */
public record ClockSettings(Duration maxSkew) {
  static ClockSettings read(SettingReader reader) {
    return new ClockSettings(reader.duration("aitta.clock.max-skew", "1s", "365d"));
  }
}
