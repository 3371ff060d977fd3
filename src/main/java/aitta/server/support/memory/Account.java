package aitta.server.support.memory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A share of the heap, from which one kind of work draws {@link Permit}s. All sizes are in bytes.
 * This class is thread-safe, and no method blocks.
 *
 * <p>Permits that wait are granted in order of arrival. Other permits may overtake them, but only
 * with a quarter of the account in total. Small requests are therefore served while large ones take
 * turns, and cannot starve them. Nor can forced charges: the oldest waiting permit waits only for
 * those that were made before it became the oldest.
 *
 * <p>A claim that exceeds the capacity is granted once it has the account almost to itself. This
 * lets a node store whatever a node with a larger heap has accepted. Code that takes sizes from
 * clients must check them against a size limit first.
 *
 * <p>Work that learns its size only as its data arrives cannot claim it in advance, and uses {@link
 * Permit#continueOrWait} instead. All such work may grow while a third of the account is in use at
 * most. Beyond that, one permit at a time has the turn and grows to completion. If all of them kept
 * growing, they would fill the account with incomplete data and fail together. Work that is
 * complete may hold its data for long, so the turn then passes to work that still fits.
 */
public final class Account {
  /**
   * Counts how an account has fared. Two samples show what has happened between them.
   *
   * @param shortages how often a permit had to wait or was refused
   * @param served how often the oldest waiting permit was let through
   * @param isAwaited whether a permit waits now
   */
  public record Contention(long shortages, long served, boolean isAwaited) {}

  /**
   * An account lets one permit wait for its turn per this many bytes of its capacity. The limit
   * exists because the socket of each waiting client has buffers that no permit covers.
   */
  private static final int BYTES_PER_PAUSED_PERMIT = 384 << 10;

  private static final int MIN_PAUSED_PERMITS = 8;

  private final String name;
  private final long capacity;

  // The monitor of the account guards these fields and those of its permits.
  private final Set<Permit> waiting = new LinkedHashSet<>();
  private final Set<Permit> waitingToOvertake = new LinkedHashSet<>();
  private final Set<Permit> waitingForTurn = new LinkedHashSet<>();
  private @Nullable Permit turn;
  // The permits that have grown to completion in their turn, and still hold their data.
  private final Set<Permit> grown = new LinkedHashSet<>();
  private final AtomicLong used = new AtomicLong(); // also read without the monitor
  private long overtaken;
  // The forced charges that have passed the oldest waiting permit and are still held.
  private final Map<Permit, Long> forced = new HashMap<>();
  private long allForced;
  private long shortages;
  private long served;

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

  /** Returns the size to which the permit that has the turn may grow. */
  public long largestTurn() {
    return capacity - capacity / 3;
  }

  /** Returns the sum of all permits. */
  public long used() {
    return used.get();
  }

  public boolean isFull() {
    return used() >= capacity;
  }

  /** Returns whether less than half of the account is in use, so that optional work may start. */
  public boolean hasSpareRoom() {
    return used() < capacity / 2;
  }

  public synchronized Contention contention() {
    return new Contention(shortages, served, waiting() > 0);
  }

  /** Returns the number of permits that wait. */
  public synchronized int waiting() {
    return waiting.size() + waitingForTurn.size();
  }

  /** Returns a permit that holds nothing yet. It need not be released unless it grows or waits. */
  public Permit newPermit() {
    return new Permit(this, null);
  }

  /** Returns an empty permit whose bytes also count in {@code subtotal}, for a metric. */
  public Permit newPermit(LongAdder subtotal) {
    return new Permit(this, subtotal);
  }

  synchronized boolean tryGrow(Permit permit, long more) {
    requireSize(more);
    if (permit.isReleased || permit.onGranted != null) {
      return false;
    } else if (waiting.isEmpty() && more <= capacity - used()) {
      add(permit, more);
      return true;
    } else if (more == 0 || (!waiting.isEmpty() && tryOvertake(permit, more))) {
      return true;
    }
    shortages++;
    return false;
  }

  synchronized boolean tryGrowSpare(Permit permit, long more) {
    return waiting.isEmpty() && more <= capacity / 2 - used() && tryGrow(permit, more);
  }

  synchronized void forceGrow(Permit permit, long more) {
    requireSize(more);
    if (!permit.isReleased) {
      add(permit, more);
      if (!waiting.isEmpty()) {
        setForced(permit, forced.getOrDefault(permit, 0L) + more);
      }
    }
  }

  private void setForced(Permit permit, long bytes) {
    Long before = bytes == 0 ? forced.remove(permit) : forced.put(permit, bytes);
    allForced += bytes - (before == null ? 0 : before);
  }

  synchronized boolean tryAcquire(Permit permit, long bytes) {
    if (tryGrow(permit, bytes)) {
      return true;
    } else if (permit.isReleased || used() > 0 || !waiting.isEmpty()) {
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
    } else if (!permit.isReleased && waiting.isEmpty() && mayExceed(bytes)) {
      add(permit, bytes);
      return true;
    } else if (!permit.isReleased) {
      permit.wanted = bytes;
      permit.onGranted = onGranted;
      waiting.add(permit);
      if (bytes <= capacity / 4) {
        waitingToOvertake.add(permit);
      }
    }
    return false;
  }

  synchronized Permit.Progress continueOrWait(Permit permit, long maxBytes, Runnable onResumed) {
    permit.wanted = maxBytes;
    if (permit.isReleased) {
      return Permit.Progress.REFUSED;
    } else if (waitingForTurn.contains(permit)) {
      return Permit.Progress.WAIT;
    } else if (permit.bytes == 0 || turn == permit || used() <= capacity / 3) {
      return Permit.Progress.CONTINUE;
    } else if (waitingForTurn.isEmpty() && mayTakeTurn(permit)) {
      turn = permit;
      return Permit.Progress.CONTINUE;
    }
    shortages++;
    if (waitingForTurn.size() >= Math.max(MIN_PAUSED_PERMITS, capacity / BYTES_PER_PAUSED_PERMIT)) {
      return Permit.Progress.REFUSED;
    }
    permit.onGranted = onResumed;
    waitingForTurn.add(permit);
    return Permit.Progress.WAIT;
  }

  private boolean mayTakeTurn(Permit permit) {
    return turn == null
        && (grown.isEmpty() || permit.wanted - permit.bytes <= largestTurn() - used());
  }

  void completeAt(Permit permit, long bytes) {
    synchronized (this) {
      if (turn == permit) {
        turn = null;
        grown.add(permit);
      }
    }
    shrinkTo(permit, bytes, false);
  }

  synchronized boolean hasTurn(Permit permit) {
    return turn == permit;
  }

  void endTurn(Permit permit) {
    List<Runnable> granted;
    synchronized (this) {
      turn = turn == permit ? null : turn;
      granted = grant();
    }
    granted.forEach(Runnable::run);
  }

  /** Ends the permit's wait, and returns to the account what the permit holds beyond a size. */
  void shrinkTo(Permit permit, long kept, boolean isFinal) {
    requireSize(kept);
    List<Runnable> granted;
    synchronized (this) {
      permit.isReleased |= isFinal;
      if (permit.onGranted != null) {
        stopWaiting(permit);
      }
      granted = free(permit, Math.max(0, permit.bytes - kept));
    }
    granted.forEach(Runnable::run);
  }

  void adjust(Permit permit, long change) {
    List<Runnable> granted = List.of();
    synchronized (this) {
      if (change >= 0) {
        forceGrow(permit, change);
      } else if (!permit.isReleased) {
        requireSize(permit.bytes + change);
        granted = free(permit, -change);
      }
    }
    granted.forEach(Runnable::run);
  }

  private List<Runnable> free(Permit permit, long freed) {
    long freedOvertaken = Math.min(freed, permit.overtaken);
    permit.overtaken -= freedOvertaken;
    overtaken -= freedOvertaken;
    add(permit, -freed);
    if (allForced > 0) { // A permit frees its older charges first.
      setForced(permit, Math.min(forced.getOrDefault(permit, 0L), permit.bytes - permit.overtaken));
    }
    if (permit.bytes == 0 && turn == permit) {
      turn = null;
    }
    if (permit.bytes == 0 && !grown.isEmpty()) {
      grown.remove(permit);
    }
    return waiting() == 0 ? List.of() : grant();
  }

  private List<Runnable> grant() {
    List<Runnable> granted = new ArrayList<>();
    while (!waitingForTurn.isEmpty()) {
      Permit oldest = waitingForTurn.iterator().next();
      if (used() > capacity / 3 && !mayTakeTurn(oldest)) {
        break;
      }
      turn = used() <= capacity / 3 || oldest.bytes == 0 ? turn : oldest;
      granted.add(oldest.onGranted);
      stopWaiting(oldest);
      served++;
    }
    while (!waiting.isEmpty()) {
      Permit oldest = waiting.iterator().next();
      if (oldest.wanted <= capacity - used() + allForced || mayExceed(oldest.wanted)) {
        add(oldest, oldest.wanted);
        granted.add(oldest.onGranted);
        stopWaiting(oldest);
        served++;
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

  /** Under steady load, an account is never quite empty, so a huge claim tolerates some use. */
  private boolean mayExceed(long claim) {
    return claim > largestClaim() && used() - overtaken - allForced <= capacity / 8;
  }

  private boolean tryOvertake(Permit permit, long more) {
    if (more > capacity - used() || more > capacity / 4 - overtaken) {
      return false;
    }
    add(permit, more);
    permit.overtaken += more;
    overtaken += more;
    return true;
  }

  private void add(Permit permit, long more) {
    permit.bytes += more;
    used.addAndGet(more);
    if (permit.subtotal != null) {
      permit.subtotal.add(more);
    }
  }

  private void stopWaiting(Permit permit) {
    if (allForced > 0 && waiting.iterator().next() == permit) {
      forced.clear();
      allForced = 0;
    }
    waiting.remove(permit);
    waitingToOvertake.remove(permit);
    waitingForTurn.remove(permit);
    permit.onGranted = null;
  }

  private static void requireSize(long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("a size must not be negative, but is " + bytes);
    }
  }

  @Override
  public synchronized String toString() {
    return name + ": " + used() + " of " + capacity + " bytes, " + waiting() + " waiting";
  }
}
