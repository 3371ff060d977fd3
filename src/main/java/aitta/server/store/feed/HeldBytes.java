package aitta.server.store.feed;

/**
 * Memory of a node that changes on their way to clients take: those that wait for their client, and
 * answers that may still come. For one thread.
 */
final class HeldBytes {
  private final long max;
  private long held;
  private boolean hasRefused;

  /**
   * @param max no more answers are asked for beyond it; those that are on their way still fit
   */
  HeldBytes(long max) {
    this.max = max;
  }

  /** Whether nobody may ask for more now, but for the first answers. */
  boolean isFull() {
    hasRefused |= held >= max;
    return held >= max;
  }

  /** Whether somebody could not ask since the last call, but can now. */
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
