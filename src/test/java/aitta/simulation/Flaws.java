package aitta.simulation;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists all deliberate mistakes by name. */
final class Flaws {
  private Flaws() {}

  static Map<String, Flaw> all() {
    Map<String, Flaw> all = new TreeMap<>();
    ReplicaFlaws.addTo(all);
    SiblingsFlaws.addTo(all);
    AcknowledgementFlaws.addTo(all);
    ConditionFlaws.addTo(all);
    TombstoneFlaws.addTo(all);
    OwnerFlaws.addTo(all);
    FieldFlaws.addTo(all);
    NumberFlaws.addTo(all);
    LifeFlaws.addTo(all);
    MissedWriteFlaws.addTo(all);
    StrongFlaws.addTo(all);
    LostEntryFlaws.addTo(all);
    JobFlaws.addTo(all);
    FeedFlaws.addTo(all);
    return all;
  }

  /** First seed whose runs may show a mistake. */
  static long firstSeed(String name) {
    if (name.startsWith("an owner of a strong bucket that lost its disk")) {
      return Plan.FIRST_SEED_WITH_LOST_LOGS;
    }
    if (name.startsWith("a log whose damaged table")) {
      return Plan.FIRST_SEED_WITH_LOG_FAULTS;
    }
    if (name.startsWith("a cart")) {
      return Plan.FIRST_SEED_WITH_CARTS;
    }
    if (name.equals("a decommissioned node accepts hints")) {
      return Plan.FIRST_SEED_WITH_DEPARTURES;
    }
    if (name.endsWith("before it is saved")) {
      return Plan.FIRST_SEED_WITH_BACKUPS;
    }
    Map<String, Flaw> some = new TreeMap<>();
    MissedWriteFlaws.addTo(some);
    if (some.containsKey(name)) {
      return name.startsWith("a field")
          ? Plan.FIRST_SEED_WITH_RESETS
          : Plan.FIRST_SEED_WITH_CLOSE_ENDS;
    }
    NumberFlaws.addTo(some);
    if (some.containsKey(name)) {
      return name.contains("counter") ? Plan.FIRST_SEED_WITH_COUNTERS : Plan.FIRST_SEED_WITH_RESETS;
    }
    LifeFlaws.addTo(some);
    if (name.startsWith("a stale owner")) {
      return Plan.FIRST_SEED_WITH_STALE_OWNERS;
    }
    if (name.contains("lone client")) {
      return Plan.FIRST_SEED_WITH_ONE_CLIENT;
    }
    if (name.contains("take turns of their own")) {
      return Plan.FIRST_SEED_WITH_RACES;
    }
    if (some.containsKey(name)) {
      return name.contains("conditional field")
          ? Plan.FIRST_SEED_WITH_LEASES
          : Plan.FIRST_SEED_WITH_LIVES;
    }
    LostEntryFlaws.addTo(some);
    if (some.containsKey(name)) {
      return Plan.FIRST_SEED_WITH_LOST_ENTRIES;
    }
    JobFlaws.addTo(some);
    if (some.containsKey(name)) {
      return Plan.FIRST_SEED_WITH_JOBS;
    }
    StrongFlaws.addTo(some);
    return some.containsKey(name) ? Plan.FIRST_SEED_WITH_STRONG : Plan.FIRST_SEED_WITH_ALL;
  }

  static List<String> names() {
    return List.copyOf(all().keySet());
  }
}
