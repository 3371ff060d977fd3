package aitta.core.feed;

/**
 * A sync point between the change feeds of two owners of a range, established by an anti-entropy
 * exchange. At position {@code peer}, the other owner had every change that this owner has below
 * {@code own}.
 *
 * <p>A reader that has read the other owner up to {@code peer} or beyond can therefore resume at
 * this owner from {@code own} without missing a change.
 *
 * @param own the number of this owner's next change at the time of the exchange
 */
public record FeedSyncPoint(FeedPosition peer, long own) {
  /**
   * Returns whether this sync point makes {@code other} redundant, because it lets every reader
   * resume at least as far ahead.
   */
  boolean covers(FeedSyncPoint other) {
    return peer.start() == other.peer.start()
        && peer.number() <= other.peer.number()
        && own >= other.own;
  }
}
