package aitta.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Turns logging off, since a search crashes simulated nodes millions of times. */
final class LogSilencer {
  private LogSilencer() {}

  static void logs() {
    for (String name : new String[] {"aitta", "org.apache.pekko"}) {
      ((Logger) LoggerFactory.getLogger(name)).setLevel(Level.OFF);
    }
  }
}
