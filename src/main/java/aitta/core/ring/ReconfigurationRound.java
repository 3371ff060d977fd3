package aitta.core.ring;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.ring.AcceptorState.AcceptedReplicaSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The Paxos proposer for the next replica set of a range. Not thread-safe.
 *
 * <p>The decided replica set may differ from the wanted one, because the proposer must complete any
 * earlier proposal that a majority may have accepted.
 */
public final class ReconfigurationRound {
  /** The action that the caller must perform next. */
  public sealed interface Step {}

  /**
   * The caller must send a prepare request (Paxos phase 1) to these owners of the old replica set.
   */
  public record Prepare(List<NodeId> to, int epoch, ProposalNumber proposal) implements Step {}

  /**
   * The caller must send an accept request (Paxos phase 2) to these owners of the old replica set.
   */
  public record Accept(List<NodeId> to, ProposalNumber proposal, ReplicaSet next) implements Step {}

  /**
   * The replica set has been decided, by this attempt or an earlier one. The caller must announce
   * it.
   */
  public record Done(ReplicaSet replicaSet) implements Step {}

  /**
   * Too many owners refused or failed. The caller should retry after a random delay, with a
   * proposal number above {@code highest}.
   */
  public record GiveUp(ProposalNumber highest) implements Step {}

  /** There is nothing to do until the next reply arrives. */
  public enum Wait implements Step {
    INSTANCE
  }

  private enum Phase {
    START,
    PREPARING,
    ACCEPTING,
    OVER
  }

  private final ReplicaSet replicaSet;
  private final ProposalNumber proposal;
  // The owners that agreed in the current phase.
  private final Set<NodeId> agreed = new HashSet<>();
  private final Set<NodeId> refused = new HashSet<>();
  private ReplicaSet next;
  private @Nullable AcceptedReplicaSet found; // The highest proposal that any owner has accepted.
  private @Nullable ReplicaSet decided;
  private ProposalNumber highest;
  private Phase phase = Phase.START;

  /**
   * Creates a proposer for one attempt.
   *
   * @param replicaSet the newest decided replica set
   * @param wanted the successor to propose, unless an owner has already accepted another one
   * @throws IllegalArgumentException unless {@link NextReplicaSet#isStep} allows {@code wanted}
   */
  public ReconfigurationRound(ReplicaSet replicaSet, ReplicaSet wanted, ProposalNumber proposal) {
    if (!NextReplicaSet.isStep(replicaSet, wanted)) {
      throw new IllegalArgumentException(wanted + " is not a valid successor of " + replicaSet);
    }
    this.replicaSet = replicaSet;
    this.next = wanted;
    this.proposal = proposal;
    this.highest = proposal;
  }

  /** Records an owner's reply to the most recent prepare or accept request. */
  public void replied(NodeId from, Acceptor.Reply reply) {
    if (!replicaSet.isOwner(from)) {
      return;
    }
    switch (reply) {
      case Acceptor.Decided news -> {
        if (news.replicaSet().epoch() > replicaSet.epoch()) {
          decided = news.replicaSet();
        }
      }
      case Acceptor.Promised promised -> {
        if (phase == Phase.PREPARING) {
          agreed.add(from);
          AcceptedReplicaSet one = promised.accepted();
          if (one != null && (found == null || one.proposal().compareTo(found.proposal()) > 0)) {
            found = one;
          }
        }
      }
      case Acceptor.Sealed _ -> {
        if (phase == Phase.ACCEPTING) {
          agreed.add(from);
        }
      }
      case Acceptor.Rejected rejected -> {
        highest = rejected.promised().compareTo(highest) > 0 ? rejected.promised() : highest;
        refused.add(from);
      }
      case Acceptor.Unaware _ -> refused.add(from);
    }
  }

  /** Records that an owner is unreachable or did not reply in time. */
  public void failed(NodeId from) {
    refused.add(from);
  }

  /**
   * Returns the next action, given all replies so far. Each {@link Prepare} or {@link Accept} is
   * returned only once.
   */
  public Step step() {
    if (phase == Phase.OVER) {
      return Wait.INSTANCE;
    }
    if (decided != null) {
      return end(new Done(decided));
    }
    if (phase == Phase.START) {
      phase = Phase.PREPARING;
      return new Prepare(replicaSet.owners(), replicaSet.epoch(), proposal);
    }
    if (agreed.size() > replicaSet.n() / 2) {
      return phase == Phase.PREPARING ? propose() : end(new Done(next));
    }
    boolean hopeless = replicaSet.n() - withoutAgreed(refused) <= replicaSet.n() / 2;
    return hopeless ? end(new GiveUp(highest)) : Wait.INSTANCE;
  }

  private Step propose() {
    phase = Phase.ACCEPTING;
    agreed.clear();
    refused.clear();
    next = found == null ? next : found.next();
    Invariant.check(
        next.range() == replicaSet.range() && next.epoch() == replicaSet.epoch() + 1,
        "%s would be proposed as the successor of %s",
        next,
        replicaSet);
    return new Accept(replicaSet.owners(), proposal, next);
  }

  private int withoutAgreed(Set<NodeId> nodes) {
    return (int) nodes.stream().filter(node -> !agreed.contains(node)).count();
  }

  private Step end(Step last) {
    phase = Phase.OVER;
    return last;
  }
}
