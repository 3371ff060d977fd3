package aitta.server.cluster.membership.view;

import aitta.core.model.NodeId;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.support.config.HostPort;

/**
 * Identity and address of this node while its actor system runs.
 *
 * @param at address on which its actor system listens
 * @param uid of its actor system
 */
public record LocalNode(MemberRoles roles, ConfigCompatibility compat, HostPort at, long uid) {
  public NodeId node() {
    return roles.node();
  }

  /** This node as the ring has it. */
  public RingMember asRingMember() {
    return new RingMember(node(), roles.zone(), roles.weight());
  }
}
