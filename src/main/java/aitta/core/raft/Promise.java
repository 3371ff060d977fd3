package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * What another owner has promised this one in a term: its vote, or that it has entries on disk. An
 * owner that starts with an older disk is told by this that it has forgotten something.
 *
 * @param index of the last entry of that term that it has; 0 for none
 */
public record Promise(long term, boolean isVote, long index) {
  static final Promise NONE = new Promise(0, false, 0);

  /** Notes what another owner has just promised. */
  static void note(RaftProtocol log, NodeId from, UnaryOperator<Promise> more) {
    Promise known = log.promises.getOrDefault(from, NONE);
    Promise now = more.apply(known);
    if (!now.equals(known)) {
      Map<NodeId, Promise> all = new HashMap<>(log.promises);
      all.put(from, now);
      log.promises = Map.copyOf(all);
    }
  }

  Promise vote(long in) {
    if (in == term && isVote) {
      return this;
    }
    return in == term ? new Promise(term, true, index) : new Promise(in, true, 0);
  }

  Promise has(long in, long upTo) {
    if (in == term && upTo <= index) {
      return this;
    }
    return in == term ? new Promise(term, isVote, upTo) : new Promise(in, false, upTo);
  }

  /**
   * Whether an owner knows that it has promised this.
   *
   * @param itsTerm term that it is in
   * @param hasVoted whether it has voted in that term
   * @param newest entry that it has, or had
   */
  boolean isKept(long itsTerm, boolean hasVoted, Position newest) {
    if (itsTerm != term) {
      return itsTerm > term;
    }
    boolean hasEntries = newest.term() == term && newest.index() >= index;
    return (hasVoted || !isVote) && (hasEntries || index == 0);
  }
}
