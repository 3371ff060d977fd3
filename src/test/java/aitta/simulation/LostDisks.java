package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import java.util.ArrayList;
import java.util.List;

/**
 * The disks whose contents the cluster has lost. Checks use them to find out whether a missing
 * version had a copy on a lost disk.
 */
final class LostDisks {
  /**
   * A lost disk.
   *
   * @param backup the backup that replaced {@code disk}, or null if no backup was restored
   */
  private record Loss(SimulatedDisk disk, SimulatedDisk backup) {}

  private final List<Loss> losses = new ArrayList<>();

  /** Records that a disk has failed, or that an operator removes its node. */
  void lost(SimulatedDisk disk) {
    losses.add(new Loss(disk, null));
  }

  /**
   * Records that a node restarts from a backup. The node keeps the backup's replicas, but may drop
   * the backup's hints.
   */
  void replaced(SimulatedDisk disk, SimulatedDisk backup) {
    losses.add(new Loss(disk, backup));
  }

  boolean contains(SimulatedDisk disk) {
    return losses.stream().anyMatch(loss -> loss.disk() == disk);
  }

  /**
   * Counts the lost disks that held a version. A disk also counts if it held a later version that
   * replaced the given one.
   */
  int copiesOf(Key key, Dot dot) {
    return (int)
        losses.stream()
            .filter(loss -> loss.disk().holds(key, dot, true))
            .filter(loss -> loss.backup() == null || !loss.backup().holds(key, dot, false))
            .count();
  }
}
