package aitta.server.frontend.http.limit;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Limits how much of an unwanted body is still read: in bytes, in time, and by silence, since a
 * client that has stopped writing is ready to read.
 *
 * <p>Updated by the stage that reads the body; any thread may await the two futures.
 */
public final class UnreadBody {
  /** Silence after which a client counts as having stopped writing. */
  static final Duration SILENCE = Duration.ofSeconds(1);

  /**
   * Longest body that is read to its end before its refusal, so that the connection can be kept.
   */
  public static final int SHORT = 64 * 1024;

  private static final int MOST = 64 * 1024 * 1024;
  private static final long LONGEST_NANOS = Duration.ofSeconds(10).toNanos();

  private final long announced;
  private final CompletableFuture<Boolean> shortly = new CompletableFuture<>();
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private long startNanos;
  private long read;

  /**
   * @param announced length of the whole body; -1 where unknown
   */
  public UnreadBody(long announced) {
    this.announced = announced;
  }

  /** Whether the body ended within {@link #SILENCE} and {@link #SHORT}. */
  public CompletableFuture<Boolean> endedShortly() {
    return shortly;
  }

  /** Completes once no more is read. */
  public CompletableFuture<Void> over() {
    return over;
  }

  /** Starts the time limit for the rest of the body. */
  void begin() {
    startNanos = System.nanoTime();
  }

  /** Counts discarded bytes; returns whether to read on. */
  boolean wants(int bytes) {
    read += bytes;
    if (read > SHORT) {
      shortly.complete(false);
    }
    // A request may follow the last byte of a long body. It must not be carried out, since the
    // answer to this one ends the connection.
    boolean all = announced > SHORT && read >= announced;
    if (all || read >= MOST) {
      over.complete(null);
    }
    return !over.isDone();
  }

  /**
   * Checks the time limits; returns whether to read on.
   *
   * @param quiet time since the last byte
   */
  boolean wantsAfter(Duration quiet) {
    shortly.complete(false);
    boolean late = System.nanoTime() - startNanos >= LONGEST_NANOS;
    if (late || quiet.compareTo(SILENCE) >= 0) {
      over.complete(null);
    }
    return !over.isDone();
  }

  /** Records the end of the body or of its connection. */
  void ended() {
    shortly.complete(true);
    over.complete(null);
  }
}
