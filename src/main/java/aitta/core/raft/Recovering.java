package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Table;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.Signal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Has just started, and asks the other owners whether it has forgotten a vote or an entry that it
 * promised them. Before it knows, it does nothing else.
 *
 * <p>Mostly it has forgotten nothing, and goes on once all that can be reached have said so, one at
 * least. Else it needs the terms and newest entries of all others: C acknowledges entry 7 of A,
 * then loses its disk. B has 6. Would C vote at once, B could lead without 7. When A has told C of
 * 7, C votes for A alone.
 *
 * <p>It mostly waits for present owners alone: those of the epoch before may have left for good. A
 * single owner needs no answer.
 *
 * @param id number drawn at the start, since answers to an earlier one may still come
 * @param told answers so far
 * @param rounds how often it has asked
 * @param isAccepted whether an operator has accepted that entries are lost: the newest log that can
 *     be reached goes on
 */
record Recovering(long id, Map<NodeId, Answer> told, int rounds, boolean isAccepted)
    implements Phase {
  /**
   * The low bits of a term count elections, and the bits above them count the losses that an
   * operator has accepted. The term after such a loss is therefore higher than that of an absent
   * owner, which has to follow the new leader even if it still holds the lost entries.
   */
  private static final int TERM_BITS = 40;

  /**
   * Rounds, of half a second each, after which an owner that stays silent counts as unreachable.
   */
  private static final int PATIENCE = 2;

  private static final long TERMS_SKIPPED = 1 << 8;

  record Answer(long term, RecoveryResponse body) {}

  Recovering {
    told = Map.copyOf(told);
  }

  static Recovering begin(RaftProtocol log, boolean isAccepted) {
    return new Recovering(log.random.nextLong(), Map.of(), 0, isAccepted);
  }

  Recovering with(NodeId from, long itsTerm, RecoveryResponse recalled) {
    if (recalled.id() != id) {
      return this;
    }
    Map<NodeId, Answer> more = new HashMap<>(told);
    more.put(from, new Answer(itsTerm, recalled));
    return new Recovering(id, more, rounds, isAccepted);
  }

  /** Answers another owner that has just started. */
  static void answer(RaftProtocol log, NodeId from, long itsTerm, RecoveryRequest recall) {
    Promise promise = log.promises.getOrDefault(from, Promise.NONE);
    boolean isKept = promise.isKept(itsTerm, recall.hasVoted(), recall.newest());
    Position has = log.isWhole() ? log.entries.last() : Position.START;
    log.reply(
        from, new RecoveryResponse(recall.id(), log.newest(), has, !isKept, log.state.isLost()));
  }

  /** Goes on without what is lost, if this owner waits for that. */
  static void lossAccepted(RaftProtocol log) {
    if (log.isWaiting()) {
      log.lossAcceptedIn = log.members.epoch();
      log.become(begin(log, true));
      log.phase.wake(log);
    }
  }

  /** Whether an operator has accepted a loss between these terms. */
  static boolean isLossBetween(long term, long later) {
    return term >> TERM_BITS < later >> TERM_BITS;
  }

  /**
   * Asks a leader again that has begun the epoch since it answered: then no owner of the epoch
   * before is needed, who may have left.
   */
  @Override
  public void received(RaftProtocol log, NodeId from, Message.Body body) {
    Answer answer = told.get(from);
    if (body.isOfLeader() && answer != null && answer.body().newest().epoch() < log.state.epoch()) {
      log.send(from, question(log));
    }
  }

  private RecoveryRequest question(RaftProtocol log) {
    return new RecoveryRequest(id, log.state.vote() != null, log.newest());
  }

  @Override
  public void wake(RaftProtocol log) {
    RecoveryRequest recall = question(log);
    Set<NodeId> sound = sound();
    log.phase = new Recovering(id, told, rounds + 1, isAccepted);
    log.others()
        .filter(peer -> !sound.contains(peer) && !log.isGone(peer))
        .forEach(
            peer -> {
              log.send(peer, recall);
              log.wakeIn(RaftProtocol.ANSWER_MILLIS);
            });
  }

  @Override
  public void reachable(RaftProtocol log, NodeId peer, boolean isReachable) {
    if (isReachable) {
      log.wakeIn(0);
    }
  }

  @Override
  public void settle(RaftProtocol log) {
    if (!log.members.all().contains(log.self)) {
      log.become(Follower.OF_NOBODY);
      SnapshotTransfer.leave(log);
      return;
    }
    if (!isAccepted && told.values().stream().anyMatch(answer -> answer.body().isForgotten())) {
      log.state = log.state.lost();
    }
    boolean isAlone = log.others().findAny().isEmpty();
    boolean isHeard =
        rounds > PATIENCE
            || rounds > 0
                && awaited(log).stream()
                    .allMatch(peer -> told.containsKey(peer) || log.isGone(peer));
    if (isAlone) {
      end(log, log.state.recalled(log.state.term(), log.state.vote(), log.newest(), Table.WHOLE));
    } else if (isAccepted) {
      if (isHeard) {
        accept(log);
      }
    } else if (log.state.isLost()) {
      if (isHeard && isKnownToOthers(log)) {
        recall(log);
      } else if (told.keySet().containsAll(awaited(log)) && isNothingMissing(log)) {
        end(log, log.state.found());
      }
    } else if (isHeard && (!sound().isEmpty() || isOnlyOwner(log))) {
      boolean isBehind = newestTerm(log) > log.state.term();
      end(log, isBehind ? log.state.vote(newestTerm(log), null) : log.state);
    }
  }

  /**
   * Owners that have to answer, if they can be reached. Those of the epoch before too, where they
   * alone may know of an entry: {A,B} becomes {A,C}, and A loses its disk. Or {A,B,C} becomes
   * {A,B,D}, and A has lost an entry that B has missed.
   */
  private static List<NodeId> awaited(RaftProtocol log) {
    Members members = log.members;
    boolean areOwnersEnough = log.hasBegun() || members.keepsMajority() && !log.state.isLost();
    return log.others()
        .filter(peer -> !areOwnersEnough || members.owners().contains(peer))
        .toList();
  }

  private static boolean isOnlyOwner(RaftProtocol log) {
    return log.members.owners().equals(List.of(log.self));
  }

  /** Those who have answered, and have forgotten nothing themselves. */
  private Set<NodeId> sound() {
    return told.keySet().stream()
        .filter(peer -> !told.get(peer).body().isLost())
        .collect(Collectors.toSet());
  }

  /** Whether the others know every entry that can have been decided. */
  private boolean isKnownToOthers(RaftProtocol log) {
    boolean hasBegun =
        told.values().stream().anyMatch(a -> a.body().newest().epoch() == log.state.epoch());
    return log.members.isInAllMajorities(sound(), hasBegun);
  }

  /**
   * Whether nobody misses anything, though too many may have forgotten something: all directories
   * of a cluster were copied, or nobody ever had a log.
   */
  private boolean isNothingMissing(RaftProtocol log) {
    boolean isEmpty = log.newest().equals(Position.START);
    return told.values().stream()
        .map(Answer::body)
        .allMatch(
            other ->
                !other.isForgotten()
                    && (other.newest().equals(Position.START) == isEmpty
                        || !isEmpty && !other.isLost()));
  }

  /**
   * Goes on. Its vote in the newest term may have been given: it counts as given. If somebody has
   * not told his term, it goes on in one that nobody can be in.
   */
  private void recall(RaftProtocol log) {
    Position newest = log.newest();
    for (Answer answer : told.values()) {
      newest = Position.newer(newest, answer.body().newest());
    }
    boolean isEmpty = log.entries.last().equals(Position.START) && !newest.equals(Position.START);
    Table table = isEmpty ? Table.COPYING : log.state.table();
    long term = newestTerm(log) + (log.others().allMatch(told::containsKey) ? 0 : TERMS_SKIPPED);
    end(log, log.state.recalled(term, log.self, newest, table));
  }

  private long newestTerm(RaftProtocol log) {
    return Math.max(
        log.state.term(), told.values().stream().mapToLong(Answer::term).max().orElse(0));
  }

  /** Goes on with the newest log of those that can be reached. */
  private void accept(RaftProtocol log) {
    Position own = log.isWhole() ? log.entries.last() : Position.START;
    Position newest = own;
    for (Answer answer : told.values()) {
      newest = Position.newer(newest, answer.body().has());
    }
    boolean isFirst =
        log.members.all().stream()
            .filter(owner -> owner.equals(log.self) || told.containsKey(owner))
            .findFirst()
            .filter(log.self::equals)
            .isPresent();
    // Where nobody has a whole table, one of them has to begin with what it has.
    boolean isSource = own.equals(newest) && (isFirst || !own.equals(Position.START));
    Table table = isSource ? Table.WHOLE : own.equals(Position.START) ? Table.COPYING : Table.WHOLE;
    long term = newestTerm(log) + (1L << TERM_BITS);
    end(log, log.state.recalled(term, log.self, newest, table));
  }

  /** Looks for a leader. If there is none, it stands when it is its turn. */
  private static void end(RaftProtocol log, HardState state) {
    log.state = state;
    log.become(Follower.OF_NOBODY);
    log.others().forEach(peer -> log.send(peer, Signal.FIND_LEADER));
    Election.await(log);
  }
}
