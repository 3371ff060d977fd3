package aitta.simulation.scenario;

import aitta.simulation.client.LoneClient;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** Plans for the {@link LoneClient}. */
final class LoneClientScenarios {
  private LoneClientScenarios() {}

  /** Plans a series of owner failures, during which the client keeps sending requests. */
  static Plan faults(long seed, SplittableRandom random) {
    Kind[] faults = {Kind.CRASH, Kind.FREEZE, Kind.ISOLATE, Kind.ISOLATE, Kind.CUT, Kind.SUSPECT};
    Script script = new Script(random, List.of(LoneClient.KEY));
    for (int absences = 2 + random.nextInt(5); absences > 0; absences--) {
      int apart = random.nextBoolean() ? 500 : 30;
      long away = 100 + random.nextLong(8L * apart);
      for (int i = 0; i < 16; i++) {
        script.add(Kind.LONE_REQUEST, 0, Plan.ANY, 0);
        script.after(random.nextLong(random.nextInt(12) == 0 ? 2_000 : apart));
        if (i == 3) {
          script.after(50);
          script.add(faults[random.nextInt(faults.length)], 0, random.nextInt(3), away);
        }
      }
      script.after(random.nextLong(random.nextInt(4) == 0 ? 20_000 : 3_000));
    }
    return plan(seed, 3 + random.nextInt(2), script);
  }

  /**
   * Plans only client requests. The {@link aitta.simulation.fault.StaleOwner} disconnects and
   * reconnects an owner between them.
   */
  static Plan staleOwner(long seed, SplittableRandom random) {
    Script script = new Script(random, List.of(LoneClient.KEY));
    for (int requests = 8 + random.nextInt(30); requests > 0; requests--) {
      script.add(Kind.LONE_REQUEST, 0, Plan.ANY, 0);
      script.after(random.nextInt(3) == 0 ? random.nextLong(1_100, 1_800) : random.nextLong(200));
    }
    return plan(seed, random.nextInt(4) == 0 ? 4 : 3, script)
        .with(Option.STALE_OWNER)
        .with(Option.HELD_MESSAGES, false);
  }

  static Plan writeAtExpiry(long seed, SplittableRandom random) {
    return staleOwner(seed, random).with(Option.WRITE_AT_EXPIRY);
  }

  private static Plan plan(long seed, int nodes, Script script) {
    return new Plan(seed, nodes, nodes, 3, List.of(LoneClient.KEY), script.actions())
        .with(Option.SMALL_SKEW)
        .with(Option.NARROW_LIMITS, false);
  }
}
