package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import java.util.ArrayList;
import java.util.List;

/**
 * The disks whose contents the cluster has lost. Exemptions use them to find out which versions had
 * a copy there.
 */
final class LostDisks {
  /**
   * @param backup the disk that has replaced {@code disk}; null if an empty one has
   */
  private record Loss(SimulatedDisk disk, SimulatedDisk backup) {}

  private final List<Loss> losses = new ArrayList<>();

  /** Records that a disk has failed, or that an operator removes its node. */
  void lost(SimulatedDisk disk) {
    losses.add(new Loss(disk, null));
  }

  /**
   * Records that a node restarts from a backup. It keeps the replicas of that backup, but may drop
   * its hints.
   */
  void replaced(SimulatedDisk disk, SimulatedDisk backup) {
    losses.add(new Loss(disk, backup));
  }

  boolean contains(SimulatedDisk disk) {
    return losses.stream().anyMatch(loss -> loss.disk() == disk);
  }

  /** Counts the lost copies of a version. A later version that has replaced it counts as a copy. */
  int copiesOf(Key key, Dot dot) {
    return (int)
        losses.stream()
            .filter(loss -> loss.disk().holds(key, dot, true))
            .filter(loss -> loss.backup() == null || !loss.backup().holds(key, dot, false))
            .count();
  }
}
