package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.FaultSchedule;
import aitta.cluster.FaultSchedule.Pace;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.RegisterWorkload;
import aitta.multijvm.workload.SetLedger;
import aitta.multijvm.workload.SetWorkload;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients add elements to sets while a random schedule kills and freezes nodes and cuts links.
 * Afterwards the replicas must converge without help, and each must hold every acknowledged
 * element. Concurrently, other keys are overwritten, deleted and read with strict quorums, and
 * those reads must always be correct.
 *
 * <p>{@code -Daitta.faults.seconds=600} injects faults for longer than the default. {@code
 * -Daitta.seed=} repeats a run.
 */
@AcceptanceTest
class SetUnderFaultsIT {
  private static final int NODES = 4;
  private static final int CLIENTS = 8;

  @Test
  @Tag("endurance") // The simulation covers thousands of such schedules.
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true)
  void noAcknowledgedElementIsLostDuringMinutesOfFaults(Faults faults) {
    Duration length = Duration.ofSeconds(Integer.getInteger("aitta.faults.seconds", 120));
    FaultSchedule schedule =
        FaultSchedule.random(faults.random(), NODES, length, Pace.DEFAULT, true);
    SetWorkload sets = new SetWorkload(faults.cluster());
    RegisterWorkload registers = new RegisterWorkload(faults.cluster(), "registers", 1, true);
    try (Workers.Running<Integer> adding = sets.start(CLIENTS, faults.random());
        Workers.Running<Integer> overwriting = registers.start(faults.random())) {
      faults.play(schedule);
      sets.finish(adding);
      registers.finish(overwriting);
    }
    assertThat(registers.violations()).isEmpty();
    SetLedger ledger = sets.ledger();
    System.out.printf(
        "%d elements acknowledged in %d sets%n", ledger.acknowledgedCount(), ledger.keys().size());
    assertThat(ledger.acknowledgedCount()).isGreaterThan(CLIENTS);

    awaitHealed(faults.cluster(), Instant.now());
    List<String> wrong = new ArrayList<>();
    for (String key : ledger.keys()) {
      String first = null;
      for (TestNode node : faults.cluster().nodes()) {
        // Read only once per node, so that read repair cannot hide a gap. The long timeout keeps
        // latency out of the check.
        Reply reply = node.client().get(SetWorkload.path(key) + "?r=one&timeout=30s");
        assertThat(reply.status()).as("%s", reply).isIn(200, 300, 404);
        for (String violation : ledger.violations(key, SetWorkload.elements(reply))) {
          wrong.add(node.id() + ": " + violation);
        }
        String word = reply.status() + " " + reply.header("ETag").orElse("");
        first = first == null ? word : first;
        if (!word.equals(first)) {
          wrong.add(key + " is " + word + " at " + node.id() + " and " + first + " elsewhere");
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  /**
   * Waits until the nodes report that they are in sync, without reading any key. On timeout, the
   * test continues and checks the data as it is.
   */
  private static void awaitHealed(TestCluster cluster, Instant since) {
    try {
      await("the nodes to be healed")
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptionsInstanceOf(UncheckedIOException.class)
          .until(() -> cluster.nodes().stream().allMatch(node -> isHealed(node, since)));
    } catch (ConditionTimeoutException e) {
      System.out.println("the nodes did not report being in sync: " + e.getMessage());
    }
  }

  private static boolean isHealed(TestNode node, Instant since) {
    if (!node.isReady()) {
      return false;
    }
    Reply cluster = node.client().get("/v1/cluster");
    Reply repair = node.client().get("/v1/cluster/repair");
    if (cluster.status() != 200 || repair.status() != 200) {
      return false; // The node is restarting its actor system.
    }
    JsonNode nodes = cluster.json().path("nodes");
    for (JsonNode one : nodes) {
      if (!one.path("status").asText().equals("up") || one.path("hintsHeld").asLong() > 0) {
        return false;
      }
    }
    for (JsonNode range : repair.json().path("ranges")) {
      String lastRun = range.path("lastRun").asText("");
      boolean isSince = !lastRun.isEmpty() && !lastRun.equals("null");
      if (!isSince || Instant.parse(lastRun).isBefore(since) || !range.path("inSync").asBoolean()) {
        return false;
      }
    }
    return nodes.size() == NODES;
  }
}
