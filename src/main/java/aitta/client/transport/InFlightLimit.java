package aitta.client.transport;

import aitta.client.error.ClientBusyException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the number of concurrent requests, like an asynchronous semaphore. Further requests wait
 * in a bounded queue without blocking a thread.
 */
public final class InFlightLimit {
  private final int maxWaiting;
  private final Deque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
  private int free;

  public InFlightLimit(int slots, int maxWaiting) {
    this.free = slots;
    this.maxWaiting = maxWaiting;
  }

  /**
   * Acquires a slot, which the caller must release with {@link #release}.
   *
   * @return a future that completes once the slot is acquired, or fails with {@link
   *     ClientBusyException} if the queue is full. A caller can leave the queue by completing the
   *     future itself.
   */
  synchronized CompletableFuture<Void> acquire() {
    if (free > 0) {
      free--;
      return CompletableFuture.completedFuture(null);
    }
    if (waiting.size() >= maxWaiting) {
      waiting.removeIf(CompletableFuture::isDone); // Drop waiters that have timed out.
    }
    if (waiting.size() >= maxWaiting) {
      return CompletableFuture.failedFuture(new ClientBusyException(waiting.size()));
    }
    CompletableFuture<Void> waiter = new CompletableFuture<>();
    waiting.add(waiter);
    return waiter;
  }

  /** Releases a slot and passes it to the first waiter in the queue, if there is one. */
  void release() {
    while (true) {
      CompletableFuture<Void> next;
      synchronized (this) {
        next = waiting.poll();
        if (next == null) {
          free++;
          return;
        }
      }
      // Complete the future outside the lock, because dependent stages run on this thread.
      if (next.complete(null)) {
        return;
      }
    }
  }

  /** Returns the length of the queue, for tests. */
  synchronized int waiting() {
    return waiting.size();
  }
}
