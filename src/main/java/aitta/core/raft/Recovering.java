package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.HardState.Table;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.Signal;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The role of a replica that has just started. The replica asks its peers whether it has lost a
 * vote or an entry that it acknowledged to them, and takes no part in Raft until it knows.
 *
 * <p>Usually nothing is lost, and the replica continues once all reachable peers, and at least one,
 * have confirmed that. Otherwise it needs the terms and newest entries of all peers. For example, C
 * acknowledges entry 7 to the leader A and then loses its disk, while B only has entry 6. If C
 * voted immediately, B could be elected without entry 7. After A has reported entry 7 to C, C votes
 * only for A.
 *
 * <p>The replica usually waits only for the current owners, because former owners may have left
 * permanently. A sole owner needs no response, but waits for an operator if its log is damaged or
 * gone.
 *
 * @param id a random request id, which filters out responses to an earlier start
 * @param responses the responses received so far
 * @param rounds the number of times that the request has been sent
 * @param isAccepted whether an operator has accepted data loss; see {@link #accept}
 */
record Recovering(long id, Map<NodeId, PeerReport> responses, int rounds, boolean isAccepted)
    implements RaftRole {
  /**
   * The number of low bits of a term that count elections. The higher bits count how often an
   * operator has accepted data loss.
   *
   * <p>After an accepted loss, the term therefore exceeds any term that an offline owner can have
   * reached. When that owner returns, it must follow the new leader even if it still holds the lost
   * entries.
   */
  static final int TERM_BITS = 40;

  /**
   * Number of request rounds, half a second each, after which an unresponsive peer counts as
   * unreachable.
   */
  private static final int MAX_ROUNDS = 2;

  private static final long TERMS_SKIPPED = 256L * RaftProtocol.MAX_TERM_STRIDE;

  record PeerReport(long term, RecoveryResponse body) {}

  Recovering {
    responses = Map.copyOf(responses);
  }

  static Recovering begin(RaftProtocol raft, boolean isAccepted) {
    return new Recovering(raft.random().nextLong(), Map.of(), 0, isAccepted);
  }

  Recovering with(NodeId from, long peerTerm, RecoveryResponse response) {
    if (response.id() != id) {
      return this;
    }
    Map<NodeId, PeerReport> more = new HashMap<>(responses);
    more.put(from, new PeerReport(peerTerm, response));
    return new Recovering(id, more, rounds, isAccepted);
  }

  /** Responds to the recovery request of a peer that has just started. */
  static void respond(RaftProtocol raft, NodeId from, long peerTerm, RecoveryRequest recall) {
    Promise promise = raft.promises().getOrDefault(from, Promise.NONE);
    boolean isKept = promise.isKept(peerTerm, recall.hasVoted(), recall.newest());
    Holdings has = held(raft);
    RecoveryResponse response =
        new RecoveryResponse(recall.id(), raft.newest(), has, !isKept, raft.state().loss());
    if (raft.members().all().contains(raft.self()) || !raft.newest().equals(Position.START)) {
      raft.sendAfterPersist(from, response);
    } else {
      raft.send(from, response); // A bystander with a full disk must not hold up an accepted loss.
    }
  }

  /** Restarts recovery, which will now use whatever data is still reachable. */
  static void lossAccepted(RaftProtocol raft) {
    raft.acceptLoss();
    raft.role().onTimeout(raft);
  }

  /** A state machine whose position is unknown gets epoch 0, just above an empty one. */
  private static Holdings held(RaftProtocol raft) {
    Position entry = Position.newer(raft.log().last(), raft.detached());
    if (raft.state().table() == Table.WHOLE) {
      return new Holdings(raft.log().last(), raft.applied(), entry);
    } else if (raft.state().table() == Table.COPYING
        && !raft.members().owners().contains(raft.self())) {
      return Holdings.of(Position.START); // A former owner is deleting its data.
    }
    Position applied = raft.state().table() == Table.INEXACT ? raft.applied() : Position.START;
    Position table = Position.newer(applied, new Position(0, 0, raft.lastApplied() + 1));
    return new Holdings(Position.START, table, Position.newer(entry, table));
  }

  /** Returns whether an operator accepted a data loss between the two terms. */
  static boolean isLossBetween(long term, long later) {
    return term >> TERM_BITS < later >> TERM_BITS;
  }

  /**
   * Repeats the recovery request if the sender is a leader whose last response showed no entry of
   * the current epoch. The leader has such an entry by now. Once it reports that entry, this
   * replica need not wait for former owners, which may have left the cluster.
   */
  @Override
  public void received(RaftProtocol raft, NodeId from, Message.Body body) {
    PeerReport report = responses.get(from);
    if (body.isFromLeader()
        && report != null
        && report.body().newest().epoch() < raft.state().epoch()) {
      raft.send(from, recoveryRequest(raft));
    }
  }

  private RecoveryRequest recoveryRequest(RaftProtocol raft) {
    return new RecoveryRequest(id, raft.state().vote() != null, raft.newest());
  }

  @Override
  public void onTimeout(RaftProtocol raft) {
    RecoveryRequest recall = recoveryRequest(raft);
    Set<NodeId> intactPeers = intactPeers();
    raft.become(new Recovering(id, responses, rounds + 1, isAccepted));
    asked(raft)
        .filter(peer -> !intactPeers.contains(peer) && !raft.isUnreachable(peer))
        .forEach(peer -> {
          raft.send(peer, recall);
          raft.wakeIn(RaftProtocol.RESPONSE_TIMEOUT_MILLIS);
        });
  }

  /** Future owners have promised nothing, so they matter only as survivors of an accepted loss. */
  private Stream<NodeId> asked(RaftProtocol raft) {
    return isAccepted ? raft.peers().stream().filter(raft::isOther) : raft.others();
  }

  @Override
  public void reachable(RaftProtocol raft, NodeId peer, boolean isReachable) {
    if (isReachable) {
      raft.wakeIn(0);
    }
  }

  @Override
  public void advance(RaftProtocol raft) {
    if (!raft.members().all().contains(raft.self())) {
      Reconfiguration.becomeNonVoter(raft);
      return;
    }
    if (!isAccepted) {
      noteLoss(raft);
    }
    boolean isHeard =
        rounds > MAX_ROUNDS
            || rounds > 0
                && awaited(raft).stream()
                    .allMatch(peer -> responses.containsKey(peer) || raft.isUnreachable(peer));
    if (isAccepted) {
      // No timeout applies, because a slow peer may hold the only copy of the newest entries.
      if (asked(raft).allMatch(peer -> responses.containsKey(peer) || raft.isUnreachable(peer))) {
        accept(raft);
      }
    } else if (raft.others().findAny().isEmpty()) {
      if (!raft.isIncomplete() && !isWiped(raft.newest(), raft.state().loss())) {
        resume(raft);
      }
    } else if (raft.state().isLost()) {
      if (isHeard && isKnownToOthers(raft)) {
        recall(raft);
      } else if (responses.keySet().containsAll(awaited(raft)) && isNothingMissing(raft)) {
        resume(raft);
      }
    } else if (isHeard && (!intactPeers().isEmpty() || isOnlyOwner(raft))) {
      boolean isBehind = newestTerm(raft) > raft.state().term();
      end(raft, isBehind ? raft.state().vote(newestTerm(raft), null) : raft.state());
    }
  }

  /** Marks the replica as lost if its disk is not verified, or if a peer remembers more than it. */
  private void noteLoss(RaftProtocol raft) {
    if (raft.members().wasSoleOwner(raft.self())) {
      raft.setVerified(true); // No peer can know more than the log of the former sole owner.
    } else if (!raft.isVerified() && raft.others().findAny().isPresent()) {
      raft.suspectLoss(Loss.COPIED);
    }
    responses.keySet().stream()
        .filter(peer -> Objects.requireNonNull(responses.get(peer)).body().isForgotten())
        .min(Comparator.naturalOrder())
        .ifPresent(witness -> {
          if (!raft.state().isLost()) {
            raft.notifyShell(new Effects.RollbackDetected(witness));
          }
          raft.suspectLoss(Loss.SUSPECTED);
        });
  }

  /**
   * Returns the peers that must respond if they are reachable. Former owners are included if they
   * may be the only nodes that know of an entry. For example, {A,B} becomes {A,C} and A loses its
   * disk; or {A,B,C} becomes {A,B,D} and A loses an entry that B never received.
   */
  private static List<NodeId> awaited(RaftProtocol raft) {
    Members members = raft.members();
    boolean areOwnersEnough =
        raft.hasEntryOfCurrentEpoch() || members.keepsMajority() && !raft.state().isLost();
    return raft.others()
        .filter(peer -> !areOwnersEnough || members.owners().contains(peer))
        .toList();
  }

  private static boolean isOnlyOwner(RaftProtocol raft) {
    return raft.members().owners().equals(List.of(raft.self()));
  }

  /** Returns the peers that have responded and have not lost data themselves. */
  private Set<NodeId> intactPeers() {
    return responses.entrySet().stream()
        .filter(response -> response.getValue().body().loss() == Loss.NONE)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether the peers with intact data together know of every entry that may have been
   * committed.
   */
  private boolean isKnownToOthers(RaftProtocol raft) {
    boolean hasBegun =
        responses.values().stream()
            .anyMatch(a -> a.body().newest().epoch() == raft.state().epoch());
    return raft.members().intersectsAllMajorities(intactPeers(), hasBegun);
  }

  /**
   * Returns whether the responses show that no data is missing, although so many replicas suspect a
   * loss that none can recover from the others. That happens if all data directories of a cluster
   * were copied, or if the range never had a Raft log.
   *
   * <p>The responses say nothing about entries that this replica committed as the sole owner. If
   * {A} has just become {A,B} and A loses its disk, both logs are empty, whatever A had stored.
   */
  private boolean isNothingMissing(RaftProtocol raft) {
    if (raft.state().loss() == Loss.DAMAGED
        || raft.members().wasSoleOwner(raft.self()) && !raft.hasEntryOfCurrentEpoch()) {
      return false;
    }
    boolean areAllEmpty = raft.newest().equals(Position.START);
    boolean isAnyWiped = isWiped(raft.newest(), raft.state().loss());
    for (PeerReport report : responses.values()) {
      if (report.body().isForgotten()) {
        return false;
      }
      areAllEmpty &= report.body().newest().equals(Position.START);
      isAnyWiped |= isWiped(report.body().newest(), report.body().loss());
    }
    return areAllEmpty || !isAnyWiped;
  }

  private static boolean isWiped(Position newest, Loss loss) {
    return newest.equals(Position.START) && loss.compareTo(Loss.COPIED) > 0;
  }

  /**
   * Completes the recovery of a replica that no peer knows to have lost anything. Promises are
   * stored late, so it still votes only for the newest log that was reported.
   */
  private void resume(RaftProtocol raft) {
    HardState now = raft.state();
    Position log = heldBy(raft, best(raft, raft.members().all(), Holdings::log)).log();
    Position floor = log.compareTo(raft.newest()) > 0 ? log : now.floor();
    end(raft, now.recovered(now.term(), now.vote(), floor, now.table()));
  }

  /**
   * Completes recovery after a data loss. The replica may have voted in the newest term and
   * forgotten it, so it records a vote for itself to avoid voting twice. If some peer has not
   * reported its term, the replica skips ahead to a term that no peer can have reached.
   */
  private void recall(RaftProtocol raft) {
    Position newest = raft.newest();
    for (PeerReport report : responses.values()) {
      newest = Position.newer(newest, report.body().newest());
    }
    long term =
        newestTerm(raft) + (raft.others().allMatch(responses::containsKey) ? 0 : TERMS_SKIPPED);
    end(raft, raft.state().recovered(term, raft.self(), newest, raft.state().table()));
    awaitSnapshotIfEmpty(raft);
  }

  private long newestTerm(RaftProtocol raft) {
    return Math.max(
        raft.state().term(),
        responses.values().stream().mapToLong(PeerReport::term).max().orElse(0));
  }

  /**
   * Completes recovery after an operator has accepted data loss. This replica will vote only for a
   * log that reaches the newest surviving entry. If no intact log does, the replica with the newest
   * state machine rebuilds it from the entries of all replicas, and is then elected.
   *
   * <p>A future owner cannot be elected. If its state machine is the newest, the best voter first
   * copies it, and then repeats the recovery to gather the entries that were not applied yet.
   */
  private void accept(RaftProtocol raft) {
    Set<NodeId> voters = raft.members().all();
    List<NodeId> survivors =
        raft.peers().stream()
            .filter(node -> voters.contains(node) || canServeSnapshot(node))
            .toList();
    Position newest = heldBy(raft, best(raft, survivors, Holdings::entry)).entry();
    boolean isElectable = heldBy(raft, best(raft, voters, Holdings::log)).log().equals(newest);
    NodeId newestTable = best(raft, survivors, Holdings::table);
    NodeId source = best(raft, voters, isElectable ? Holdings::log : Holdings::table);
    long term = Math.max(newestTerm(raft), newest.term()) + (1L << TERM_BITS);
    end(raft, raft.state().recovered(term, raft.self(), newest, raft.state().table()));
    // The operator's command affects only owners that are blocked themselves.
    if (raft.isOther(source) && !(isElectable && raft.members().owners().contains(source))) {
      raft.send(source, Signal.LOSS_ACCEPTED);
    }
    if (isElectable) {
      awaitSnapshotIfEmpty(raft);
    } else if (source.equals(raft.self()) && !voters.contains(newestTable)) {
      awaitSnapshotIfEmpty(raft);
      raft.copySurvivor(newestTable);
    } else if (source.equals(raft.self())) {
      raft.awaitRebuild();
      // No log has this term, which precedes the loss. If a partition makes two owners rebuild
      // their tables, the one that follows the other sees a conflict and fetches a snapshot.
      long unused = (term >> TERM_BITS << TERM_BITS) - 1 - survivors.indexOf(source);
      raft.notifyShell(
          new Effects.RebuildTable(new Position(raft.epoch(), unused, newest.index()), survivors));
    }
  }

  /** Returns whether a peer has reported a complete state machine and an intact log. */
  private boolean canServeSnapshot(NodeId peer) {
    PeerReport report = responses.get(peer);
    return report != null
        && report.body().loss() == Loss.NONE
        && report.body().newest().index() > 0
        && report.body().newest().equals(report.body().has().log());
  }

  /** Returns the first of the responding nodes with the highest rank. */
  private NodeId best(
      RaftProtocol raft, Collection<NodeId> nodes, Function<Holdings, Position> rank) {
    return nodes.stream()
        .filter(node -> node.equals(raft.self()) || responses.containsKey(node))
        .reduce(BinaryOperator.maxBy(Comparator.comparing(one -> rank.apply(heldBy(raft, one)))))
        .orElseThrow();
  }

  private Holdings heldBy(RaftProtocol raft, NodeId node) {
    PeerReport report = responses.get(node);
    return report == null ? held(raft) : report.body().has();
  }

  private static void awaitSnapshotIfEmpty(RaftProtocol raft) {
    if (raft.log().last().equals(Position.START) && !raft.canLead()) {
      raft.awaitSnapshot();
    }
  }

  /** Ends recovery: becomes a follower, searches for the leader and starts the election timer. */
  private static void end(RaftProtocol raft, HardState state) {
    raft.completeRecovery(state);
    raft.others().forEach(peer -> raft.send(peer, Signal.FIND_LEADER));
    Election.startElectionTimer(raft);
  }
}
