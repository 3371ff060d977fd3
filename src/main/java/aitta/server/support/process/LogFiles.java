package aitta.server.support.process;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.FileAppender;
import java.io.IOException;
import java.util.Iterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Files that this process logs to. */
public final class LogFiles {
  private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

  private LogFiles() {}

  /** Opens them anew by their names: others may have renamed them, and wait for that. */
  public static void reopen() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
      loggers.getLoggerList().forEach(logger -> reopen(logger.iteratorForAppenders()));
      LOG.info("Files of the log were opened anew");
    }
  }

  private static void reopen(Iterator<Appender<ILoggingEvent>> appenders) {
    while (appenders.hasNext()) {
      if (appenders.next() instanceof FileAppender<ILoggingEvent> file) {
        try {
          file.openFile(file.getFile()); // closes the old one
        } catch (IOException e) {
          LOG.error("{} stays as it was: {}", file.getFile(), e.getMessage());
        }
      }
    }
  }
}
