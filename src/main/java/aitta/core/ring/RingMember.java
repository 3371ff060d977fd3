package aitta.core.ring;

import aitta.core.model.NodeId;

/**
 * A node with the attributes that determine which ranges are placed on it.
 *
 * @param zone the node's failure domain, such as a rack, room or power feed, with the same syntax
 *     as a node id
 * @param weight the node's share of the ring relative to other nodes, 0.1 to 100
 */
public record RingMember(NodeId id, String zone, double weight) {
  public static final double MIN_WEIGHT = 0.1;
  public static final double MAX_WEIGHT = 100;

  public RingMember {
    if (id == null) {
      throw new IllegalArgumentException("the id of a ring member must not be null");
    }
    if (!NodeId.isLegal(zone)) {
      throw new IllegalArgumentException(
          "zone '" + zone + "' of node " + id + " must be 1 to 64 characters of A-Z a-z 0-9 . _ -");
    }
    // The negated condition also rejects NaN.
    if (!(weight >= MIN_WEIGHT && weight <= MAX_WEIGHT)) {
      throw new IllegalArgumentException(
          "weight of node " + id + " must be from 0.1 to 100, not " + weight);
    }
  }
}
