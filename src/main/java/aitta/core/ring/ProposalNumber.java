package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.Comparator;

/**
 * A Paxos proposal number, ordered by round and then by proposer. Numbers are unique, because a
 * proposer never reuses a round.
 *
 * @param round the round, starting at 1
 */
public record ProposalNumber(long round, NodeId proposer) implements Comparable<ProposalNumber> {
  private static final Comparator<ProposalNumber> ORDER =
      Comparator.comparingLong(ProposalNumber::round).thenComparing(ProposalNumber::proposer);

  public ProposalNumber {
    if (round < 1 || proposer == null) {
      throw new IllegalArgumentException(
          "invalid proposal number: round must be at least 1 and proposer must not be null (round=%s, proposer=%s)"
              .formatted(round, proposer));
    }
  }

  @Override
  public int compareTo(ProposalNumber other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return round + "/" + proposer;
  }
}
