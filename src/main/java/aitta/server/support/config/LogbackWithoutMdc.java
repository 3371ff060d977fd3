package aitta.server.support.config;

import ch.qos.logback.classic.spi.LogbackServiceProvider;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;

/**
 * Logback without a mapped diagnostic context (MDC), which no log format of Aitta shows. Pekko
 * Persistence fills that context for each command and event, even if nothing is logged.
 */
public final class LogbackWithoutMdc extends LogbackServiceProvider {
  private final MDCAdapter none = new NOPMDCAdapter();

  @Override
  public MDCAdapter getMDCAdapter() {
    return none;
  }
}
