package aitta.server.cluster.settings;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogLevelsTest {
  private static final String NAME = "elsewhere.one";
  private static final Map<String, String> NOTHING = Map.of("log.level", "info");
  private static final Map<String, String> DEBUG =
      Map.of("log.level", "info", "log.level." + NAME, "debug");

  private final Logger own = (Logger) LoggerFactory.getLogger("aitta");
  private final Level ownBefore = own.getLevel();
  private final Logger logger = (Logger) LoggerFactory.getLogger(NAME);
  private final LogLevels levels = new LogLevels();

  @AfterEach
  void putBack() {
    levels.set(NOTHING);
    own.setLevel(ownBefore);
    logger.setLevel(null);
  }

  @Test
  void removingAnOverrideRestoresTheOriginalLevel() {
    for (Level before : new Level[] {null, Level.ERROR}) {
      logger.setLevel(before);
      levels.set(DEBUG);
      levels.set(DEBUG);
      assertThat(logger.getLevel()).isEqualTo(Level.DEBUG);
      levels.set(NOTHING);
      assertThat(logger.getLevel()).isEqualTo(before);
    }
  }

  @Test
  void globalLevelAppliesAfterALoggerOverrideIsRemoved() {
    levels.set(Map.of("log.level", "info", "log.level.aitta", "debug"));
    levels.set(Map.of("log.level", "warn"));
    assertThat(own.getLevel()).isEqualTo(Level.WARN);
  }

  @Test
  void originalLevelIsRestoredEvenAfterANodeRestart() {
    levels.set(DEBUG);
    LogLevels ofTheNextStart = new LogLevels();
    ofTheNextStart.set(DEBUG);
    ofTheNextStart.set(NOTHING);
    assertThat(logger.getLevel()).isNull();
  }
}
