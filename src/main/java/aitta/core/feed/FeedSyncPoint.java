package aitta.core.feed;

/**
 * A <em>sync point</em>, which maps a position in another owner's change feed to a position in this
 * owner's feed. It is recorded during an anti-entropy exchange. When the other owner's feed was at
 * {@code peer}, that owner had every change that this owner numbers below {@code own}.
 *
 * <p>A client that has read the other owner's feed up to {@code peer} or beyond can therefore
 * resume at this owner from {@code own} without missing a change.
 *
 * @param own the number of this owner's next change at the time of the exchange
 */
public record FeedSyncPoint(FeedPosition peer, long own) {
  /**
   * Returns whether this sync point makes {@code other} redundant. That is the case if every change
   * feed client that could resume from {@code other} can also resume from this sync point, at the
   * same or a later change.
   */
  boolean covers(FeedSyncPoint other) {
    return peer.start() == other.peer.start()
        && peer.number() <= other.peer.number()
        && own >= other.own;
  }
}
