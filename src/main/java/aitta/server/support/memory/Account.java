package aitta.server.support.memory;

import aitta.core.fairness.Tenant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A part of the heap, from which one kind of work draws {@link Permit}s. All sizes are in bytes.
 * This class is thread-safe, and no method blocks.
 *
 * <p>The tenants that use the account have equal shares of it. A tenant within its share never
 * waits for the others, but borrows from the {@link Pool}. Beyond its share, a tenant gets only
 * what fits, and the tenant that holds least is served first.
 *
 * <p>A <em>claim</em> holds nothing while it waits. Other claims may pass the first one with a
 * quarter of the account, and the first one waits only for the bytes that were in use when it
 * became the first. If it exceeds the capacity, it waits until those are almost gone. This lets a
 * node store whatever a node with a larger heap has accepted. Code that takes sizes from clients
 * must check them against a size limit first.
 *
 * <p>A <em>transfer</em> from a client holds its data while it waits, so transfers could fill the
 * account and wait for each other. One of them therefore has the turn, and may exceed the capacity.
 */
public final class Account {
  /**
   * Counts how an account has fared. Two samples show what has happened between them.
   *
   * @param shortages how often a permit had to wait or was refused
   * @param served how often a waiting permit was let through
   * @param isAwaited whether a permit waits now
   */
  public record Contention(long shortages, long served, boolean isAwaited) {}

  /**
   * An account lets one transfer wait per this many bytes of its capacity. The limit exists because
   * the socket of each waiting client has buffers that no permit covers.
   */
  private static final int BYTES_PER_PAUSED_TRANSFER = 384 << 10;

  private static final int MIN_PAUSED_TRANSFERS = 8;

  /** What a tenant holds, and how many of its permits wait. */
  private static final class Usage {
    long bytes;
    int waiting;
  }

  private final String name;
  private final long capacity;
  private final Pool pool;

  // The monitor of the account guards these fields and those of its permits.
  private final AtomicLong used = new AtomicLong(); // also read without the monitor
  private final Map<Tenant, Usage> tenants = new HashMap<>();
  private final Set<Permit> claims = new LinkedHashSet<>();
  private @Nullable Permit firstClaim;
  // The bytes that were taken since the first claim became the first, and are still held.
  private final Map<Permit, Long> passed = new HashMap<>();
  private long allPassed;
  private final Set<Permit> transfers = new LinkedHashSet<>();
  private @Nullable Permit turn;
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

  /** Returns the largest claim that leaves room for the permits that pass it. */
  public long largestClaim() {
    return capacity - capacity / 4;
  }

  /** Returns the size to which a transfer may grow. */
  public long largestTransfer() {
    return capacity - capacity / 3;
  }

  /** Returns the sum of all permits. */
  public long used() {
    return used.get();
  }

  /** Returns whether the use has reached a limit, and the tenant may not borrow for its share. */
  boolean isFullAt(long limit, Tenant tenant) {
    return (used() >= limit && !isWithinShare(tenant, 1)) || pool.isExhausted();
  }

  public boolean isFull() {
    return used() >= capacity || pool.isExhausted();
  }

  /**
   * Returns whether a tenant's share has room for more bytes, so that it need not give way. A
   * tenant that is alone has no such protection, because its requests compete only with each other.
   */
  public synchronized boolean isWithinShare(Tenant tenant, long more) {
    return sharers(tenant) > 1 && more <= -excess(tenant);
  }

  private int sharers(Tenant including) {
    return tenants.size() + (tenants.containsKey(including) ? 0 : 1);
  }

  /** Returns by how much a tenant exceeds its share, which is negative if it holds less. */
  private long excess(Tenant tenant) {
    Usage usage = tenants.get(tenant);
    return (usage == null ? 0 : usage.bytes) - capacity / sharers(tenant);
  }

  public synchronized Contention contention() {
    return new Contention(shortages, served, waiting() > 0);
  }

  /** Returns the number of permits that wait. */
  public synchronized int waiting() {
    return claims.size() + transfers.size();
  }

  /** Returns an empty permit for the node's own work. */
  public Permit newPermit() {
    return newPermit(Tenant.SYSTEM);
  }

  /** Returns a permit that holds nothing yet. It need not be released unless it grows or waits. */
  public Permit newPermit(Tenant tenant) {
    return new Permit(this, tenant, null);
  }

  /** Returns an empty permit whose bytes also count in {@code subtotal}, for a metric. */
  public Permit newPermit(Tenant tenant, LongAdder subtotal) {
    return new Permit(this, tenant, subtotal);
  }

  synchronized void assign(Permit permit, Tenant tenant) {
    int waiting = permit.onGranted == null ? 0 : 1;
    count(permit.tenant, -permit.bytes, -waiting);
    permit.tenant = tenant;
    count(tenant, permit.bytes, waiting);
  }

  synchronized boolean tryGrow(Permit permit, long more) {
    requireSize(more);
    if (permit.isReleased || permit.onGranted != null) {
      return false;
    }
    boolean isGranted = more == 0 || (claimFits(permit, more) && tryAdd(permit, more, 0));
    shortages += isGranted ? 0 : 1;
    return isGranted;
  }

  synchronized boolean tryGrowSpare(Permit permit, long more) {
    return claims.isEmpty() && more <= capacity / 2 - used() && tryGrow(permit, more);
  }

  synchronized boolean mayOverdraw(Permit permit) {
    boolean isAllowed = pool.hasMoreThan(Math.max(0, excess(permit.tenant)));
    shortages += isAllowed ? 0 : 1;
    return isAllowed;
  }

  synchronized boolean tryOverdraw(Permit permit, long more) {
    requireSize(more);
    boolean isGranted =
        permit.isReleased || tryAdd(permit, more, Math.max(0, excess(permit.tenant)));
    shortages += isGranted ? 0 : 1;
    return isGranted;
  }

  synchronized boolean tryAcquire(Permit permit, long bytes) {
    return tryGrow(permit, bytes)
        || (!permit.isReleased
            && claims.isEmpty()
            && firstClaimFits(bytes)
            && tryAdd(permit, bytes, 0));
  }

  synchronized boolean acquireOrWait(Permit permit, long bytes, Runnable onGranted) {
    if (permit.bytes > 0 || permit.onGranted != null) {
      throw new IllegalStateException("only an empty permit may wait for the account " + name);
    }
    boolean isGranted = tryAcquire(permit, bytes);
    if (!isGranted && !permit.isReleased) {
      startWaiting(claims, permit, bytes, onGranted);
      firstClaim = firstClaim == null ? permit : firstClaim;
    }
    return isGranted;
  }

  private boolean claimFits(Permit permit, long more) {
    return (more <= capacity - used() && (claims.isEmpty() || more <= capacity / 4 - allPassed))
        || isWithinShare(permit.tenant, more);
  }

  /** Under steady load, an account is never quite empty, so a huge claim tolerates some use. */
  private boolean firstClaimFits(long bytes) {
    long earlier = used() - allPassed;
    return bytes <= capacity - earlier || (bytes > largestClaim() && earlier <= capacity / 8);
  }

  synchronized Permit.Progress continueOrWait(Permit permit, long bytes, Runnable onResumed) {
    long more = Math.max(0, bytes - permit.bytes);
    if (permit.onGranted != null) {
      return Permit.Progress.WAIT;
    } else if (bytes > 0 && more == 0) {
      return Permit.Progress.CONTINUE;
    } else if (permit.isReleased || permit.isDisplaced || pool.isExhausted()) {
      permit.isDisplaced = false;
      return Permit.Progress.REFUSED;
    } else if (transferFits(permit, more) && tryAdd(permit, more, 0)) {
      return Permit.Progress.CONTINUE;
    } else if (turn != null && turn != permit) {
      shortages++;
      startWaiting(transfers, permit, more, onResumed);
      return Permit.Progress.WAIT;
    } else if (!mayOverdraw(permit) || !tryOverdraw(permit, more)) {
      return Permit.Progress.REFUSED;
    }
    turn = permit;
    return Permit.Progress.CONTINUE;
  }

  private boolean transferFits(Permit permit, long more) {
    long ofTurn = turn == null || turn == permit ? 0 : turn.bytes;
    return permit.bytes + more == 0
        || more <= capacity - used() + ofTurn
        || isWithinShare(permit.tenant, more);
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
    synchronized (this) {
      permit.isReleased |= isFinal;
      if (permit.bytes == 0 && permit.onGranted == null && turn != permit) {
        return; // Most requests end like this, and need not search the waiting permits.
      }
    }
    grantAfter(() -> {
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
        add(permit, change);
      }
    }
  }

  void resume() {
    grantAfter(() -> {});
  }

  /** Makes a change under the monitor, and notifies the permits that it lets through outside it. */
  private void grantAfter(Runnable change) {
    List<Runnable> granted = new ArrayList<>();
    synchronized (this) {
      change.run();
      for (Permit next = grantNext(); next != null; next = grantNext()) {
        granted.add(stopWaiting(next));
        served++;
      }
      if (transfers.size() > Math.max(MIN_PAUSED_TRANSFERS, capacity / BYTES_PER_PAUSED_TRANSFER)) {
        Permit last = transfers.stream().reduce(this::laterInLongerQueue).orElseThrow();
        last.isDisplaced = true;
        granted.add(stopWaiting(last));
      }
    }
    granted.forEach(Runnable::run);
  }

  private @Nullable Permit grantNext() {
    Permit next = firstClaim;
    if (next != null && firstClaimFits(next.wanted) && tryAdd(next, next.wanted, 0)) {
      return next;
    }
    next = neediest(claims, claim -> claimFits(claim, claim.wanted));
    next = next != null ? next : neediest(transfers, one -> transferFits(one, one.wanted));
    if (next != null && tryAdd(next, next.wanted, 0)) {
      return next;
    } else if (turn != null && !isWithinShare(turn.tenant, turn.wanted)) {
      return null; // Within its share, a transfer needs no turn, and could stall with it for long.
    }
    turn = neediest(transfers, any -> true); // It takes its bytes when it asks again.
    return turn;
  }

  private Permit laterInLongerQueue(Permit older, Permit newer) {
    return usageOf(newer).waiting >= usageOf(older).waiting ? newer : older;
  }

  /** Returns the oldest eligible permit of the tenant that holds least. */
  private @Nullable Permit neediest(Set<Permit> waiting, Predicate<Permit> isEligible) {
    if (waiting.isEmpty()) {
      return null; // This is the usual case, which should not allocate an iterator.
    }
    Permit best = null;
    for (Permit one : waiting) {
      if ((best == null || usageOf(one).bytes < usageOf(best).bytes) && isEligible.test(one)) {
        best = one;
      }
    }
    return best;
  }

  private void startWaiting(Set<Permit> queue, Permit permit, long more, Runnable onGranted) {
    permit.wanted = more;
    permit.onGranted = onGranted;
    queue.add(permit);
    count(permit.tenant, 0, 1);
  }

  /** Ends a wait, and returns its callback. */
  private Runnable stopWaiting(Permit permit) {
    Runnable onGranted = Objects.requireNonNull(permit.onGranted);
    permit.onGranted = null;
    claims.remove(permit);
    transfers.remove(permit);
    count(permit.tenant, 0, -1);
    if (permit == firstClaim) {
      firstClaim = neediest(claims, any -> true);
      passed.clear();
      allPassed = 0;
    }
    return onGranted;
  }

  private void free(Permit permit, long freed) {
    requireSize(permit.bytes - freed);
    pool.adjust(-freed);
    add(permit, -freed);
    if (permit.bytes == 0) {
      turn = turn == permit ? null : turn;
      permit.isDisplaced = false;
    }
  }

  private boolean tryAdd(Permit permit, long more, long spared) {
    boolean fits = pool.tryTake(more, spared);
    add(permit, fits ? more : 0);
    return fits;
  }

  private void add(Permit permit, long change) {
    permit.bytes += change;
    used.addAndGet(change);
    count(permit.tenant, change, 0);
    if (permit.subtotal != null) {
      permit.subtotal.add(change);
    }
    if (firstClaim != null) { // A permit frees its older bytes first.
      long before = passed.getOrDefault(permit, 0L);
      long after = Math.min(before + Math.max(0, change), permit.bytes);
      passed.compute(permit, (same, old) -> after == 0 ? null : after);
      allPassed += after - before;
    }
  }

  private void count(Tenant tenant, long bytes, int waiting) {
    Usage usage = tenants.computeIfAbsent(tenant, added -> new Usage());
    usage.bytes += bytes;
    usage.waiting += waiting;
    if (usage.bytes == 0 && usage.waiting == 0) {
      tenants.remove(tenant);
    }
  }

  private Usage usageOf(Permit waiting) {
    return Objects.requireNonNull(tenants.get(waiting.tenant));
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
