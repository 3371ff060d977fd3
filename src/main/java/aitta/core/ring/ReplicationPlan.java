package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The number of replicas that each range should have in each region, such as {@code eu=3,us=3}.
 * Dynamo, SOSP 2007, section 4.6, spreads preference lists over data centers in the same way.
 *
 * <p>A plan determines only the target placement, sloppy quorums and the order in which nodes are
 * asked. Majorities are always counted among the actual owners of a range, so nodes can disagree on
 * the plan without endangering any data.
 *
 * @param regions 1 to {@value #MAX_REGIONS} regions with different names and 1 to 16 replicas in
 *     total. Their order is that of each range's owners, so the first region has the Raft leaders
 */
public record ReplicationPlan(List<Region> regions) {
  /** The name of the region that contains every zone that no other region matches. */
  public static final String ALL_ZONES = "*";

  /** The most regions that a plan can name, including those without replicas. */
  public static final int MAX_REGIONS = 32;

  private static final Pattern REGION = Pattern.compile("([^=]+)=\\s*([0-9]{1,9})");

  /**
   * The nodes whose zones begin with the same prefix. For example, the zone {@code eu-north-1a} is
   * in the region {@code eu}.
   *
   * @param name the prefix, or {@link #ALL_ZONES}
   * @param replicas the number of replicas of each range in this region, 0 to 16
   */
  public record Region(String name, int replicas) {
    public Region {
      if (!name.equals(ALL_ZONES) && !NodeId.isLegal(name)) {
        throw new IllegalArgumentException(
            "region '" + name + "' must be * or 1 to 64 characters of A-Z a-z 0-9 . _ -");
      }
      if (replicas < 0 || replicas > Placement.MAX_REPLICAS) {
        throw new IllegalArgumentException(
            "region %s must have 0 to %s replicas, not %s"
                .formatted(name, Placement.MAX_REPLICAS, replicas));
      }
    }

    private String prefix() {
      return name.equals(ALL_ZONES) ? "" : name;
    }
  }

  public ReplicationPlan {
    regions = List.copyOf(regions);
    if (regions.size() > MAX_REGIONS) {
      throw new IllegalArgumentException(
          "a plan can name at most " + MAX_REGIONS + " regions, not " + regions.size());
    }
    Set<String> names = new HashSet<>();
    for (Region region : regions) {
      if (!names.add(region.name())) {
        throw new IllegalArgumentException(
            "the plan names region " + region.name() + " twice; give each region one count");
      }
    }
    Placement.checkReplicas(sum(regions));
  }

  /**
   * Returns the plan that places {@code replicas} replicas on all nodes, without regions.
   *
   * @throws IllegalArgumentException unless {@code replicas} is from 1 to 16
   */
  public static ReplicationPlan of(int replicas) {
    Placement.checkReplicas(replicas);
    return new ReplicationPlan(List.of(new Region(ALL_ZONES, replicas)));
  }

  /**
   * Parses a number such as {@code 5}, or a list such as {@code eu=3,us=3}.
   *
   * @throws IllegalArgumentException with a message for the operator if the text is no valid plan
   */
  public static ReplicationPlan parse(String text) {
    if (text.strip().matches("[0-9]{1,9}")) {
      return of(Integer.parseInt(text.strip()));
    }
    return new ReplicationPlan(
        Arrays.stream(text.split(",", -1)).map(ReplicationPlan::parseRegion).toList());
  }

  private static Region parseRegion(String text) {
    Matcher region = REGION.matcher(text.strip());
    if (!region.matches()) {
      throw new IllegalArgumentException(
          "a plan must be a number such as 5, or a list of regions with their replicas such as"
              + " eu=3,us=3, but it contains '"
              + text
              + "'");
    }
    return new Region(region.group(1).strip(), Integer.parseInt(region.group(2)));
  }

  /** Returns the replication factor (N), which is the sum over all regions. */
  public int replicas() {
    return sum(regions);
  }

  private static int sum(List<Region> regions) {
    int sum = 0;
    for (Region region : regions) {
      sum += region.replicas();
    }
    return sum;
  }

  /** Returns whether the plan distinguishes nodes by their zones, unlike a plain number. */
  public boolean hasRegions() {
    return regions.size() > 1 || !regions.get(0).name().equals(ALL_ZONES);
  }

  /** Returns the region with the longest prefix of {@code zone}, or empty if none matches. */
  public Optional<Region> regionOf(String zone) {
    return regions.stream()
        .filter(region -> zone.startsWith(region.prefix()))
        .max(Comparator.comparingInt(region -> region.prefix().length()));
  }

  /** Returns the plan in the format that {@link #parse} accepts. */
  @Override
  public String toString() {
    return hasRegions()
        ? regions.stream()
            .map(region -> region.name() + "=" + region.replicas())
            .collect(Collectors.joining(","))
        : Integer.toString(replicas());
  }
}
