package aitta.server.support.config;

import aitta.api.DurationText;
import java.time.Duration;

/**
 * Timeouts of a coordinator.
 *
 * @param timeout of a request that names none, 1 ms to 60 s
 * @param hedgeAfterMin least silence of an owner before a read asks the next one too
 * @param fallbackAfter silence of an owner before a write goes to a fallback node
 */
public record RequestSettings(Duration timeout, Duration hedgeAfterMin, Duration fallbackAfter) {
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
        reader.duration("aitta.request.fallback-after", "1ms", "60s"));
  }
}
