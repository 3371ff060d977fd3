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
 * Memory that commands and replies of all connections take together, within a limit. What is
 * counted is what objects take on the heap: a command of a million short arguments takes far more
 * than its bytes. Where there is no room, connections end that wait for their clients, which may
 * never read or send the rest. Safe for use by many threads.
 */
final class HeldMemory {
  /** Bytes that each connection may hold, however many all of them do. */
  static final int SMALL = 16 << 10;

  /** Further bytes for an argument that is carried out: its key with a token, and what is found. */
  private static final int CARRIED_OUT = 128;

  /** Bytes for a command beside its arguments. */
  private static final int COMMAND = 256;

  private final long maxBytes;
  private final AtomicLong bytes = new AtomicLong();
  private final Set<Share> waiting = new HashSet<>(); // guarded by itself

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

  /** Whether there is memory to spare for commands that could also wait in the socket. */
  boolean isLessThanHalfFull() {
    return bytes.get() < maxBytes / 2;
  }

  /** Bytes of arguments that wait, or of names. */
  static long sizeOf(List<byte[]> arguments) {
    long sum = (long) RespReader.ARGUMENT_BYTES * arguments.size();
    for (byte[] argument : arguments) {
      sum += argument.length;
    }
    return sum;
  }

  /** Error of a command for which there is no room. */
  String refusal() {
    return RedisError.noMemory(maxBytes).getMessage();
  }

  /** Ends those first that hold most. */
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

  /** What one connection holds. */
  final class Share {
    private final Runnable end;
    private long held; // guarded by this
    private volatile boolean isLost;
    private boolean isWaiting; // known to the connection's thread

    /**
     * @param end called when the connection has to end; must not block
     */
    Share(Runnable end) {
      this.end = end;
    }

    /**
     * Counts bytes.
     *
     * @param more negative for fewer
     * @return whether there is room for them; they are counted in any case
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

    /** Notes that the connection waits for its client, and may have to end if others need room. */
    void await() {
      if (held() > SMALL) {
        isWaiting = true;
        synchronized (waiting) {
          waiting.add(this);
        }
      }
    }

    /**
     * Notes that the connection does not wait any more.
     *
     * @return false if it has to end
     */
    boolean goOn() {
      if (isWaiting) {
        isWaiting = false;
        synchronized (waiting) {
          waiting.remove(this);
        }
      }
      return !isLost;
    }

    /** Gives back everything at the end of the connection. */
    void end() {
      goOn();
      synchronized (this) {
        bytes.addAndGet(-held);
        held = 0;
        isLost = true;
      }
    }
  }

  /** What a command takes, until its reply is written. */
  final class Loan {
    private final Share share;
    private long taken;
    private boolean isOver;

    Loan(Share share) {
      this.share = share;
    }

    /**
     * Counts bytes. Fails if there is no room for them.
     *
     * @param more negative for fewer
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

    /** Counts a command that begins. */
    void takeCommand(List<byte[]> arguments) {
      take(COMMAND + HeldMemory.sizeOf(arguments) + (long) CARRIED_OUT * arguments.size());
    }

    synchronized void giveBack() {
      share.take(-taken);
      taken = 0;
      isOver = true;
    }
  }
}
