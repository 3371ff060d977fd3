package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.fault.Availability;
import aitta.simulation.scenario.Plan.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Simulation plans with partial partitions, and with owners that have voted for an ownership change
 * but cannot learn the result. Such an owner stays sealed: its replica serves no strict requests.
 * See {@link Availability}.
 */
final class AvailabilityScenarios {
  private AvailabilityScenarios() {}

  static Plan failedLinks(long seed, SplittableRandom random) {
    List<Key> keys = List.of(Plan.keys(random).get(0));
    Script script = new Script(random, keys);
    int nodes = 3 + random.nextInt(3);
    int replicas = nodes == 5 && random.nextBoolean() ? 5 : 3;
    requests(script, random, random.nextLong(3_000), Kind.STRONG, Kind.WRITE);
    script.add(Kind.CUT_LINKS, 0, Plan.ANY, 0);
    requests(
        script, random, Availability.FAULT_MILLIS, Kind.STRONG, Kind.STRONG, Kind.WRITE, Kind.READ);
    return new Plan(seed, nodes, nodes, replicas, keys, script.actions())
        .with(Option.RELAYS)
        .with(Option.STRONG_BUCKET)
        .with(Option.NARROW_LIMITS, false);
  }

  static Plan sickDisk(long seed, SplittableRandom random) {
    List<Key> keys = List.of(Plan.keys(random).get(0));
    Script script = new Script(random, keys);
    int nodes = 3 + random.nextInt(3);
    requests(script, random, 2_000, Kind.STRONG);
    script.add(Kind.LONE_SICK_DISK, 0, Plan.ANY, 0);
    script.add(Kind.REQUIRED_WRITE, 0, Plan.ANY, 0);
    requests(
        script,
        random,
        Availability.FAULT_MILLIS + 4_000,
        Kind.STRONG,
        Kind.STRONG,
        Kind.REQUIRED_WRITE,
        Kind.STRICT_WRITE,
        Kind.STRICT_READ);
    return new Plan(seed, nodes, nodes, 3, keys, script.actions())
        .with(Option.DISK_WATCH)
        .with(Option.STRONG_BUCKET)
        .with(Option.NARROW_LIMITS, false);
  }

  static Plan sickDisksUnderFaults(long seed, SplittableRandom random) {
    List<Key> keys = List.of(Plan.keys(random).get(0));
    Script script = new Script(random, keys);
    int nodes = 3 + random.nextInt(2);
    Kind[] faults = {Kind.SICK_DISK, Kind.CRASH, Kind.FREEZE, Kind.DISTURB};
    for (int i = 0; i < 8; i++) {
      script.add(faults[i % 2 * random.nextInt(faults.length)], 0, Plan.ANY, 0);
      requests(
          script, random, random.nextLong(5_000), Kind.STRONG, Kind.STRONG, Kind.WRITE, Kind.READ);
    }
    return new Plan(seed, nodes, nodes, 3, keys, script.actions())
        .with(Option.DISK_WATCH)
        .with(Option.STRONG_BUCKET)
        .with(Option.HTTP_WRITES, random.nextBoolean());
  }

  static Plan rollingRestart(long seed, SplittableRandom random) {
    List<Key> keys = List.of(Key.of("plain", "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    int founders = 3 + random.nextInt(2);
    boolean replacesNode = random.nextInt(3) == 0;
    script.after(1_000);
    requests(script, random, 1_000, Kind.REQUIRED_WRITE);
    requests(script, random, random.nextLong(2_000), Kind.STRONG);
    if (replacesNode) {
      script.add(Kind.JOIN, 0, Plan.ANY, 0);
      script.add(Kind.LEAVE, 0, random.nextInt(3), 0);
    }
    int first = random.nextInt(founders);
    for (int i = 0; i < founders; i++) {
      script.add(Kind.PLANNED_RESTART, 0, Plan.nodeAt((first + i) % founders), 0);
    }
    // Dense requests meet the transfers of leadership, and sparse ones meet outdated caches.
    long maxPause = random.nextBoolean() ? 200 : 1_000;
    Kind[] kinds = {Kind.STRONG, Kind.STRONG, Kind.REQUIRED_WRITE, Kind.REQUIRED_READ};
    for (int i = 0; i < 70_000 / maxPause; i++) {
      script.after(random.nextLong(maxPause));
      script.add(kinds[random.nextInt(kinds.length)], 0, Plan.ANY, 0);
    }
    return new Plan(seed, founders, founders + (replacesNode ? 1 : 0), 3, keys, script.actions())
        .with(Option.PLANNED_WORK)
        .with(Option.PHASES)
        .with(Option.STRONG_BUCKET)
        .with(Option.HTTP_WRITES)
        .with(Option.UNFINALIZED, false)
        .with(Option.IMPATIENT_CLIENTS, false)
        .with(Option.NARROW_LIMITS, false);
  }

  static Plan lastingSeal(long seed, SplittableRandom random) {
    String bucket = List.of("plain", "beside", "latest").get(random.nextInt(3));
    List<Key> keys = List.of(Key.of(bucket, "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    int founders = 3 + random.nextInt(2);
    script.strictWrites(0, random.nextInt(3));
    script.add(Kind.ISOLATE_SEALED, 0, Plan.ANY, 0);
    script.add(Kind.JOIN, 0, Plan.ANY, 0);
    requests(script, random, Availability.FAULT_MILLIS + 4_000, Kind.WRITE, Kind.READ);
    return new Plan(seed, founders, founders + 1, 3, keys, script.actions())
        .with(Option.NARROW_LIMITS, false);
  }

  static Plan relaysUnderFaults(long seed, SplittableRandom random) {
    Set<Scenario> others =
        EnumSet.of(
            Scenario.RANDOM_FAULTS,
            Scenario.DELAYED_WRITE,
            Scenario.SUSPENDED_WRITER,
            Scenario.MEMBERSHIP,
            Scenario.FAULT_AT_DECISION,
            Scenario.STRONG,
            Scenario.JOBS);
    return BasicScenarios.anyOf(others, seed, random).with(Option.RELAYS);
  }

  private static void requests(Script script, SplittableRandom random, long millis, Kind... kinds) {
    for (long left = millis; left > 0; ) {
      script.add(kinds[random.nextInt(kinds.length)], 0, Plan.ANY, 0);
      long pause = random.nextLong(1, 700);
      script.after(pause);
      left -= pause;
    }
  }
}
