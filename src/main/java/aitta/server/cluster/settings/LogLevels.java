package aitta.server.cluster.settings;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** Changes log levels at runtime. */
public final class LogLevels {
  private static final String OWN = "aitta";

  /**
   * The original level of each changed logger, or null if the logger inherited its level. The map
   * is static because loggers survive a restart of the actor system.
   */
  private static final Map<String, Level> BEFORE = new HashMap<>();

  /**
   * Applies the log levels in the given runtime settings. A logger that is no longer listed gets
   * its original level back.
   */
  public void set(Map<String, String> values) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
      synchronized (BEFORE) {
        set(loggers, values);
      }
    }
  }

  private static void set(LoggerContext loggers, Map<String, String> values) {
    Set<String> gone = new HashSet<>(BEFORE.keySet());
    gone.removeIf(name -> values.containsKey(RuntimeSetting.LOGGER + name));
    gone.forEach(name -> loggers.getLogger(name).setLevel(BEFORE.remove(name)));
    loggers.getLogger(OWN).setLevel(Level.toLevel(values.get(RuntimeSetting.LOG_LEVEL.key())));
    values.forEach((key, level) -> {
      if (key.startsWith(RuntimeSetting.LOGGER)) {
        String name = key.substring(RuntimeSetting.LOGGER.length());
        Logger logger = loggers.getLogger(name);
        if (!BEFORE.containsKey(name)) { // putIfAbsent would treat a stored null as absent.
          BEFORE.put(name, logger.getLevel());
        }
        logger.setLevel(Level.toLevel(level));
      }
    });
  }
}
