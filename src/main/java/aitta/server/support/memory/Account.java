package aitta.server.support.memory;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A share of the heap, from which one kind of work draws {@link Permit}s. All sizes are in bytes.
 * This class is thread-safe, and no method blocks.
 *
 * <p>Permits that wait are granted in order of arrival. Other permits may overtake them, but only
 * with a quarter of the account in total. Small requests are therefore served while large ones take
 * turns, and cannot starve them.
 *
 * <p>A claim that exceeds the capacity is granted once it has the account to itself, apart from
 * that quarter. This lets a node store whatever a node with a larger heap has accepted. Code that
 * takes sizes from clients must check them against a size limit first.
 */
public final class Account {
  private final String name;
  private final long capacity;

  // The monitor of the account guards these fields and those of its permits.
  private final Set<Permit> waiting = new LinkedHashSet<>();
  private final Set<Permit> waitingToOvertake = new LinkedHashSet<>();
  private long used;
  private long overtaken;

  /**
   * Creates an empty account.
   *
   * @param name the name in metrics and error messages
   * @throws IllegalArgumentException if the capacity is not positive
   */
  public Account(String name, long capacity) {
    if (capacity <= 0) {
      throw new IllegalArgumentException("the capacity must be positive, but is " + capacity);
    }
    this.name = name;
    this.capacity = capacity;
  }

  public String name() {
    return name;
  }

  public long capacity() {
    return capacity;
  }

  /** Returns the largest claim that leaves room for the permits that overtake it. */
  public long largestClaim() {
    return capacity - capacity / 4;
  }

  /** Returns the sum of all permits. */
  public synchronized long used() {
    return used;
  }

  /** Returns the number of permits that wait. */
  public synchronized int waiting() {
    return waiting.size();
  }

  /** Returns a permit that holds nothing yet. It need not be released unless it grows or waits. */
  public Permit newPermit() {
    return new Permit(this);
  }

  synchronized boolean tryGrow(Permit permit, long more) {
    requireSize(more);
    if (permit.isReleased || permit.onGranted != null) {
      return false;
    } else if (waiting.isEmpty()) {
      if (more > capacity - used) {
        return false;
      }
      add(permit, more);
      return true;
    }
    return more == 0 || tryOvertake(permit, more);
  }

  synchronized void forceGrow(Permit permit, long more) {
    requireSize(more);
    if (!permit.isReleased) {
      add(permit, more);
    }
  }

  synchronized boolean tryAcquire(Permit permit, long bytes) {
    if (tryGrow(permit, bytes)) {
      return true;
    } else if (permit.isReleased || used > 0 || !waiting.isEmpty()) {
      return false;
    }
    add(permit, bytes);
    return true;
  }

  synchronized boolean acquireOrWait(Permit permit, long bytes, Runnable onGranted) {
    if (permit.bytes > 0 || permit.onGranted != null) {
      throw new IllegalStateException("only an empty permit may wait for the account " + name);
    }
    if (tryAcquire(permit, bytes)) {
      return true;
    }
    if (!permit.isReleased) {
      permit.wanted = bytes;
      permit.onGranted = onGranted;
      waiting.add(permit);
      if (bytes <= capacity / 4) {
        waitingToOvertake.add(permit);
      }
    }
    return false;
  }

  /** Ends the permit's wait, and returns to the account what the permit holds beyond a size. */
  void shrink(Permit permit, long kept, boolean isFinal) {
    requireSize(kept);
    List<Runnable> granted;
    synchronized (this) {
      permit.isReleased |= isFinal;
      if (permit.onGranted != null) {
        stopWaiting(permit);
      }
      long freed = Math.max(0, permit.bytes - kept);
      long freedOvertaken = Math.min(freed, permit.overtaken);
      permit.bytes -= freed;
      used -= freed;
      permit.overtaken -= freedOvertaken;
      overtaken -= freedOvertaken;
      if (waiting.isEmpty()) {
        return;
      }
      granted = grant();
    }
    granted.forEach(Runnable::run);
  }

  private List<Runnable> grant() {
    List<Runnable> granted = new ArrayList<>();
    while (!waiting.isEmpty()) {
      Permit oldest = waiting.iterator().next();
      if (oldest.wanted <= capacity - used
          || (oldest.wanted > largestClaim() && used == overtaken)) {
        add(oldest, oldest.wanted);
        granted.add(oldest.onGranted);
        stopWaiting(oldest);
        continue;
      }
      Permit small = waitingToOvertake.isEmpty() ? null : waitingToOvertake.iterator().next();
      if (small == null || !tryOvertake(small, small.wanted)) {
        break;
      }
      granted.add(small.onGranted);
      stopWaiting(small);
    }
    return granted;
  }

  private boolean tryOvertake(Permit permit, long more) {
    if (more > capacity - used || more > capacity / 4 - overtaken) {
      return false;
    }
    add(permit, more);
    permit.overtaken += more;
    overtaken += more;
    return true;
  }

  private void add(Permit permit, long more) {
    permit.bytes += more;
    used += more;
  }

  private void stopWaiting(Permit permit) {
    waiting.remove(permit);
    waitingToOvertake.remove(permit);
    permit.onGranted = null;
  }

  private static void requireSize(long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("a size must not be negative, but is " + bytes);
    }
  }

  @Override
  public synchronized String toString() {
    return name + ": " + used + " of " + capacity + " bytes, " + waiting.size() + " waiting";
  }
}
