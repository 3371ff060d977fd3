package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.disk.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The disks whose contents the cluster has lost. Checks use them to find out whether a missing
 * version had a copy on a lost disk.
 */
public final class LostDisks {
  /**
   * A lost disk.
   *
   * @param backup the backup that replaced {@code disk}, or null if no backup was restored
   * @param survivors a copy of each other disk at the time of the loss
   */
  private record Loss(SimulatedDisk disk, SimulatedDisk backup, List<SimulatedDisk> survivors) {}

  private final List<Loss> losses = new ArrayList<>();
  private final List<SimulatedNode> nodes;

  public LostDisks(List<SimulatedNode> nodes) {
    this.nodes = nodes;
  }

  /** Records that a disk has failed, or that an operator removes its node. */
  public void lost(SimulatedDisk disk) {
    replaced(disk, null);
  }

  /**
   * Records that a node restarts from a backup. The node keeps the backup's replicas, but may drop
   * the backup's hints.
   */
  public void replaced(SimulatedDisk disk, SimulatedDisk backup) {
    List<SimulatedDisk> survivors =
        nodes.stream()
            .filter(node -> !node.isAbsent())
            .map(SimulatedNode::disk)
            .filter(other -> other != disk && !contains(other))
            .map(SimulatedDisk::copy)
            .toList();
    losses.add(new Loss(disk, backup, survivors));
  }

  /** Whether some loss took a version of which no surviving disk held a replica. */
  boolean tookLastCopy(Key key, Dot dot) {
    return lossesOf(key, dot)
        .anyMatch(loss -> loss.survivors().stream().noneMatch(disk -> disk.holds(key, dot, false)));
  }

  public boolean contains(SimulatedDisk disk) {
    return anyMatch(lost -> lost == disk);
  }

  boolean anyMatch(Predicate<SimulatedDisk> condition) {
    return losses.stream().map(Loss::disk).anyMatch(condition);
  }

  /**
   * Counts the lost disks that held a version. A disk also counts if it held a later version that
   * replaced the given one.
   */
  public int copiesOf(Key key, Dot dot) {
    return (int) lossesOf(key, dot).count();
  }

  private Stream<Loss> lossesOf(Key key, Dot dot) {
    return losses.stream()
        .filter(loss -> loss.disk().holds(key, dot, true))
        .filter(loss -> loss.backup() == null || !loss.backup().holds(key, dot, false));
  }
}
