package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.ExplainedFailure;
import aitta.server.support.config.Settings;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.AccessDeniedException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class NodeProcessTest {
  @Test
  void startupWarnsAboutAMisspelledEnvironmentVariable() {
    Logger logger = (Logger) LoggerFactory.getLogger(NodeProcess.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      NodeProcess.logWarnings(Settings.load(Optional.empty(), Map.of("AITTA_REPLICA", "1")));
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "environment variable AITTA_REPLICA has no effect; did you mean AITTA_REPLICAS?");
  }

  @Test
  void fileErrorMessageGivesPathAndReason() {
    assertThat(ExplainedFailure.describe(new AccessDeniedException("/data")))
        .isEqualTo("cannot use /data: access denied");
  }
}
