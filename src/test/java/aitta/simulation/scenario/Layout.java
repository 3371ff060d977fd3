package aitta.simulation.scenario;

import aitta.core.ring.ReplicationPlan;
import java.util.ArrayList;
import java.util.List;

/**
 * The regions of a run's nodes, and the replication plans that the run uses.
 *
 * @param regions one letter per node, which names its region; further nodes are in region {@code z}
 * @param roundTripMillis the additional round-trip time between two regions
 * @param initial the replication plan that the cluster has reached when the run begins
 * @param later the replication plans from which {@link Plan.Kind#SET_PLAN} selects
 */
public record Layout(
    String regions, long roundTripMillis, ReplicationPlan initial, List<ReplicationPlan> later) {

  public Layout {
    later = List.copyOf(later);
  }

  /** Returns the layout of a cluster in one region. */
  public static Layout of(int replicas) {
    return new Layout("", 0, ReplicationPlan.of(replicas), List.of());
  }

  static Layout of(String regions, long roundTripMillis, String initial) {
    return new Layout(regions, roundTripMillis, ReplicationPlan.parse(initial), List.of());
  }

  /** Returns a copy of this layout with one more plan at the end of {@link #later}. */
  Layout then(String plan) {
    List<ReplicationPlan> more = new ArrayList<>(later);
    more.add(ReplicationPlan.parse(plan));
    return new Layout(regions, roundTripMillis, initial, more);
  }

  public boolean hasRegions() {
    return !regions.isEmpty();
  }

  /** Returns the zone of the node with this index. Each region has one zone of the same name. */
  public String zoneOf(int node) {
    return node < regions.length() ? regions.substring(node, node + 1) : "z";
  }

  /** Returns the plan that an action of the kind {@link Plan.Kind#SET_PLAN} sets. */
  public ReplicationPlan planOf(Plan.Action action) {
    return later.get((int) action.lastsMillis());
  }

  /** Returns this layout for a smaller cluster, whose only region cannot have more replicas. */
  Layout withAtMost(int nodes) {
    return hasRegions() || initial.replicas() <= nodes
        ? this
        : new Layout(regions, roundTripMillis, ReplicationPlan.of(nodes), later);
  }

  @Override
  public String toString() {
    return hasRegions()
        ? "%s in the regions %s, %d ms apart".formatted(initial, regions, roundTripMillis)
        : initial.toString();
  }
}
