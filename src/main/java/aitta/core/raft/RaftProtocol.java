package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.Effects.Answer;
import aitta.core.raft.Effects.OutgoingMessage;
import aitta.core.raft.Message.Body;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One owner's part in the log of a key range: it is told facts, one after the other, and says what
 * to do. Not thread-safe.
 *
 * <p>A new log wants a {@link Fact.Signal#TICK} first. To have something decided, the shell asks
 * for a {@link #turn}, judges all that waits against the entries applied so far, and proposes one
 * entry with that turn. It asks again after each fact, since then the turn may be another one, or
 * none.
 *
 * <pre>
 * effects = log.on(fact, now)
 * apply effects.decided: their rows and effects.write go into the next event
 * send effects.messages, follow effects.answers, set the timer to effects.wakeAtMillis
 * once that event is on disk:   log.on(new Persisted(write.number()), now)
 * if log.turn() is there, and commands wait:
 *   content = rows that change, each command judged against applied rows and the commands before it
 *   log.on(new Propose(turn, content), now)
 * </pre>
 *
 * <p>After each start it asks the other owners whether it has forgotten something. If the shell
 * knows that the disk may have had a newer state, it begins with {@link PersistentState#lost}.
 */
public final class RaftProtocol {
  /** Time at which nothing happens. */
  public static final long NEVER = Long.MAX_VALUE;

  static final int ANSWER_MILLIS = 500;

  final NodeId self;
  private long mostBytes = Long.MAX_VALUE;
  final RandomGenerator random;

  Members members;
  HardState state;
  Entries entries;
  WriteProgress disk;
  Phase phase;
  long decided; // index of the last entry known to be decided
  long delivered; // index of the last one given to the shell
  long everywhere; // index up to which all owners have the entries
  Map<NodeId, Promise> promises; // those of the other owners
  Map<NodeId, Position> formerOwnerHas = Map.of(); // as told in this epoch, since both started
  int lossAcceptedIn; // epoch; 0 for none since the start
  long wakeAt = Long.MIN_VALUE / 2; // at once
  int trials; // since it last knew a leader, up to a few; they make its elections slower
  private Set<NodeId> gone = Set.of();
  private boolean isReluctant;
  private DeferredResponses held = DeferredResponses.NONE;
  private EffectsBuilder reaction; // to the present fact; null between two

  /**
   * @param members of the newest epoch that the shell knows
   * @param random for the time until an election
   */
  public RaftProtocol(NodeId self, Members members, PersistentState saved, RandomGenerator random) {
    if (members.epoch() < saved.state().epoch()) {
      throw new IllegalArgumentException(saved.state() + " is newer than " + members);
    }
    this.self = self;
    this.members = members;
    this.random = random;
    state = saved.state().epoch(members.epoch());
    entries = Entries.after(saved.base());
    for (Entry entry : saved.entries()) {
      entries = entries.with(entry);
    }
    HardState onDisk = state.isLost() ? null : saved.state();
    disk = new WriteProgress(0, false, onDisk, entries.lastIndex(), entries.lastIndex());
    decided = saved.applied();
    delivered = saved.applied();
    promises = saved.promises();
    phase = Recovering.begin(this, false);
  }

  /**
   * Position for the next entry, if this owner may propose one now: it leads, and has applied all
   * entries before it.
   */
  public Optional<Position> turn() {
    return phase instanceof Leader leader && leader.isFree(this)
        ? Optional.of(new Position(state.epoch(), state.term(), entries.lastIndex() + 1))
        : Optional.empty();
  }

  /** Newest epoch that this owner knows. */
  public int epoch() {
    return state.epoch();
  }

  /** Owner that leads as far as this one knows, perhaps itself. */
  public Optional<NodeId> leader() {
    return phase instanceof Leader
        ? Optional.of(self)
        : Optional.ofNullable(phase instanceof Follower follower ? follower.leader() : null);
  }

  /**
   * Whether this owner may vote for the range's next replica set: it has an entry of the present
   * epoch on disk. Else two changes in a row could lose what was decided before the first.
   */
  public boolean canReconfigure() {
    return canLead() && entries.at(disk.safe()).epoch() == state.epoch();
  }

  /**
   * What the other owners have promised this one. To be written with each event, so that they can
   * be told if they forget it.
   */
  public Map<NodeId, Promise> promises() {
    return promises;
  }

  /**
   * Whether this owner cannot go on before others, or an operator, say what is lost: it has
   * forgotten something, or too many who may have had the last entry have left the cluster.
   */
  public boolean isWaiting() {
    boolean isOwner = members.owners().contains(self);
    return isOwner && leader().isEmpty() && (state.isLost() || !canLead() || isDeserted());
  }

  private boolean isDeserted() {
    Set<NodeId> remaining = members.remaining();
    return members.hasMajority(remaining) && !Election.canWin(this, remaining);
  }

  /** Whether another node is known to have all that is decided. */
  public boolean isReplicated() {
    return phase instanceof Leader leader ? leader.isReplicated(this) : leader().isPresent();
  }

  /** Size of the entries that it holds in memory. */
  public long bytes() {
    return entries.bytes();
  }

  /** Sets the size from which on applied entries are dropped although an owner lacks them. */
  public void keepAtMost(long bytes) {
    mostBytes = bytes;
  }

  /** Whether an owner can't be reached. */
  public boolean isOwnerAway() {
    return !Collections.disjoint(members.owners(), gone);
  }

  /** Position of the last applied entry: what a copy of the table made now is as of. */
  public Position applied() {
    return entries.at(delivered);
  }

  /**
   * Takes in a fact.
   *
   * @param nowMillis of a monotonic clock
   */
  public Effects on(Fact fact, long nowMillis) {
    reaction = new EffectsBuilder(nowMillis);
    if (fact instanceof Fact.Received received) {
      MessageDispatch.take(this, received.from(), received.message());
    } else if (fact instanceof Fact.Persisted persisted) {
      disk = disk.persisted(persisted.number());
      held = held.release(disk.number(), reaction.messages);
    } else if (fact instanceof Fact.Propose propose) {
      propose(propose);
    } else if (fact instanceof Fact.Read read) {
      read(read.number());
    } else if (fact instanceof Fact.SnapshotInstalled copied) {
      SnapshotTransfer.end(this, copied.at());
    } else if (fact instanceof Fact.Reconfigured reconfigured) {
      Reconfiguration.learn(this, reconfigured.members());
    } else if (fact instanceof Fact.PeerGone peer) {
      reachable(peer.peer(), false);
    } else if (fact instanceof Fact.PeerBack peer) {
      reachable(peer.peer(), true);
    } else {
      signal((Fact.Signal) fact);
    }
    return effects();
  }

  private void signal(Fact.Signal signal) {
    if (signal == Fact.Signal.TICK) {
      if (reaction.nowMillis >= wakeAt) {
        wakeAt = NEVER;
        phase.wake(this);
      }
    } else if (signal == Fact.Signal.LEADER_SILENT) {
      if (phase instanceof Follower follower && follower.leader() != null) {
        Election.doubt(this, follower.leader());
      }
    } else if (signal == Fact.Signal.LOSS_ACCEPTED) {
      Recovering.lossAccepted(this);
    } else {
      isReluctant = signal == Fact.Signal.HAND_OVER;
      if (isReluctant && phase instanceof Leader leader) {
        leader.giveAway(this);
      }
    }
  }

  private Effects effects() {
    phase.settle(this);
    deliver();
    Write write = null;
    if (!disk.isBusy() && disk.lacks(state, entries)) {
      long keep = disk.handed();
      disk = disk.writing(state, entries);
      List<Entry> added = entries.between(keep, entries.lastIndex());
      write = new Write(disk.number(), state, entries.base(), keep, added);
    }
    if (isAllOnDisk()) {
      reaction.messages.addAll(reaction.replies);
    } else {
      held = held.with(disk.number() + (disk.lacks(state, entries) ? 1 : 0), reaction.replies);
    }
    Effects effects = reaction.effects(write, wakeAt);
    reaction = null;
    return effects;
  }

  private void propose(Fact.Propose propose) {
    if (turn().filter(propose.at()::equals).isPresent()) {
      ((Leader) phase).propose(this, propose.content());
    } else {
      answer(new Effects.ProposalRejected(propose.at()));
    }
  }

  private void read(long number) {
    if (phase instanceof Leader leader) {
      leader.read(this, number);
    } else {
      answer(new Effects.ReadRejected(number));
    }
  }

  void reachable(NodeId peer, boolean isReachable) {
    if (!isOther(peer)) {
      return;
    }
    Set<NodeId> changed = new HashSet<>(gone);
    if (isReachable) {
      changed.remove(peer);
    } else {
      changed.add(peer);
    }
    gone = Set.copyOf(changed);
    phase.reachable(this, peer, isReachable);
  }

  // ---- what phases do

  /** Forgets who is gone of those who vote no more: nobody would say when they are back. */
  void forgetStrangers() {
    gone = gone.stream().filter(this::isOther).collect(Collectors.toUnmodifiableSet());
  }

  /** Sends a message at once: it must say nothing of this owner that is not on disk. */
  void send(NodeId to, Body body) {
    reaction.messages.add(new OutgoingMessage(to, new Message(state.epoch(), state.term(), body)));
  }

  /** Sends a message once everything is on disk. */
  void reply(NodeId to, Body body) {
    reaction.replies.add(new OutgoingMessage(to, new Message(state.epoch(), state.term(), body)));
  }

  void answer(Answer answer) {
    reaction.answers.add(answer);
  }

  void become(Phase next) {
    if (phase instanceof Leader leader && !(next instanceof Leader)) {
      leader.end(this);
    }
    phase = next;
    trials = leader().isPresent() ? 0 : trials;
  }

  void follow(NodeId leader) {
    if (!(phase instanceof Follower follower && leader.equals(follower.leader()))) {
      become(new Follower(leader, false));
    }
    wakeAt = NEVER;
  }

  void add(Entry.Content content) {
    Position at = new Position(state.epoch(), state.term(), entries.lastIndex() + 1);
    entries = entries.with(new Entry(at, content));
  }

  /** Gives decided entries to the shell once they are on this owner's disk. */
  void deliver() {
    long upTo = Math.min(decided, disk.safe());
    if (upTo > delivered) {
      reaction.decided.addAll(entries.between(delivered, upTo));
      delivered = upTo;
    }
    entries = entries.trimmed(everywhere, delivered, mostBytes);
  }

  void wakeIn(long millis) {
    wakeAt = reaction.nowMillis + millis;
  }

  /** Whether this owner has an entry of the present epoch. */
  boolean hasBegun() {
    return entries.last().epoch() == state.epoch();
  }

  /** All others who may vote. */
  Stream<NodeId> others() {
    return members.all().stream().filter(owner -> !owner.equals(self));
  }

  boolean isOther(NodeId node) {
    return !node.equals(self)
        && (members.owners().contains(node) || members.before().contains(node));
  }

  boolean isGone(NodeId peer) {
    return gone.contains(peer);
  }

  /** Whether the table is as of {@link #applied}: not being copied, nor given up. */
  public boolean isWhole() {
    return state.table() == HardState.Table.WHOLE;
  }

  /** Whether the table is whole, and no empty or older one in place of one that was lost. */
  public boolean hasItsTable() {
    return !state.isLost() && canLead();
  }

  /** Whether its entries are as new as those that it may have had. */
  boolean canLead() {
    return isWhole() && entries.last().compareTo(state.floor()) >= 0;
  }

  /** Whether this owner is about to stop, or cannot write, and leaves the lead to others. */
  boolean isReluctant() {
    return isReluctant;
  }

  boolean isAllOnDisk() {
    return !disk.isBusy() && !disk.lacks(state, entries);
  }

  /** The newest entry that this owner has, or may have had. */
  Position newest() {
    return Position.newer(state.floor(), entries.last());
  }

  /** Phase, state and entries, for logs and error messages. */
  @Override
  public String toString() {
    return self + " " + phase + " " + state + " decided " + decided + " of " + entries;
  }
}
