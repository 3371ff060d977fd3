package aitta.client.transport;

import aitta.client.error.AittaException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Sends calls to the cluster: chooses nodes, retries failed attempts and enforces the deadline.
 * This class is thread-safe.
 */
public final class Dispatcher {
  private static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(10);

  private final HttpTransport transport;
  private final TopologyRefresher ring;
  private final NodeHealth health = new NodeHealth();
  private final InFlightLimit slots;
  private final ClientSettings settings;
  private volatile boolean answered; // True once any node has responded.
  private volatile boolean closed;

  public Dispatcher(HttpTransport transport, InFlightLimit slots, ClientSettings settings) {
    this.transport = transport;
    int salt = ThreadLocalRandom.current().nextInt(1 << 20);
    this.ring = new TopologyRefresher(transport, health, settings, salt);
    this.slots = slots;
    this.settings = settings;
  }

  /**
   * Sends a call with the client's deadline. The default deadline is at least the call's timeout.
   *
   * @return a future of the response if its status is below 400 or is 404; otherwise the future
   *     fails with an {@link AittaException}
   */
  public CompletableFuture<HttpReply> send(HttpCall call) {
    boolean needsLonger =
        settings.deadline() == null && call.timeout().compareTo(DEFAULT_DEADLINE) > 0;
    return send(call, needsLonger ? call.timeout() : deadline());
  }

  /** Sends a call with a custom deadline, such as the time that remains for retrying a batch. */
  public CompletableFuture<HttpReply> send(HttpCall call, Duration deadline) {
    if (closed) {
      return CompletableFuture.failedFuture(new IllegalStateException("this client is closed"));
    }
    PendingCall sending = new PendingCall(this, call, deadline);
    sending.next();
    return sending.result();
  }

  public Duration deadline() {
    return Objects.requireNonNullElse(settings.deadline(), DEFAULT_DEADLINE);
  }

  /** Reads the clock of {@link ClientSettings#nanos}. */
  public long nanos() {
    return settings.nanos().getAsLong();
  }

  public void close() {
    closed = true;
  }

  Duration networkAllowance() {
    return settings.networkAllowance();
  }

  List<URI> order(HttpCall call) {
    ring.refreshIfDue();
    return ring.order(call);
  }

  CompletableFuture<Void> slot() {
    return slots.acquire();
  }

  /**
   * Sends one attempt to one node. The caller must hold an {@link InFlightLimit} slot, which is
   * released when the attempt completes.
   */
  CompletableFuture<HttpReply> attempt(URI node, HttpCall call, Duration limit) {
    CompletableFuture<HttpReply> reply;
    try {
      reply = transport.send(node, call, limit);
      // The HTTP client throws these exceptions for an invalid header.
    } catch (IllegalArgumentException | SecurityException e) {
      reply = CompletableFuture.failedFuture(e);
    }
    return reply.whenComplete(
        (answer, failure) -> {
          answered |= failure == null;
          slots.release();
        });
  }

  /**
   * Returns whether any node has ever responded. If so, the configured addresses are correct, and
   * connection failures are probably temporary.
   */
  boolean hasReachedCluster() {
    return answered;
  }

  void recordOutcome(URI node, RetryPolicy.Verdict verdict) {
    if (verdict.blamesNode()) {
      health.failed(node, System.nanoTime());
      ring.suspect();
    } else {
      health.answered(node);
    }
  }
}
