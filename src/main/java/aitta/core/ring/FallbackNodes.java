package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Orders the fallback nodes of each range, which store hinted writes for unreachable owners.
 * Dynamo, SOSP 2007, section 4.6.
 */
final class FallbackNodes {
  private record Walker(RingMember member, double distance) {}

  private record Choice(RingMember member, boolean sharesZone, int round) {}

  private final Map<RingMember, NodeTokens> tokens = new LinkedHashMap<>();

  /**
   * Caches the order of the members for each range. Racing threads compute the same lists, so no
   * lock is needed.
   */
  private final List<RingMember>[] walks;

  @SuppressWarnings({"unchecked", "rawtypes"})
  FallbackNodes(Collection<RingMember> members, int ranges) {
    for (RingMember member : members) {
      tokens.put(member, new NodeTokens(member.id(), ranges));
    }
    walks = new List[ranges];
  }

  /**
   * Returns the fallback nodes of a range in preference order.
   *
   * @param owners the owners of the range, which are excluded
   * @param takenZones the zones of the reachable owners; nodes in these zones come last
   * @param down the unreachable nodes, which are excluded
   */
  List<NodeId> of(int range, Collection<NodeId> owners, Set<String> takenZones, Set<NodeId> down) {
    Map<String, Integer> rounds = new HashMap<>();
    List<Choice> choices = new ArrayList<>();
    for (RingMember member : walk(range)) {
      if (!owners.contains(member.id()) && !down.contains(member.id())) {
        int round = rounds.merge(member.zone(), 1, Integer::sum);
        choices.add(new Choice(member, takenZones.contains(member.zone()), round));
      }
    }
    choices.sort(Comparator.comparing(Choice::sharesZone).thenComparingInt(Choice::round));
    return choices.stream().map(choice -> choice.member().id()).toList();
  }

  /** Returns all members, ordered by the distance from the range to their tokens. */
  private List<RingMember> walk(int range) {
    List<RingMember> known = walks[range];
    if (known == null) {
      known =
          tokens.entrySet().stream()
              .map(entry -> walker(range, entry.getKey(), entry.getValue()))
              .sorted(
                  Comparator.comparingDouble(Walker::distance)
                      .thenComparing(walker -> walker.member().id()))
              .map(Walker::member)
              .toList();
      walks[range] = known;
    }
    return known;
  }

  private static Walker walker(int range, RingMember member, NodeTokens tokens) {
    return new Walker(member, NodeTokens.distance(tokens.scaledRank(range), member.weight()));
  }
}
