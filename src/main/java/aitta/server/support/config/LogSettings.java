package aitta.server.support.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Logging settings.
 *
 * @param file the log file; if it is set, the console shows only warnings and errors, and otherwise
 *     everything
 * @param maxFileBytes the size at which the log file is rotated
 * @param maxFiles the number of rotated files to keep
 * @param slowRequest requests that take at least this long are logged with their trace
 */
public record LogSettings(
    Level level,
    Format format,
    Optional<Path> file,
    long maxFileBytes,
    int maxFiles,
    Duration slowRequest) {
  /** Log levels, from the most verbose to the least. */
  public enum Level {
    TRACE,
    DEBUG,
    INFO,
    WARN,
    ERROR
  }

  /** The formats of a line in the log. */
  public enum Format {
    TEXT,
    JSON
  }

  static LogSettings read(SettingReader reader) {
    return new LogSettings(
        reader.choice("aitta.log.level", List.of(Level.values())),
        reader.choice("aitta.log.format", List.of(Format.values())),
        reader.path("aitta.log.file"),
        reader.size("aitta.log.max-file-size", "64KiB", "1GiB"),
        reader.integer("aitta.log.max-files", 1, 20),
        reader.duration("aitta.log.slow-request", "1ms", "1d"));
  }

  /**
   * Returns the system properties that SLF4J and {@code logback.xml} read. The caller must set them
   * before anything is logged.
   *
   * @throws InvalidSettingException if the log file is not writable
   */
  public Map<String, String> systemProperties() {
    file.ifPresent(LogSettings::refuseUnwritable);
    Map<String, String> properties = new TreeMap<>();
    properties.put("slf4j.provider", LogbackWithoutMdc.class.getName());
    properties.put("slf4j.internal.verbosity", "WARN");
    properties.put("aitta.log.level", level.name().toLowerCase(Locale.ROOT));
    properties.put("aitta.log.format", format.name().toLowerCase(Locale.ROOT));
    properties.put("aitta.log.max-file-bytes", Long.toString(maxFileBytes));
    properties.put("aitta.log.max-files", Integer.toString(maxFiles));
    file.ifPresent(path -> properties.put("aitta.log.file", path.toString()));
    return properties;
  }

  private static void refuseUnwritable(Path file) {
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
    } catch (IOException e) {
      throw new InvalidSettingException("aitta.log.file", file, "cannot be written");
    }
  }
}
