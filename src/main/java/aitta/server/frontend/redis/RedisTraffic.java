package aitta.server.frontend.redis;

import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Shares;
import aitta.core.fairness.Tenant;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.config.MemoryBudget;
import aitta.server.support.memory.Accounts;
import aitta.server.support.metrics.FailureCause;
import aitta.server.support.metrics.TokenUsage;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state shared by both Redis ports of a node: the open connections, the memory that they hold,
 * and counters since startup. This class is thread-safe.
 */
public final class RedisTraffic {
  /** The result of a command, as reported in metrics. */
  public enum Result {
    DONE,
    /** The command was invalid or not permitted: a client error. */
    REFUSED,
    /** The node could not execute the command: a server error. */
    FAILED
  }

  /** Records each completed command. Implementations must be cheap and must not block. */
  public interface Meter {
    void ended(CommandFamily family, Result result, long nanos);

    /** Records a write that was refused without having started, because it was too late. */
    void droppedWrite();

    /** Records a failure that the store does not classify. */
    void failed(FailureCause cause);

    /** Returns the counters of the token names. */
    TokenUsage tokenUsage();
  }

  /** The right of one client to stay subscribed or blocked. */
  final class WaiterSlot {
    private final CompletableFuture<Void> displaced = new CompletableFuture<>();

    /** Runs an action, on any thread, once a tenant with fewer slots has taken this one. */
    void whenDisplaced(Runnable action) {
      displaced.thenRun(action);
    }

    void release() {
      synchronized (waiters) {
        waiters.release(this);
      }
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(RedisTraffic.class);
  private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
  private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Accounts accounts;
  private final LongAdder heldBytes = new LongAdder();
  private final int maxConnections;
  private final Meter meter;
  private final Map<Long, Session> sessions = new ConcurrentSkipListMap<>();
  private final ShareStatistics waiterStatistics = new ShareStatistics();
  private final Shares<WaiterSlot> waiters; // guarded by its own monitor
  private final LongAdder opened = new LongAdder();
  private final LongAdder ended = new LongAdder();
  private final CommandStatistics statistics = new CommandStatistics();
  private final LongAdder received = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - LOG_NANOS);
  private volatile boolean isStopping;
  // This field and all fields below are guarded by this object's monitor.
  private long sampledNanos = System.nanoTime();
  private long sampledCommands;
  private long commandsPerSecond;
  private long memoryPeak;

  public RedisTraffic(MemoryBudget limits, Accounts accounts, Meter meter) {
    this.accounts = accounts;
    this.maxConnections = limits.maxConnections();
    this.meter = meter;
    this.waiters = new Shares<>(maxConnections / 2, waiterStatistics);
  }

  Accounts accounts() {
    return accounts;
  }

  /** Returns the subtotal in which the permits of all connections count. */
  LongAdder held() {
    return heldBytes;
  }

  /** Returns the number of bytes that commands and replies currently hold. */
  public long heldBytes() {
    return heldBytes.sum();
  }

  public long connections() {
    return sessions.size();
  }

  /** Returns the number of connections opened since startup. */
  public long opened() {
    return opened.sum();
  }

  /** Returns the number of connections closed for lack of memory since startup. */
  public long ended() {
    return ended.sum();
  }

  /** Returns the number of connections that are blocked in a command such as {@code BLPOP}. */
  long waiting() {
    return sessions.values().stream().filter(one -> one.blockingState().isBlocked()).count();
  }

  int maxConnections() {
    return maxConnections;
  }

  public CommandStatistics statistics() {
    return statistics;
  }

  long receivedBytes() {
    return received.sum();
  }

  long sentBytes() {
    return sent.sum();
  }

  /** Returns the open connections, oldest first. */
  Collection<Session> sessions() {
    return sessions.values();
  }

  /**
   * Counts one more client that is subscribed or blocked. Such clients are never closed as idle, so
   * they may use at most half of the connection limit.
   *
   * @throws RedisError if they already use half of the limit, and no other tenant has more of them
   */
  WaiterSlot reserveWaiterSlot(Tenant tenant) {
    WaiterSlot slot = new WaiterSlot();
    List<WaiterSlot> displaced = new ArrayList<>();
    boolean isGranted;
    synchronized (waiters) {
      isGranted = waiters.claim(tenant, slot, 1, displaced::add);
    }
    if (!isGranted) {
      throw new RedisError(
          "ERR half of the "
              + maxConnections
              + " connections allowed on this node are already subscribed or blocked; try another"
              + " node, or raise"
              + " aitta.http.max-connections");
    }
    displaced.forEach(other -> other.displaced.complete(null));
    return slot;
  }

  /** Returns the statistics of the subscribed and blocked clients. */
  public ShareStatistics waiters() {
    return waiterStatistics;
  }

  /** Makes all connections close once their running commands have replies. */
  void stop() {
    isStopping = true;
    for (Session session : sessions()) {
      session.blockingState().end(BlockingState.Reason.STOP);
      session.wake();
    }
  }

  boolean isStopping() {
    return isStopping;
  }

  void opened(Session session) {
    opened.increment();
    sessions.put(session.id(), session);
  }

  void closed(Session session) {
    sessions.remove(session.id());
  }

  /** Counts a connection that is closed for lack of memory, and logs at most every ten seconds. */
  void closedForLackOfMemory(InetSocketAddress client) {
    ended.increment();
    long now = System.nanoTime();
    long last = loggedNanos.get();
    if (now - last >= LOG_NANOS && loggedNanos.compareAndSet(last, now)) {
      LOG.warn(
          "Closed the connection of Redis client {} because it held memory that other requests"
              + " needed, and was slow to read its replies or to finish its commands. All Redis clients together hold {} bytes. Fix the slow client, or raise"
              + " aitta.http.max-bytes-in-flight if the total is near that limit.",
          client,
          heldBytes());
    }
  }

  void droppedWrite() {
    meter.droppedWrite();
  }

  /** Returns the counters of the token with which a client is authenticated now. */
  TokenUsage.Counters usageOf(Session session) {
    return meter.tokenUsage().of(session.principal(), TokenUsage.Protocol.REDIS);
  }

  void received(long bytes) {
    received.add(bytes);
  }

  void sent(long bytes) {
    sent.add(bytes);
  }

  /**
   * Records a completed command.
   *
   * @param nanos its duration; negative for a blocking command, whose latency is not recorded
   */
  void ended(@Nullable Command command, Reply reply, long nanos) {
    statistics.ended(command == null ? null : command.name(), reply, Math.max(0, nanos));
    Result result = Result.DONE;
    if (reply instanceof Reply.Error error) {
      result = error.isFailure() ? Result.FAILED : Result.REFUSED;
      // A script can return any text as its error.
      boolean isGenuine =
          error.isFailure() || (command != null && !command.name().startsWith("EVAL"));
      if (isGenuine
          && CommandStatistics.ErrorCause.of(error) == CommandStatistics.ErrorCause.INTERNAL) {
        meter.failed(FailureCause.INTERNAL);
      }
    }
    if (nanos >= 0) {
      meter.ended(command == null ? CommandFamily.OTHER : command.family(), result, nanos);
    }
  }

  /** Samples the command rate and heap usage. Call it at least once per second. */
  synchronized void sample() {
    long now = System.nanoTime();
    if (now - sampledNanos < SAMPLE_NANOS) {
      return;
    }
    long count = statistics.commands();
    commandsPerSecond = Math.round((count - sampledCommands) * 1e9 / (now - sampledNanos));
    sampledCommands = count;
    sampledNanos = now;
    memoryPeak = Math.max(memoryPeak, heapBytes());
  }

  synchronized long commandsPerSecond() {
    return commandsPerSecond;
  }

  /** Returns the highest heap usage in bytes among the once-per-second samples. */
  synchronized long memoryPeak() {
    memoryPeak = Math.max(memoryPeak, heapBytes());
    return memoryPeak;
  }

  static long heapBytes() {
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
