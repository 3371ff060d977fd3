package aitta.cli.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class LoadRunTest {
  private FakeStore store;
  private final List<String> progress = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    store = new FakeStore();
  }

  @AfterEach
  void stop() {
    store.close();
  }

  @Test
  void loadGeneratorPreloadsAllKeysAndThenRunsTheRequestedNumberOfOperations() throws Exception {
    LoadReport report = run(plan(Workload.A, 2_000, 0)).report();
    assertThat(store.policy).isEqualTo("latest");
    assertThat(store.objects).hasSize(50);
    assertThat(report.operations()).isEqualTo(2_000);
    assertThat(report.failed()).isZero();
    assertThat(report.isRight()).isTrue();
    assertThat(report.stale()).isZero();
    assertThat(report.reads().count() + report.writes().count()).isEqualTo(2_000);
    assertThat(report.reads().count()).isBetween(800L, 1_200L);
    assertThat(report.reads().p50()).isPositive();
  }

  @Test
  void loadGeneratorDetectsCorruptValues() throws Exception {
    store.onWrite =
        value -> {
          value[value.length - 1] ^= 1;
          return value;
        };
    LoadReport report = run(plan(Workload.C, 200, 0)).report();
    assertThat(report.corrupt()).isEqualTo(200);
    assertThat(report.isRight()).isFalse();
  }

  @Test
  void loadGeneratorDetectsAReadThatReturnsTheValueOfAnotherKey() throws Exception {
    byte[] other = TestPlans.value(64, 1_000_000, 1);
    store.onWrite = value -> other;
    assertThat(run(plan(Workload.C, 100, 0)).report().corrupt()).isEqualTo(100);
  }

  @Test
  void loadGeneratorDetectsKeysThatTheServerLost() throws Exception {
    store.forgets = true;
    LoadReport report = run(plan(Workload.C, 200, 0)).report();
    assertThat(report.missing()).isEqualTo(200);
    assertThat(report.isRight()).isFalse();
  }

  @Test
  void loadGeneratorReportsStaleReadsIfTheServerDropsWrites() throws Exception {
    store.onWrite = FakeStoreFaults.keepingTheFirst();
    LoadRun.Result result = run(plan(Workload.A, 2_000, 0));
    assertThat(result.report().stale()).isPositive();
    assertThat(result.isCorrect()).as("an eventual bucket may return stale values").isTrue();
  }

  @Test
  void staleReadsOfAStrongBucketFailTheRun() throws Exception {
    store.consistency = "strong";
    assertThat(run(plan(Workload.A, 500, 0)).isCorrect()).isTrue();
    store.onWrite = FakeStoreFaults.keepingTheFirst();
    assertThat(run(plan(Workload.A, 500, 0)).isCorrect()).isFalse();
  }

  @Test
  void errorResponsesAreCountedByStatus() throws Exception {
    store.status = 503;
    LoadPlan plan = plan(Workload.A, 300, 0);
    assertThatThrownBy(() -> run(plan))
        .isInstanceOf(LoadRun.CannotRunException.class)
        .hasMessageContaining("status 503");
    LoadReport report = run(unfilled(Workload.A, 300, 0)).report();
    assertThat(report.failures()).containsOnlyKeys("status 503").containsValue(300L);
    assertThat(report.operationsPerSecond()).isZero();
  }

  @Test
  void latencyIsMeasuredFromTheScheduledSendTimeToAvoidCoordinatedOmission() throws Exception {
    // One connection at 50 ms per write can send only 20 of the 100 operations due per second.
    store.onWrite = FakeStoreFaults.taking(Duration.ofMillis(50));
    LoadPlan plan =
        TestPlans.of(
            store.url(),
            "--workload W --connections 1 --rate 100 --conflicts keep --no-fill --duration 1s");
    LoadReport report = run(plan).report();
    assertThat(report.unsent()).isGreaterThan(50);
    assertThat(report.writes().count()).isEqualTo(report.operations() + report.unsent());
    // At five times the server's capacity, the queueing delay grows throughout the run.
    assertThat(report.writes().p50()).isGreaterThan(150_000);
  }

  @Test
  void failsIfNoServerIsListening() throws Exception {
    LoadPlan plan = plan(Workload.A, 10, 0);
    store.close();
    assertThatThrownBy(() -> run(plan))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("no answer from " + plan.urls().get(0))
        .hasMessageEndingWith("connection refused");
  }

  @Test
  void reportIsAvailableAsJsonAndAsATable() throws Exception {
    LoadRun.Result result = run(plan(Workload.B, 500, 0.99));
    JsonNode json = Json.MAPPER.readTree(Json.bytes(result.report()));
    assertThat(json.path("operations").asInt()).isEqualTo(500);
    assertThat(json.path("reads").path("p999").asDouble()).isPositive();
    assertThat(result.report().table()).anyMatch(line -> line.startsWith("reads"));
    // The fake store runs in this process, so the report lists this process as the server.
    assertThat(json.path("servers").path("processes").get(0).asLong())
        .isEqualTo(ProcessHandle.current().pid());
  }

  private LoadRun.Result run(LoadPlan plan) throws Exception {
    return new LoadRun(plan, progress::add).run();
  }

  private LoadPlan plan(Workload workload, long operations, double theta) {
    return plan(workload, operations, theta, "latest", true);
  }

  private LoadPlan unfilled(Workload workload, long operations, double theta) {
    return plan(workload, operations, theta, "keep", false);
  }

  private LoadPlan plan(
      Workload workload, long operations, double theta, String conflicts, boolean fill) {
    return TestPlans.of(
        store.url(),
        "--workload %s --operations %d --zipf %s --conflicts %s --no-fill=%s"
            .formatted(workload, operations, theta, conflicts, !fill));
  }

  @Test
  void namedBucketKeepsItsConflictPolicyUnlessOneIsGiven() {
    CommandLineRun aitta = new CommandLineRun(store.url().toString());
    String line =
        "load --bucket load --keys 5 --operations 5 --connections 1 --warmup 0s --timeout 60s";
    assertThat(aitta.run(line)).isZero();
    assertThat(store.policy).isEqualTo("siblings");
    assertThat(aitta.run(line + " --conflicts latest")).isZero();
    assertThat(aitta.err()).contains("conflicts: siblings -> latest");
  }

  @Test
  void givesUpOnAFrozenServerAndReconnectsWhetherReadingOrWritingBlocks() throws Exception {
    try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      for (int bytes : new int[] {64, 16 << 20}) {
        String options =
            "--workload W --connections 1 --operations 2 --timeout 50ms --no-fill --value-size ";
        LoadPlan plan = TestPlans.of("redis://127.0.0.1:" + frozen.getLocalPort(), options + bytes);
        assertThat(run(plan).report().failures()).isEqualTo(Map.of("timed out", 2L));
      }
    }
  }
}
