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
 * <p>Such claims and {@link Permit#tryOverdraw} borrow what the other accounts of its {@link Pool}
 * leave unused. Every claim must therefore also fit into that pool.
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
  private final Pool pool;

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
   * Creates an empty account that shares no limit with others.
   *
   * @param name the name in metrics and error messages
   * @throws IllegalArgumentException if the capacity is not positive
   */
  public Account(String name, long capacity) {
    this(name, capacity, new Pool(Long.MAX_VALUE));
  }

  Account(String name, long capacity, Pool pool) {
    if (capacity <= 0) {
      throw new IllegalArgumentException("the capacity must be positive, but is " + capacity);
    }
    this.name = name;
    this.capacity = capacity;
    this.pool = pool;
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
    return used() >= capacity || pool.isExhausted();
  }

  /** Returns whether less than half of the account is in use, so that optional work may start. */
  public boolean hasSpareRoom() {
    return used() < capacity / 2 && !pool.isExhausted();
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
    }
    boolean fits =
        more == 0
            || (waiting.isEmpty()
                ? more <= capacity - used() && tryAdd(permit, more)
                : tryOvertake(permit, more));
    shortages += fits ? 0 : 1;
    return fits;
  }

  synchronized boolean tryGrowSpare(Permit permit, long more) {
    return waiting.isEmpty() && more <= capacity / 2 - used() && tryGrow(permit, more);
  }

  synchronized boolean tryOverdraw(Permit permit, long more) {
    requireSize(more);
    if (permit.isReleased) {
      return true;
    } else if (!pool.tryTake(more, permit.bytes)) {
      shortages++;
      return false;
    }
    addForced(permit, more);
    return true;
  }

  private void addForced(Permit permit, long more) {
    add(permit, more);
    if (!waiting.isEmpty()) {
      setForced(permit, forced.getOrDefault(permit, 0L) + more);
    }
  }

  private void setForced(Permit permit, long bytes) {
    Long before = bytes == 0 ? forced.remove(permit) : forced.put(permit, bytes);
    allForced += bytes - (before == null ? 0 : before);
  }

  synchronized boolean tryAcquire(Permit permit, long bytes) {
    return tryGrow(permit, bytes)
        || (!permit.isReleased && used() == 0 && waiting.isEmpty() && tryAdd(permit, bytes));
  }

  synchronized boolean acquireOrWait(Permit permit, long bytes, Runnable onGranted) {
    if (permit.bytes > 0 || permit.onGranted != null) {
      throw new IllegalStateException("only an empty permit may wait for the account " + name);
    }
    if (permit.isReleased) {
      return false;
    } else if (tryGrow(permit, bytes)
        || (waiting.isEmpty() && mayExceed(bytes) && tryAdd(permit, bytes))) {
      return true;
    }
    permit.wanted = bytes;
    permit.onGranted = onGranted;
    waiting.add(permit);
    if (bytes <= capacity / 4) {
      waitingToOvertake.add(permit);
    }
    return false;
  }

  synchronized Permit.Progress continueOrWait(Permit permit, long maxBytes, Runnable onResumed) {
    permit.wanted = maxBytes;
    if (permit.isReleased || pool.isExhausted()) {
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
    grantAfter(() -> turn = turn == permit ? null : turn);
  }

  /** Ends the permit's wait, and returns to the account what the permit holds beyond a size. */
  void shrinkTo(Permit permit, long kept, boolean isFinal) {
    requireSize(kept);
    grantAfter(
        () -> {
          permit.isReleased |= isFinal;
          if (permit.onGranted != null) {
            stopWaiting(permit);
          }
          free(permit, Math.max(0, permit.bytes - kept));
        });
    pool.resumeAccounts();
  }

  void adjust(Permit permit, long change) {
    if (change < 0) {
      grantAfter(() -> free(permit, permit.isReleased ? 0 : -change));
      pool.resumeAccounts();
      return;
    }
    synchronized (this) {
      if (!permit.isReleased) {
        pool.adjust(change);
        addForced(permit, change);
      }
    }
  }

  void resume() {
    grantAfter(() -> {});
  }

  /** Makes a change under the monitor, and notifies the permits that it lets through outside it. */
  private void grantAfter(Runnable change) {
    List<Runnable> granted;
    synchronized (this) {
      change.run();
      granted = waiting() == 0 ? List.of() : grant();
    }
    granted.forEach(Runnable::run);
  }

  private void free(Permit permit, long freed) {
    requireSize(permit.bytes - freed);
    pool.adjust(-freed);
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
      boolean fits = oldest.wanted <= capacity - used() + allForced || mayExceed(oldest.wanted);
      if (fits && tryAdd(oldest, oldest.wanted)) {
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
    if (more > capacity - used() || more > capacity / 4 - overtaken || !tryAdd(permit, more)) {
      return false;
    }
    permit.overtaken += more;
    overtaken += more;
    return true;
  }

  private boolean tryAdd(Permit permit, long more) {
    boolean fits = pool.tryTake(more, 0);
    add(permit, fits ? more : 0);
    return fits;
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
