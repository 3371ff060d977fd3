package aitta.server.support.process;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.FileAppender;
import java.io.IOException;
import java.util.Iterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supports external rotation of this process's log files. */
public final class LogFiles {
  private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

  private LogFiles() {}

  /**
   * Reopens all log files by name. A tool such as logrotate requests this with SIGHUP after it has
   * renamed the files.
   */
  public static void reopen() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
      loggers.getLoggerList().forEach(logger -> reopen(logger.iteratorForAppenders()));
      LOG.info("Reopened the log files");
    }
  }

  private static void reopen(Iterator<Appender<ILoggingEvent>> appenders) {
    while (appenders.hasNext()) {
      if (appenders.next() instanceof FileAppender<ILoggingEvent> file) {
        try {
          file.openFile(file.getFile()); // Opening the new file also closes the old one.
        } catch (IOException e) {
          LOG.error(
              "Cannot reopen the log file {}; logging continues to the old file: {}",
              file.getFile(),
              e.getMessage());
        }
      }
    }
  }
}
