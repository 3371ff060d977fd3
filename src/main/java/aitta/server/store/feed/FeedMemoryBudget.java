package aitta.server.store.feed;

/**
 * The node's memory budget for feeds. It covers changes that are buffered for clients and the
 * expected size of outstanding responses. Not thread-safe.
 */
final class FeedMemoryBudget {
  private final long max;
  private long held;
  private boolean hasRefused;

  /**
   * Creates an unused budget.
   *
   * @param max the usage in bytes above which no more changes are fetched; responses already in
   *     flight are still accepted
   */
  FeedMemoryBudget(long max) {
    this.max = max;
  }

  /**
   * Returns whether the budget is used up. While it is, no changes may be fetched, except by the
   * first requests of a feed that is opening.
   */
  boolean isFull() {
    hasRefused |= held >= max;
    return held >= max;
  }

  /** Returns whether memory has become available since {@link #isFull} last returned true. */
  boolean hasRoomAgain() {
    boolean isWaitedFor = hasRefused && held < max;
    hasRefused &= !isWaitedFor;
    return isWaitedFor;
  }

  void hold(long bytes) {
    held += bytes;
  }

  void release(long bytes) {
    held -= bytes;
  }
}
