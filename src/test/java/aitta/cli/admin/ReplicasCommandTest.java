package aitta.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.HeldUpBy;
import aitta.api.ReplicationReport;
import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import aitta.client.MemoryCluster;
import aitta.client.ScriptedNode.ScriptedResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReplicasCommandTest {
  private final MemoryCluster cluster = new MemoryCluster(1);
  private final CommandLineRun aitta = new CommandLineRun(cluster);

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static ReplicationReport report(String plan, long version, int left) {
    return new ReplicationReport(
        plan,
        5,
        version,
        List.of(),
        List.of(
            new ReplicationReport.Node(
                "n1", "eu-1", "eu", 16 - left, left, 0, 16, 0, 4096, 1.0, 1024L, 3072L, 8192L)),
        16,
        left,
        2048,
        left == 0 ? List.of() : List.of(new HeldUpBy("n2", HeldUpBy.Reason.UNREACHABLE, left)),
        List.of("Take care."));
  }

  /** Responds with the reports in order, and then repeats the last one. */
  private void respond(ReplicationReport... reports) {
    AtomicInteger next = new AtomicInteger();
    cluster.intercept(request ->
        ScriptedResponse.json(
            200, Json.text(reports[Math.min(next.getAndIncrement(), reports.length - 1)])));
  }

  @Test
  void dryRunPrintsWhatWouldMoveAndTheWarnings() {
    respond(report("eu=5", 2, 8));
    assertThat(aitta.run("replicas eu=5 --dry-run")).isZero();
    assertThat(aitta.out())
        .contains("8 of 16 ranges would change", "8 replicas to copy (about 2.0 KiB)")
        .containsPattern("n1 +eu-1 +eu +8 +8 +0 +16 +0 B +4.0 KiB");
    assertThat(aitta.err()).contains("Warning: Take care.");
    assertThat(aitta.run("replicas --dry-run")).isEqualTo(2);
    assertThat(cluster.requests("PUT /v1/cluster/replicas?dry-run=true")).hasSize(1);
  }

  @Test
  void waitsForTheChangeAndIgnoresANodeThatStillHasTheOldPlan() {
    respond(report("3", 1, 0), report("5", 2, 8), report("3", 1, 0), report("5", 2, 0));
    assertThat(aitta.run("replicas 5")).isZero();
    assertThat(aitta.err()).contains("plan: 3 -> 5", "replicas 5: 8 replicas", "done");
    assertThat(aitta.out()).contains("Plan 5: all 16 ranges");
  }

  @Test
  void failsIfAnotherPlanReplacesItsOwn() {
    respond(report("3", 1, 0), report("5", 2, 8), report("3", 3, 0));
    assertThat(aitta.run("replicas 5")).isEqualTo(1);
    assertThat(aitta.err()).contains("replaced the plan with 3").doesNotContain("done");
  }

  @Test
  void expiredWaitNamesTheNodeThatBlocksTheChange() {
    respond(report("5", 2, 8));
    assertThat(aitta.run("replicas 5 --no-wait")).isZero();
    assertThat(aitta.run("replicas 5 --wait 1ms")).isEqualTo(6);
    assertThat(aitta.err()).contains("it continues; waiting for n2 (unreachable)");
  }
}
