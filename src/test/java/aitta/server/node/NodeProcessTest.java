package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import aitta.core.model.ExplainedFailure;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.support.config.Settings;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
  void onlyAFailureThatMayPassLetsTheSupervisorRestartTheNode(@TempDir Path home)
      throws IOException {
    try (DataDirectory inUse = DataDirectory.open(home, new NodeId("n1"), "barn")) {
      assertThat(exitCodeOfOpening(inUse.path(), "n1")).isOne();
    }
    assertThat(exitCodeOfOpening(home, "n2")).isEqualTo(2);
    assertThat(exitCodeOfOpening(home.resolve("identity"), "n1")).isEqualTo(2);
    assertThat(
            NodeProcess.exitCode(
                new IOException("port 80", new BindException("Permission denied"))))
        .isEqualTo(2);
    assertThat(NodeProcess.exitCode(new BindException("Address already in use"))).isOne();
  }

  private static int exitCodeOfOpening(Path folder, String node) {
    return NodeProcess.exitCode(
        catchThrowable(() -> DataDirectory.open(folder, new NodeId(node), "barn")));
  }

  @Test
  void fileErrorMessageGivesPathAndReason() {
    assertThat(ExplainedFailure.describe(new AccessDeniedException("/data")))
        .isEqualTo("cannot use /data: access denied");
  }
}
