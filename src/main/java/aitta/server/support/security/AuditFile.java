package aitta.server.support.security;

import aitta.server.support.config.LogSettings;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * Opens the files of the audit log: one for what admins did, one for refused attempts, which
 * anybody can make many of. Not configured in logback.xml, since they may be opened only once this
 * process has locked the data directory.
 */
public final class AuditFile {
  private AuditFile() {}

  /**
   * @param file for what admins did; refused attempts go to {@link #ofRefusals}
   * @throws IOException if a file cannot be written; the log's own framework would go on without
   */
  public static void open(Path file, LogSettings settings) throws IOException {
    open(AuditLog.LOGGER, file, settings);
    open(AuditLog.REFUSALS, ofRefusals(file), settings);
  }

  /** File beside {@code file}: {@code audit-refused.log} for {@code audit.log}. */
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
    FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
    window.setContext(context);
    window.setParent(appender);
    window.setFileNamePattern(file + ".%i");
    window.setMinIndex(1);
    window.setMaxIndex(settings.maxFiles());
    window.start();
    SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
    size.setContext(context);
    size.setMaxFileSize(new FileSize(settings.maxFileBytes()));
    size.setCheckIncrement(Duration.buildByMilliseconds(0));
    size.start();
    PatternLayoutEncoder lines = new PatternLayoutEncoder();
    lines.setContext(context);
    lines.setPattern("%msg%n");
    lines.start();
    appender.setRollingPolicy(window);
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
    logger.setLevel(Level.INFO); // independent of aitta.log.level
    logger.setAdditive(false);
    logger.addAppender(appender);
  }
}
