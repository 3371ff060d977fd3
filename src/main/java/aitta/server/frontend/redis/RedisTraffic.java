package aitta.server.frontend.redis;

import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.config.HttpSettings;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What all clients of Redis on this node do, on both ports: their connections, the memory that
 * these hold, and numbers since the start. Safe for use by many threads.
 */
public final class RedisTraffic {
  /** How commands end, for metrics. */
  public enum Result {
    DONE,
    /** The client asked for something that cannot be. */
    REFUSED,
    /** The node could not do it. */
    FAILED
  }

  /** Is told of each command that ends. Must be cheap, and not block. */
  public interface Meter {
    ;

    void ended(CommandFamily family, Result result, long nanos);
  }

  private static final Logger LOG = LoggerFactory.getLogger(RedisTraffic.class);
  private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
  private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final HeldMemory memory;
  private final int maxConnections;
  private final Meter meter;
  private final Map<Long, Session> sessions = new ConcurrentSkipListMap<>();
  private final AtomicInteger held = new AtomicInteger(); // places of those who listen
  private final LongAdder opened = new LongAdder();
  private final LongAdder ended = new LongAdder();
  private final LongAdder commands = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final LongAdder received = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - LOG_NANOS);
  private long sampledNanos = System.nanoTime(); // like all fields below, guarded by this
  private long sampledCommands;
  private long commandsPerSecond;
  private long memoryPeak;

  public RedisTraffic(HttpSettings limits, Meter meter) {
    this.memory = new HeldMemory(limits.maxBytesInFlight());
    this.maxConnections = limits.maxConnections();
    this.meter = meter;
  }

  HeldMemory memory() {
    return memory;
  }

  /** Bytes that commands and replies hold now. */
  public long heldBytes() {
    return memory.bytes();
  }

  public long connections() {
    return sessions.size();
  }

  /** Connections since the start. */
  public long opened() {
    return opened.sum();
  }

  /** Connections since the start that had to end, as there was no memory for what they held. */
  public long ended() {
    return ended.sum();
  }

  /** Connections whose commands wait until there is something for them. */
  long waiting() {
    return sessions.values().stream().filter(one -> one.rest().isOn()).count();
  }

  int maxConnections() {
    return maxConnections;
  }

  long commands() {
    return commands.sum();
  }

  long errors() {
    return errors.sum();
  }

  long receivedBytes() {
    return received.sum();
  }

  long sentBytes() {
    return sent.sum();
  }

  /** Open connections in the order in which they came. */
  Collection<Session> sessions() {
    return sessions.values();
  }

  /**
   * Takes one of the places that clients may keep while they are silent. Fails if there is none.
   */
  void holdPlace() {
    if (held.incrementAndGet() > maxConnections / 2) {
      held.decrementAndGet();
      throw new RedisError(
          "ERR half of the "
              + maxConnections
              + " connections of this node listen or wait already; try another node, or raise"
              + " aitta.http.max-connections");
    }
  }

  void givePlace() {
    held.decrementAndGet();
  }

  void opened(Session session) {
    opened.increment();
    sessions.put(session.id(), session);
  }

  void closed(Session session) {
    sessions.remove(session.id());
  }

  /** Counts a connection that has to end, and says so in the log, if that was not done just now. */
  void endedForWantOfMemory(InetSocketAddress client) {
    ended.increment();
    long now = System.nanoTime();
    long last = loggedNanos.get();
    if (now - last >= LOG_NANOS && loggedNanos.compareAndSet(last, now)) {
      LOG.warn(
          "Ended the connection of a client of Redis, {}: it has not read what waits for it, and"
              + " all clients together hold {} bytes, near aitta.http.max-bytes-in-flight",
          client,
          memory.bytes());
    }
  }

  void received(long bytes) {
    received.add(bytes);
  }

  void sent(long bytes) {
    sent.add(bytes);
  }

  /**
   * Counts a command.
   *
   * @param nanos time that it took; negative if it has waited for others, and so tells nothing
   */
  void ended(CommandFamily family, Reply reply, long nanos) {
    commands.increment();
    Result result = Result.DONE;
    if (reply instanceof Reply.Error error) {
      errors.increment();
      result = error.isFailure() ? Result.FAILED : Result.REFUSED;
    }
    if (nanos >= 0) {
      meter.ended(family, result, nanos);
    }
  }

  /** Takes what is measured by the second. To be called each second; more often does no harm. */
  synchronized void sample() {
    long now = System.nanoTime();
    if (now - sampledNanos < SAMPLE_NANOS) {
      return;
    }
    long count = commands();
    commandsPerSecond = Math.round((count - sampledCommands) * 1e9 / (now - sampledNanos));
    sampledCommands = count;
    sampledNanos = now;
    memoryPeak = Math.max(memoryPeak, heapBytes());
  }

  synchronized long commandsPerSecond() {
    return commandsPerSecond;
  }

  /** Most heap in use, of what was seen each second. */
  synchronized long memoryPeak() {
    memoryPeak = Math.max(memoryPeak, heapBytes());
    return memoryPeak;
  }

  static long heapBytes() {
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
