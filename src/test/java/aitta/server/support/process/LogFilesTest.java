package aitta.server.support.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class LogFilesTest {
  @TempDir Path folder;

  @Test
  void loggingContinuesInANewFileWhenReopenedAfterLogRotation() throws Exception {
    Path file = folder.resolve("some.log");
    LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    PatternLayoutEncoder lines = new PatternLayoutEncoder();
    lines.setContext(loggers);
    lines.setPattern("%msg%n");
    lines.start();
    FileAppender<ILoggingEvent> appender = new FileAppender<>();
    appender.setContext(loggers);
    appender.setFile(file.toString());
    appender.setEncoder(lines);
    appender.start();
    Logger logger = loggers.getLogger("log-files-test");
    logger.addAppender(appender);
    try {
      logger.error("before");
      Path renamed = Files.move(file, folder.resolve("some.log.old"));
      LogFiles.reopen();
      logger.error("after");
      assertThat(Files.readAllLines(renamed)).containsExactly("before");
      assertThat(Files.readAllLines(file)).containsExactly("after");
    } finally {
      logger.detachAndStopAllAppenders();
    }
  }
}
