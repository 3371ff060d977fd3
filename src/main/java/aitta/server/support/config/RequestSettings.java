package aitta.server.support.config;

import aitta.api.text.DurationText;
import java.time.Duration;

/**
 * Timeouts for coordinating a client request.
 *
 * @param timeout the default timeout of a request, from 1 ms to 60 s
 * @param hedgeAfterMin the minimum time that a read waits for an owner before it sends a hedged
 *     request to the next one
 * @param fallbackAfter how long a write waits for an owner before it is sent to a fallback node
 * @param timeLimits the time limits that have no setting of their own
 */
public record RequestSettings(
    Duration timeout, Duration hedgeAfterMin, Duration fallbackAfter, TimeLimits timeLimits) {
  public RequestSettings {
    InvalidSettingException.unless(
        fallbackAfter.compareTo(timeout) < 0,
        "aitta.request.fallback-after",
        DurationText.format(fallbackAfter),
        "must be shorter than aitta.request.timeout = "
            + DurationText.format(timeout)
            + ", or a fallback node is never asked in time");
  }

  static RequestSettings read(SettingReader reader) {
    return new RequestSettings(
        reader.duration("aitta.request.timeout", "1ms", "60s"),
        reader.duration("aitta.request.hedge-after-min", "1ms", "10s"),
        reader.duration("aitta.request.fallback-after", "1ms", "60s"),
        new TimeLimits(reader.integer("aitta.request.time-factor", 1, 100)));
  }
}
