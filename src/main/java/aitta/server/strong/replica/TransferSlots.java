package aitta.server.strong.replica;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits how many transfers run at once. Free slots are granted in order of arrival. This class is
 * thread-safe.
 */
final class TransferSlots {
  /** One replica's place among the running or the waiting transfers. */
  final class Slot {
    private final Runnable onGranted;

    private Slot(Runnable onGranted) {
      this.onGranted = onGranted;
    }

    /** Returns whether the transfer may run. Otherwise it joins the queue, or keeps its place. */
    boolean acquire() {
      synchronized (TransferSlots.this) {
        if (running.contains(this) || running.size() < limit) {
          running.add(this);
          return true;
        }
        waiting.add(this);
        return false;
      }
    }

    /** Frees the slot or leaves the queue. The slot may be acquired again. */
    void release() {
      Slot next;
      synchronized (TransferSlots.this) {
        waiting.remove(this);
        if (!running.remove(this) || waiting.isEmpty()) {
          return;
        }
        next = waiting.iterator().next();
        waiting.remove(next);
        running.add(next);
      }
      next.onGranted.run();
    }
  }

  private final int limit;
  private final Set<Slot> running = new HashSet<>();
  private final Set<Slot> waiting = new LinkedHashSet<>();

  TransferSlots(int limit) {
    this.limit = limit;
  }

  /**
   * Returns a slot that is not acquired yet.
   *
   * @param onGranted called on any thread when a wait has ended; it should only send a message
   */
  Slot newSlot(Runnable onGranted) {
    return new Slot(onGranted);
  }
}
