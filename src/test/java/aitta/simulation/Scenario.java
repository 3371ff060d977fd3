package aitta.simulation;

import java.util.List;
import java.util.SplittableRandom;

/**
 * A family of plans that aims at one kind of bug. The seed selects the nodes, times and other
 * details.
 */
enum Scenario {
  /**
   * An owner returns after missing writes, when the second has lost its disk and the third is
   * unreachable.
   */
  AMNESIA(BasicScenarios.of(Script::amnesia)),
  /** An owner misses writes, returns, and serves requests while another owner is unreachable. */
  STALE_REPLICA(BasicScenarios.of(Script::staleReplica)),
  /** An owner misses a delete, or is restored from a copy after the tombstone was collected. */
  DELETES(BasicScenarios.of(Script::deletes)),
  /** Most owners are unreachable, and the fallback nodes fail too. */
  FALLBACKS(BasicScenarios.of(Script::fallbacks)),
  /** Many clients overwrite one key while its owners fail. */
  CONTENTION(BasicScenarios::contention),
  /** An owner crashes before its own disk has the versions that it has sent to others. */
  LOST_DOTS(BasicScenarios.of(Script::lostDots)),
  /** A value is deleted while a fallback node cannot deliver its hint. */
  UNDELIVERED_HINT(BasicScenarios::undeliveredHint),
  /** An owner restarts so quickly that responses to its previous process still arrive. */
  LATE_REPLIES(BasicScenarios.of(Script::lateReplies)),
  /** Clients send random requests, and nothing fails. */
  NO_FAULTS(BasicScenarios.of(Script::quiet)),
  /** Random requests and faults follow each other. */
  RANDOM_FAULTS(BasicScenarios::randomFaults),
  /** All nodes restart from copies of their disks in the middle of another scenario. */
  COPIED_DISKS(BasicScenarios::copiedDisks),
  /** Clients write with w=all while one owner is down and another is slow. */
  SLOW_OWNER(BasicScenarios::slowOwner),
  /** Readers page through the feed of several keys, and an owner loses changes that only it had. */
  FEED_PAGES(BasicScenarios::feedPages),
  /** Messages reach an isolated owner long after the others have applied them. */
  DELAYED_TO_OWNER(DelayedMessageScenarios::toAnOwner),
  /** A client writes through an isolated node, which is reconnected before the timeout. */
  DELAYED_WRITE(DelayedMessageScenarios::throughAnyNode),
  /** A node is suspended during a write, and its client continues elsewhere. */
  SUSPENDED_WRITER(AbsenceScenarios::suspendedWriter),
  /** Every node is isolated and accepts as many siblings as it may. */
  ALL_ISOLATED(AbsenceScenarios::allIsolated),
  /** Clients list a bucket soon after an owner returns from a long absence. */
  LISTING(AbsenceScenarios.afterAbsence(Plan.Kind.LIST)),
  /** Clients list a bucket with a quorum soon after an owner returns. */
  QUORUM_LISTING(AbsenceScenarios.afterAbsence(Plan.Kind.LIST_STRICTLY)),
  /** Clients delete all keys soon after an owner returns. */
  DELETE_ALL(AbsenceScenarios.afterAbsence(Plan.Kind.DELETE_ALL)),
  /** Nodes join, leave and are removed while clients write. */
  MEMBERSHIP(MembershipScenarios::plan),
  /** Many requests and faults surround one change of owners. */
  OWNER_CHANGE(OwnerChangeScenarios::plan),
  /** A fault strikes at the moment when the owners decide a new replica set. */
  FAULT_AT_DECISION(DecisionScenarios::plan),
  /** A forced removal leaves only an owner that has missed writes. */
  FORCED_RECONFIGURATION(ForcedReconfigurationScenarios::plan),
  /** Clients write through a leaving node until it stops. */
  DEPARTURE(DepartureScenarios::plan),
  /** A key is deleted and collected repeatedly while nodes cannot always save their backup. */
  BACKUP_OF_DELETES(BackupScenarios::deletes),
  /** A continuous backup runs during another scenario. */
  BACKUP_UNDER_FAULTS(BackupScenarios::underFaults),
  /** Clients add items to one cart and merge its siblings. */
  CART(CartScenarios::plan),
  /** One client uses a key with times to live, while one owner after another fails. */
  LONE_CLIENT(LoneClientScenarios::faults),
  /** An owner misses several writes of one client and then coordinates the next. */
  STALE_OWNER(LoneClientScenarios::staleOwner),
  /** One client replaces its value just as it expires, with a stale owner. */
  WRITE_AT_EXPIRY(LoneClientScenarios::writeAtExpiry),
  /** Clients use a strong bucket during crashes, pauses and partitions. */
  STRONG(StrongScenarios::plain),
  /** Owners of a strong bucket also lose or roll back their disks. */
  STRONG_LOST_DISKS(StrongScenarios::lostDisks),
  /** Readers follow a strong bucket while one owner after another crashes or loses its disk. */
  STRONG_FEEDS(StrongScenarios::feeds),
  /** Workers block on a list to which other clients push jobs. */
  JOBS(StrongScenarios::jobs),
  /** As {@link #JOBS}, but the jobs are pushed in pipelines. */
  PIPELINED_JOBS((seed, random) -> StrongScenarios.jobs(seed, random).with(Option.PIPELINES)),
  /** Raft logs meet damaged tables, full disks and little memory. */
  RAFT_STORAGE_FAULTS(StrongScenarios::storageFaults),
  /** Strong and eventual requests meet the same faults, including those of storage. */
  MIXED(StrongScenarios::mixed),
  /** As {@link #MIXED}, with times to live that the Raft log measures. */
  STRONG_TTLS(StrongScenarios::timesToLive),
  /** A follower misses entries, and two leaders crash in succession. */
  RAFT_GAP(LostEntryScenarios.of(LostEntryScenarios::gap)),
  /** The leader leaves while a follower lacks entries. */
  RAFT_OWNER_LEAVES(LostEntryScenarios.of(story -> story.ownersLeave(4))),
  /** Both owners that have the newest entries leave. */
  RAFT_TWO_OWNERS_LEAVE(LostEntryScenarios.of(story -> story.ownersLeave(5))),
  /** A busy leader learns late that the owners have changed. */
  RAFT_LATE_LEADER(LostEntryScenarios.of(LostEntryScenarios::lateLeader)),
  /** An entry on a majority is overwritten, as in figure 3.7 of Ongaro, 2014. */
  RAFT_OVERWRITTEN_ENTRY(LostEntryScenarios.of(LostEntryScenarios::overwritten)),
  /**
   * Links fail in one or both directions, but every node still reaches a majority of the owners.
   */
  FAILED_LINKS(AvailabilityScenarios::failedLinks),
  /** A partition keeps a sealed owner from learning the decision. */
  LASTING_SEAL(AvailabilityScenarios::lastingSeal),
  /** Nodes relay messages around cut links during another scenario. */
  RELAYS_UNDER_FAULTS(AvailabilityScenarios::relaysUnderFaults);

  /** Builds a plan. Changing the order of its random draws changes what the recorded seeds run. */
  interface Planner {
    Plan plan(long seed, SplittableRandom random);
  }

  /**
   * Distance of the seeds in a series. It is odd and large, so that a few seeds already differ in
   * all options.
   */
  private static final long SEED_STEP = 397;

  private final Planner planner;

  Scenario(Planner planner) {
    this.planner = planner;
  }

  Plan plan(long seed) {
    return planner.plan(seed, new SplittableRandom(seed));
  }

  /** Returns the schedule at {@code index} in the series that starts with {@code firstSeed}. */
  Schedule inSeries(long firstSeed, long index) {
    return new Schedule(this, firstSeed + index * SEED_STEP, List.of(), List.of());
  }

  /** Discards draws that the recorded seeds expect at the start of a plan. */
  static void skipDraws(SplittableRandom random, int count) {
    for (int i = 0; i < count; i++) {
      random.nextInt();
    }
  }
}
