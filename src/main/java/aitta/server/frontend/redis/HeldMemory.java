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
 * <p>It counts the estimated heap size, not the size on the wire: a command with a million short
 * arguments needs far more memory than its bytes. When the limit is reached, connections that are
 * waiting for their clients are closed, because those clients may never read their replies or
 * finish their commands.
 *
 * <p>This class is thread-safe.
 */
final class HeldMemory {
  /** The bytes that each connection may hold even when the total limit is exhausted. */
  static final int SMALL = 16 << 10;

  /** The estimated extra bytes per argument of a running command, for its hashed key and result. */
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
   * Returns whether there is spare memory to buffer commands that could also wait in the socket.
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
   * Closes connections that are waiting for their clients, largest first, until the total is below
   * the limit. Returns whether it is.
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

  /** The memory that one connection holds. */
  final class Share {
    private final Runnable end;
    private long held; // guarded by this
    private volatile boolean isLost;
    private boolean isWaiting; // accessed only by the connection's thread

    /**
     * Creates an empty share.
     *
     * @param end called when the connection must close to free its memory; must not block
     */
    Share(Runnable end) {
      this.end = end;
    }

    /**
     * Adds bytes to this share. They are counted even if they exceed the limit.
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
     * @return false if its memory was reclaimed while it waited, in which case it must close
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

    /** Releases all memory of the share when its connection closes. */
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
   * A reservation within a connection's share that is released as a whole, such as the memory of
   * one command until its reply is written.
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
