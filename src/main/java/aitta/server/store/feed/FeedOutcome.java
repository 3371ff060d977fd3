package aitta.server.store.feed;

/** The result of a {@link FeedRequest}. */
public sealed interface FeedOutcome {
  /** The feed is open: the changes of every range can be read from the client's cursor onwards. */
  record Opened(Feed feed) implements FeedOutcome {}

  /**
   * The feed cannot resume from the client's cursor. Either tombstones written after the cursor
   * have been garbage-collected, or the data was rolled back to before the cursor.
   */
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
