package aitta.server.support.security;

import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each audit event as a line of JSON. Admin actions go to the logger {@code aitta.audit},
 * and denied requests to {@code aitta.audit.refused}. Denied requests beyond a limit per second are
 * only counted, and the count is logged.
 */
public final class AuditLog {
  static final String LOGGER = "aitta.audit";
  static final String REFUSALS = LOGGER + ".refused";
  static final int MAX_REFUSALS_PER_SECOND = 500;
  private static final Logger ACTIONS = LoggerFactory.getLogger(LOGGER);
  private static final Logger REFUSED = LoggerFactory.getLogger(REFUSALS);
  private static final long SECOND = 1_000_000_000L;

  private final LongSupplier nanos;
  private long sinceNanos;
  private int written;
  private long suppressed;

  public AuditLog() {
    this(System::nanoTime);
  }

  /** Creates an audit log that uses the given monotonic clock for rate limiting. */
  AuditLog(LongSupplier nanos) {
    this.nanos = nanos;
    this.sinceNanos = nanos.getAsLong();
  }

  public void log(AuditEvent event) {
    if (!event.isRefusal()) {
      ACTIONS.info(event.line());
    } else if (mayWrite()) {
      REFUSED.info(event.line());
    }
  }

  private synchronized boolean mayWrite() {
    long now = nanos.getAsLong();
    if (now - sinceNanos >= SECOND) {
      if (suppressed > 0) {
        REFUSED.warn("{\"outcome\":\"left-out\",\"attempts\":{}}", suppressed);
      }
      sinceNanos = now;
      written = 0;
      suppressed = 0;
    }
    if (written < MAX_REFUSALS_PER_SECOND) {
      written++;
      return true;
    }
    suppressed++;
    return false;
  }
}
