package aitta.server.cluster.membership.view;

import aitta.core.model.NodeId;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.support.config.HostPort;

/**
 * The identity and address of this node while its actor system runs.
 *
 * @param at the address on which the actor system listens
 * @param uid Pekko's unique id of the actor system
 */
public record LocalNode(MemberRoles roles, ConfigCompatibility compat, HostPort at, long uid) {
  public NodeId node() {
    return roles.node();
  }

  /** Returns this node's id, zone and weight as an entry for the ring. */
  public RingMember asRingMember() {
    return new RingMember(node(), roles.zone(), roles.weight());
  }
}
