package aitta.fuzz;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import org.slf4j.LoggerFactory;

/** Notices the unexpected exceptions that a node catches and logs, on any thread. */
final class ErrorLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private volatile AssertionError first;

  ErrorLog() {
    start();
    root.addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (first == null
        && event.getLevel() == Level.ERROR
        && event.getThrowableProxy() instanceof ThrowableProxy thrown) {
      first = new AssertionError("logged: " + event.getFormattedMessage(), thrown.getThrowable());
    }
  }

  void assertEmpty() {
    if (first != null) {
      throw first;
    }
  }

  @Override
  public void close() {
    root.detachAppender(this);
  }
}
