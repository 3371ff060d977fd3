package aitta.core.fairness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests of clients a node runs. Admitted work waits in FIFO queues further down,
 * where every tenant has to wait behind it, so the node admits only as much as keeps it busy. The
 * model is Kubernetes' API Priority and Fairness (KEP-1040), with an adaptive limit.
 *
 * <ol>
 *   <li>A running request occupies <em>seats</em> according to its size. The limit on seats shrinks
 *       while the node is saturated, and otherwise grows while requests wait.
 *   <li>Each tenant has a FIFO queue. Free seats go to the tenant that has recently occupied the
 *       fewest. A tenant that stays below half of the average does not wait for the others' seats
 *       at all.
 *   <li>A request is refused if it cannot start in time, and early if the clients of its tenant
 *       have been giving up. Such a tenant also gets few seats.
 * </ol>
 *
 * <p>For example, tenant A uploads megabytes on 100 connections, and B reads small values. Once the
 * node is saturated, it runs only a few of A's requests at a time, and each of B's at once.
 *
 * <p>Times are readings of a monotonic clock in nanoseconds. Not thread-safe.
 *
 * @param <R> what the caller knows about a request
 */
public final class Scheduler<R> {
  /** The time between two calls of {@link #tick}: long enough to see the effect of the last one. */
  public static final Duration TICK = Duration.ofMillis(20);

  /**
   * The smallest limit. With fewer small requests, fewer of them share a message and an fsync, and
   * the throughput falls. With more, a request of another tenant waits longer behind them.
   */
  public static final int MIN_SEATS = 64;

  /**
   * Storing this many bytes costs about as much CPU time as a small request: a megabyte takes 25
   * ms, and a small write 0.3 ms.
   */
  public static final int BYTES_PER_SEAT = 12 << 10;

  /**
   * The factor by which a tick raises or lowers the limit, which can thus double in a quarter of a
   * second. With larger steps, requests for distant owners start in waves and leave the CPU idle.
   */
  private static final double STEP = 1 + 1.0 / 16;

  /**
   * The number of samples that an average remembers: ticks for a tenant's use, which makes a third
   * of a second, and requests for their size. It is also the number of requests that clients must
   * abandon before their tenant counts as impatient.
   */
  private static final int SAMPLES = 16;

  /**
   * A tenant may run this many requests for each free slot. One tenant can thus take 16/17 of the
   * slots, and some always stay free for others (Choudhury and Hahne, <em>Dynamic Queue Length
   * Thresholds for Shared-Memory Packet Switches</em>, 1998).
   */
  private static final int REQUESTS_PER_FREE_SLOT = 16;

  /**
   * How long a request of an impatient tenant may wait. A refusal is much cheaper than the new
   * connection of a client that gives up, which can sustain an overload after its cause has ended
   * (Bronson et al., <em>Metastable Failures in Distributed Systems</em>, 2021).
   */
  public static final Duration IMPATIENT_WAIT = Duration.ofMillis(100);

  /**
   * How long a tenant counts as impatient. Its clients then have to show that again, which costs a
   * round of new connections, so this is several times as long as such a round.
   */
  public static final Duration IMPATIENT_FOR = Duration.ofSeconds(4);

  /** A request from its arrival until {@link #finish}. */
  public static final class Ticket<R> {
    private final R request;
    private final Share<R> share;
    private final long number;
    private final long rank; // the number of the ticket whose work this one continues
    private final long knownBytes;
    private final long enqueuedNanos;
    private final long latestStartNanos;
    private long seats; // positive exactly while the request runs

    private Ticket(
        R request, Share<R> share, long number, long rank, long bytes, long now, long latest) {
      this.request = request;
      this.share = share;
      this.number = number;
      this.rank = rank;
      this.knownBytes = bytes;
      this.enqueuedNanos = now;
      this.latestStartNanos = latest;
    }

    public R request() {
      return request;
    }

    public Party party() {
      return share.party;
    }

    public long enqueuedNanos() {
      return enqueuedNanos;
    }

    /** Returns whether the request can no longer start in time. */
    public boolean isExpired(long nowNanos) {
      return nowNanos - latestStartNanos > 0;
    }
  }

  /** What is known about one party. */
  private static final class Share<R> {
    final Party party;
    final TreeSet<Ticket<R>> queue =
        new TreeSet<>(
            Comparator.<Ticket<R>>comparingLong(ticket -> ticket.rank)
                .thenComparingLong(ticket -> ticket.number));
    int running;
    long seats;
    double recentSeats; // the moving average of `seats`
    double unknownBytes; // the moving average of the bytes that were not known in advance
    int abandoned; // the lead of abandoned requests over delivered ones
    boolean isImpatient;
    long impatientUntil;

    Share(Party party) {
      this.party = party;
    }

    double use() {
      return seats + recentSeats;
    }

    boolean isIdle() {
      return running == 0 && queue.isEmpty();
    }
  }

  private final int maxRequests;
  private final Map<Party, Share<R>> shares = new HashMap<>();
  private final Set<Share<R>> waiting = new LinkedHashSet<>();
  private double limit = MIN_SEATS;
  private long seats;
  private double recentSeats;
  private int running;
  private int queued;
  private long tickets;

  /**
   * Creates a scheduler without requests.
   *
   * @param maxRequests the most requests that may run at once, whatever their size; at least 1
   */
  public Scheduler(int maxRequests) {
    this.maxRequests = maxRequests;
  }

  /**
   * Returns how long a request may wait. A refusal has no effect, whereas a request that runs out
   * of time has an unknown outcome. A small request therefore keeps a quarter of its timeout to
   * complete, and a large one up to half.
   */
  public static long maxWaitNanos(long timeoutNanos, long bytes) {
    long quarter = timeoutNanos / 4;
    return 3 * quarter - quarter / MIN_SEATS * Math.min(bytes / BYTES_PER_SEAT, MIN_SEATS);
  }

  /**
   * Adds a request to the queue of its party. The caller's connections must bound their number.
   *
   * @param bytes the size of the request, as far as it is known
   * @param continued an earlier ticket of the same work, whose position in the queue this one
   *     takes, so that admitted work finishes before new work starts; null for new work
   */
  public Ticket<R> enqueue(
      R request,
      Party party,
      long bytes,
      @Nullable Ticket<R> continued,
      long nowNanos,
      long latestStartNanos) {
    Share<R> share = shares.computeIfAbsent(party, Share::new);
    long number = tickets++;
    long rank = continued == null ? number : continued.rank;
    Ticket<R> ticket =
        new Ticket<>(request, share, number, rank, bytes, nowNanos, latestStartNanos);
    share.queue.add(ticket);
    waiting.add(share);
    queued++;
    return ticket;
  }

  /** Admits the next request, or returns null if none may run. Call it after every change. */
  public @Nullable Ticket<R> next() {
    Share<R> least = null;
    for (Share<R> share : waiting) {
      if ((least == null || share.use() < least.use()) && mayRun(share)) {
        least = share;
      }
    }
    if (least == null) {
      return null;
    }
    Ticket<R> ticket = least.queue.first();
    dequeue(ticket);
    ticket.seats = seatsOf(ticket);
    count(least, 1, ticket.seats);
    return ticket;
  }

  /** A huge request must not stop all others until the limit has grown to its size. */
  private long seatsOf(Ticket<R> ticket) {
    double wanted = 1 + (ticket.knownBytes + ticket.share.unknownBytes) / BYTES_PER_SEAT;
    return (long) Math.min(wanted, MIN_SEATS);
  }

  private boolean mayRun(Share<R> share) {
    // Without a margin, equal tenants would keep each other above the limit.
    double fairShare = (seats + recentSeats) / shares.size();
    boolean isLight = share.use() + seatsOf(share.queue.first()) < fairShare / 2;
    // The requests of an impatient tenant may wait where the node cannot see it, as in a mailbox.
    boolean hasRoom =
        share.seats < MIN_SEATS ? seats < limit || isLight : seats < limit && !share.isImpatient;
    return hasRoom && share.running < (long) REQUESTS_PER_FREE_SLOT * (maxRequests - running);
  }

  private void dequeue(Ticket<R> ticket) {
    if (ticket.share.queue.remove(ticket)) {
      queued--;
      if (ticket.share.queue.isEmpty()) {
        waiting.remove(ticket.share);
      }
    }
  }

  private void count(Share<R> share, int requests, long moreSeats) {
    share.running += requests;
    share.seats += moreSeats;
    running += requests;
    seats += moreSeats;
  }

  /**
   * Frees the seats of a running request, or removes a queued one. Idempotent.
   *
   * @param furtherBytes what the request has cost beyond its known size, such as its response. The
   *     next requests of its tenant are expected to be similar
   */
  public void finish(Ticket<R> ticket, long furtherBytes) {
    if (ticket.seats == 0) {
      dequeue(ticket);
    } else {
      count(ticket.share, -1, -ticket.seats);
      ticket.seats = 0;
      ticket.share.unknownBytes += (furtherBytes - ticket.share.unknownBytes) / SAMPLES;
    }
  }

  /** Records that the client of a request has waited for its result. */
  public void onDelivered(Ticket<R> ticket) {
    ticket.share.abandoned = Math.max(0, ticket.share.abandoned - 1);
  }

  /** Records that a client has closed without its result. One that did not wait does not count. */
  public void onAbandoned(Ticket<R> ticket, long nowNanos) {
    if (hasWaitedLong(ticket, nowNanos) && ++ticket.share.abandoned == SAMPLES) {
      ticket.share.abandoned = 0;
      ticket.share.isImpatient = true;
      ticket.share.impatientUntil = nowNanos + IMPATIENT_FOR.toNanos();
    }
  }

  private static boolean hasWaitedLong(Ticket<?> ticket, long nowNanos) {
    return nowNanos - ticket.enqueuedNanos > IMPATIENT_WAIT.toNanos();
  }

  /**
   * Adapts the limit, and removes the requests that have waited too long. Call this method once per
   * {@link #TICK} unless the scheduler {@link #isIdle}.
   *
   * @param isSaturated whether work waits for the CPU or the disk, here or on the owners
   * @param isAwaited whether a client still waits. An early refusal is of no use to one that has
   *     closed, so its request keeps its time
   * @return the requests that must be refused
   */
  public List<Ticket<R>> tick(long nowNanos, boolean isSaturated, Predicate<R> isAwaited) {
    // The limit follows the seats in use, so that no unused limit admits a flood all at once.
    double used = Math.min(limit, seats);
    if (!isSaturated) {
      limit = Math.max(MIN_SEATS, Math.max(limit / STEP, used * STEP));
    } else if (seats < limit + MIN_SEATS) {
      // The last admitted request may exceed the limit. Beyond that, earlier cuts have yet to act.
      limit = Math.max(MIN_SEATS, used / STEP);
    }
    List<Ticket<R>> refused = new ArrayList<>();
    for (Share<R> share : waiting) {
      for (Ticket<R> ticket : share.queue) {
        if (ticket.isExpired(nowNanos)
            || (share.isImpatient
                && hasWaitedLong(ticket, nowNanos)
                && isAwaited.test(ticket.request))) {
          refused.add(ticket);
        }
      }
    }
    refused.forEach(this::dequeue);
    recentSeats = 0;
    for (Share<R> share : shares.values()) {
      share.recentSeats += (share.seats - share.recentSeats) / SAMPLES;
      recentSeats += share.recentSeats;
      share.isImpatient &= !share.isIdle() && nowNanos - share.impatientUntil < 0;
    }
    shares.values().removeIf(share -> share.isIdle() && share.recentSeats < 1.0 / SAMPLES);
    return refused;
  }

  /** Returns whether no tenant has a request, or has had one recently. */
  public boolean isIdle() {
    return shares.isEmpty();
  }

  /** Returns whether a party has queued requests. */
  public boolean isWaiting(Party party) {
    return waiting.contains(shares.get(party));
  }

  /** Returns the current limit on seats. */
  public long limit() {
    return (long) limit;
  }

  /** Returns the seats that running requests occupy. */
  public long seats() {
    return seats;
  }

  public int running() {
    return running;
  }

  public int queued() {
    return queued;
  }
}
