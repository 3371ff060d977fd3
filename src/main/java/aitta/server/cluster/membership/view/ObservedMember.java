package aitta.server.cluster.membership.view;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.support.config.HostPort;

/**
 * Pekko member as one node sees it.
 *
 * @param uid distinguishes successive actor systems at one address
 * @param age order in which members came up, lower is older; {@link Integer#MAX_VALUE} before that
 */
public record ObservedMember(
    MemberRoles roles, HostPort at, long uid, MemberStage status, int age, boolean reachable) {

  public NodeId node() {
    return roles.node();
  }

  /** The same member, whose process has ended. */
  public ObservedMember ended() {
    return new ObservedMember(roles, at, uid, status, age, false);
  }

  /** Whether this member is the given actor system. */
  public boolean isSameSystem(HostPort address, long otherUid) {
    return uid == otherUid && at.equals(address);
  }
}
