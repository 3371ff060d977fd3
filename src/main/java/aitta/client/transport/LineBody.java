package aitta.client.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Body of an answer, read line by line with back pressure. Filled by the HTTP client, read by one
 * thread at a time, which waits or is told.
 */
public final class LineBody implements BodySubscriber<LineBody> {
  /** One requested buffer, and the end. */
  private static final int MAX_WAITING = 2;

  private static final Object END = new Object();

  private final BlockingQueue<Object> arrived = new ArrayBlockingQueue<>(MAX_WAITING);
  private final ByteArrayOutputStream line = new ByteArrayOutputStream(256);
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private final int longest;
  private final Supplier<? extends RuntimeException> refusal;
  private List<ByteBuffer> buffers = List.of();
  private volatile Runnable reader = () -> {};
  private volatile Flow.Subscription subscription;
  private volatile boolean closed;

  /**
   * @param longest maximum length of a line, in bytes
   * @param refusal creates the failure for a longer one
   */
  LineBody(int longest, Supplier<? extends RuntimeException> refusal) {
    this.longest = longest;
    this.refusal = refusal;
  }

  /** Completes at once, so that reading starts with the head of the answer. */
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

  /** A failure may be told twice: by the body, and by the exchange. */
  private void end(Object how) {
    if (!hasEnded.getAndSet(true)) {
      arrive(how);
    }
  }

  private void arrive(Object next) {
    arrived.add(next);
    reader.run();
  }

  /** Sets who is told that {@link #poll} may have more from now on. */
  public void whenMore(Runnable told) {
    reader = told;
  }

  /**
   * Returns the next line, without its line break.
   *
   * @param patience maximum time to wait
   * @return null at the end of a complete answer
   * @throws IOException if the answer broke off, or nothing arrived in time
   */
  public byte[] next(Duration patience) throws IOException, InterruptedException {
    byte[] whole = taken();
    while (whole == null) {
      Object next = arrived.poll(patience.toMillis(), TimeUnit.MILLISECONDS);
      if (next == null) {
        throw new IOException("nothing arrived for " + patience.toSeconds() + " s");
      }
      if (!take(next)) {
        return null;
      }
      whole = taken();
    }
    return whole;
  }

  /**
   * Returns the next line if it is there, without its line break.
   *
   * @return null if it is not, and at the end: {@link #isOver} tells them apart
   * @throws IOException if the answer broke off
   */
  public byte[] poll() throws IOException {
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

  /** Whether the answer was complete, and all of it is read. */
  public boolean isOver() {
    return arrived.peek() == END;
  }

  private byte[] taken() {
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
      arrived.add(END); // later calls get the same result
      if (line.size() > 0) {
        throw new IOException("the last line has no end");
      }
      return false;
    }
    if (next instanceof Throwable failure) {
      throw failure instanceof IOException known ? known : new IOException(failure);
    }
    @SuppressWarnings("unchecked") // onNext puts nothing else there
    List<ByteBuffer> taken = (List<ByteBuffer>) next;
    buffers = taken;
    subscription.request(1);
    return true;
  }

  /** Stops reading; closes the connection if the answer is not complete. */
  public void close() {
    closed = true;
    Flow.Subscription given = subscription;
    if (given != null) {
      given.cancel();
    }
  }
}
