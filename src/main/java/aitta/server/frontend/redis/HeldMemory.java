package aitta.server.frontend.redis;

import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.RespReader;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap memory that the commands and replies of all Redis connections use together.
 *
 * <p>This class counts the estimated heap size, not the size on the wire, because a command with a
 * million short arguments needs far more heap than network bytes. When the limit is reached,
 * connections that are waiting for their clients are closed, because those clients may never read
 * their replies or finish their commands.
 *
 * <p>This class is thread-safe.
 */
final class HeldMemory {
  /** The bytes that each connection may hold even when the total limit is exhausted. */
  static final int SMALL = 16 << 10;

  /**
   * The estimated overhead in bytes for each argument of a running command. It covers the key
   * object that is built from the argument, and the result for that key.
   */
  private static final int RUNNING_ARGUMENT_OVERHEAD = 128;

  /** The estimated fixed overhead of a command, in bytes. */
  private static final int COMMAND_OVERHEAD = 256;

  private final long maxBytes;
  private final AtomicLong bytes = new AtomicLong();
  private final Set<Share> waiting = new HashSet<>(); // guarded by its own monitor

  HeldMemory(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  long maxBytes() {
    return maxBytes;
  }

  long bytes() {
    return bytes.get();
  }

  boolean hasRoom() {
    return bytes.get() < maxBytes;
  }

  /**
   * Returns whether less than half of the memory limit is in use. Only then are further commands
   * added to a pipeline.
   */
  boolean isLessThanHalfFull() {
    return bytes.get() < maxBytes / 2;
  }

  /** Returns the estimated heap size of a list of arguments or keys, in bytes. */
  static long sizeOf(List<byte[]> arguments) {
    long sum = (long) RespReader.ARGUMENT_BYTES * arguments.size();
    for (byte[] argument : arguments) {
      sum += argument.length;
    }
    return sum;
  }

  /** Returns the error text for a command that is rejected for lack of memory. */
  String refusal() {
    return RedisError.noMemory(maxBytes).getMessage();
  }

  /**
   * Closes connections that are waiting for their clients, starting with the connection that holds
   * the most memory. Returns true once the total is below the limit, or false if no such connection
   * is left.
   */
  private boolean makeRoom() {
    synchronized (waiting) {
      while (!hasRoom() && !waiting.isEmpty()) {
        Share largest = Collections.max(waiting, Comparator.comparingLong(Share::held));
        waiting.remove(largest);
        largest.lose();
      }
    }
    return hasRoom();
  }

  /** Tracks the memory that one connection holds. */
  final class Share {
    private final Runnable end;
    private long held; // guarded by this
    private volatile boolean isLost;
    private boolean isWaiting; // accessed only by the connection's thread

    /**
     * Creates the tracker for a new connection.
     *
     * @param end called when the connection must close to free its memory; must not block
     */
    Share(Runnable end) {
      this.end = end;
    }

    /**
     * Adds bytes to the connection's memory usage. The bytes are counted even if they exceed the
     * limit.
     *
     * @param more the number of bytes; negative to release memory
     * @return whether the bytes fit within the limit
     */
    boolean take(long more) {
      long all;
      synchronized (this) {
        if (isLost) {
          return more <= 0;
        }
        held += more;
        all = held;
        bytes.addAndGet(more);
      }
      return more <= 0 || all <= SMALL || hasRoom() || all <= maxBytes && makeRoom();
    }

    synchronized long held() {
      return held;
    }

    private synchronized void lose() {
      bytes.addAndGet(-held);
      held = 0;
      isLost = true;
      end.run();
    }

    /** Marks the connection as waiting for its client, so it may be closed if memory runs out. */
    void markWaiting() {
      if (held() > SMALL) {
        isWaiting = true;
        synchronized (waiting) {
          waiting.add(this);
        }
      }
    }

    /**
     * Marks the connection as active again.
     *
     * @return false if the connection was chosen to be closed for lack of memory while it was
     *     waiting for its client
     */
    boolean markActive() {
      if (isWaiting) {
        isWaiting = false;
        synchronized (waiting) {
          waiting.remove(this);
        }
      }
      return !isLost;
    }

    /** Releases all memory of the connection. Called when the connection closes. */
    void end() {
      markActive();
      synchronized (this) {
        bytes.addAndGet(-held);
        held = 0;
        isLost = true;
      }
    }
  }

  /**
   * A memory reservation that counts towards one connection's usage and is released all at once.
   * For example, each command has a reservation until its reply is written.
   */
  final class Loan {
    private final Share share;
    private long taken;
    private boolean isOver;

    Loan(Share share) {
      this.share = share;
    }

    /**
     * Reserves more memory.
     *
     * @param more the number of bytes; negative to release memory
     * @throws RedisError if the bytes would exceed the limit
     */
    synchronized void take(long more) {
      if (isOver || !share.take(more)) {
        if (!isOver) {
          share.take(-more);
        }
        throw new RedisError(refusal());
      }
      taken += more;
    }

    /** Counts bytes that are in memory already, even if that exceeds the limit. */
    synchronized void takeRegardless(long more) {
      if (!isOver) {
        share.take(more);
        taken += more;
      }
    }

    /** Reserves the estimated memory of a running command with these arguments. */
    void takeCommand(List<byte[]> arguments) {
      take(
          COMMAND_OVERHEAD
              + HeldMemory.sizeOf(arguments)
              + (long) RUNNING_ARGUMENT_OVERHEAD * arguments.size());
    }

    synchronized void release() {
      share.take(-taken);
      taken = 0;
      isOver = true;
    }
  }
}
