package aitta.server.strong.replica;

import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;

/**
 * The memory for data that a replica loads from its table. A replica whose claim is refused repeats
 * the claim at each input for as long as it needs the data. Confined to the replica's actor.
 */
final class LoadPermit {
  /** Loaded data exists twice: as it is stored, and decoded or encoded for its purpose. */
  private static final int COPIES = 2;

  private final Permit permit;
  private final Runnable wake;
  private long held; // the size of the loaded data that is still in memory
  private boolean isWaiting;
  private boolean isClaimed; // since the last call of endInput
  private boolean isWakeDue; // whether a claim was refused because of the data that is held

  /**
   * Creates a permit that holds nothing.
   *
   * @param wake called on any thread when a refused claim should be repeated
   */
  LoadPermit(Account account, Runnable wake) {
    this.permit = account.newPermit();
    this.wake = wake;
  }

  long held() {
    return held;
  }

  /**
   * Returns whether data of about this size may be loaded now. If so, the caller must call {@link
   * #loaded} next.
   */
  boolean claim(long bytes) {
    isClaimed = true;
    if (held > 0) {
      boolean fits = permit.tryGrow(COPIES * bytes);
      isWakeDue |= !fits;
      return fits;
    }
    isWaiting = isWaiting ? permit.bytes() == 0 : !permit.acquireOrWait(COPIES * bytes, wake);
    return !isWaiting;
  }

  /** Replaces the claimed size with the size that was loaded. */
  void loaded(long bytes) {
    held += bytes;
    permit.adjust(COPIES * held - permit.bytes());
  }

  /** Asks for a call of {@code wake} as soon as some of the loaded data is freed. */
  void wakeWhenFreed() {
    isWakeDue = true;
  }

  boolean isWakeDue() {
    return isWakeDue;
  }

  /** Records that loaded data is no longer in memory. */
  void free(long bytes) {
    if (bytes > 0) {
      held -= bytes;
      permit.shrinkTo(COPIES * held);
      if (isWakeDue) {
        isWakeDue = false;
        wake.run();
      }
    }
  }

  /** Gives up a waiting claim that was not repeated during the input that has just ended. */
  void endInput() {
    if (isWaiting && !isClaimed) {
      isWaiting = false;
      permit.shrinkTo(0);
    }
    isClaimed = false;
  }

  void close() {
    permit.release();
  }
}
