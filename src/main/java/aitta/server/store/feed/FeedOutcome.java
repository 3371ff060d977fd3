package aitta.server.store.feed;

/** The result of a {@link FeedRequest}. */
public sealed interface FeedOutcome {
  /** The feed is open: every range can be read from the client's position. */
  record Opened(Feed feed) implements FeedOutcome {}

  /** The cursor predates the oldest retained tombstones, or its history was rolled back. */
  enum Expired implements FeedOutcome {
    INSTANCE
  }

  /**
   * Some range has no responding owner.
   *
   * @param detail a message that names the range
   */
  record Incomplete(String detail) implements FeedOutcome {}

  /** The node has reached its limit of open feeds. */
  record Overloaded(String detail) implements FeedOutcome {}
}
