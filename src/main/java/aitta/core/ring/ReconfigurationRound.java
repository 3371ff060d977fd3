package aitta.core.ring;

import aitta.core.model.NodeId;
import aitta.core.ring.AcceptorState.AcceptedReplicaSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Paxos proposer for the next replica set of a range. Ends with the replica set that was decided,
 * which may differ from the wanted one: what a majority may have accepted before is completed. For
 * one thread.
 */
public final class ReconfigurationRound {
  /** Next action of the proposer. */
  public sealed interface Step {}

  /** Ask these owners of the old replica set for their promise. */
  public record Prepare(List<NodeId> to, int epoch, ProposalNumber proposal) implements Step {}

  /** Ask these owners of the old replica set to accept. */
  public record Accept(List<NodeId> to, ProposalNumber proposal, ReplicaSet next) implements Step {}

  /** The replica set is decided, by this attempt or an earlier one. Spread it. */
  public record Done(ReplicaSet replicaSet) implements Step {}

  /**
   * Too many owners refused. Try again after a random delay, with a proposal above {@code highest}.
   */
  public record GiveUp(ProposalNumber highest) implements Step {}

  /** No action until the next reply. */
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
  private final Set<NodeId> agreed = new HashSet<>(); // owners that agreed to the last question
  private final Set<NodeId> refused = new HashSet<>();
  private ReplicaSet next;
  private AcceptedReplicaSet found; // the highest accepted by any owner
  private ReplicaSet decided;
  private ProposalNumber highest;
  private Phase phase = Phase.START;

  /**
   * @param replicaSet the newest decided replica set
   * @param wanted its successor, unless an owner has accepted another one
   * @throws IllegalArgumentException unless {@link NextReplicaSet#isStep} allows {@code wanted}
   */
  public ReconfigurationRound(ReplicaSet replicaSet, ReplicaSet wanted, ProposalNumber proposal) {
    if (!NextReplicaSet.isStep(replicaSet, wanted)) {
      throw new IllegalArgumentException(wanted + " is no step from " + replicaSet);
    }
    this.replicaSet = replicaSet;
    this.next = wanted;
    this.proposal = proposal;
    this.highest = proposal;
  }

  /** Records a reply to the last question. */
  public void replied(NodeId from, Acceptor.Reply reply) {
    if (!replicaSet.isOwner(from)) {
      return;
    }
    if (reply instanceof Acceptor.Decided news && news.replicaSet().epoch() > replicaSet.epoch()) {
      decided = news.replicaSet();
    } else if (reply instanceof Acceptor.Promised promised && phase == Phase.PREPARING) {
      agreed.add(from);
      AcceptedReplicaSet one = promised.accepted();
      if (one != null && (found == null || one.proposal().compareTo(found.proposal()) > 0)) {
        found = one;
      }
    } else if (reply instanceof Acceptor.Sealed && phase == Phase.ACCEPTING) {
      agreed.add(from);
    } else if (reply instanceof Acceptor.Rejected rejected) {
      highest = rejected.promised().compareTo(highest) > 0 ? rejected.promised() : highest;
      refused.add(from);
    } else if (reply instanceof Acceptor.Unaware) {
      refused.add(from);
    }
  }

  /** Records that an owner cannot be reached, or did not answer in time. */
  public void failed(NodeId from) {
    refused.add(from);
  }

  /** Next action, given all replies so far. Each question is returned once. */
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
