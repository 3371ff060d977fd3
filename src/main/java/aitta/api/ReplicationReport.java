package aitta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replication plan and the work that remains until the ranges follow it, returned by {@code
 * /v1/cluster/replicas}. After a dry run, the report describes the proposed plan.
 *
 * @param plan the plan, such as {@code 5} or {@code eu=3,us=3}
 * @param replicas the replication factor, which is the sum over the regions
 * @param planVersion increases whenever a plan is set
 * @param regions the regions, in the order in which they are preferred for Raft leaders
 * @param ranges the number of key ranges
 * @param rangesChanging the number of ranges that still need a change of their replica set, whether
 *     because of a new plan or because nodes join or leave
 * @param bytesToCopy an estimate of the data that new owners have yet to receive
 * @param heldUpBy the nodes that are blocking ranges from moving to their new owners
 * @param warnings consequences of the plan, as sentences for people, whose wording can change
 */
public record ReplicationReport(
    String plan,
    int replicas,
    long planVersion,
    List<Region> regions,
    List<Node> nodes,
    int ranges,
    int rangesChanging,
    long bytesToCopy,
    List<HeldUpBy> heldUpBy,
    List<String> warnings) {

  public ReplicationReport {
    regions = List.copyOf(regions);
    nodes = List.copyOf(nodes);
    heldUpBy = List.copyOf(heldUpBy);
    warnings = List.copyOf(warnings);
  }

  /**
   * One region of the plan.
   *
   * @param name a prefix of zone names, or {@code *} for the zones that no other region matches
   */
  public record Region(String name, int replicas) {}

  /**
   * What one node holds now, and what the plan assigns to it.
   *
   * @param region null if no region of the plan matches the node's zone
   * @param bytes the total size of the live values on the node, before compression
   * @param bytesPlanned an estimate of that size under the plan
   * @param sharePlanned the fraction of all ranges that the node will own. This component and the
   *     following ones are null if they are unknown.
   * @param usedBytes the disk space that the node uses
   * @param usedBytesPlanned an estimate of that space under the plan
   * @param capacityBytes the disk space up to which ranges can move to the node
   */
  public record Node(
      String id,
      String zone,
      @Nullable String region,
      int rangesOwned,
      int rangesToReceive,
      int rangesToDrop,
      int rangesPlanned,
      long bytes,
      long bytesPlanned,
      @Nullable Double sharePlanned,
      @Nullable Long usedBytes,
      @Nullable Long usedBytesPlanned,
      @Nullable Long capacityBytes) {}
}
