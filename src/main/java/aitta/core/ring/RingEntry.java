package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.Comparator;

/**
 * The versioned membership record of one node. The entry of a removed node is kept as a tombstone,
 * so that gossip from a node that missed the removal cannot undo it.
 *
 * @param version grows with each change to this entry, starting at 1
 */
public record RingEntry(RingMember member, int version, State state) {
  /**
   * The membership state of a node. If two entries have the same version, the state that is
   * declared later wins.
   */
  public enum State {
    /** A regular member, on which ranges are placed. */
    PRESENT,
    /** A member that hands off its ranges, provided that at least N other nodes remain. */
    LEAVING,
    /** A member that hands off its ranges even if fewer than N other nodes remain. */
    LEAVING_BY_FORCE,
    /** A node that is no longer a member. */
    REMOVED
  }

  /**
   * The number of versions by which a removal advances an entry, so that it outranks the changes
   * that it has not seen. For example, A removes C during a partition, while C starts a leave and
   * cancels it.
   */
  private static final int REMOVAL_STEP = 10_000;

  private static final Comparator<RingEntry> ORDER =
      Comparator.comparingInt(RingEntry::version)
          .thenComparing(RingEntry::state)
          .thenComparing(m -> m.member().zone())
          .thenComparingDouble(m -> m.member().weight());

  public RingEntry {
    if (member == null || version < 1) {
      throw new IllegalArgumentException(
          "a ring entry needs a member and a version of at least 1 (member=%s, version=%s)"
              .formatted(member, version));
    }
    if (state == null) {
      throw new IllegalArgumentException("the entry of " + member + " has no state");
    }
  }

  public NodeId id() {
    return member.id();
  }

  public boolean isPresent() {
    return state == State.PRESENT;
  }

  public boolean isLeaving() {
    return state == State.LEAVING || state == State.LEAVING_BY_FORCE;
  }

  /** Returns whether the node is leaving even if fewer than N nodes remain. */
  public boolean isForced() {
    return state == State.LEAVING_BY_FORCE;
  }

  public boolean isRemoved() {
    return state == State.REMOVED;
  }

  /** Returns the next version of this entry. */
  RingEntry next(RingMember changed, State next) {
    return new RingEntry(changed, version + (next == State.REMOVED ? REMOVAL_STEP : 1), next);
  }

  /**
   * Returns the entry with the higher version. Among concurrent changes, a removal wins over a
   * leave, and both win over any other change. Remaining ties go to the larger zone name and then
   * the larger weight, which is arbitrary but the same on every node.
   */
  RingEntry join(RingEntry other) {
    if (!id().equals(other.id())) {
      throw new IllegalArgumentException(
          "cannot merge the entries of different nodes: " + id() + " and " + other.id());
    }
    return ORDER.compare(this, other) >= 0 ? this : other;
  }
}
