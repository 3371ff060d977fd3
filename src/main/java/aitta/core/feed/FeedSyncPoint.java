package aitta.core.feed;

/**
 * Relates the change feed numbers of two owners of a range, as of an anti-entropy exchange. By the
 * feed position {@code peer}, the other owner had every change that this owner numbers below {@code
 * own}.
 *
 * <p>A client that has read the other owner's feed up to {@code peer} or beyond can therefore
 * resume at this owner from {@code own} without missing a change.
 *
 * @param own the number of this owner's next change at the time of the exchange
 */
public record FeedSyncPoint(FeedPosition peer, long own) {
  /**
   * Returns whether this sync point makes {@code other} redundant. That is the case if every change
   * feed client that could use {@code other} can also use this one, and resumes at the same or a
   * later change.
   */
  boolean covers(FeedSyncPoint other) {
    return peer.start() == other.peer.start()
        && peer.number() <= other.peer.number()
        && own >= other.own;
  }
}
