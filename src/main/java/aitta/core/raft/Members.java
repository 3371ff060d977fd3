package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The voting configuration of a Raft group in one epoch. Each change of the range's owners starts a
 * new epoch.
 *
 * <p>A replica with an entry of the current epoch has everything that was committed earlier. A
 * candidate without such an entry also needs at least one vote from every possible majority of the
 * previous owners. For example, {A,B,C} becomes {A,B,D} while the last entry is only on A and C. B
 * and D alone would lose that entry, so B also needs the vote of A or C. C may lead until a current
 * owner has caught up.
 *
 * <p>With an even number of owners, half of them already intersect every majority: when {A,B}
 * becomes {B}, B has every committed entry. An epoch removes at most one owner, so the remaining
 * owners can always elect a leader without the removed one.
 *
 * <p>Only an operator can remove more owners at once. If half of them survive, the same rule asks
 * for the votes of all survivors. For fewer survivors, see {@link #hasLostMajority}.
 *
 * @param owners the current owners, in order of preference for leadership
 * @param previousOwners the owners of the previous epoch; empty in the first epoch
 * @param departed the current and previous owners that have left the cluster. Unlike a node that is
 *     down, they will never report their logs. This set may change within an epoch.
 * @param futureOwners the other nodes on which the ring places the range. They may become {@link
 *     Learners}. This set may also change within an epoch.
 */
public record Members(
    int epoch,
    List<NodeId> owners,
    List<NodeId> previousOwners,
    Set<NodeId> departed,
    Set<NodeId> futureOwners) {
  public Members {
    owners = List.copyOf(owners);
    previousOwners = List.copyOf(previousOwners);
    departed = Set.copyOf(departed);
    futureOwners = Set.copyOf(futureOwners);
  }

  /** Creates a configuration without future owners. */
  public Members(int epoch, List<NodeId> owners, List<NodeId> before, Set<NodeId> departed) {
    this(epoch, owners, before, departed, Set.of());
  }

  /** Creates a configuration in which no former owner has left the cluster. */
  public Members(int epoch, List<NodeId> owners, List<NodeId> before) {
    this(epoch, owners, before, Set.of());
  }

  /** Returns a copy for a range that is to be owned by {@code target}. */
  public Members movingTo(Collection<NodeId> target) {
    Set<NodeId> future = new LinkedHashSet<>(target);
    owners.forEach(future::remove);
    return new Members(epoch, owners, previousOwners, departed, future);
  }

  /** Returns all voters: the current owners, followed by the owners of the previous epoch. */
  public Set<NodeId> all() {
    Set<NodeId> all = new LinkedHashSet<>(owners);
    all.addAll(formerVoters());
    return all;
  }

  /** Returns the owners of the previous epoch, except a majority that an operator gave up. */
  List<NodeId> formerVoters() {
    return hasLostMajority()
        ? previousOwners.stream().filter(node -> !departed.contains(node)).toList()
        : previousOwners;
  }

  /**
   * Returns whether an operator has removed a majority of the previous owners by force. No votes
   * can then prove that a candidate has the newest entries, so the first election waits until the
   * operator accepts the loss.
   */
  boolean hasLostMajority() {
    long kept = previousOwners.stream().filter(owners::contains).count();
    return 2 * kept < previousOwners.size();
  }

  /** Returns whether a majority of the previous epoch's owners are still owners. */
  public boolean keepsMajority() {
    return previousOwners.isEmpty() || isMajority(previousOwners, owners);
  }

  /** Returns whether {@code node} could commit entries by itself in the previous epoch. */
  public boolean wasSoleOwner(NodeId node) {
    return previousOwners.equals(List.of(node));
  }

  boolean hasMajority(Collection<NodeId> nodes) {
    return isMajority(owners, nodes);
  }

  /** Returns the voters that have not left the cluster. */
  public Set<NodeId> remaining() {
    Set<NodeId> remaining = all();
    remaining.removeAll(departed);
    return remaining;
  }

  /**
   * Returns whether {@code nodes} intersects every majority that may have committed an entry.
   *
   * @param hasBegun whether some replica has an entry of this epoch; if so, majorities of the
   *     previous epoch no longer matter
   */
  boolean intersectsAllMajorities(Collection<NodeId> nodes, boolean hasBegun) {
    Set<NodeId> others = all();
    others.removeAll(nodes);
    return !hasMajority(others) && (hasBegun || !isMajority(previousOwners, others));
  }

  private static boolean isMajority(List<NodeId> of, Collection<NodeId> nodes) {
    int count = 0;
    for (NodeId node : of) {
      count += nodes.contains(node) ? 1 : 0;
    }
    return count > of.size() / 2;
  }
}
