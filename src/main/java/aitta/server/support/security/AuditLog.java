package aitta.server.support.security;

import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a JSON line for each event: to the logger {@code aitta.audit} what admins did, to {@code
 * aitta.audit.refused} refused attempts. Past a limit per second these are only counted, and the
 * count is written.
 */
public final class AuditLog implements AuditSink {
  static final String LOGGER = "aitta.audit";
  static final String REFUSALS = LOGGER + ".refused";
  static final int REFUSALS_A_SECOND = 500;
  private static final Logger ACTIONS = LoggerFactory.getLogger(LOGGER);
  private static final Logger REFUSED = LoggerFactory.getLogger(REFUSALS);
  private static final long SECOND = 1_000_000_000L;

  private final LongSupplier nanos;
  private long sinceNanos;
  private int written;
  private long leftOut;

  public AuditLog() {
    this(System::nanoTime);
  }

  /**
   * @param nanos monotonic clock
   */
  AuditLog(LongSupplier nanos) {
    this.nanos = nanos;
    this.sinceNanos = nanos.getAsLong();
  }

  @Override
  public void keep(AuditEvent event) {
    if (!event.isRefusal()) {
      ACTIONS.info(event.line());
    } else if (mayWrite()) {
      REFUSED.info(event.line());
    }
  }

  private synchronized boolean mayWrite() {
    long now = nanos.getAsLong();
    if (now - sinceNanos >= SECOND) {
      if (leftOut > 0) {
        REFUSED.warn("{\"outcome\":\"left-out\",\"attempts\":{}}", leftOut);
      }
      sinceNanos = now;
      written = 0;
      leftOut = 0;
    }
    if (written < REFUSALS_A_SECOND) {
      written++;
      return true;
    }
    leftOut++;
    return false;
  }
}
