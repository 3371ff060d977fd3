package aitta.server.store.feed;

/** Answer to a {@link FeedRequest}. */
public sealed interface FeedOutcome {
  /** All ranges can be read from where the client was. */
  record Opened(Feed feed) implements FeedOutcome {}

  /** The cursor is older than the deletes that are remembered, or its history was rolled back. */
  enum Expired implements FeedOutcome {
    INSTANCE
  }

  /**
   * No owner of some range answers.
   *
   * @param detail which one
   */
  record Incomplete(String detail) implements FeedOutcome {}

  /** The node has as many feeds as it may. */
  record Overloaded(String detail) implements FeedOutcome {}
}
