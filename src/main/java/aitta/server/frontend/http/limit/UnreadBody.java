package aitta.server.frontend.http.limit;

import aitta.server.support.config.TimeLimits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Decides how long to keep draining a request body that will not be used. Draining stops at a byte
 * limit, at a time limit, or when the client goes idle, because a client that has stopped writing
 * is ready to read the response.
 *
 * <p>Only the stream stage that reads the body updates this object. Any thread may await the two
 * futures.
 */
public final class UnreadBody {

  /**
   * An unused body of up to this many bytes is drained before the response is sent, so that the
   * connection can be reused.
   */
  public static final int SHORT_BODY_BYTES = 64 * 1024;

  private static final int MAX_DRAIN_BYTES = 64 * 1024 * 1024;

  private final long announced;
  private final TimeLimits timeLimits;
  private final CompletableFuture<Boolean> shortly = new CompletableFuture<>();
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private long startNanos;
  private long read;

  /**
   * Creates the state for one body.
   *
   * @param announced the Content-Length, or -1 if it is unknown
   */
  public UnreadBody(long announced, TimeLimits timeLimits) {
    this.announced = announced;
    this.timeLimits = timeLimits;
  }

  Duration idleTimeout() {
    return timeLimits.bodyDrainIdle();
  }

  /**
   * Returns a future that completes with true if the body ends within {@link #idleTimeout} and has
   * at most {@link #SHORT_BODY_BYTES} bytes. Otherwise the future completes with false.
   */
  public CompletableFuture<Boolean> endedShortly() {
    return shortly;
  }

  /** Returns a future that completes when draining has stopped. */
  public CompletableFuture<Void> finished() {
    return finished;
  }

  /** Starts the time limit for draining the rest of the body. */
  void begin() {
    startNanos = System.nanoTime();
  }

  /** Records discarded bytes and returns whether to keep draining. */
  boolean wants(int bytes) {
    read += bytes;
    if (read > SHORT_BODY_BYTES) {
      shortly.complete(false);
    }
    // Stop at the last byte of a long body. A pipelined request may follow the body. That request
    // must not be executed, because the current response closes the connection.
    boolean all = announced > SHORT_BODY_BYTES && read >= announced;
    if (all || read >= MAX_DRAIN_BYTES) {
      finished.complete(null);
    }
    return !finished.isDone();
  }

  /**
   * Checks the time limits and returns whether to keep draining.
   *
   * @param quiet the time since the last byte was received
   */
  boolean wantsAfter(Duration quiet) {
    shortly.complete(false);
    boolean late = System.nanoTime() - startNanos >= timeLimits.bodyDrain().toNanos();
    if (late || quiet.compareTo(idleTimeout()) >= 0) {
      finished.complete(null);
    }
    return !finished.isDone();
  }

  /** Records that the body has ended or its connection has closed. */
  void ended() {
    shortly.complete(true);
    finished.complete(null);
  }
}
