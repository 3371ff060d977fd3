package aitta.server.support.memory;

import org.jspecify.annotations.Nullable;

/**
 * The right to hold a number of bytes of an {@link Account}. This class is thread-safe, and no
 * method blocks. A negative size causes an {@link IllegalArgumentException}.
 */
public final class Permit {
  private final Account account;

  // The monitor of the account guards these fields.
  long bytes;
  long overtaken; // the part of the bytes that was taken ahead of waiting permits
  long wanted;
  @Nullable Runnable onGranted; // set exactly while the permit waits
  boolean isReleased;

  Permit(Account account) {
    this.account = account;
  }

  /** Returns the bytes that this permit holds. */
  public long bytes() {
    synchronized (account) {
      return bytes;
    }
  }

  /**
   * Adds bytes if they fit into the account now.
   *
   * @return false if they do not fit, or if the permit waits or has been released
   */
  public boolean tryGrow(long more) {
    return account.tryGrow(this, more);
  }

  /** Acts like {@link #tryGrow}, except that an unused account grants a claim of any size. */
  public boolean tryAcquire(long bytes) {
    return account.tryAcquire(this, bytes);
  }

  /**
   * Adds bytes that are in memory already, even if they do not fit. Other work then waits or is
   * refused until the account has room again. Does nothing if the permit has been released.
   */
  public void forceGrow(long more) {
    account.forceGrow(this, more);
  }

  /**
   * Takes bytes now, or joins the account's queue. {@link #release} and {@link #shrinkTo} leave the
   * queue; the caller must bound the wait with one of them. A released permit is never granted.
   *
   * @param onGranted called once when the bytes are granted later. It runs on the thread that freed
   *     the memory, possibly after this permit was released, so it should only send a message
   * @return true if the bytes were granted now, in which case {@code onGranted} is not called
   * @throws IllegalStateException if the permit holds bytes or waits already
   */
  public boolean acquireOrWait(long bytes, Runnable onGranted) {
    return account.acquireOrWait(this, bytes, onGranted);
  }

  /** Ends any wait, and frees what the permit holds beyond {@code kept}. It may grow again. */
  public void shrinkTo(long kept) {
    account.shrink(this, kept, false);
  }

  /** Ends any wait, and frees all bytes for good. This method is idempotent. */
  public void release() {
    account.shrink(this, 0, true);
  }
}
