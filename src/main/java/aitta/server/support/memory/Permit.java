package aitta.server.support.memory;

import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The right to hold a number of bytes of an {@link Account}. This class is thread-safe, and no
 * method blocks. A negative size causes an {@link IllegalArgumentException}.
 */
public final class Permit {
  /** What work that grows as its data arrives must do next. */
  public enum Progress {
    CONTINUE,
    /** The work must take no more data until its callback runs. */
    WAIT,
    /** Too many permits wait already, or the pool is full, so the work must be given up. */
    REFUSED
  }

  private final Account account;
  final @Nullable LongAdder subtotal;

  // The monitor of the account guards these fields.
  long bytes;
  long overtaken; // the part of the bytes that was taken ahead of waiting permits
  long wanted;
  @Nullable Runnable onGranted; // set exactly while the permit waits
  boolean isReleased;

  Permit(Account account, @Nullable LongAdder subtotal) {
    this.subtotal = subtotal;
    this.account = account;
  }

  public Account account() {
    return account;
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

  /** Adds bytes for optional work, if no permit waits and half of the account stays free. */
  public boolean tryGrowSpare(long more) {
    return account.tryGrowSpare(this, more);
  }

  /** Acts like {@link #tryGrow}, except that an unused account may exceed its capacity. */
  public boolean tryAcquire(long bytes) {
    return account.tryAcquire(this, bytes);
  }

  /**
   * Adds bytes that cannot wait, even beyond the account's capacity, if the pool's other accounts
   * leave them unused. As much as this permit holds already must stay free, so that the permit of a
   * stalled client cannot take everything. A released permit counts nothing, and refuses nothing.
   *
   * @return false if the caller must drop the data
   */
  public boolean tryOverdraw(long more) {
    return account.tryOverdraw(this, more);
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

  /**
   * Asks whether work that has counted its data so far may take more. The work may be given the
   * account's turn, which ends with {@link #endTurn} or when this permit becomes empty. It must not
   * grow beyond {@link Account#largestTurn}.
   *
   * @param onResumed called once after {@link Progress#WAIT}, like the callback of {@link
   *     #acquireOrWait}. The work must then ask again
   */
  public Progress continueOrWait(Runnable onResumed) {
    return continueOrWait(account.largestTurn(), onResumed);
  }

  /**
   * Acts like {@link #continueOrWait(Runnable)}, for work that grows to at most {@code maxBytes}.
   */
  public Progress continueOrWait(long maxBytes, Runnable onResumed) {
    return account.continueOrWait(this, maxBytes, onResumed);
  }

  /**
   * Acts like {@link #shrinkTo}, for work that has received all its data. If it has the turn, the
   * next work gets the turn as soon as its maximum size fits, or this permit becomes empty.
   */
  public void completeAt(long bytes) {
    account.completeAt(this, bytes);
  }

  public boolean isWaiting() {
    synchronized (account) {
      return onGranted != null;
    }
  }

  public boolean hasTurn() {
    return account.hasTurn(this);
  }

  /** Passes the account's turn on, if this permit has it. */
  public void endTurn() {
    account.endTurn(this);
  }

  /**
   * Records that admitted work has grown or shrunk, without ending a wait. The change is never
   * refused, so the caller must limit the work that it admits.
   *
   * @throws IllegalArgumentException if the permit holds fewer bytes than the change would free
   */
  public void adjust(long change) {
    account.adjust(this, change);
  }

  /** Ends any wait, and frees what the permit holds beyond {@code kept}. It may grow again. */
  public void shrinkTo(long kept) {
    account.shrinkTo(this, kept, false);
  }

  /** Ends any wait, and frees all bytes for good. This method is idempotent. */
  public void release() {
    account.shrinkTo(this, 0, true);
  }
}
