package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.api.text.DurationText;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

class NodeStateTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final StateTracker tracker = new StateTracker();
  private final Logger logger = (Logger) LoggerFactory.getLogger(StateTracker.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    log.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  /** Nodes of other tests may run in this JVM. */
  private List<String> lines() {
    synchronized (log) {
      return log.list.stream()
          .filter(event -> event.getThreadName().equals(Thread.currentThread().getName()))
          .map(ILoggingEvent::getFormattedMessage)
          .toList();
    }
  }

  @ParameterizedTest
  @EnumSource
  void everyStateIsReportedLoggedOnceAndAlertsAtItsDocumentedLimit(NodeState state)
      throws IOException {
    Map<NodeState, String> observed = Map.of(state, "is odd");
    long limit = state.limit().toNanos();
    assertThat(tracker.update(observed, 0))
        .containsExactly(new ClusterReport.State(state.label(), 0, "is odd"));
    if (limit > 0) {
      assertThat(NodeState.alerts("n1", tracker.update(observed, limit - 1))).isEmpty();
    }
    List<Alert> alerts = NodeState.alerts("n1", tracker.update(observed, limit));
    assertThat(alerts).extracting(Alert::kind).containsExactly(state.label());
    assertThat(tracker.update(Map.of(), limit + StateTracker.MAX_GAP.toNanos())).isEmpty();

    assertThat(lines())
        .hasSize(StateTracker.LOGGED_AT_SOURCE.contains(state) ? 0 : 2)
        .allMatch(line -> line.contains(state.label()));
    String after = limit == 0 ? "0s" : DurationText.format(state.limit());
    assertThat(Files.readString(Path.of("src/site/markdown/troubleshooting.md")))
        .contains("| `%s` | %s | %s |".formatted(state.label(), alerts.get(0).severity(), after));
  }

  @Test
  void intermittentStateOutlastsShortGapsAndOtherStatesEndAtOnce() {
    Map<NodeState, String> both = Map.of(NodeState.SATURATED, "waits", NodeState.LEAVING, "leaves");
    tracker.update(both, 0);
    assertThat(tracker.update(Map.of(), 9 * SECOND)).hasSize(1);
    assertThat(tracker.update(both, 12 * SECOND))
        .extracting(ClusterReport.State::seconds)
        .containsExactly(12L, 0L);
  }

  @Test
  void changedDetailIsLoggedAndKeepsTheDuration() {
    tracker.update(Map.of(NodeState.RATES_CHANGED, "uses a=1"), 0);
    assertThat(tracker.update(Map.of(NodeState.RATES_CHANGED, "uses a=2"), SECOND))
        .containsExactly(new ClusterReport.State("rates-changed", 1, "uses a=2"));
    assertThat(lines()).hasSize(2);
  }

  @Test
  void phaseIsTheFirstOneThatApplies() {
    assertThat(phaseOf(Map.of(NodeState.SATURATED, ""))).isEqualTo("serving");
    assertThat(phaseOf(Map.of(NodeState.DISK_SLOW, "", NodeState.DRAINING, "")))
        .isEqualTo("draining");
  }

  private String phaseOf(Map<NodeState, String> observed) {
    return NodeState.phaseOf(tracker.update(observed, 0));
  }
}
