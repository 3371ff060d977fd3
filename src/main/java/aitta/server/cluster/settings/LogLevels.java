package aitta.server.cluster.settings;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** Sets the levels of loggers while the node runs. */
public final class LogLevels {
  private static final String OWN = "aitta";

  /**
   * Levels that the changed loggers had before; null for one without a level of its own. Static, as
   * loggers outlast a restart of the node within the process.
   */
  private static final Map<String, Level> BEFORE = new HashMap<>();

  /** Sets the levels. Loggers that are not named any more get their earlier level back. */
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
    values.forEach(
        (key, level) -> {
          if (key.startsWith(RuntimeSetting.LOGGER)) {
            String name = key.substring(RuntimeSetting.LOGGER.length());
            Logger logger = loggers.getLogger(name);
            if (!BEFORE.containsKey(name)) { // putIfAbsent would take null for absent
              BEFORE.put(name, logger.getLevel());
            }
            logger.setLevel(Level.toLevel(level));
          }
        });
  }
}
