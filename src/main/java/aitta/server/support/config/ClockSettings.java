package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings that limit the effect of clock skew between nodes.
 *
 * @param maxSkew how far a received timestamp may be ahead of this node's wall clock; the hybrid
 *     logical clock ignores timestamps beyond this limit
 */
public record ClockSettings(Duration maxSkew) {
  static ClockSettings read(SettingReader reader) {
    return new ClockSettings(reader.duration("aitta.clock.max-skew", "1s", "365d"));
  }
}
