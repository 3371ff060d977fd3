package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Action;
import aitta.simulation.scenario.Plan.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Simulation plans in which an operator changes the replication plan while clients are active. */
final class ReplicationScenarios {

  private static final int MAX_REPLICAS = 9;

  /** The last node may join later. */
  private static final List<String> REGIONS =
      List.of("aabb", "aaabba", "aaabbb", "aaabbbcb", "aabbcc", "aaaabbbb", "aaabbbccca");

  private static final Kind[] REQUESTS = {
    Kind.WRITE,
    Kind.WRITE,
    Kind.READ,
    Kind.STRICT_WRITE,
    Kind.STRICT_WRITE,
    Kind.STRICT_READ,
    Kind.STRICT_READ,
    Kind.STRONG,
    Kind.STRONG,
    Kind.STRONG
  };

  private static final Kind[] FAULTS = {
    Kind.CRASH,
    Kind.CRASH,
    Kind.FREEZE,
    Kind.ISOLATE,
    Kind.CUT,
    Kind.CUT_REGION,
    Kind.CUT_REGION,
    Kind.DISTURB,
    Kind.SLOW_DISKS,
    Kind.DISK_FAILS,
    Kind.LOSE_VERSIONS,
    Kind.LOSE_ENTRIES,
    Kind.LOSE_DISK,
    Kind.LOSE_DISK,
    Kind.BACK_UP,
    Kind.RESTORE,
    Kind.SPLIT,
    Kind.STRAGGLE
  };

  private final SplittableRandom random;
  private final List<Key> keys;
  private final Script script;
  private final Kind rareRequest;
  private Layout layout;

  private ReplicationScenarios(SplittableRandom random, Layout layout) {
    this.random = random;
    this.keys = Plan.keys(random);
    this.script = new Script(random, keys);
    this.rareRequest = any(Kind.STRICT_DELETE, Kind.LIST_STRICTLY, Kind.OVERWRITE);
    this.layout = layout;
  }

  static Plan changingReplicas(long seed, SplittableRandom random) {
    int nodes = random.nextInt(3, random.nextInt(3) == 0 ? MAX_REPLICAS + 2 : 7);
    int replicas = random.nextInt(1, nodes);
    return new ReplicationScenarios(random, Layout.of(replicas)).changes(seed, nodes);
  }

  static Plan changingRegions(long seed, SplittableRandom random) {
    Layout layout = someRegions(random);
    return new ReplicationScenarios(random, layout).changes(seed, layout.regions().length());
  }

  /** Sets several plans. Most of them are replaced or reverted before the ranges have moved. */
  private Plan changes(long seed, int nodes) {
    boolean joins = random.nextInt(4) == 0;
    requests(4, 200);
    for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
      boolean reverts = !layout.later().isEmpty() && random.nextInt(3) == 0;
      setPlan(Plan.ANY, reverts ? layout.initial().toString() : somePlan(layout, nodes, random));
      if (joins && random.nextBoolean()) {
        script.add(any(Kind.JOIN, Kind.JOIN, Kind.LEAVE), 0, Plan.ANY, 0);
      }
      for (int bursts = 1 + random.nextInt(4); bursts > 0; bursts--) {
        requests(3 + random.nextInt(8), random.nextBoolean() ? 80 : 600);
        if (random.nextBoolean()) {
          script.add(any(FAULTS), 0, random.nextInt(-1, nodes), random.nextLong(20, 5_000));
        }
      }
      if (random.nextInt(6) == 0) {
        script.after(random.nextLong(25_000)); // The next change may interrupt a collection.
      }
    }
    requests(6, 600);
    return plan(seed, joins ? nodes - 1 : nodes, nodes).with(Option.BACKUP, random.nextInt(8) == 0);
  }

  static Plan slowHandoff(long seed, SplittableRandom random) {
    int replicas = random.nextInt(4) == 0 ? random.nextInt(1, 5) : 3;
    int founders = replicas + random.nextInt(1, 3);
    ReplicationScenarios story = new ReplicationScenarios(random, Layout.of(replicas));
    Script script = story.script;
    story.requests(30, 100);
    script.after(3_000);
    for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
      if (random.nextInt(3) == 0) {
        story.setPlan(Plan.ANY, Integer.toString(random.nextInt(1, founders + 1)));
      } else {
        script.add(story.any(Kind.JOIN, Kind.LEAVE, Kind.LEAVE), 0, random.nextInt(replicas), 0);
      }
      story.requests(random.nextInt(20), 600);
      script.outage(0, random.nextBoolean() ? 0 : Plan.ANY, random.nextLong(20, 6_000));
      story.requests(20, 600);
    }
    return story
        .plan(seed, founders, founders + 1)
        .with(Option.SLOW_HANDOFF)
        .with(Option.UNFINALIZED, false);
  }

  /**
   * Lowers N by one or more, with a {@link aitta.simulation.fault.ShrinkTrigger} at one of the
   * steps.
   */
  static Plan shrinking(long seed, SplittableRandom random) {
    int from =
        random.nextInt(4) == 0 ? random.nextInt(2, MAX_REPLICAS + 1) : 3 + 2 * random.nextInt(2);
    int to = random.nextBoolean() ? from - 1 : random.nextInt(1, from);
    ReplicationScenarios story = new ReplicationScenarios(random, Layout.of(from));
    story.script.add(Kind.STRONG, 0, 0, 0);
    story.requests(4, 300);
    long lasts = random.nextLong(3_000, 12_000);
    if (to < from - 1 && random.nextInt(3) > 0) {
      story.script.add(Kind.SHRINK_AFTER_WRITES, 0, from - 1, lasts);
    } else {
      story.script.add(Kind.SHRINK_AND_LOSE_DISK, 0, random.nextInt(to, from), lasts);
    }
    story.setPlan(Plan.ANY, Integer.toString(to));
    // Further eventual writes would carry the endangered version to the other owners.
    for (int i = 0; i < 40; i++) {
      story.script.after(random.nextLong(600));
      story.script.add(story.any(Kind.STRICT_READ, Kind.STRONG), 0, Plan.ANY, 0);
    }
    int nodes = from + random.nextInt(2);
    return story.plan(seed, nodes, nodes);
  }

  /** The first region is cut off from the others, and both sides set one or two plans. */
  static Plan twoPlans(long seed, SplittableRandom random) {
    Layout layout = someRegions(random);
    int nodes = layout.regions().length();
    ReplicationScenarios story = new ReplicationScenarios(random, layout);
    story.requests(6, 200);
    story.script.add(Kind.CUT_REGION, 0, Plan.nodeAt(0), random.nextLong(3_000, 15_000));
    for (int i = 2 + random.nextInt(3); i > 0; i--) {
      int node = layout.regions().indexOf(i % 2 == 0 ? 'a' : 'b');
      story.setPlan(Plan.nodeAt(node), somePlan(layout, nodes, random));
      story.requests(5, 500);
    }
    story.requests(30, 1_000);
    return story.plan(seed, nodes, nodes);
  }

  /** Adds changes of N to another scenario, so that its clients and checks meet them too. */
  static Plan duringAnotherScenario(long seed, SplittableRandom random) {
    Set<Scenario> others = EnumSet.range(Scenario.AMNESIA, Scenario.RAFT_OVERWRITTEN_ENTRY);
    // These scenarios assign a role to each of three owners.
    others.removeAll(
        Set.of(Scenario.FORCED_RECONFIGURATION, Scenario.STALE_OWNER, Scenario.WRITE_AT_EXPIRY));
    Plan other = BasicScenarios.anyOf(others, seed, random);
    int more = random.nextInt(3);
    int nodes = other.nodes() + more;
    Layout layout = other.layout();
    List<Action> actions = new ArrayList<>(other.actions());
    for (int i = 0, changes = 1 + random.nextInt(3); i < changes; i++) {
      long near = other.actions().get(random.nextInt(other.actions().size())).atMillis();
      long at = Math.max(0, near - random.nextLong(1_500));
      actions.add(new Action(at, Kind.SET_PLAN, random.nextLong(), 0, Plan.ANY, i));
      layout = layout.then(somePlan(layout, nodes, random));
    }
    actions.sort(Comparator.comparingLong(Action::atMillis));
    return new Plan(
        seed, other.options(), other.founders() + more, nodes, layout, other.keys(), actions);
  }

  /** Returns a layout whose initial plan does not need the last node. */
  private static Layout someRegions(SplittableRandom random) {
    String regions = REGIONS.get(random.nextInt(REGIONS.size()));
    String founders = regions.substring(0, regions.length() - 1);
    return Layout.of(regions, RegionScenarios.roundTripMillis(random), somePlan(founders, random));
  }

  private static String somePlan(Layout layout, int nodes, SplittableRandom random) {
    return layout.hasRegions() && random.nextInt(8) > 0
        ? somePlan(layout.regions(), random)
        : Integer.toString(1 + random.nextInt(Math.min(nodes, MAX_REPLICAS)));
  }

  /** Returns a plan with up to three replicas per region. Only its first region must have one. */
  static String somePlan(String regions, SplittableRandom random) {
    List<Integer> names = new ArrayList<>(regions.chars().distinct().boxed().toList());
    Collections.rotate(names, random.nextInt(names.size()));
    List<String> counts = new ArrayList<>();
    for (int name : names) {
      long most = Math.min(3, regions.chars().filter(region -> region == name).count());
      long count =
          random.nextBoolean() ? most : random.nextLong(counts.isEmpty() ? 1 : 0, most + 1);
      counts.add(Character.toString(name) + "=" + count);
    }
    return String.join(",", counts);
  }

  private void setPlan(int node, String plan) {
    script.add(Kind.SET_PLAN, 0, node, layout.later().size());
    layout = layout.then(plan);
  }

  private void requests(int count, int apartMillis) {
    for (int i = 0; i < count; i++) {
      script.add(random.nextInt(8) == 0 ? rareRequest : any(REQUESTS), Plan.ANY, Plan.ANY, 0);
      script.after(random.nextInt(apartMillis));
    }
  }

  private Kind any(Kind... kinds) {
    return kinds[random.nextInt(kinds.length)];
  }

  private Plan plan(long seed, int founders, int nodes) {
    return new Plan(seed, founders, nodes, layout, keys, script.actions())
        .with(Option.STRONG_BUCKET);
  }
}
