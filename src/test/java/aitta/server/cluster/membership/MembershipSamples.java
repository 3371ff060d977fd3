package aitta.server.cluster.membership;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Creates sample nodes for membership tests. Node {@code n1} listens on port 7601, {@code n2} on
 * 7602, and so on.
 */
public final class MembershipSamples {
  public static final ConfigCompatibility COMPAT = ConfigCompatibility.of("test", 128, 3);

  private MembershipSamples() {}

  public static NodeId id(int number) {
    return new NodeId("n" + number);
  }

  public static HostPort at(int number) {
    return new HostPort("127.0.0.1", 7600 + number);
  }

  public static MemberRoles roles(int number, long start, String ring) {
    return new MemberRoles(
        id(number),
        "default",
        1.0,
        new HostPort("127.0.0.1", 8080 + number),
        start,
        ring,
        "dir" + number,
        1,
        0,
        false);
  }

  public static MemberRoles onDirectory(MemberRoles roles, String directory) {
    return new MemberRoles(
        roles.node(),
        roles.zone(),
        roles.weight(),
        roles.http(),
        roles.start(),
        roles.ring(),
        directory,
        roles.level(),
        roles.port(),
        roles.foundsAlone());
  }

  /** Returns node {@code number} as a member that is up and reachable after its first start. */
  public static ObservedMember up(int number) {
    return new ObservedMember(
        roles(number, 1, ""), at(number), number, MemberStage.UP, number, true);
  }

  public static ObservedMember gone(int number) {
    return new ObservedMember(
        roles(number, 1, ""), at(number), number, MemberStage.UP, number, false);
  }

  /** Returns the status of node {@code number} in a cluster with {@code members}. */
  public static NodeStatus joined(int number, String ring, ObservedMember... members) {
    return status(number, ring, true, List.of(members));
  }

  /** Returns the status of node {@code number} before it has joined a cluster. */
  public static NodeStatus alone(int number, String ring) {
    return status(number, ring, false, List.of());
  }

  private static NodeStatus status(
      int number, String ring, boolean joined, List<ObservedMember> members) {
    return new NodeStatus(
        COMPAT,
        roles(number, 1, ring),
        at(number),
        number,
        joined,
        ring,
        ring.isEmpty() ? new TreeSet<>() : ids(1, 2, 3),
        new TreeMap<>(Map.of(id(9), 4)),
        DirectoryClaims.NONE.claimedBy(id(1), "dir1", 0),
        members,
        FeatureLevel.FIRST);
  }

  public static TreeSet<NodeId> ids(int... numbers) {
    TreeSet<NodeId> ids = new TreeSet<>();
    for (int number : numbers) {
      ids.add(id(number));
    }
    return ids;
  }

  public static List<HostPort> addresses(Integer... numbers) {
    return Stream.of(numbers).map(MembershipSamples::at).toList();
  }
}
