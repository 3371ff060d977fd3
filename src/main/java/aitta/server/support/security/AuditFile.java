package aitta.server.support.security;

import aitta.server.support.config.LogSettings;
import aitta.server.support.process.NumberedFilesPolicy;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * Opens the two audit log files: one for admin actions, and one for denied requests. They are
 * separate because any client can cause many denied requests. The files are not configured in
 * logback.xml, because they may be opened only after this process has locked the data directory.
 */
public final class AuditFile {
  private AuditFile() {}

  /**
   * Directs the audit loggers to their files.
   *
   * @param file the file for admin actions; denied requests go to the file that {@link #ofRefusals}
   *     returns
   * @throws IOException if a file is not writable, which Logback would otherwise ignore
   */
  public static void open(Path file, LogSettings settings) throws IOException {
    open(AuditLog.LOGGER, file, settings);
    open(AuditLog.REFUSALS, ofRefusals(file), settings);
  }

  /**
   * Returns the path of the file for denied requests, such as {@code audit-refused.log} for {@code
   * audit.log}.
   */
  static Path ofRefusals(Path file) {
    String name = file.getFileName().toString();
    int dot = name.lastIndexOf('.');
    int end = dot > 0 ? dot : name.length();
    return file.resolveSibling(name.substring(0, end) + "-refused" + name.substring(end));
  }

  private static void open(String name, Path file, LogSettings settings) throws IOException {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
    appender.setContext(context);
    appender.setName(name);
    appender.setFile(file.toString());
    NumberedFilesPolicy rotation = new NumberedFilesPolicy();
    rotation.setParent(appender);
    rotation.setMaxFiles(settings.maxFiles());
    rotation.start();
    SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
    size.setContext(context);
    size.setMaxFileSize(new FileSize(settings.maxFileBytes()));
    size.setCheckIncrement(Duration.buildByMilliseconds(0));
    size.start();
    PatternLayoutEncoder lines = new PatternLayoutEncoder();
    lines.setContext(context);
    lines.setPattern("%msg%n");
    lines.start();
    appender.setRollingPolicy(rotation);
    appender.setTriggeringPolicy(size);
    appender.setEncoder(lines);
    appender.start();
    if (!appender.isStarted()) {
      throw new IOException(
          "cannot write the audit log, aitta.security.audit-file = "
              + file
              + ": this user must be allowed to create and write that file");
    }
    Logger logger = context.getLogger(name);
    logger.setLevel(Level.INFO); // Auditing does not depend on aitta.log.level.
    logger.setAdditive(false);
    logger.addAppender(appender);
  }
}
