package aitta.server.support.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Passes the warning in which Artery says why it quarantined a node, although {@code logback.xml}
 * hides the other warnings of that logger. The quarantine of a removed member stays hidden, because
 * every regular shutdown causes one.
 */
public final class QuarantineLogFilter extends TurboFilter {
  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String message,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    boolean isQuarantine =
        marker != null && marker.getName().equals("pekkoQuarantine") && Level.WARN.equals(level);
    // The message is null when Pekko asks whether the level is enabled.
    return isQuarantine && (message == null || !message.contains("Cluster member removed"))
        ? FilterReply.ACCEPT
        : FilterReply.NEUTRAL;
  }
}
