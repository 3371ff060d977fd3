package aitta.simulation.check;

import aitta.core.model.NodeId;
import aitta.simulation.WholeNodeRun;
import aitta.simulation.client.WholeNodeClients;
import aitta.simulation.cluster.WholeNode;
import java.util.HashMap;
import java.util.Map;

/**
 * Verifies {@link Check#TRANSFER_FINISHES} once per second. While all nodes are ready and
 * connected, none of them may be behind for longer than a deadline. The deadline is several times
 * what the slowest link of any plan needs to carry all data of that plan. The check ends once so
 * many disks are lost that a range may have to wait for an operator.
 */
public final class TransferCheck {
  private static final long SECOND = 1_000_000_000;
  public static final int DEADLINE_SECONDS = 60;

  /** A node counts as up to date if it has the writes that were acknowledged this long ago. */
  private static final long LAG_NANOS = 5 * SECOND;

  private final WholeNodeRun run;
  private final WholeNodeClients clients;
  private final Map<NodeId, Integer> secondsBehind = new HashMap<>();

  public TransferCheck(WholeNodeRun run, WholeNodeClients clients) {
    this.run = run;
    this.clients = clients;
  }

  public void start() {
    run.timeline().after(SECOND, this::check);
  }

  private void check() {
    long strongKeys = clients.strongKeysBefore(run.timeline().now() - LAG_NANOS);
    boolean isWhole =
        clients.canRecoverUnaided() && run.nodes().stream().allMatch(this::isReadyAndConnected);
    for (WholeNode node : run.nodes()) {
      String unfinished = isWhole ? node.data().unfinishedTransfer(strongKeys) : null;
      int seconds = unfinished == null ? 0 : secondsBehind.getOrDefault(node.id, 0) + 1;
      secondsBehind.put(node.id, seconds);
      run.audit()
          .require(
              Check.TRANSFER_FINISHES,
              seconds != DEADLINE_SECONDS,
              () -> node.id + " still waits for " + unfinished + " after " + seconds + " s");
    }
    start();
  }

  private boolean isReadyAndConnected(WholeNode node) {
    return node.isReady() && run.nodes().stream().allMatch(other -> run.areConnected(other, node));
  }
}
