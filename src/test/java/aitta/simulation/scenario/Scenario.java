package aitta.simulation.scenario;

import java.util.List;
import java.util.SplittableRandom;

/**
 * A family of simulation plans that is designed to expose one kind of bug. The seed selects the
 * nodes, times and other details.
 */
public enum Scenario {
  /**
   * One owner returns after missing writes, while the second owner has lost its disk and the third
   * is unreachable.
   */
  AMNESIA(BasicScenarios.of(Script::amnesia)),
  /** An owner misses writes, returns, and serves requests while another owner is unreachable. */
  STALE_REPLICA(BasicScenarios.of(Script::staleReplica)),
  /**
   * An owner misses a delete, or is restored from a backup after the tombstone was
   * garbage-collected.
   */
  DELETES(BasicScenarios.of(Script::deletes)),
  /** Most owners are unreachable, and the fallback nodes fail too. */
  FALLBACKS(BasicScenarios.of(Script::fallbacks)),
  /** Many clients overwrite one key while its owners fail. */
  CONTENTION(BasicScenarios::contention),
  /** An owner crashes after replicating new versions, but before they reach its own disk. */
  LOST_DOTS(BasicScenarios.of(Script::lostDots)),
  /** A value is deleted while a fallback node cannot deliver its hint. */
  UNDELIVERED_HINT(BasicScenarios::undeliveredHint),
  /** An owner restarts so quickly that responses to its previous process still arrive. */
  LATE_REPLIES(BasicScenarios.of(Script::lateReplies)),
  /** Clients send random requests, and nothing fails. */
  NO_FAULTS(BasicScenarios.of(Script::quiet)),
  /** Random requests are interleaved with random faults. */
  RANDOM_FAULTS(BasicScenarios::randomFaults),
  /** All nodes restart from copies of their disks in the middle of another scenario. */
  COPIED_DISKS(BasicScenarios::copiedDisks),
  /** Clients write with w=all while one owner is down and another is slow. */
  SLOW_OWNER(BasicScenarios::slowOwner),
  /**
   * Clients page through the change feed of several keys, and an owner loses changes that no other
   * owner has.
   */
  FEED_PAGES(BasicScenarios::feedPages),
  /** Writes reach an isolated owner long after the other owners have applied them. */
  DELAYED_TO_OWNER(DelayedMessageScenarios::toAnOwner),
  /** A client writes through an isolated node, which is reconnected before the timeout. */
  DELAYED_WRITE(DelayedMessageScenarios::throughAnyNode),
  /** A node is suspended during a write, and the client continues through other nodes. */
  SUSPENDED_WRITER(AbsenceScenarios::suspendedWriter),
  /** Every node is isolated and accepts writes up to the sibling limit. */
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
  /** After a forced removal, the range's only remaining owner is one that has missed writes. */
  FORCED_RECONFIGURATION(ForcedReconfigurationScenarios::plan),
  /** Clients write through a leaving node until it stops. */
  DEPARTURE(DepartureScenarios::plan),
  /**
   * A key is repeatedly deleted and its tombstone garbage-collected, while nodes cannot always save
   * their backup.
   */
  BACKUP_OF_DELETES(BackupScenarios::deletes),
  /** A continuous backup runs during another scenario. */
  BACKUP_UNDER_FAULTS(BackupScenarios::underFaults),
  /** Clients add items to one cart and merge its siblings. */
  CART(CartScenarios::plan),
  /**
   * A single client reads and writes a key with a time to live, while the owners fail one at a
   * time.
   */
  LONE_CLIENT(LoneClientScenarios::faults),
  /**
   * An owner misses several writes of one client, and then coordinates that client's next write.
   */
  STALE_OWNER(LoneClientScenarios::staleOwner),
  /** A single client overwrites its value just as the value expires, while one owner is stale. */
  WRITE_AT_EXPIRY(LoneClientScenarios::writeAtExpiry),
  /** Clients use a strong bucket during crashes, pauses and partitions. */
  STRONG(StrongScenarios::plain),
  /** Owners of a strong bucket also lose or roll back their disks. */
  STRONG_LOST_DISKS(StrongScenarios::lostDisks),
  /**
   * Clients follow the change feed of a strong bucket, while the owners crash or lose their disks
   * one at a time.
   */
  STRONG_FEEDS(StrongScenarios::feeds),
  /** Writes to a strong bucket are held up on a link until their deadlines have passed. */
  STRONG_LATE_WRITES(StrongScenarios::lateWrites),
  /** Strong writes that must not be resent are in flight while their leaders change. */
  STRONG_HTTP_WRITES(StrongScenarios::httpWrites),
  /** Workers block on a list to which other clients push jobs. */
  JOBS(StrongScenarios::jobs),
  /** Like {@link #JOBS}, but the jobs are pushed in pipelines. */
  PIPELINED_JOBS((seed, random) -> StrongScenarios.jobs(seed, random).with(Option.PIPELINES)),
  /** Raft replicas run with damaged tables, full disks and little memory. */
  RAFT_STORAGE_FAULTS(StrongScenarios::storageFaults),
  /** Strong and eventual requests run under the same faults, including storage faults. */
  MIXED(StrongScenarios::mixed),
  /**
   * Like {@link #MIXED}, but writes carry a time to live, which is measured by the timestamps in
   * the Raft log.
   */
  STRONG_TTLS(StrongScenarios::timesToLive),
  /** A follower misses entries, and two leaders crash in succession. */
  RAFT_GAP(LostEntryScenarios.of(LostEntryScenarios::gap)),
  /** The leader leaves while a follower lacks entries. */
  RAFT_OWNER_LEAVES(LostEntryScenarios.of(story -> story.ownersLeave(4))),
  /** Both owners that have the newest entries leave. */
  RAFT_TWO_OWNERS_LEAVE(LostEntryScenarios.of(story -> story.ownersLeave(5))),
  /** A busy leader learns late that the owners have changed. */
  RAFT_LATE_LEADER(LostEntryScenarios.of(LostEntryScenarios::lateLeader)),
  /** A Raft entry that a majority has stored is overwritten, as in figure 3.7 of Ongaro, 2014. */
  RAFT_OVERWRITTEN_ENTRY(LostEntryScenarios.of(LostEntryScenarios::overwritten)),
  /**
   * Links fail in one or both directions, but every node still reaches a majority of the owners.
   */
  FAILED_LINKS(AvailabilityScenarios::failedLinks),
  /** The disk of one owner is slow or hangs. */
  SICK_DISK(AvailabilityScenarios::sickDisk),
  /** Disks are slow while nodes crash and freeze, and messages are lost. */
  SICK_DISKS_UNDER_FAULTS(AvailabilityScenarios::sickDisksUnderFaults),
  /**
   * A partition keeps an owner that has voted for a new replica set from learning the result, so
   * the owner's replica stays sealed (closed to strict requests).
   */
  LASTING_SEAL(AvailabilityScenarios::lastingSeal),
  /** Nodes relay messages around cut links during another scenario. */
  RELAYS_UNDER_FAULTS(AvailabilityScenarios::relaysUnderFaults),
  /** Nodes with empty directories start in any order, during crashes, pauses and partitions. */
  FIRST_START(WholeNodeScenarios::firstStart),
  /** A member fails while a new node joins, possibly before it has told the others of that node. */
  INTERRUPTED_JOIN(WholeNodeScenarios::interruptedJoin),
  /**
   * The feature level rises on all nodes if an operator finalizes an upgrade, otherwise on none.
   */
  UPGRADE(WholeNodeScenarios::upgrade),
  /** Up to nine nodes start at once. Some or all then restart, during pauses and partitions. */
  RESTARTS(WholeNodeScenarios::restarts),
  /** Pekko Cluster admits no node during another scenario with whole nodes. */
  OUTSIDERS(WholeNodeScenarios::outsiders),
  /** Several nodes return with empty disks, while the nodes that have the ring are unreachable. */
  REPLACED_DISKS(WholeNodeScenarios::replacedDisks),
  /** All seeds lose their disks and create a second cluster, which the first one then finds. */
  SECOND_CLUSTER(WholeNodeScenarios::secondCluster),
  /** A node catches up over links with little bandwidth, while clients keep writing. */
  SLOW_LINKS(WholeNodeScenarios::slowLinks),
  /**
   * Some strong requests and jobs run on worker threads, or wait for memory, beyond their timeout.
   */
  STRONG_SLOW_REQUESTS((seed, random) ->
      (seed % 3 == 0 ? StrongScenarios.jobs(seed, random) : StrongScenarios.plain(seed, random))
          .with(Option.SLOW_REQUESTS)),
  /**
   * An empty replica copies several keys in pieces, while clients write and either side crashes.
   */
  REFILL(BasicScenarios::refill),
  /** Disk corruption destroys rows in several replicas of one range. */
  DAMAGED_REPLICAS(BasicScenarios::damagedReplicas),
  /** A node's leave is started and cancelled in a loop, while ranges move and nodes fail. */
  CANCELLED_LEAVES(DepartureScenarios::cancelledInALoop),
  /** Two concurrent leaves are cancelled halfway, and then a third node leaves. */
  TWO_CANCELLED_LEAVES(DepartureScenarios::twoCancelled),
  /** The number of replicas goes up and down between 1 and 9, during random faults. */
  CHANGING_REPLICAS(ReplicationScenarios::changingReplicas),
  /** Nodes join and leave and N changes while transfers are slow, and nodes fail. */
  SLOW_HANDOFF(ReplicationScenarios::slowHandoff),
  /** The proposer and the new owner miss the last write before a decision, and are then cut off. */
  STALE_PROPOSER(DecisionScenarios::staleProposer),
  /** Regions are added, resized, reordered and dropped, during random faults. */
  CHANGING_REGIONS(ReplicationScenarios::changingRegions),
  /** A range drops an owner that has its last writes, and another such owner may lose its disk. */
  SHRINKING(ReplicationScenarios::shrinking),
  /** The two sides of a partition set different replication plans. */
  TWO_PLANS(ReplicationScenarios::twoPlans),
  /** The number of replicas changes during another scenario. */
  REPLICAS_UNDER_FAULTS(ReplicationScenarios::duringAnotherScenario),
  /** Only one owner of a region is left, or all its owners have empty disks. */
  LAST_NODE_OF_REGION(RegionScenarios::lastNodeOfRegion),
  /** A region is away for more writes than the hint stores can hold. */
  LONG_PARTITION(RegionScenarios::longPartition),
  /** A partition leaves all owners in one region sealed. */
  SEALED_REGION(RegionScenarios::sealedRegion),
  /** A region fails permanently, and an operator removes it. */
  DEAD_REGION(RegionScenarios::deadRegion),
  /** Whole nodes in two regions store and gossip replication plans during faults. */
  GOSSIPED_PLANS(WholeNodeScenarios::gossipedPlans),
  /**
   * Two regions of whole nodes remove each other by force, and then meet again. With an odd seed,
   * only one removes the other.
   */
  MUTUAL_REMOVAL(WholeNodeScenarios::mutualRemoval),
  /** An operator gives up the region that has most owners, while a continuous backup runs. */
  LOST_MAJORITY(RegionScenarios::lostMajority),
  /** An owner returns from before two tombstone collections, while two others are damaged. */
  OUTDATED_SURVIVOR(BasicScenarios::outdatedSurvivor),
  /** An owner is removed while the others have damaged rows in both engines. */
  DAMAGED_SURVIVORS(BasicScenarios::damagedSurvivors),
  /** Buckets are made strong while nodes join or lose their disks, and the settings are delayed. */
  LATE_SETTINGS(WholeNodeScenarios::lateSettings),
  /**
   * A node starts alone with settings from before a bucket was made strong, and then reconnects.
   */
  RESTORED_SETTINGS(WholeNodeScenarios::restoredSettings),
  /** One node returns from a volume snapshot, while the second is down and the third lags. */
  ONE_SNAPSHOT(SnapshotScenarios::oneNode),
  /** The nodes return from volume snapshots of different moments, and start in any order. */
  ALL_SNAPSHOTS(SnapshotScenarios::allNodes),
  /** Like {@link #ONE_SNAPSHOT}, but the node has gained ranges since, and restarts alone. */
  OUTDATED_RING(SnapshotScenarios::outdatedRing),
  /** Nodes restart, join and leave one at a time, behind a load balancer. */
  ROLLING_RESTART(AvailabilityScenarios::rollingRestart);

  /** Builds a plan. Changing the order of its random draws changes what the recorded seeds run. */
  interface Planner {
    Plan plan(long seed, SplittableRandom random);
  }

  /**
   * The difference between consecutive seeds in a series. It is odd and large, so that even a few
   * seeds switch each seed-dependent {@link Option} both on and off.
   */
  private static final long SEED_STEP = 397;

  private final Planner planner;

  Scenario(Planner planner) {
    this.planner = planner;
  }

  public Plan plan(long seed) {
    return planner.plan(seed, new SplittableRandom(seed));
  }

  /** Returns the schedule at {@code index} in the series that starts with {@code firstSeed}. */
  public Schedule inSeries(long firstSeed, long index) {
    return new Schedule(this, firstSeed + index * SEED_STEP, List.of(), List.of());
  }

  /**
   * Discards {@code count} random numbers, so that recorded seeds keep producing the same plans.
   */
  static void skipDraws(SplittableRandom random, int count) {
    for (int i = 0; i < count; i++) {
      random.nextInt();
    }
  }
}
