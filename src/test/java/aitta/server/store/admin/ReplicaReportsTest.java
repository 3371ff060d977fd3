package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.StopReport;
import aitta.server.cluster.control.LoopbackNode;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplicaReportsTest {
  @Test
  void failedReservationRefusesTheStopInsteadOfFallingBackToAPlainCheck() {
    LoopbackNode node = new LoopbackNode();
    ReplicaReports reports = new ReplicaReports(node.control, node.owners, null, Runnable::run);
    node.control.on(
        ReplicaReports.RESERVE_TOPIC,
        any -> CompletableFuture.failedStage(new IllegalStateException()));

    StopReport report = reports.reserveStop("a").toCompletableFuture().join();

    assertThat(report.ok()).isFalse();
    assertThat(report.obstacles())
        .singleElement()
        .asString()
        .contains("a could not respond: ", "'reserve-stop'");
  }
}
