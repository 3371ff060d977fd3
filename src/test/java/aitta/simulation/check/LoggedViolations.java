package aitta.simulation.check;

import aitta.core.model.Invariant;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Fails a run as soon as a node logs a violated {@link Invariant}. A replica recovers from a
 * violation by restarting, so the other checks might never see its effects.
 */
public final class LoggedViolations extends TurboFilter {
  private static final ThreadLocal<Audit> AUDIT = new ThreadLocal<>();

  static {
    // A turbo filter sees a call even if its log level is turned off.
    ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new LoggedViolations());
  }

  private LoggedViolations() {}

  /** Executes a run on this thread, and reports its violations to {@code audit}. */
  public static <T> T watch(Audit audit, Supplier<T> run) {
    AUDIT.set(audit);
    try {
      return run.get();
    } finally {
      AUDIT.remove();
    }
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String format, Object[] values, Throwable thrown) {
    Object cause =
        thrown != null || values == null || values.length == 0 ? thrown : values[values.length - 1];
    if (cause instanceof Invariant.Violation violation && AUDIT.get() != null) {
      AUDIT.get().fail(Check.NO_ACTOR_FAILURE, violation.getMessage());
    }
    return FilterReply.NEUTRAL;
  }
}
