package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.server.eventual.hint.HintId;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.disk.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a hint is kept until an owner has its acknowledged versions. The check runs whenever
 * a node deletes a hint, and depends on neither the hint's age nor any clock.
 *
 * <p>A hint that disappears with a lost, damaged or copied disk is not deleted by its node, so this
 * check does not see it.
 */
public final class HintKeptCheck {
  private HintKeptCheck() {}

  /** Checks a hint that {@code holder} is about to delete from its disk. */
  public static void check(SimulatedCluster cluster, SimulatedNode holder, HintId hint) {
    Key key = hint.key();
    Context hinted = holder.disk().historyOf(hint);
    List<Dot> missing = new ArrayList<>(cluster.ledger().acknowledgedVersions(key));
    missing.removeIf(dot -> !hinted.covers(dot));
    for (SimulatedNode node : cluster.nodes()) {
      if (!missing.isEmpty() && !node.isAbsent()) {
        missing.removeIf(node.disk().historyOf(key, false)::covers);
        if (node != holder) { // A leaving node may hand its hint over to another node.
          missing.removeIf(node.disk().historyOf(hint)::covers);
        }
      }
    }
    Audit audit = cluster.audit();
    missing.removeIf(dot ->
        audit.exempts(Exemption.COLLECTED_VERSION, cluster.ledger().isCollected(key, dot))
            || audit.exempts(
                Exemption.LOST_COPY,
                cluster.lostDisks().anyMatch(disk -> hadReceived(disk, hint, dot))));
    audit.require(
        Check.HINT_KEPT,
        missing.isEmpty(),
        () ->
            "%s deleted its hint of %s for %s, although no owner has %s"
                .formatted(holder.id, key, hint.target(), missing));
  }

  private static boolean hadReceived(SimulatedDisk disk, HintId hint, Dot dot) {
    return disk.holds(hint.key(), dot, false) || disk.historyOf(hint).covers(dot);
  }
}
