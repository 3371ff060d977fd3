package aitta.server.cluster.membership.view;

import aitta.server.support.config.HostPort;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Whether the node is ready to serve requests and, if not, why.
 *
 * @param reason the explanation for the operator; empty when the node is ready
 */
public record Readiness(boolean ready, String reason) {
  public static final Readiness READY = new Readiness(true, "");

  /**
   * Determines readiness from the membership state only.
   *
   * @param status this node's member status, or empty if it has not joined
   * @param ringExists whether a peer has reported a ring
   * @param asked the addresses through which the node is trying to join
   */
  public static Readiness ofMembership(
      Optional<MemberStage> status,
      MemberDirectory members,
      boolean hasRing,
      boolean settled,
      boolean ringExists,
      Founders founders,
      Collection<HostPort> asked) {
    if (status.isEmpty()) {
      return not(
          (hasRing || founders.nodes() > 0
                  ? "joining the cluster; asking "
                  : "waiting for an existing cluster, because AITTA_INITIAL_NODES is 0; asking ")
              + (asked.isEmpty() ? "no peers, because none are known" : words(asked)));
    }
    if (!status.get().isUp()) {
      return not("joining the cluster; admitted, but not up yet");
    }
    if (!hasRing) {
      List<ObservedMember> present = members.present();
      return not(
          ringExists
              ? "waiting for the ring of an existing cluster"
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
    return new Readiness(false, reason);
  }
}
