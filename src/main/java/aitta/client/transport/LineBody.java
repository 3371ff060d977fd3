package aitta.client.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A response body that is read line by line with backpressure. The HTTP client fills it, and one
 * thread at a time reads it, either blocking in {@link #next} or calling {@link #poll} when
 * notified.
 */
public final class LineBody implements BodySubscriber<LineBody> {
  /**
   * The capacity of the queue, which holds at most one list of buffers and the end-of-body signal.
   */
  private static final int MAX_WAITING = 2;

  private static final Object END = new Object();

  private final BlockingQueue<Object> arrived = new ArrayBlockingQueue<>(MAX_WAITING);
  private final ByteArrayOutputStream line = new ByteArrayOutputStream(256);
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private final int longest;
  private final Supplier<? extends RuntimeException> refusal;
  private List<ByteBuffer> buffers = List.of();
  private volatile Runnable reader = () -> {};
  private volatile Flow.@Nullable Subscription subscription;
  private volatile boolean closed;

  /**
   * Creates a subscriber for one streamed response.
   *
   * @param longest the maximum length of a line, in bytes
   * @param refusal creates the exception for a line that exceeds the limit
   */
  LineBody(int longest, Supplier<? extends RuntimeException> refusal) {
    this.longest = longest;
    this.refusal = refusal;
  }

  /**
   * Returns a completed stage, so that reading can start as soon as the response headers have
   * arrived.
   */
  @Override
  public CompletionStage<LineBody> getBody() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    if (closed) {
      given.cancel();
    } else {
      given.request(1);
    }
  }

  @Override
  public void onNext(List<ByteBuffer> more) {
    arrive(more);
  }

  @Override
  public void onError(Throwable failure) {
    end(failure);
  }

  @Override
  public void onComplete() {
    end(END);
  }

  /**
   * Signals the end of the body at most once, because both the body subscription and the HTTP
   * exchange may report the same failure.
   */
  private void end(Object how) {
    if (!hasEnded.getAndSet(true)) {
      arrive(how);
    }
  }

  private void arrive(Object next) {
    arrived.add(next);
    reader.run();
  }

  /** Registers a callback that runs whenever {@link #poll} may have new data. */
  public void onDataAvailable(Runnable callback) {
    reader = callback;
  }

  /**
   * Blocks until the next line has arrived and returns it without its line break.
   *
   * @param idleTimeout the maximum time to wait for more data
   * @return the line, or null at the end of a complete response
   * @throws IOException if the response was interrupted or the timeout expired
   */
  public byte @Nullable [] next(Duration idleTimeout) throws IOException, InterruptedException {
    byte[] whole = taken();
    while (whole == null) {
      Object next = arrived.poll(idleTimeout.toMillis(), TimeUnit.MILLISECONDS);
      if (next == null) {
        throw new IOException("no data received for " + idleTimeout.toSeconds() + " s");
      }
      if (!take(next)) {
        return null;
      }
      whole = taken();
    }
    return whole;
  }

  /**
   * Returns the next line without its line break, and does not block.
   *
   * @return null if no complete line is available yet or the response has ended; {@link
   *     #isFinished} distinguishes the two cases
   * @throws IOException if the response was interrupted
   */
  public byte @Nullable [] poll() throws IOException {
    byte[] whole = taken();
    while (whole == null) {
      Object next = arrived.poll();
      if (next == null || !take(next)) {
        return null;
      }
      whole = taken();
    }
    return whole;
  }

  /** Returns whether the response completed normally and has been read to the end. */
  public boolean isFinished() {
    return arrived.peek() == END;
  }

  private byte @Nullable [] taken() {
    for (ByteBuffer buffer : buffers) {
      if (takeLine(buffer)) {
        byte[] whole = line.toByteArray();
        line.reset();
        return whole;
      }
    }
    return null;
  }

  private boolean takeLine(ByteBuffer buffer) {
    while (buffer.hasRemaining()) {
      byte b = buffer.get();
      if (b == '\n') {
        return true;
      }
      if (line.size() >= longest) {
        throw refusal.get();
      }
      line.write(b);
    }
    return false;
  }

  private boolean take(Object next) throws IOException {
    if (next == END) {
      buffers = List.of();
      arrived.add(END); // Put the marker back so that later calls also see the end.
      if (line.size() > 0) {
        throw new IOException("the response ended in the middle of a line");
      }
      return false;
    }
    if (next instanceof Throwable failure) {
      throw failure instanceof IOException known ? known : new IOException(failure);
    }
    // The only other queue elements are the buffer lists from onNext.
    @SuppressWarnings("unchecked")
    List<ByteBuffer> taken = (List<ByteBuffer>) next;
    buffers = taken;
    Objects.requireNonNull(subscription).request(1);
    return true;
  }

  /** Stops reading, and closes the connection if the response is incomplete. */
  public void close() {
    closed = true;
    Flow.Subscription given = subscription;
    if (given != null) {
      given.cancel();
    }
  }
}
