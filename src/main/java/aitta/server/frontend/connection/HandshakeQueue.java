package aitta.server.frontend.connection;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Starts the TLS handshakes of one port a few at a time, newest first, and skips the clients that
 * have closed. This class is thread-safe.
 *
 * <p>The response to a client's first message costs as much CPU time as several requests. If a
 * crowd of clients shared the CPU, or were served in order, each could give up before its handshake
 * ends, and then start another. No request is reordered, because none precedes the handshake.
 */
public final class HandshakeQueue implements ClientPort.Protocol {
  /**
   * A connection starts without a permit after waiting this long for one, so that newer ones cannot
   * starve it. So does a silent connection, so that the timeouts of its protocol apply.
   */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /** A client that does not complete its first message loses its permit after this time. */
  private static final Duration MAX_HOLD = Duration.ofMillis(250);

  private static final Flow<ByteString, ByteString, NotUsed> CLOSED =
      Flow.fromSinkAndSource(Sink.cancelled(), Source.empty());

  private final ClientPort.Protocol encrypted;
  private final Duration maxWait;
  private final Duration maxHold;
  // Each future completes with whether it has received a permit.
  private final Deque<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
  private int permits;

  /** Creates a queue with one permit for each core, for a protocol that begins with TLS. */
  public HandshakeQueue(ClientPort.Protocol encrypted) {
    this(encrypted, Runtime.getRuntime().availableProcessors(), MAX_WAIT, MAX_HOLD);
  }

  HandshakeQueue(ClientPort.Protocol encrypted, int permits, Duration maxWait, Duration maxHold) {
    this.encrypted = encrypted;
    this.permits = permits;
    this.maxWait = maxWait;
    this.maxHold = maxHold;
  }

  @Override
  public Flow<ByteString, ByteString, ?> apply(ClientConnection client) {
    return Flow.completionStageFlow(
        client
            .firstInput
            .thenApply(any -> true)
            .completeOnTimeout(false, maxWait.toNanos(), TimeUnit.NANOSECONDS)
            .thenCompose(hasInput ->
                hasInput ? awaitPermit(client) : CompletableFuture.completedFuture(null))
            .thenApply(any -> client.isOpen() ? start(client) : CLOSED));
  }

  private Flow<ByteString, ByteString, NotUsed> start(ClientConnection client) {
    return encrypted.apply(client).mapMaterializedValue(any -> NotUsed.getInstance());
  }

  private CompletableFuture<Void> awaitPermit(ClientConnection client) {
    CompletableFuture<Boolean> permit = new CompletableFuture<>();
    client.begun(); // A full port must not close the connection as idle.
    client.firstOutput.thenRun(() -> permit.complete(false));
    synchronized (this) {
      waiting.add(permit);
    }
    grantPermits();
    return permit
        .completeOnTimeout(false, maxWait.toNanos(), TimeUnit.NANOSECONDS)
        .thenAccept(isGranted -> {
          client.answered();
          if (isGranted) {
            client
                .firstOutput
                .completeOnTimeout(null, maxHold.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(this::release);
          } else {
            remove(permit);
          }
        });
  }

  /** Returns the number of connections that wait for a permit. */
  synchronized int size() {
    return waiting.size();
  }

  private synchronized void remove(CompletableFuture<Boolean> permit) {
    waiting.remove(permit);
  }

  private void release() {
    synchronized (this) {
      permits++;
    }
    grantPermits();
  }

  private void grantPermits() {
    for (var next = takeNewest(); next != null; next = takeNewest()) {
      if (!next.complete(true)) {
        synchronized (this) {
          permits++;
        }
      }
    }
  }

  private synchronized @Nullable CompletableFuture<Boolean> takeNewest() {
    if (permits == 0 || waiting.isEmpty()) {
      return null;
    }
    permits--;
    return waiting.removeLast();
  }
}
