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
 * Maps node ids to actor systems, which are Pekko members or outsiders. A node that restarted at
 * another address temporarily appears twice.
 *
 * <p>If two members use the same data directory, the older one is dead, because only one process
 * can lock the directory. If two reachable members with different directories have the same node
 * id, the member that came up first keeps the id and the other stops itself. An unreachable member
 * loses the id to a reachable one.
 *
 * @param current the current member for each node id
 * @param superseded the members that have been replaced and should be downed
 */
public record MemberDirectory(
    Map<NodeId, ObservedMember> current, List<ObservedMember> superseded) {
  public static final MemberDirectory EMPTY = new MemberDirectory(Map.of(), List.of());

  private static final Comparator<ObservedMember> NEWEST_START =
      Comparator.comparingLong(member -> member.roles().start());

  /**
   * Orders members that have the same node id, so that the greatest keeps the id. Reachable members
   * are preferred, then older members; the data directory id breaks ties.
   */
  private static final Comparator<ObservedMember> RIGHT_TO_THE_ID =
      Comparator.comparing(ObservedMember::reachable)
          .thenComparing(ObservedMember::age, Comparator.reverseOrder())
          .thenComparing(member -> member.roles().startedAtMillis(), Comparator.reverseOrder())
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
    byDirectory.forEach((id, directories) -> {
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
   * Returns the unreachable members that were removed from the ring. Until they are downed, they
   * prevent other nodes from joining.
   */
  public List<ObservedMember> removedFrom(Ring ring) {
    return current().values().stream()
        .filter(member -> !member.reachable() && ring.isRemoved(member.node()))
        .toList();
  }

  /** Returns the reachable nodes that are up or outsiders, sorted by node id. */
  public List<ObservedMember> present() {
    return current.values().stream()
        .filter(member -> member.status().serves() && member.reachable())
        .sorted(Comparator.comparing(ObservedMember::node))
        .toList();
  }

  /** Returns the reachable outsiders, sorted by node id. To an outsider, every node is one. */
  public List<ObservedMember> outsiders() {
    return present().stream().filter(member -> member.status() == MemberStage.OUTSIDE).toList();
  }
}
