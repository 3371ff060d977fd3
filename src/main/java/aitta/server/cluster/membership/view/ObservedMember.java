package aitta.server.cluster.membership.view;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.support.config.HostPort;

/**
 * An actor system, which is a Pekko member or an outsider, as one node sees it.
 *
 * @param uid distinguishes successive actor systems at the same address
 * @param age the member's rank in the order of coming up, where lower is older; {@link
 *     Integer#MAX_VALUE} if it is not up yet
 */
public record ObservedMember(
    MemberRoles roles, HostPort at, long uid, MemberStage status, int age, boolean reachable) {

  public static ObservedMember outsider(MemberRoles roles, HostPort at, long uid) {
    return new ObservedMember(roles, at, uid, MemberStage.OUTSIDE, Integer.MAX_VALUE, true);
  }

  public NodeId node() {
    return roles.node();
  }

  public ObservedMember withReachable(boolean isReachable) {
    return new ObservedMember(roles, at, uid, status, age, isReachable);
  }

  /** Returns whether this member is the actor system with the given address and unique id. */
  public boolean isSameSystem(HostPort address, long otherUid) {
    return uid == otherUid && at.equals(address);
  }
}
