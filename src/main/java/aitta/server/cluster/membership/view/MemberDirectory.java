package aitta.server.cluster.membership.view;

import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Maps node ids to Pekko members. Pekko knows members by address, so a node that restarted on
 * another port is two members for a while.
 *
 * <p>Of two starts on one data directory the older one is over, as only one process can lock it. Of
 * two directories with one node id, neither is known to be over while both are reachable: the one
 * that came up first stays, and the other stops itself. An unreachable one gives way.
 *
 * @param current current member of each node id
 * @param superseded members that are over, to be downed
 */
public record MemberDirectory(
    Map<NodeId, ObservedMember> current, List<ObservedMember> superseded) {
  private static final Comparator<ObservedMember> NEWEST_START =
      Comparator.comparingLong(member -> member.roles().start());

  /** Prefers reachable members, then older ones; the directory id only breaks ties. */
  private static final Comparator<ObservedMember> RIGHT_TO_THE_ID =
      Comparator.comparing(ObservedMember::reachable)
          .thenComparing(ObservedMember::age, Comparator.reverseOrder())
          .thenComparing(member -> member.roles().directory(), Comparator.reverseOrder());

  public MemberDirectory {
    current = Map.copyOf(current);
    superseded = List.copyOf(superseded);
  }

  public static MemberDirectory of(Collection<ObservedMember> members) {
    Map<NodeId, ObservedMember> current = new TreeMap<>();
    List<ObservedMember> superseded = new ArrayList<>();
    Map<NodeId, Map<String, List<ObservedMember>>> byDirectory =
        members.stream()
            .filter(member -> !member.status().isOver())
            .collect(
                Collectors.groupingBy(
                    ObservedMember::node,
                    Collectors.groupingBy(member -> member.roles().directory())));
    byDirectory.forEach(
        (id, directories) -> {
          List<ObservedMember> newest = new ArrayList<>();
          for (List<ObservedMember> starts : directories.values()) {
            ObservedMember last = starts.stream().max(NEWEST_START).orElseThrow();
            newest.add(last);
            starts.stream()
                .filter(start -> start.roles().start() < last.roles().start())
                .forEach(superseded::add);
          }
          ObservedMember holder = newest.stream().max(RIGHT_TO_THE_ID).orElseThrow();
          current.put(id, holder);
          newest.stream()
              .filter(other -> holder.reachable() && other != holder && !other.reachable())
              .forEach(superseded::add);
        });
    return new MemberDirectory(current, superseded);
  }

  /**
   * Members of this cluster that are over, as the other cluster has a newer start on the same
   * directory.
   */
  public List<ObservedMember> provenOver(NodeStatus elsewhere) {
    return current.values().stream()
        .filter(
            here ->
                elsewhere.members().stream()
                    .anyMatch(
                        there ->
                            there.node().equals(here.node())
                                && there.roles().directory().equals(here.roles().directory())
                                && there.roles().start() > here.roles().start()))
        .toList();
  }

  /** Unreachable members that were removed from the ring: they would keep others from joining. */
  public List<ObservedMember> removedFrom(Ring ring) {
    return current().values().stream()
        .filter(member -> !member.reachable() && ring.isRemoved(member.node()))
        .toList();
  }

  /** Reachable members that are up, in the order of their ids. */
  public List<ObservedMember> present() {
    return current.values().stream()
        .filter(member -> member.status().isUp() && member.reachable())
        .sorted(Comparator.comparing(ObservedMember::node))
        .toList();
  }
}
