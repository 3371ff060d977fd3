package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.Plan.Kind;
import aitta.simulation.scenario.WholeNodeScenarios;
import org.junit.jupiter.api.Test;

/**
 * Counts the bytes that a Raft replica receives until it has caught up (guarantee 13). The checks
 * of the simulation require that it catches up while the writes continue, and that all logs are
 * compacted afterwards.
 */
class CatchUpTest extends SimulationTestBase {
  private static final int FAILING = 0;
  private static final NodeId FAILING_ID = new NodeId("n1");
  private static final int VALUE_BYTES = 2 << 10;

  private long failureNanos;
  private long entryBytes;
  private long snapshotBytes;

  private void run(Kind failure, int stored, int later, long apartMillis, int bandwidth) {
    Plan plan =
        WholeNodeScenarios.catchUp(
            failure, FAILING, VALUE_BYTES, stored, later, apartMillis, bandwidth);
    failureNanos =
        plan.actions().stream()
                .filter(action -> action.kind() == failure)
                .findFirst()
                .orElseThrow()
                .atMillis()
            * 1_000_000;
    Simulation.Result result = WholeNodeRun.run(world, plan, new BugHooks() {}, this::count);
    assertThat(result.findings()).isEmpty();
  }

  private void count(NodeId to, Envelope envelope) {
    if (to.equals(FAILING_ID) && world.timeline().now() > failureNanos) {
      if (envelope.message() instanceof StrongMessage.RaftPayload) {
        entryBytes += PeerFormat.encode(envelope).length;
      } else if (envelope.message() instanceof StrongMessage.ObjectsPage) {
        snapshotBytes += PeerFormat.encode(envelope).length;
      }
    }
  }

  @Test
  void nodeThatWasDownBrieflyReceivesOnlyWhatItHasMissed() {
    int later = 100;
    run(Kind.CRASH, 200, later, 400, 64 << 10);
    assertThat(snapshotBytes).isZero();
    assertThat(entryBytes).isLessThan(2L * later * VALUE_BYTES);
  }

  /** Far more is written during the snapshot than the budget of the log allows. */
  @Test
  void emptyDiskIsRefilledOverASlowLinkWithoutStartingOver() {
    int stored = 300;
    int later = 320;
    run(Kind.LOSE_DISK, stored, later, 250, 64 << 10);
    assertThat(snapshotBytes).isGreaterThan((long) stored * VALUE_BYTES);
    assertThat(snapshotBytes + entryBytes).isLessThan(3L * (stored + later) * VALUE_BYTES / 2);
  }
}
