package aitta.server.cluster.membership.view;

import aitta.server.support.config.HostPort;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Whether the node is ready to serve requests and, if not, why.
 *
 * @param reason the explanation for the operator; empty when the node is ready
 * @param awaitsMembers whether the node has a ring, and waits for members that the operator may
 *     have to remove through this node
 */
public record Readiness(boolean ready, String reason, boolean awaitsMembers) {
  public static final Readiness READY = new Readiness(true, "", false);
  public static final Readiness STOPPING = not("stopping");

  /**
   * Determines readiness from the membership state only.
   *
   * @param isStarting whether the node has yet to pass the checks of its start
   * @param ringExists whether a peer has reported a ring
   * @param asked the addresses through which the node is trying to join
   */
  public static Readiness ofMembership(
      boolean isStarting,
      MemberDirectory members,
      boolean hasRing,
      boolean settled,
      boolean ringExists,
      Founders founders,
      Collection<HostPort> asked) {
    if (isStarting) {
      return not(
          (hasRing || founders.nodes() > 0
                  ? "joining the cluster; asking "
                  : "waiting for an existing cluster, because AITTA_INITIAL_NODES is 0; asking ")
              + (asked.isEmpty() ? "no peers, because none are known" : words(asked)));
    }
    if (!hasRing) {
      List<ObservedMember> present = members.present();
      return not(
          ringExists
              ? "waiting for the ring of an existing cluster, and for its settings"
              : founders
                  .obstacle(present)
                  .orElse(
                      "creating the first ring with "
                          + words(present.stream().map(ObservedMember::node).toList())));
    }
    return settled ? READY : not("waiting until every initial node has the ring on disk");
  }

  static String words(Collection<?> things) {
    return things.stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  public static Readiness not(String reason) {
    return new Readiness(false, reason, false);
  }

  public static Readiness awaitingMembers(String reason) {
    return new Readiness(false, reason, true);
  }
}
