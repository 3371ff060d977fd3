package aitta.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Turns logging off, since a search crashes simulated nodes millions of times. */
final class LogSilencer {
  private LogSilencer() {}

  /** Turns logging off, and returns an action that restores the previous levels. */
  static Runnable logs() {
    Map<Logger, Level> previous = new HashMap<>();
    for (String name : new String[] {"aitta", "org.apache.pekko"}) {
      Logger logger = (Logger) LoggerFactory.getLogger(name);
      previous.put(logger, logger.getLevel());
      logger.setLevel(Level.OFF);
    }
    return () -> previous.forEach(Logger::setLevel);
  }
}
