package aitta.server.support.process;

import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.rolling.RollingPolicy;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.helper.CompressionMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Rotates a log file to {@code FILE.1}, that file to {@code FILE.2}, and so on. Logback's own
 * policies read the path as a pattern in which a percent sign cannot be escaped. With such a path,
 * they fail or write to another directory.
 */
public final class NumberedFilesPolicy implements RollingPolicy {
  private String file = "";
  private int maxFiles = 1;
  private boolean isStarted;

  /** Sets the number of rotated files to keep, which must be at least 1. */
  public void setMaxFiles(int maxFiles) {
    this.maxFiles = maxFiles;
  }

  /** Sets the appender whose file is rotated. The appender's file must already be set. */
  @Override
  public void setParent(FileAppender<?> appender) {
    file = appender.rawFileProperty();
  }

  /** If a file cannot be renamed, Logback continues to append to the current file. */
  @Override
  public void rollover() {
    try {
      for (int number = maxFiles; number > 0; number--) {
        if (Files.exists(numbered(number - 1))) {
          Files.move(numbered(number - 1), numbered(number), StandardCopyOption.ATOMIC_MOVE);
        }
      }
    } catch (IOException e) {
      throw new RolloverFailure("cannot rotate the log file " + file, e);
    }
  }

  private Path numbered(int number) {
    return Path.of(number == 0 ? file : file + "." + number);
  }

  @Override
  public String getActiveFileName() {
    return file;
  }

  @Override
  public CompressionMode getCompressionMode() {
    return CompressionMode.NONE;
  }

  @Override
  public void start() {
    isStarted = true;
  }

  @Override
  public void stop() {
    isStarted = false;
  }

  @Override
  public boolean isStarted() {
    return isStarted;
  }
}
