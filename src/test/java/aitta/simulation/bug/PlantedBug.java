package aitta.simulation.bug;

import aitta.simulation.check.Check;
import java.util.function.Supplier;

/**
 * Deliberate bugs that the simulation must find, to prove that its checks work. Each constant names
 * the {@link Check} that catches the bug, and a {@link aitta.simulation.scenario.Schedule} in which
 * the check fails.
 */
public enum PlantedBug implements Supplier<BugHooks> {
  /** Request ids start at one after every restart. */
  REUSED_REQUEST_IDS(
      AcknowledgementBugs::reusedRequestIds,
      Check.COPIES_ON_DISK,
      "late-replies:1000008529,-phases"),
  /** The timeout of a write that reaches a paused node begins only when the node resumes. */
  PAUSE_NOT_COUNTED(
      AcknowledgementBugs::pauseNotCounted, Check.NO_LATE_WRITE, "suspended-writer:1589"),
  /**
   * A replica executes a forwarded write without first checking with the forwarding node that the
   * write has not expired.
   */
  FORWARD_WITHOUT_APPROVAL(
      AcknowledgementBugs::forwardWithoutApproval, Check.NO_LATE_WRITE, "suspended-writer:398"),
  /**
   * A write is forwarded to a second owner because the first owner does not respond. The second
   * owner fails to replace the version that the first owner has already created for that write.
   */
  FIRST_ATTEMPT_SURVIVES(
      AcknowledgementBugs::firstAttemptSurvives,
      Check.NO_LATE_WRITE,
      "suspended-writer:1000003100,-phases"),
  /**
   * A replica applies the size limit that is meant for client writes to siblings that it receives
   * from other replicas.
   */
  JOIN_REFUSED_AT_CLIENT_LIMIT(
      AcknowledgementBugs::joinRefusedAtClientLimit,
      Check.COMES_TO_REST,
      "delayed-to-owner:1000000011,-phases"),
  /**
   * A write that requires a strict quorum counts acknowledgements from fallback nodes, which do not
   * own the key, towards that quorum.
   */
  STRICT_WRITE_COUNTS_HINTS(
      AcknowledgementBugs::strictWriteCountsHints, Check.COPIES_ON_DISK, "fallbacks:3574"),
  /**
   * A read that requires a strict quorum counts responses from fallback nodes, which do not own the
   * key, towards that quorum.
   */
  STRICT_READ_COUNTS_HINTS(
      AcknowledgementBugs::strictReadCountsHints,
      Check.STRICT_READ,
      "amnesia:26,-stopped-clocks,-impatient-clients,-narrow-limits,-abbreviated-contexts"),
  /** An owner acknowledges a version before it is on disk. */
  EARLY_ACKNOWLEDGEMENT(
      AcknowledgementBugs::earlyAcknowledgement, Check.COPIES_ON_DISK, "lost-dots:1"),
  /**
   * An owner that stores an overwrite does not report that it also holds a concurrent version,
   * which the overwrite did not replace.
   */
  SIBLING_NOT_REPORTED(
      AcknowledgementBugs::siblingNotReported, Check.OVERWRITE, "stale-replica:795"),
  /** An owner acknowledges a version and drops it. */
  DROPPED_WRITE(AcknowledgementBugs::droppedWrite, Check.COPIES_ON_DISK, "no-faults:1"),
  /** A fallback node acknowledges a hint and drops it. */
  DROPPED_HINT(AcknowledgementBugs::droppedHint, Check.COPIES_ON_DISK, "fallbacks:5956"),
  /** A replica's refusal of a write counts as an acknowledgement. */
  REFUSAL_COUNTS(
      AcknowledgementBugs::refusalCounts,
      Check.COPIES_ON_DISK,
      "lost-dots:859,-stopped-clocks,-clock-jumps"),
  /** A leaving node accepts hints although it is about to stop permanently. */
  HINT_AFTER_DECOMMISSION(
      AcknowledgementBugs::hintAfterDecommission,
      Check.COPIES_KEPT,
      "departure:2500000148,-abbreviated-contexts"),
  /** A crash loses the last acknowledged event. */
  LAST_EVENT_LOST(AcknowledgementBugs::lastEventLost, Check.COPIES_KEPT, "lost-dots:9132"),
  /** An owner acknowledges a tombstone and drops it. */
  DROPPED_DELETE(AcknowledgementBugs::droppedDelete, Check.COPIES_ON_DISK, "deletes:1"),
  /** A fallback node acknowledges a hint before it is on disk. */
  EARLY_HINT_ACKNOWLEDGEMENT(
      AcknowledgementBugs::earlyHintAcknowledgement,
      Check.COPIES_ON_DISK,
      "random-faults:3278,-held-messages,-narrow-limits,-abbreviated-contexts"),
  /**
   * A hint counts towards the write quorum w although the owner that it is meant for has already
   * been counted.
   */
  HINT_COUNTS_FOR_ANY_OWNER(
      AcknowledgementBugs::hintCountsForAnyOwner, Check.COPIES_KEPT, "slow-owner:399"),
  /** A node deletes a hint whose delivery the owner has acknowledged but not stored. */
  HINT_DELETED_UNDELIVERED(
      AcknowledgementBugs::hintDeletedUndelivered, Check.HINT_KEPT, "all-isolated:9529"),
  /** A quorum read waits for only one replica. */
  QUORUM_OF_ONE(AcknowledgementBugs::quorumOfOne, Check.QUORUM_SIZE, "stale-replica:1"),
  /**
   * A node believes other nodes' reports that a member is unreachable, although it receives
   * heartbeats from all members.
   */
  GOSSIP_BELIEVED(
      AvailabilityBugs::gossipBelieved, Check.SERVES_DESPITE_FAILED_LINKS, "failed-links:1"),
  /** A node stops without draining. */
  NO_DRAIN(AvailabilityBugs::noDrain, Check.SERVES_DURING_PLANNED_WORK, "rolling-restart:1"),
  /** A node that is still opening its data counts as serving. */
  STARTING_NODE_SERVES(
      AvailabilityBugs::startingNodeServes,
      Check.SERVES_DURING_PLANNED_WORK,
      "rolling-restart:1986"),
  /** A restarted node serves while a peer still takes it for down. */
  UNNOTICED_NODE_SERVES(
      AvailabilityBugs::unnoticedNodeServes,
      Check.SERVES_DURING_PLANNED_WORK,
      "rolling-restart:14293"),
  /** A node with a slow disk keeps leading ranges and coordinating writes. */
  NO_DISK_WATCH(AvailabilityBugs::noDiskWatch, Check.SERVES_DESPITE_SICK_DISK, "sick-disk:1"),
  /** A node that cannot reach the leader does not relay its messages through a node that can. */
  NO_RELAY(AvailabilityBugs::noRelay, Check.SERVES_DESPITE_FAILED_LINKS, "failed-links:1"),
  /**
   * While the owners of a range are changing, a replica that is sealed (closed to writes) refuses a
   * sloppy-quorum write. It should store the write as a hint for itself.
   */
  SEALED_OWNER_REFUSES_HINT(
      AvailabilityBugs::sealedOwnerRefusesHint, Check.SLOPPY_DESPITE_SEAL, "lasting-seal:1"),
  /**
   * While the owners of a range are changing, a replica that is sealed (closed to writes) refuses
   * sloppy-quorum reads. It should refuse only strict-quorum reads.
   */
  SEALED_OWNER_REFUSES_SLOPPY_READ(
      AvailabilityBugs::sealedOwnerRefusesSloppyRead,
      Check.SLOPPY_DESPITE_SEAL,
      "lasting-seal:795"),
  /**
   * A client resumes a change feed at a different replica. That replica treats the client's cursor
   * as a position in its own feed, although positions differ between replicas.
   */
  CURSOR_OF_ANOTHER_OWNER(FeedBugs::cursorOfAnotherOwner, Check.FEED_COMPLETE, "stale-replica:1"),
  /**
   * Two replicas record which position in one replica's change feed corresponds to which position
   * in the other's, but they swap the two positions.
   */
  SWAPPED_FEED_POSITIONS(FeedBugs::swappedFeedPositions, Check.FEED_COMPLETE, "stale-replica:1"),
  /** An owner that is still catching up tells clients that its change feed has no more changes. */
  EMPTY_FEED_WHILE_CATCHING_UP(
      FeedBugs::emptyFeedWhileCatchingUp, Check.FEED_CAUGHT_UP, "amnesia:2383"),
  /**
   * A change feed client that is behind resumes at another owner as if it had already received all
   * changes.
   */
  LAGGING_CURSOR_MOVES(FeedBugs::laggingCursorMoves, Check.FEED_COMPLETE, "feed-pages:1987"),
  /**
   * A change feed cursor stays valid although tombstones that it has not yet passed were
   * garbage-collected.
   */
  EXPIRED_CURSOR_ACCEPTED(
      FeedBugs::expiredCursorAccepted, Check.FEED_COMPLETE, "membership:1000022346/12"),
  /** The change feed of a strong bucket ignores change notifications from a new leader. */
  SIGNALS_OF_FIRST_OWNER_ONLY(
      FeedBugs::signalsOfFirstOwnerOnly, Check.FEED_KEEPS_UP, "strong-feeds:398"),
  /** A job that arrives just as a worker starts to wait does not wake it. */
  LOST_WAKEUP(JobBugs::lostWakeup, Check.JOB_WAKEUP, "jobs:17469"),
  /** A follower acknowledges an entry although it lacks the previous one. */
  ENTRY_AFTER_GAP(LostEntryBugs::entryAfterGap, Check.ONE_WRITE_ORDER, "raft-gap:5500000000"),
  /** A leader commits an entry of an earlier term by counting its copies. */
  OLD_TERM_COMMITTED(
      LostEntryBugs::oldTermCommitted,
      Check.ONE_WRITE_ORDER,
      "raft-overwritten-entry:5500000309/44,-abbreviated-contexts"),
  /**
   * An owner acknowledges Raft entries from the leader of a replica set that has already been
   * replaced.
   */
  SEALED_OWNER_APPENDS(
      LostEntryBugs::sealedOwnerAppends,
      Check.ONE_WRITE_ORDER,
      "raft-late-leader:5500000288/7/48,-abbreviated-contexts,+unfinalized,-phases"),
  /** The first Raft leader after an ownership change does not consult the previous owners. */
  PREVIOUS_OWNERS_IGNORED(
      LostEntryBugs::previousOwnersIgnored,
      Check.ROLLBACK_REPORTED,
      "raft-owner-leaves:398,+unfinalized"),
  /** The owners of a range change twice without a Raft leader being elected in between. */
  EPOCH_WITHOUT_LEADER(
      LostEntryBugs::epochWithoutLeader,
      Check.ONE_WRITE_ORDER,
      "raft-two-owners-leave:5500000007/38,+unfinalized"),
  /**
   * A node that has just become an owner of a range counts as up to date before it has received the
   * range's data.
   */
  NEW_OWNER_TRUSTED(
      OwnerBugs::newOwnerTrusted,
      Check.QUORUM_OVERLAP,
      "owner-change:1000004036/4/36/203,-abbreviated-contexts,-phases"),
  /** A leaving node stops before the others know the newest replica sets. */
  SILENT_DEPARTURE(OwnerBugs::silentDeparture, Check.COMES_TO_REST, "departure:57566/3,-phases"),
  /**
   * A new owner that is still catching up refuses to confirm that its peers' replicas have lost no
   * data.
   */
  NEW_OWNER_VERIFIES_NONEXISTENT_NODE(
      OwnerBugs::newOwnerVerifiesNobody,
      Check.COMES_TO_REST,
      "membership:22149/51,-held-messages,-stopped-clocks,-impatient-clients"),
  /**
   * After the other owners of a range were removed by force, the remaining owner counts as up to
   * date before an operator has accepted the possible data loss.
   */
  FORCED_OWNER_TRUSTED(
      OwnerBugs::forcedOwnerTrusted,
      Check.QUORUM_OVERLAP,
      "forced-reconfiguration:32737,-held-messages"),
  /**
   * A former owner drops its replica before any current owner has received all of the replica's
   * data.
   */
  REPLICA_DROPPED_EARLY(OwnerBugs::replicaDroppedEarly, Check.COPIES_KEPT, "shrinking:1589"),
  /**
   * A node that no longer owns a range reports that it has no replica of the range, although it
   * still has one.
   */
  FORMER_OWNER_HIDES_REPLICA(
      OwnerBugs::formerOwnerHidesReplica,
      Check.COMES_TO_REST,
      "forced-reconfiguration:80648657,-stopped-clocks,-abbreviated-contexts"),
  /** A sealed replica (one that has voted for the range's next replica set) serves strict reads. */
  SEALED_REPLICA_READ(
      OwnerBugs::sealedReplicaRead,
      Check.STRICT_READ,
      "fault-at-decision:17,-stopped-clocks,-impatient-clients,-narrow-limits,-abbreviated-contexts"),
  /**
   * A replica accepts a write that was sent for an old replica set, although the next replica set
   * is already decided.
   */
  OLD_EPOCH_WRITE(OwnerBugs::oldEpochWrite, Check.QUORUM_OVERLAP, "fault-at-decision:393825"),
  /**
   * In the Paxos vote on a range's next replica set, an acceptor does not report the replica set
   * that it has already accepted.
   */
  ACCEPTED_SET_HIDDEN(
      OwnerBugs::acceptedSetHidden, Check.ONE_REPLICA_SET, "fault-at-decision:1192"),
  /**
   * In the Paxos vote on a range's next replica set, an acceptor forgets its vote when it restarts.
   */
  VOTE_LOST_IN_RESTART(
      OwnerBugs::voteLostInRestart,
      Check.ONE_REPLICA_SET,
      "fault-at-decision:89,-stopped-clocks,-narrow-limits,-abbreviated-contexts"),
  /**
   * A listing reads from an owner that has just returned from an outage and is still missing
   * writes.
   */
  STALE_OWNER_LISTED(
      ReplicaBugs::staleOwnerListed, Check.LISTING, "listing:1000000580/3,-abbreviated-contexts"),
  /** A quorum listing reads from only one owner. */
  QUORUM_LISTING_OF_ONE(
      ReplicaBugs::quorumListingOfOne, Check.LISTING, "quorum-listing:1000000034"),
  /** A deletion of all keys skips the last key of each page. */
  DELETE_ALL_SKIPS_KEY(ReplicaBugs::deleteAllSkipsKey, Check.DELETE_ALL, "delete-all:1000000328"),
  /**
   * After a disk is replaced, the node's empty replica counts as up to date. That is correct only
   * in a new cluster.
   */
  LOST_REPLICA_TRUSTED(ReplicaBugs::lostReplicaTrusted, Check.QUORUM_OVERLAP, "amnesia:3971"),
  /** Peers confirm every replica as intact, even one that was rolled back. */
  ROLLBACK_UNNOTICED(
      ReplicaBugs::rollbackUnnoticed,
      Check.STRICT_READ,
      "amnesia:441,-impatient-clients,-abbreviated-contexts"),
  /**
   * A restarted replica claims that its peers have confirmed all its journal events, before they
   * have checked it for a rollback.
   */
  UNVERIFIED_EVENTS_CLAIMED(
      ReplicaBugs::unverifiedEventsClaimed,
      Check.QUORUM_OVERLAP,
      "amnesia:70088,-held-messages,-stopped-clocks,-abbreviated-contexts"),
  /**
   * A strict-quorum read counts responses from replicas that are still recovering missed writes.
   */
  CATCHING_UP_READ(
      ReplicaBugs::catchingUpRead,
      Check.STRICT_READ,
      "amnesia:26,-stopped-clocks,-impatient-clients,-narrow-limits,-abbreviated-contexts"),
  /**
   * An overwrite first reads the key's causal context from a quorum of replicas. With this bug, the
   * quorum may include replicas that are still recovering missed writes.
   */
  CATCHING_UP_CONTEXT(ReplicaBugs::catchingUpContext, Check.OVERWRITE, "stale-proposer:15087"),
  /**
   * In last-write-wins mode, a write must learn from a quorum of replicas whether the key already
   * has a newer timestamp. With this bug, the quorum may include replicas that are still recovering
   * missed writes and may therefore not know that timestamp.
   */
  CATCHING_UP_TIMESTAMP(
      ReplicaBugs::catchingUpTimestamp,
      Check.LATEST_WINS,
      "amnesia:50007075,-held-messages,-impatient-clients,-narrow-limits,-clock-jumps,-abbreviated-contexts"),
  /** A replica declares itself caught up without an anti-entropy exchange. */
  CAUGHT_UP_TOO_EARLY(ReplicaBugs::caughtUpTooEarly, Check.QUORUM_OVERLAP, "amnesia:3971"),
  /** Anti-entropy acknowledges versions and drops them. */
  EXCHANGE_STORES_NOTHING(
      ReplicaBugs::exchangeStoresNothing, Check.COMES_TO_REST, "random-faults:2383"),
  /**
   * After a crash, a replica reuses its writer id (its identity in version vectors), so two
   * versions can get the same identifier.
   */
  REUSED_DOT(SiblingsBugs::reusedDot, Check.DOT_USED_ONCE, "lost-dots:13896,-phases"),
  /**
   * As {@link #REUSED_DOT}, in a run where the replica still has the dot, so an invariant fails.
   */
  REUSED_STORED_DOT(SiblingsBugs::reusedDot, Check.NO_ACTOR_FAILURE, "lost-dots:9529"),
  /**
   * The coordinator adds older, superseded versions to the causal context that a client sent. With
   * this bug, it also adds a version that the client has not seen.
   */
  HISTORY_OF_UNSEEN_VERSION(
      SiblingsBugs::historyOfUnseenVersion, Check.NO_LOST_WRITE, "no-faults:1192"),
  /** A replica discards a value up to five seconds before it expires. */
  VALUE_DISCARDED_EARLY(
      TombstoneBugs::valueDiscardedEarly, Check.WRITTEN_VERSIONS, "write-at-expiry:41000398"),
  /** A replica stores a version without its expiry. */
  EXPIRY_DROPPED(SiblingsBugs::expiryDropped, Check.SINGLE_COPY, "stale-owner:1589"),
  /** A read returns only one sibling, but with a causal context that covers all siblings. */
  CART_SIBLING_HIDDEN(SiblingsBugs::cartSiblingHidden, Check.CART_ITEMS, "cart:1"),
  /** A version is replicated without the causal context of the versions that it has replaced. */
  TRUNCATED_CONTEXT(
      SiblingsBugs::truncatedContext,
      Check.REPLACED_STAYS_GONE,
      "stale-replica:54,-impatient-clients,-narrow-limits,-abbreviated-contexts"),
  /**
   * A replica sends a new version to the other replicas without the concurrent versions (siblings)
   * of the same key.
   */
  SIBLING_SENT_ALONE(SiblingsBugs::siblingSentAlone, Check.NO_LOST_WRITE, "random-faults:3971/4"),
  /**
   * An owner that stores a last-write-wins write does not report that it already has a version with
   * a newer timestamp.
   */
  NEWER_TIMESTAMP_IGNORED(
      SiblingsBugs::newerTimestampIgnored,
      Check.LATEST_WINS,
      "stale-replica:691,-impatient-clients,-clock-jumps"),
  /**
   * A replica responds to a read with its versions, but without the causal context of the versions
   * that they replaced.
   */
  READ_WITHOUT_CONTEXT(
      SiblingsBugs::readWithoutContext, Check.REPLACED_STAYS_GONE, "stale-replica:5162"),
  /** A merge keeps only one sibling. */
  MERGE_KEEPS_ONE_SIBLING(
      SiblingsBugs::mergeKeepsOneSibling, Check.NO_LOST_WRITE, "no-faults:1192"),
  /** A replica overwrites its siblings with the incoming ones instead of merging the two sets. */
  STORE_WITHOUT_MERGE(SiblingsBugs::storeWithoutMerge, Check.NO_LOST_WRITE, "random-faults:1"),
  /** An overwrite discards the context that it has read from other owners. */
  OVERWRITE_WITHOUT_CONTEXT(
      SiblingsBugs::overwriteWithoutContext,
      Check.OVERWRITE,
      "stale-replica:194,-held-messages,-stopped-clocks,-abbreviated-contexts"),
  /** Read repair writes a causal context without the versions that belong to it. */
  REPAIR_WITHOUT_VERSIONS(
      SiblingsBugs::repairWithoutVersions, Check.STRICT_READ, "stale-replica:1589"),
  /** A follower applies half of a transaction. */
  HALF_A_TRANSACTION(StrongBugs::halfATransaction, Check.COMES_TO_REST, "strong:5000000000"),
  /**
   * All increments that are batched in one Raft entry start from the last committed value, instead
   * of from each other's results.
   */
  STALE_INCREMENT(StrongBugs::staleIncrement, Check.STRONG_RESPONSE, "strong:5000000003"),
  /** A leader serves reads without confirming that it still leads. */
  UNCONFIRMED_READ(StrongBugs::unconfirmedRead, Check.ONE_WRITE_ORDER, "strong:3177"),
  /** A write is acknowledged before a majority has stored its Raft entry. */
  RESPONSE_BEFORE_COMMIT(StrongBugs::responseBeforeCommit, Check.ONE_WRITE_ORDER, "strong:3574/5"),
  /** A follower applies entries before they are committed. */
  APPLY_BEFORE_COMMIT(
      StrongBugs::applyBeforeCommit, Check.ROLLBACK_REPORTED, "strong:5000000331,-phases"),
  /** A write is sent to another leader after its response was lost. */
  WRITE_RETRIED(StrongBugs::writeRetried, Check.EXECUTED_ONCE, "strong:1192"),
  /** A leader executes a write after its deadline. */
  LEADER_IGNORES_DEADLINE(
      StrongBugs::leaderIgnoresDeadline, Check.NO_LATE_WRITE, "strong-late-writes:1"),
  /** A leader does not recognize a write that arrives again. */
  DUPLICATE_NOT_DETECTED(StrongBugs::duplicateNotDetected, Check.EXECUTED_ONCE, "strong:7147"),
  /**
   * A leader refuses a request because of the effect of earlier writes, and sends the refusal
   * before those writes are committed.
   */
  REFUSAL_BEFORE_COMMIT(
      StrongBugs::refusalBeforeCommit, Check.ONE_WRITE_ORDER, "strong:5000007940"),
  /** Objects expire by the leader's wall clock instead of by the timestamps in the Raft log. */
  EXPIRY_BY_LEADER_CLOCK(StrongBugs::expiryByLeaderClock, Check.LOG_TIME, "strong:795"),
  /** The store deletes the damaged rows of a Raft table without recording a hole. */
  DAMAGE_NOT_RECORDED(
      StrongBugs::damageNotRecorded, Check.NO_ACTOR_FAILURE, "raft-storage-faults:795"),
  /** A Raft replica that has lost its disk votes as if it were a new member. */
  LOST_LOG_VOTES(StrongBugs::lostLogVotes, Check.ONE_WRITE_ORDER, "strong-lost-disks:795"),
  /**
   * A Raft replica that has lost its disk recovers its term from its peers, but not the index of
   * the last entry that it may have acknowledged.
   */
  LOST_LOG_RECOVERS_ONLY_TERM(
      StrongBugs::lostLogRecoversOnlyTerm, Check.ONE_WRITE_ORDER, "strong-lost-disks:795"),
  /** A node that was restored from a backup delivers its outdated hints. */
  OLD_HINTS_DELIVERED(
      TombstoneBugs::oldHintsDelivered,
      Check.REPLACED_STAYS_GONE,
      "deletes:1300,-stopped-clocks,-impatient-clients,-abbreviated-contexts"),
  /** A tombstone is garbage-collected, and its round dropped, before the backup has saved them. */
  COLLECTED_BEFORE_BACKUP(
      TombstoneBugs::collectedBeforeBackup, Check.BACKUP_RESTORES, "backup-of-deletes:51009925"),
  /**
   * Replicas exchange data without checking that both have applied the same rounds of tombstone
   * garbage collection.
   */
  COLLECTIONS_NOT_COMPARED(
      TombstoneBugs::collectionsNotCompared, Check.REPLACED_STAYS_GONE, "deletes:398"),
  /**
   * A tombstone is garbage-collected only because it is old, without checking that every owner has
   * it.
   */
  COLLECTED_BY_AGE(TombstoneBugs::collectedByAge, Check.COPIES_KEPT, "deletes:58757,-phases"),
  /** A tombstone is garbage-collected although a node still stores a hint for the same key. */
  COLLECTION_IGNORES_HINTS(
      TombstoneBugs::collectionIgnoresHints,
      Check.OVERWRITE,
      "undelivered-hint:418,-held-messages,-impatient-clients,-abbreviated-contexts"),
  /** A majority of the seeds creates a ring, without waiting for the other seeds. */
  RING_BY_MAJORITY(BootstrapBugs::ringByMajority, Check.ONE_CLUSTER, "replaced-disks:3574"),
  /** A node with {@code AITTA_INITIAL_NODES=0} helps to create a ring anyway. */
  JOIN_ONLY_IGNORED(BootstrapBugs::joinOnlyIgnored, Check.ONE_CLUSTER, "replaced-disks:1192"),
  /** A probe does not say which member its sender expects at the probed address. */
  MISSING_MEMBER_NOT_NAMED(
      BootstrapBugs::missingMemberNotNamed, Check.SECOND_CLUSTER_STOPS, "second-cluster:1"),
  /** A node does not record in its data directory that it was removed. */
  REMOVAL_FORGOTTEN(BootstrapBugs::removalForgotten, Check.REMOVED_STAYS_OUT, "mutual-removal:1"),
  /** A member downs the members that it cannot reach. */
  UNREACHABLE_MEMBER_DOWNED(
      BootstrapBugs::unreachableMemberDowned, Check.NO_RESTART, "restarts:2383"),
  /** Only the node with the lowest id reports that it is in a Pekko cluster. */
  MEMBERSHIP_CONCEALED(
      BootstrapBugs::membershipConcealed, Check.ONE_PEKKO_CLUSTER, "restarts:3574"),
  /** A node joins without hearing from the members that may have admitted its earlier system. */
  OTHER_MEMBERS_CONCEALED(BootstrapBugs::otherMembersConcealed, Check.ALL_UP, "first-start:171127"),
  /** A node reports an unchanged status after it has formed the Pekko cluster. */
  STATUS_NEVER_RENEWED(BootstrapBugs::statusNeverRenewed, Check.ALL_UP, "restarts:1"),
  /** Nodes whose digests differ do not exchange their states. */
  DIGESTS_IGNORED(BootstrapBugs::digestsIgnored, Check.COMES_TO_REST, "outsiders:1192"),
  /**
   * A node with an empty disk serves with the default settings until gossip brings the real ones.
   */
  SETTINGS_NOT_AWAITED(
      SettingsBugs::settingsNotAwaited, Check.BUCKET_STAYS_STRONG, "late-settings:1"),
  /** Owners and fallback nodes trust the coordinator's choice of the engine. */
  CONSISTENCY_NOT_CHECKED(
      SettingsBugs::consistencyNotChecked, Check.BUCKET_STAYS_STRONG, "restored-settings:1"),
  /** Nodes that return from snapshots repeat the Raft terms that they have forgotten. */
  NO_TERM_STRIDE(RollbackBugs::noTermStride, Check.EQUAL_AFTER_ROLLBACK, "all-snapshots:23821"),
  /** An eventual replica that was rolled back catches up, but does not tell its node. */
  EVIDENCE_STAYS_IN_RANGE(
      RollbackBugs::evidenceStaysInRange, Check.NO_LOST_WRITE, "one-snapshot:11514"),
  /** A node never learns that a peer remembers a Raft vote or entry that it has forgotten. */
  PROMISES_IGNORED(RollbackBugs::promisesIgnored, Check.ROLLBACK_DETECTED, "one-snapshot:2780"),
  /** {@code aitta mark-restored} has no effect. */
  DECLARATION_IGNORED(RollbackBugs::declarationIgnored, Check.NO_LOST_WRITE, "one-snapshot:11911"),
  /** A peer reports a rollback for every replica that has restarted. */
  RESTART_TAKEN_FOR_ROLLBACK(
      RollbackBugs::restartTakenForRollback, Check.ROLLBACK_REPORTED, "one-snapshot:1"),
  /** After N was lowered, a replica that lost its disk catches up without the dropped owner. */
  DROPPED_OWNER_NOT_ASKED(OwnerBugs::droppedOwnerNotAsked, Check.QUORUM_OVERLAP, "shrinking:9132"),
  /** After N was lowered, a Raft replica that lost its disk recovers without the dropped owner. */
  DROPPED_VOTER_NOT_ASKED(
      LostEntryBugs::previousOwnersIgnored, Check.ONE_WRITE_ORDER, "shrinking:1589"),
  /** A range drops several owners in a row, without anti-entropy in between. */
  SHRINKS_WITHOUT_COMPARISON(
      OwnerBugs::stepWithoutComparison, Check.QUORUM_OVERLAP, "shrinking:398"),
  /** A range drops several owners in a row, without a Raft entry in between. */
  SHRINKS_WITHOUT_LEADER(
      LostEntryBugs::epochWithoutLeader, Check.ONE_WRITE_ORDER, "shrinking:27146,-phases"),
  /** The owners change as soon as the future owner has copied the eventual data. */
  LEARNER_NOT_AWAITED(OwnerBugs::learnerNotAwaited, Check.OWNERS_HAVE_COPIES, "slow-handoff:398"),
  /** A sloppy read needs as many responses as a majority of the owners in all regions. */
  QUORUM_OF_ALL_REGIONS(
      AvailabilityBugs::quorumOfAllRegions, Check.SERVES_DESPITE_REGION_FAULT, "sealed-region:1");

  public final Check check;
  public final String schedule;
  private final Supplier<BugHooks> hooks;

  PlantedBug(Supplier<BugHooks> hooks, Check check, String schedule) {
    this.hooks = hooks;
    this.check = check;
    this.schedule = schedule;
  }

  @Override
  public BugHooks get() {
    return hooks.get();
  }
}
