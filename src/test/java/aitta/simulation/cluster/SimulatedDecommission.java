package aitta.simulation.cluster;

import aitta.core.ring.DeparturePlan;
import aitta.core.ring.RingEntry;
import aitta.server.cluster.handoff.Decommission;
import aitta.server.cluster.membership.RingChange;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Decommissions a leaving node with the steps of {@link Decommission}, without an actor system. */
final class SimulatedDecommission {
  static final long LOOK_NANOS = 1_000_000_000;
  private static final int REQUIRED_EMPTY_CHECKS = 4;

  private final SimulatedNode node;
  private final SimulatedCluster cluster;
  private final RingRegister register;
  private final BooleanSupplier isEmptied;
  private int emptyChecks;
  private RingEntry checked;

  SimulatedDecommission(
      SimulatedNode node,
      SimulatedCluster cluster,
      RingRegister register,
      BooleanSupplier isEmptied) {
    this.node = node;
    this.cluster = cluster;
    this.register = register;
    this.isEmptied = isEmptied;
  }

  /** Takes the next decommissioning step if possible. Must be called once a second. */
  void tick() {
    boolean empty =
        DeparturePlan.canShutDown(register.ring(), node.id)
            && Decommission.canNotifyRemainingMember(
                register.ring(), node.id, node::believesReachable)
            && isEmptied.getAsBoolean();
    RingEntry entry = register.ring().entryOf(node.id).orElse(null);
    int earlier = Objects.equals(entry, checked) ? emptyChecks : 0;
    checked = entry;
    emptyChecks = empty ? earlier + 1 : 0;
    if (emptyChecks >= REQUIRED_EMPTY_CHECKS) {
      if (!cluster.bug().leavesBeforeRingSpreads()
          && !register.broadcastAndConfirm(node::believesReachable)) {
        emptyChecks = 0;
        return;
      }
      register.change(new RingChange.FinishLeaving(entry)::applyTo);
      if (register.ring().isRemoved(node.id)) {
        cluster.log(() -> node.id + " has left");
        if (cluster.bug().sendsFinalRing()) {
          register.broadcast();
        }
        SimulatedProcess leaving = node.process();
        cluster.timeline().after(2 * LOOK_NANOS, () -> end(leaving));
      }
    }
  }

  /** Stops the process, unless the node has meanwhile lost its disk and rejoined. */
  private void end(SimulatedProcess leaving) {
    if (node.process() == leaving) {
      node.leave();
    }
  }
}
