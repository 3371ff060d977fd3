package aitta.core.raft;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.raft.Effects.Notification;
import aitta.core.raft.Effects.OutgoingMessage;
import aitta.core.raft.Message.Body;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Raft algorithm for one replica of a key range, as a pure state machine. The caller (the
 * shell) passes in one {@link Fact} at a time and carries out the returned {@link Effects}. Not
 * thread-safe.
 *
 * <p>The first input must be a {@link Fact.Signal#TICK}. To commit a change, the shell gets the
 * next position from {@link #nextProposalPosition}, executes all waiting commands against the
 * applied state, and proposes one entry at that position. Any input may change or revoke the
 * position, so the shell must check it again after each one.
 *
 * <pre>
 * effects = raft.on(fact, now)
 * apply the committed entries; persist their changes together with effects.write
 * send the messages, handle the notifications, set the timer to effects.wakeAtMillis
 * once the write is on disk: raft.on(new Persisted(write.number()), now)
 * if commands are waiting and there is a position for a proposal:
 *   content = the changes of executing the commands in order on the applied state
 *   raft.on(new Propose(position, content), now)
 * </pre>
 *
 * <p>The protocol holds the contents of an entry only until the entry is on disk. Afterwards it
 * loads them through {@link StoredEntries}, to apply them or to send them to a follower.
 *
 * <p>After each start, the replica asks its peers whether it has lost votes or entries. If the
 * shell already knows that the disk may be stale, it passes {@link PersistentState#lost}.
 */
public final class RaftProtocol {
  /** The wake-up time that means that no timer is set. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The largest argument of {@link #setTermStride}. */
  public static final int MAX_TERM_STRIDE = 1 << 16;

  static final int RESPONSE_TIMEOUT_MILLIS = 500;

  private static final int MAX_TIMEOUT_DOUBLINGS = 4;

  /**
   * Maximum number of times that the delay between pre-vote rounds doubles. Without this backoff,
   * the pre-votes of hundreds of ranges would keep busy nodes from responding to any of them.
   */
  private static final int MAX_BACKOFF_DOUBLINGS = 3;

  private final NodeId self;
  private long maxBytes = Long.MAX_VALUE;
  // The lowest index after which the caller needs the entries for a snapshot that it serves.
  private long snapshotIndex = Long.MAX_VALUE;
  private final RandomGenerator random;
  private final StoredEntries stored;

  private Members members;
  private Set<NodeId> learners = Set.of(); // may include this replica
  private HardState state;
  private LogOutline entries;
  private List<Entry> unwritten = List.of(); // the entries after the last one on disk
  private WriteProgress disk;
  private RaftRole role;
  private long commitIndex; // highest index known to be committed
  private long lastApplied; // highest index emitted to be applied
  private long minMatchIndex; // highest index that no owner needs from the log anymore
  private Map<NodeId, Promise> promises; // votes and acknowledgements received from each peer
  // The epoch in which an operator accepted data loss, or 0 if that has not happened since startup.
  private int lossAcceptedIn;
  private boolean isCopyingSurvivor; // see copySurvivor
  private boolean isVerified = true; // see setVerified
  private int termStride = 1;
  private Position detached = Position.START;
  private long wakeAt = Long.MIN_VALUE / 2; // the first tick is due immediately
  // The number of pre-vote rounds since a leader was last known, up to a limit. Each round doubles
  // the delay before the next.
  private int trials;
  private int termsWithoutCommit; // consecutive terms, including the current one
  private Set<NodeId> unreachable = Set.of();
  private boolean avoidsLeadership;
  private Set<NodeId> passedOver = Set.of();
  private DeferredResponses held = DeferredResponses.NONE;
  private @Nullable EffectsBuilder
      reaction; // effects of the input being processed; null between inputs

  /**
   * Creates a replica from its persisted state.
   *
   * @param members the configuration of the newest epoch that the caller knows
   * @param stored loads the entries of {@code saved}, and those of each {@link Write} that has been
   *     reported as persisted
   * @param random randomizes election timeouts
   */
  public RaftProtocol(
      NodeId self,
      Members members,
      PersistentState saved,
      StoredEntries stored,
      RandomGenerator random) {
    if (members.epoch() < saved.state().epoch()) {
      throw new IllegalArgumentException(
          "the persisted state "
              + saved.state()
              + " has a newer epoch than the configuration "
              + members);
    }
    this.self = self;
    this.members = members;
    this.random = random;
    state = saved.state().epoch(members.epoch());
    this.stored = stored;
    entries = saved.log();
    HardState onDisk = state.isLost() ? null : saved.state();
    disk = new WriteProgress(0, false, onDisk, entries.lastIndex(), entries.lastIndex());
    commitIndex = saved.applied();
    lastApplied = saved.applied();
    promises = keptIn(members, saved.state().epoch(), saved.promises());
    role = Recovering.begin(this, false);
  }

  /**
   * Returns the position of the next entry if this replica may propose one now, that is, if it is
   * the leader and has applied all earlier entries.
   */
  public Optional<Position> nextProposalPosition() {
    return role instanceof Leader leader && leader.canPropose(this)
        ? Optional.of(new Position(state.epoch(), state.term(), entries.lastIndex() + 1))
        : Optional.empty();
  }

  /** Returns the newest epoch that this replica knows. */
  public int epoch() {
    return state.epoch();
  }

  /** Returns the configuration of that epoch. */
  public Members members() {
    return members;
  }

  public boolean isLeader() {
    return role instanceof Leader;
  }

  /** Returns whether this replica is copying the range as a future owner. */
  public boolean isLearner() {
    return learners.contains(self);
  }

  /** Returns the current leader as far as this replica knows, which may be the replica itself. */
  public Optional<NodeId> leader() {
    return role instanceof Leader
        ? Optional.of(self)
        : Optional.ofNullable(role instanceof Follower follower ? follower.leader() : null);
  }

  /**
   * Returns the confirmation that this replica gives its leader until the next input. The caller
   * may use it on any thread, but must replace it after each input, before it carries out the
   * effects.
   *
   * @return empty unless this replica is a follower on which a {@link Message.Confirm} would have
   *     no effect other than the response. For example, a follower that has pinged its leader must
   *     see the request, because the request stops its election timer
   */
  public Optional<Confirmation> confirmation() {
    boolean isFollowing = role instanceof Follower follower && follower.leader() != null;
    return isFollowing && isWhole() && wakeAt == NEVER
        ? Optional.of(new Confirmation(state.epoch(), state.term()))
        : Optional.empty();
  }

  /**
   * Returns whether one follower's confirmation is enough to serve a read, in place of a {@link
   * Fact.Read}.
   *
   * @param confirmation obtained from {@link #confirmation} on {@code follower} after the read
   *     began
   */
  public boolean isConfirmedBy(NodeId follower, Confirmation confirmation) {
    return nextProposalPosition().isPresent()
        && confirmation.equals(new Confirmation(state.epoch(), state.term()))
        && members.hasMajority(List.of(self, follower));
  }

  /**
   * Returns whether this replica may vote on the range's next set of owners, which requires an
   * entry of the current epoch on disk. Without this rule, two consecutive changes of owners could
   * lose entries that were committed before the first change.
   */
  public boolean canReconfigure() {
    return canLead() && entries.at(disk.durableIndex()).epoch() == state.epoch();
  }

  /**
   * Returns the votes and acknowledgements that peers have given this replica. The caller must
   * persist them, so that this replica can inform a peer that has lost its disk of the loss.
   */
  public Map<NodeId, Promise> promises() {
    return promises;
  }

  /**
   * Returns whether this replica cannot continue because data may have been lost. The replica has
   * lost data itself, it {@link #hasDiverged}, or too many nodes that may have had the last entry
   * have left the cluster. It stays blocked until its peers supply the data or an operator accepts
   * the loss.
   */
  public boolean isBlockedByDataLoss() {
    boolean isOwner = members.owners().contains(self);
    return hasDiverged()
        || isOwner && leader().isEmpty() && (!hasIntactStateMachine() || isDeserted());
  }

  /** Returns whether the leader's log has contradicted an entry that this replica has committed. */
  public boolean hasDiverged() {
    return role == Diverged.INSTANCE;
  }

  /** Returns whether this replica is still asking its peers what it may have lost. */
  public boolean isRecovering() {
    return role instanceof Recovering;
  }

  private boolean isDeserted() {
    Set<NodeId> remaining = members.remaining();
    return members.hasMajority(remaining) && !Election.canWin(this, remaining);
  }

  /**
   * Returns the outline of the log. The caller may delete the stored entries up to its base once it
   * has applied them, without waiting for a {@link Write}.
   */
  public LogOutline log() {
    return entries;
  }

  /** Returns the size of the entries that are held in memory because they are not on disk yet. */
  public long unwrittenBytes() {
    long bytes = 0;
    for (Entry entry : unwritten) {
      bytes += entry.content().sizeBytes();
    }
    return bytes;
  }

  /**
   * Sets the log size above which applied entries are compacted even if a follower still needs
   * them.
   */
  public void keepAtMost(long bytes) {
    maxBytes = bytes;
  }

  /**
   * Keeps the entries after {@code index} in the logs of all owners, because the caller serves a
   * snapshot that was taken at that entry. The limit of {@link #keepAtMost} takes precedence.
   *
   * @param index {@link Long#MAX_VALUE} if no snapshot is being served
   */
  public void keepAfter(long index) {
    snapshotIndex = index;
  }

  /** Sets the newest entry that the caller has kept outside the log, because a gap precedes it. */
  public void holdDetached(Position newest) {
    detached = newest;
  }

  /**
   * Sets whether the disk is known to hold all promises that this node has ever made in the range,
   * including epochs that it has yet to learn. A replica that is not verified recovers as if it had
   * lost data whenever it is one of several voters, and is verified afterwards.
   */
  public void setVerified(boolean isVerified) {
    this.isVerified = isVerified;
  }

  /**
   * Returns the value of {@link #setVerified}, or true once a recovery has verified the replica.
   */
  public boolean isVerified() {
    return isVerified;
  }

  /**
   * Sets by how much a candidate raises its term, from 1 to {@link #MAX_TERM_STRIDE}. Raft is
   * correct with any stride. The caller should draw it at random after each start, because owners
   * that return from older disks would otherwise repeat the terms that they have forgotten.
   * Different entries would then have the same position, and no replica could see the conflict.
   */
  public void setTermStride(int stride) {
    Invariant.check(stride >= 1 && stride <= MAX_TERM_STRIDE, "invalid term stride %d", stride);
    termStride = stride;
  }

  /**
   * Sets the nodes that campaign last, and to which a leader yields only if it must. They may
   * include this node.
   */
  public void passOver(Set<NodeId> nodes) {
    passedOver = nodes;
  }

  boolean isPassedOver(NodeId node) {
    return passedOver.contains(node);
  }

  boolean maySucceed(NodeId owner) {
    return !isUnreachable(owner) && !passedOver.contains(owner);
  }

  /**
   * Returns whether an entry of the log is committed. A majority of followers can commit it before
   * it is on the leader's disk, and so before it is applied. Ongaro, section 10.2.1.
   */
  public boolean isCommitted(Position at) {
    return at.index() <= commitIndex && entries.has(at);
  }

  /** Returns whether any current owner of the range is unreachable. */
  public boolean isOwnerAway() {
    return !Collections.disjoint(members.owners(), unreachable);
  }

  /** Returns the position of the last entry that was emitted to be applied. */
  public Position applied() {
    return entries.at(lastApplied);
  }

  /**
   * Returns the position of a snapshot of a state machine that has applied the entries up to {@code
   * index}. Returns empty if the log no longer has all later entries.
   */
  public Optional<Position> snapshotAt(long index) {
    return index < entries.base().index() ? Optional.empty() : Optional.of(entries.at(index));
  }

  /**
   * Processes one input and returns the actions that the caller must carry out.
   *
   * @param nowMillis the current time on a monotonic clock
   */
  public Effects on(Fact fact, long nowMillis) {
    HardState before = state;
    boolean wasRecovering = role instanceof Recovering;
    long committedBefore = commitIndex;
    reaction = new EffectsBuilder(nowMillis);
    switch (fact) {
      case Fact.Received received ->
          MessageDispatch.take(this, received.from(), received.message());
      case Fact.Persisted persisted -> {
        disk = disk.persisted(persisted.number());
        unwritten = unwrittenAfter(disk.durableIndex());
        held = held.release(disk.number(), reaction().messages);
      }
      case Fact.Propose propose -> propose(propose);
      case Fact.Read read -> read(read.number());
      case Fact.SnapshotInstalled copied -> {
        SnapshotTransfer.end(this, copied.at());
        if (isCopyingSurvivor && isLossAccepted() && !canLead()) {
          Recovering.lossAccepted(this);
        }
      }
      case Fact.CommitLearned learned -> {
        if (isWhole() && entries.has(learned.at())) {
          commitUpTo(learned.at().index());
        }
      }
      case Fact.Reconfigured reconfigured -> Reconfiguration.learn(this, reconfigured.members());
      case Fact.PeerGone peer -> reachable(peer.peer(), false);
      case Fact.PeerBack peer -> reachable(peer.peer(), true);
      case Fact.Signal signal -> signal(signal);
    }
    Effects effects = effects();
    checkHardState(before, wasRecovering);
    checkLog(fact instanceof Fact.SnapshotInstalled ? 0 : committedBefore);
    return effects;
  }

  /** Checks the term and the vote, before the caller can persist or reveal them. */
  private void checkHardState(HardState before, boolean wasRecovering) {
    Invariant.check(
        state.epoch() >= before.epoch() && state.term() >= before.term(),
        "the epoch or term went back from %s to %s",
        before,
        state);
    boolean keepsVote = before.vote() == null || before.vote().equals(state.vote());
    // A replica that recovers from a loss records a vote for itself, which it never casts.
    Invariant.check(
        keepsVote || state.term() > before.term() || wasRecovering,
        "the vote changed within a term, from %s to %s",
        before,
        state);
    Invariant.check(
        !state.isLost() || role instanceof Recovering,
        "a replica that may have lost data has the role %s",
        role);
    if (role instanceof Leader) {
      Invariant.check(
          self.equals(state.vote()) && canLead() && entries.last().term() == state.term(),
          "a replica leads without its own vote, its data or an entry of its term: %s",
          this);
    }
  }

  /** Checks that base ≤ applied ≤ committed ≤ last, and that no commit was taken back. */
  private void checkLog(long committedBefore) {
    long last = entries.lastIndex();
    Invariant.check(
        commitIndex >= committedBefore,
        "the commit index went back from %d to %d",
        committedBefore,
        commitIndex);
    Invariant.check(
        commitIndex <= last, "cannot commit %d beyond the last entry %d", commitIndex, last);
    Invariant.check(
        lastApplied <= commitIndex,
        "entry %d is applied, but only %d is committed",
        lastApplied,
        commitIndex);
    Invariant.check(
        entries.base().index() <= lastApplied,
        "entry %d is compacted, but only %d is applied",
        entries.base().index(),
        lastApplied);
    Invariant.check(
        disk.submittedIndex() <= last,
        "entry %d is being written, but the last entry is %d",
        disk.submittedIndex(),
        last);
    Invariant.check(
        disk.durableIndex() + unwritten.size() == last,
        "entries after %d are neither on disk nor in memory, and the last entry is %d",
        disk.durableIndex() + unwritten.size(),
        last);
  }

  private void signal(Fact.Signal signal) {
    if (signal == Fact.Signal.TICK) {
      if (reaction().nowMillis >= wakeAt) {
        cancelTimer();
        role.onTimeout(this);
      }
    } else if (signal == Fact.Signal.LEADER_SILENT) {
      if (role instanceof Follower follower && follower.leader() != null) {
        Election.pingLeader(this, follower.leader());
      }
    } else if (signal == Fact.Signal.CONTACT_LEADER) {
      Learners.contactLeader(this);
    } else if (signal == Fact.Signal.SNAPSHOT_RECEIVED) {
      awaitSnapshot();
      if (role instanceof Election.Candidate) {
        Election.begin(this);
      }
    } else if (signal == Fact.Signal.LOSS_ACCEPTED) {
      learners = Set.of(); // A learner may hold what is given up, so it needs a new snapshot.
      if (isBlockedByDataLoss()) {
        Recovering.lossAccepted(this);
      }
    } else {
      avoidsLeadership = signal == Fact.Signal.HAND_OVER;
      if (avoidsLeadership && role instanceof Leader leader) {
        leader.transferLeadership(this);
      } else if (!avoidsLeadership && role instanceof Follower follower) {
        follower.reclaimLeadership(this);
      }
    }
  }

  private Effects effects() {
    role.advance(this);
    deliver();
    Write write = null;
    if (!disk.isBusy() && disk.lacks(state, entries)) {
      long keep = disk.submittedIndex();
      disk = disk.writing(state, entries);
      write = new Write(disk.number(), state, entries.base(), keep, unwrittenAfter(keep));
    }
    if (isAllOnDisk()) {
      reaction().messages.addAll(reaction().deferred);
    } else {
      held = held.with(disk.number() + (disk.lacks(state, entries) ? 1 : 0), reaction().deferred);
    }
    Effects effects = reaction().effects(write, wakeAt);
    reaction = null;
    return effects;
  }

  private void propose(Fact.Propose propose) {
    if (nextProposalPosition().filter(propose.at()::equals).isPresent()) {
      ((Leader) role).propose(this, propose.content());
    } else {
      notifyShell(new Effects.ProposalRejected(propose.at()));
    }
  }

  private void read(long number) {
    if (role instanceof Leader leader) {
      leader.read(this, number);
    } else {
      notifyShell(new Effects.ReadRejected(number));
    }
  }

  void reachable(NodeId peer, boolean isReachable) {
    if (!isOther(peer)) {
      return;
    }
    Set<NodeId> changed = new HashSet<>(unreachable);
    if (isReachable) {
      changed.remove(peer);
    } else {
      changed.add(peer);
    }
    unreachable = Set.copyOf(changed);
    role.reachable(this, peer, isReachable);
    forgetLearners(this::isUnreachable);
  }

  // ---- Messages and notifications

  /**
   * Sends a message immediately. The message must not reveal local state that is not on disk yet.
   */
  void send(NodeId to, Body body) {
    Invariant.check(!isPromise(body), "%s would be sent before it is on disk", body);
    reaction()
        .messages
        .add(new OutgoingMessage(to, new Message(state.epoch(), state.term(), body)));
  }

  /** Sends a message once all pending state is on disk. */
  void sendAfterPersist(NodeId to, Body body) {
    Invariant.check(
        !state.isLost() || !isPromise(body),
        "a replica that may have lost data would send %s",
        body);
    reaction()
        .deferred
        .add(new OutgoingMessage(to, new Message(state.epoch(), state.term(), body)));
  }

  /** Returns whether other replicas rely on the message as a vote or an acknowledgement. */
  private static boolean isPromise(Body body) {
    return body instanceof Message.Vote
        || body instanceof Message.RequestVote
        || body instanceof Message.Appended;
  }

  private EffectsBuilder reaction() {
    return Objects.requireNonNull(reaction, "no input is being processed");
  }

  void notifyShell(Notification notification) {
    reaction().notifications.add(notification);
  }

  // ---- Transitions of the role, the term and the vote

  void become(RaftRole next) {
    if (role instanceof Leader leader && !(next instanceof Leader)) {
      leader.end(this);
    }
    role = next;
    trials = leader().isPresent() ? 0 : trials;
    isCopyingSurvivor &= leader().isEmpty();
  }

  void beginTerm(long term, @Nullable NodeId vote) {
    if (Recovering.isLossBetween(state.term(), term)) {
      // Earlier elections failed for lack of data, not of time, so the backoff starts again.
      trials = 0;
      termsWithoutCommit = 0;
    }
    state = state.vote(term, vote);
    termsWithoutCommit = Math.min(termsWithoutCommit, MAX_TIMEOUT_DOUBLINGS) + 1;
  }

  void follow(NodeId leader) {
    if (!(role instanceof Follower follower && leader.equals(follower.leader()))) {
      become(new Follower(leader, false));
    }
    cancelTimer();
  }

  /** Casts this replica's only vote of the current term. */
  void voteFor(NodeId candidate) {
    Invariant.check(state.vote() == null, "cannot vote for %s in the state %s", candidate, state);
    state = state.vote(state.term(), candidate);
  }

  /** Updates the record of the vote and acknowledgements that the peer {@code from} has given. */
  void recordPromise(NodeId from, UnaryOperator<Promise> more) {
    Promise known = promises.getOrDefault(from, Promise.NONE);
    Promise now = more.apply(known);
    if (!now.equals(known)) {
      Map<NodeId, Promise> all = new HashMap<>(promises);
      all.put(from, now);
      promises = Collections.unmodifiableMap(all);
    }
  }

  // ---- Transitions of the configuration

  /** Switches to a configuration of the current epoch or a later one. */
  void adoptConfiguration(Members next) {
    boolean isNewEpoch = next.epoch() > state.epoch();
    if (isNewEpoch) {
      promises = keptIn(next, state.epoch(), promises);
      state = state.epoch(next.epoch());
    }
    members = next;
    forgetLearners(node -> isNewEpoch || node.equals(self) || isUnreachable(node));
  }

  /**
   * Returns the recorded votes and acknowledgements of the nodes that have been voters ever since
   * the given epoch. The records of other nodes are dropped. Otherwise a node that deletes its
   * replica and later becomes an owner again would seem to have lost data.
   */
  private static Map<NodeId, Promise> keptIn(
      Members next, int since, Map<NodeId, Promise> promises) {
    Map<NodeId, Promise> kept = new HashMap<>(next.epoch() <= since + 1 ? promises : Map.of());
    kept.keySet().retainAll(next.all());
    return Map.copyOf(kept);
  }

  /** Lists a node as a learner if it is a future owner. */
  void admitLearner(NodeId node) {
    if (members.futureOwners().contains(node)) {
      learners =
          Stream.concat(learners.stream(), Stream.of(node)).collect(Collectors.toUnmodifiableSet());
    }
  }

  /** Forgets the matching learners, unless they are still future owners. */
  void forgetLearners(Predicate<NodeId> isOver) {
    learners =
        learners.stream()
            .filter(node -> members.futureOwners().contains(node) || !isOver.test(node))
            .collect(Collectors.toUnmodifiableSet());
    forgetOutsiders();
  }

  /**
   * Removes nodes that no longer take part from the unreachable set, because no {@link
   * Fact.PeerBack} would ever arrive for them.
   */
  private void forgetOutsiders() {
    unreachable =
        unreachable.stream().filter(this::isOther).collect(Collectors.toUnmodifiableSet());
  }

  // ---- Transitions of recovery and snapshots

  /** Records that votes or entries may be lost. The replica must recover before it continues. */
  void suspectLoss(HardState.Loss evidence) {
    state = state.lost(evidence);
  }

  /** Restarts recovery, because an operator has accepted data loss in the current epoch. */
  void acceptLoss() {
    lossAcceptedIn = members.epoch();
    isCopyingSurvivor = false;
    become(Recovering.begin(this, true));
  }

  /** Becomes a follower with the term, vote and floor that recovery has found to be safe. */
  void completeRecovery(HardState recovered) {
    Invariant.check(
        role instanceof Recovering && !recovered.isLost(),
        "the role %s cannot complete recovery with the state %s",
        role,
        recovered);
    state = recovered;
    // A sole voter has asked no peer, and may have gained peers in an epoch that it does not know.
    isVerified |= others().findAny().isPresent() || isLossAccepted();
    become(Follower.WITHOUT_LEADER);
  }

  /**
   * Fetches a snapshot from a future owner after an accepted loss. The acceptance still applies
   * once the snapshot is installed, unless a leader has appeared meanwhile.
   */
  void copySurvivor(NodeId survivor) {
    isCopyingSurvivor = true;
    notifyShell(new Effects.FetchSnapshot(survivor));
  }

  /** Stops applying entries until the shell has carried out {@link Effects.RebuildTable}. */
  void awaitRebuild() {
    if (isWhole()) {
      state = state.table(HardState.Table.INEXACT);
    }
  }

  /** Marks the state machine as incomplete, so that a snapshot will replace it. */
  void awaitSnapshot() {
    // No commit relies on the entries of a replica without a vote.
    Position floor = members.all().contains(self) ? newest() : state.floor();
    state = state.recovered(state.term(), state.vote(), floor, HardState.Table.COPYING);
  }

  /** Replaces the log with an empty one that follows the snapshot's last entry, {@code at}. */
  void installSnapshot(Position at) {
    Invariant.check(
        !isWhole(),
        "a snapshot at %s was installed, but the replica did not expect one: %s",
        at,
        this);
    state = state.table(HardState.Table.WHOLE);
    entries = LogOutline.after(at);
    unwritten = List.of();
    disk = disk.copied(at.index());
    commitIndex = at.index();
    lastApplied = at.index();
    minMatchIndex = 0;
    if (role instanceof Follower follower) {
      role = new Follower(follower.leader(), false);
    }
  }

  // ---- Transitions of the log

  /** Advances the commit index. A lower index, as in a late message, has no effect. */
  void commitUpTo(long index) {
    long last = entries.lastIndex();
    Invariant.check(index <= last, "cannot commit %d beyond the last entry %d", index, last);
    commitIndex = Math.max(commitIndex, index);
  }

  /** Records that no owner needs the entries up to {@code index} from the log anymore. */
  void allowCompactionUpTo(long index) {
    minMatchIndex = Math.max(minMatchIndex, index);
  }

  void add(Entry.Content content) {
    Position at = new Position(state.epoch(), state.term(), entries.lastIndex() + 1);
    append(List.of(new Entry(at, content)));
  }

  /** Appends entries that directly follow the last entry. */
  void append(List<Entry> added) {
    for (Entry entry : added) {
      entries = entries.with(entry);
    }
    unwritten =
        unwritten.isEmpty() ? added : Stream.concat(unwritten.stream(), added.stream()).toList();
  }

  /** Removes the entries after index {@code keep}. */
  void truncate(long keep) {
    int kept = unwritten.size() - (int) Math.min(unwritten.size(), entries.lastIndex() - keep);
    unwritten = List.copyOf(unwritten.subList(0, kept));
    entries = entries.upTo(keep);
    disk = disk.truncated(keep);
  }

  /** Returns the entries after an index, which must be at least that of the last entry on disk. */
  List<Entry> unwrittenAfter(long index) {
    int count = Math.toIntExact(entries.lastIndex() - index);
    return List.copyOf(unwritten.subList(unwritten.size() - count, unwritten.size()));
  }

  /**
   * Loads the first of the stored entries from {@code after} (exclusive) to {@code upTo}, and
   * checks that they belong to this log.
   */
  List<Entry> load(long after, long upTo, Function<StoredEntries.Request, List<Entry>> loader) {
    List<Entry> loaded =
        loader.apply(new StoredEntries.Request(after, upTo, entries.bytesBetween(after, upTo)));
    long index = after;
    for (Entry entry : loaded) {
      index++;
      Invariant.check(
          index <= upTo && entry.at().equals(entries.at(index)),
          "the disk returned entry %s in place of entry %s",
          entry.at(),
          index);
    }
    return loaded;
  }

  /**
   * Emits committed entries to be applied once they are on the local disk, and compacts the log. A
   * state machine that is being replaced needs no entries, and they would overwrite parts of the
   * snapshot.
   */
  void deliver() {
    if (termsWithoutCommit > 0 && entries.at(commitIndex).term() == state.term()) {
      termsWithoutCommit = 0;
    }
    long upTo = Math.min(commitIndex, disk.durableIndex());
    if (upTo > lastApplied && isWhole()) {
      List<Entry> loaded = load(lastApplied, upTo, stored::loadToApply);
      reaction().committed.addAll(loaded);
      lastApplied += loaded.size();
    }
    entries = entries.trimmed(isWhole() ? minMatchIndex : lastApplied, lastApplied, maxBytes);
  }

  // ---- The timer

  /**
   * Sets the timer. Each term that has ended without a commit doubles the delay, as in PBFT's view
   * change. With fixed timeouts, replicas that need longer to store and exchange their votes would
   * never elect a leader.
   */
  void wakeIn(long millis) {
    wakeAt = reaction().nowMillis + (millis << Math.max(0, termsWithoutCommit - 1));
  }

  void cancelTimer() {
    wakeAt = NEVER;
  }

  /** Doubles the delay before the next pre-vote round, up to a limit. */
  void backOffPreVotes() {
    trials = Math.min(MAX_BACKOFF_DOUBLINGS, trials + 1);
  }

  // ---- Queries

  NodeId self() {
    return self;
  }

  RandomGenerator random() {
    return random;
  }

  RaftRole role() {
    return role;
  }

  HardState state() {
    return state;
  }

  StoredEntries stored() {
    return stored;
  }

  List<Entry> unwritten() {
    return unwritten;
  }

  WriteProgress disk() {
    return disk;
  }

  long commitIndex() {
    return commitIndex;
  }

  long lastApplied() {
    return lastApplied;
  }

  long minMatchIndex() {
    return minMatchIndex;
  }

  long snapshotIndex() {
    return snapshotIndex;
  }

  Position detached() {
    return detached;
  }

  long wakeAt() {
    return wakeAt;
  }

  int trials() {
    return trials;
  }

  int termStride() {
    return termStride;
  }

  boolean isLossAccepted() {
    return lossAcceptedIn == members.epoch();
  }

  /** Returns whether this replica has an entry of the current epoch. */
  boolean hasEntryOfCurrentEpoch() {
    return entries.last().epoch() == state.epoch();
  }

  /** Returns all voters other than this replica. */
  Stream<NodeId> others() {
    return members.all().stream().filter(owner -> !owner.equals(self));
  }

  /**
   * Returns the voters, followed by the future owners and the learners. The caller must report
   * their reachability.
   */
  public Set<NodeId> peers() {
    Set<NodeId> peers = members.all();
    members.futureOwners().stream().sorted().forEach(peers::add);
    peers.addAll(learners());
    return peers;
  }

  public List<NodeId> learners() {
    return learners.stream().sorted().toList();
  }

  Set<NodeId> unorderedLearners() {
    return learners;
  }

  boolean isOther(NodeId node) {
    return !node.equals(self)
        && (members.owners().contains(node)
            || members.formerVoters().contains(node)
            || members.futureOwners().contains(node)
            || learners.contains(node));
  }

  boolean isUnreachable(NodeId peer) {
    return unreachable.contains(peer);
  }

  /**
   * Returns whether the state machine is complete as of {@link #applied}, and no snapshot is being
   * fetched to replace it. It is incomplete after the range has moved away.
   */
  public boolean isWhole() {
    return state.table() == HardState.Table.WHOLE
        && !(role instanceof Follower follower && follower.isInstallingSnapshot());
  }

  /** Returns whether the replica is known to lack a part of its state machine or of its log. */
  public boolean isIncomplete() {
    return !isWhole() || state.loss() == HardState.Loss.DAMAGED;
  }

  /**
   * Returns whether the state machine is complete, and is not an empty or stale replacement for
   * lost data.
   */
  public boolean hasIntactStateMachine() {
    return !state.isLost() && !hasDiverged() && canLead();
  }

  /**
   * Returns whether this replica may become the leader: its state machine is complete, and its log
   * is at least as up to date as before any data loss.
   */
  boolean canLead() {
    return isWhole() && entries.last().compareTo(state.floor()) >= 0;
  }

  /**
   * Returns whether this replica avoids leadership, because its node is about to stop or cannot
   * write.
   */
  boolean avoidsLeadership() {
    return avoidsLeadership;
  }

  boolean isAllOnDisk() {
    return !disk.isBusy() && !disk.lacks(state, entries);
  }

  /**
   * Returns the position of the newest entry that this replica has, or may have had before a data
   * loss.
   */
  Position newest() {
    return Position.newer(state.floor(), entries.last());
  }

  /** Describes the role, hard state and entries for diagnostics. */
  @Override
  public String toString() {
    return self + " " + role + " " + state + " decided " + commitIndex + " of " + entries;
  }
}
