package aitta.server.cluster.peer.message;

/** Messages between nodes that notify change feeds of new changes. */
public final class FeedMessage {
  private FeedMessage() {}

  /**
   * A long poll for changes in the receiver's replicas. It replaces the sender's previous poll. The
   * receiver responds with {@link WatchResponse} as soon as something changes, and at least every
   * two seconds.
   *
   * @param heard the sequence number of the last response that the sender received, or 0
   * @param slots a bit set of the hash slots of the buckets that the sender's clients follow
   */
  public record Watch(long id, long heard, long[] slots) implements PeerMessage.PeerRequest {}

  /**
   * Reports the ranges that have changed since the previous response to {@link Watch}.
   *
   * @param number the sequence number of this response
   * @param lost whether {@code changes} may be incomplete
   * @param changes one element per change: the bucket's hash slot in the upper 32 bits, and the
   *     range in the lower 32 bits
   */
  public record WatchResponse(long id, long number, boolean lost, long[] changes)
      implements PeerMessage.PeerResponse {}
}
