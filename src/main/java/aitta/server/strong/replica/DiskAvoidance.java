package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Fact;
import aitta.core.raft.RaftProtocol;
import aitta.server.persistence.state.table.TableId;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps the leadership of a range away from slow, full or failing disks. Confined to the replica's
 * actor.
 */
final class DiskAvoidance {
  private static final long HAND_OVER_MILLIS = 2_000;

  private final RaftSetup setup;
  private final RaftProtocol raft;
  private final Consumer<Fact> step;
  private Set<NodeId> slowDisks = Set.of();
  private boolean isYielding;
  private long handOverAtMillis = Long.MIN_VALUE;

  DiskAvoidance(RaftSetup setup, RaftProtocol raft, Consumer<Fact> step) {
    this.setup = setup;
    this.raft = raft;
    this.step = step;
  }

  /**
   * Follows the set of slow disks, and has the protocol contact each node that enters or leaves it.
   */
  void passOverSlowDisks(Set<NodeId> reachable) {
    Set<NodeId> before = slowDisks;
    slowDisks = setup.peers().slowDisks();
    if (!slowDisks.equals(before)) {
      raft.passOver(slowDisks);
      for (NodeId voter : raft.members().all()) {
        if (before.contains(voter) != slowDisks.contains(voter)
            && reachable.contains(voter)
            && raft.leader().isPresent()) {
          step.accept(new Fact.PeerBack(voter));
        }
      }
    }
  }

  /**
   * Tries to transfer the leadership while the local disk is full, slow or failing. The attempt is
   * repeated periodically, because the other owners may decline. A slow leader may never become
   * idle.
   */
  void yieldWhileDiskIsUnfit(TableId table, long nowMillis) {
    boolean isSlow = slowDisks.contains(setup.self());
    if (isYielding
        != (isSlow || setup.diskBudget().isDiskFull() || setup.store().isFailing(table))) {
      isYielding = !isYielding;
      handOverAtMillis = isSlow ? nowMillis + HAND_OVER_MILLIS : handOverAtMillis;
      step.accept(isYielding ? Fact.Signal.HAND_OVER : Fact.Signal.MAY_LEAD);
    } else if (isYielding
        && (isSlow ? raft.isLeader() : raft.nextProposalPosition().isPresent())
        && nowMillis >= handOverAtMillis) {
      handOverAtMillis = nowMillis + HAND_OVER_MILLIS;
      step.accept(Fact.Signal.HAND_OVER);
    }
  }
}
