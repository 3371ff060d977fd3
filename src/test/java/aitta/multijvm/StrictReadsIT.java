package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.RegisterWorkload;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests strict quorums when one owner has lost its disk and another is dead. Each read must return
 * correct data or fail with 503.
 */
@AcceptanceTest
class StrictReadsIT {
  private static final int WRITERS = 3;

  /**
   * The number of writes in each phase. It is small because requests to the frozen node time out.
   */
  private static final int WRITES_PER_PHASE = 20;

  @Test
  // The simulation covers such losses in every order, and HealingIT covers one case.
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void neverMissAnAcknowledgedWriteWhileOneOwnerIsWipedAndAnotherKilled(Faults faults) {
    TestNode wiped = faults.node(0);
    TestNode killed = faults.node(1);
    TestNode behind = faults.node(2);
    // While only one owner is up to date, older writes may remain as siblings of newer ones.
    RegisterWorkload registers =
        new RegisterWorkload(faults.cluster(), "strict", WRITERS, true, false);
    try (Workers.Running<Integer> running = registers.start(faults.random())) {
      awaitWrites(registers, running);
      // The next writes reach only the node that will be wiped and the node that will be killed.
      behind.pause();
      awaitWrites(registers, running);
      wiped.kill();
      wiped.wipe();
      killed.kill();
      behind.resume();
      wiped.start();
      wiped.awaitReady();
      // The wiped node accepts writes again, but strict reads fail until the dead node returns.
      awaitWrites(registers, running);
      assertThat(
              faults
                  .node(2)
                  .client()
                  .get(Paths.key("strict", "register-0") + "?strict=true&" + SHORT_TIMEOUT))
          .satisfies(reply -> reply.expectProblem(503, "quorum-not-met"));
      assertThat(registers.violations()).isEmpty();

      killed.start();
      killed.awaitReady();
      awaitWrites(registers, running);
      registers.finish(running);
    }
    for (TestNode node : faults.cluster().nodes()) {
      await("every key to be readable through " + node.id())
          .pollInterval(Duration.ofMillis(500))
          .until(() -> registers.readAll(node) == registers.size());
    }
    assertThat(registers.violations()).isEmpty();
  }

  private static void awaitWrites(RegisterWorkload registers, Workers.Running<Integer> running) {
    int target = registers.acknowledged() + WRITES_PER_PHASE;
    await("writes to be acknowledged")
        .pollInterval(Duration.ofMillis(10))
        .until(() -> running.isDone() || registers.acknowledged() >= target);
    if (running.isDone()) {
      running.join(); // Rethrows the worker's failure.
    }
  }
}
