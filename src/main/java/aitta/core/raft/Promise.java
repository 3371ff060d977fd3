package aitta.core.raft;

/**
 * The vote and the acknowledgements that a peer has given this replica in one term. If the peer
 * restarts with a stale disk, this record reveals that the peer has lost data.
 *
 * @param index index of the last entry of that term that the peer is known to have stored; 0 if
 *     there is none
 */
public record Promise(long term, boolean isVote, long index) {
  static final Promise NONE = new Promise(0, false, 0);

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
   * Returns whether a restarted peer still has the vote and the entries that are recorded here.
   *
   * @param peerTerm the peer's current term
   * @param hasVoted whether the peer has voted in that term
   * @param newest the newest entry that the peer has, or may have had
   */
  boolean isKept(long peerTerm, boolean hasVoted, Position newest) {
    if (peerTerm != term) {
      return peerTerm > term;
    }
    boolean hasEntries = newest.term() == term && newest.index() >= index;
    return (hasVoted || !isVote) && (hasEntries || index == 0);
  }
}
