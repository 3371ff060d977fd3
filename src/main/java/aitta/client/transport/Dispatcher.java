package aitta.client.transport;

import aitta.client.error.ClientBusyException;
import aitta.core.model.Key;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Admits calls, limits their concurrent requests, and holds what they share. The public methods are
 * thread-safe. Everything else is confined to the event loop.
 */
public final class Dispatcher {
  private static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(10);

  final ClientThreads threads = new ClientThreads();
  final ClientSettings settings;
  final NodeHealth health;
  final TopologyRefresher ring;
  final HedgeDelay hedgeDelay;

  private final HttpTransport transport;
  private final RetryBudget budget;
  private final Set<PendingCall> calls = new HashSet<>(); // guarded by this
  private final Set<PendingCall> waiting = new LinkedHashSet<>();
  // Retries go first, because they hold tokens of the budget while they wait.
  private final Set<PendingCall> waitingRetries = new LinkedHashSet<>();
  // For each object, the cancelled call whose abandoned write expires last.
  private final Map<Key, PendingCall> cancelledWrites = new HashMap<>();
  private final CompletableFuture<@Nullable Void> terminated = new CompletableFuture<>();
  private int inFlight;
  private boolean hasReachedCluster;
  private volatile boolean isClosed;

  public Dispatcher(ClientSettings settings) {
    this.settings = settings;
    transport = new HttpTransport(settings.connections(), threads, settings.nanos());
    health = new NodeHealth(transport, threads, settings);
    ring = new TopologyRefresher(transport, health, settings);
    hedgeDelay = new HedgeDelay(settings.hedgeAfter());
    budget = new RetryBudget(settings.connections().maxInFlight());
  }

  /**
   * Starts a call. It fails at once if the client is closed or has too many calls.
   *
   * @param deadline the time limit, which begins after the delay
   */
  public synchronized PendingCall send(HttpCall call, Duration delay, Duration deadline) {
    PendingCall pending = new PendingCall(this, call, delay, deadline);
    int queued = calls.size() - settings.connections().maxInFlight();
    if (isClosed) {
      pending.reject(new IllegalStateException("this client is closed"));
    } else if (queued >= settings.connections().maxWaiting()) {
      pending.reject(new ClientBusyException(queued));
    } else {
      calls.add(pending);
      threads.loop.execute(pending::start);
    }
    return pending;
  }

  public Duration deadline() {
    return Objects.requireNonNullElse(settings.deadline(), DEFAULT_DEADLINE);
  }

  /** Returns the configured deadline. The default one is at least the call's timeout. */
  public Duration deadline(HttpCall call) {
    boolean needsLonger =
        settings.deadline() == null && call.timeout().compareTo(DEFAULT_DEADLINE) > 0;
    return needsLonger ? call.timeout() : deadline();
  }

  /** Reads the clock of {@link ClientSettings#nanos}. */
  public long nanos() {
    return settings.nanos().getAsLong();
  }

  public RetryBudget budget() {
    return budget;
  }

  /** Returns the client's own threads for application code. */
  public Executor callbacks() {
    return threads.callbacks;
  }

  /**
   * Wraps an application's executor. The client's threads take the tasks that it rejects, or would
   * run on the event loop.
   */
  public Executor callbacksOn(Executor given) {
    return task -> {
      try {
        given.execute(() -> {
          if (threads.isOnLoop()) {
            threads.callbacks.execute(task);
          } else {
            task.run();
          }
        });
      } catch (RejectedExecutionException e) {
        threads.callbacks.execute(task);
      }
    };
  }

  /** Runs a task that does not block after a delay, unless the client is closed by then. */
  public void after(Duration delay, Runnable task) {
    threads.after(delay, task);
  }

  /**
   * Rejects new calls, waits for the others without retrying them, and frees all threads and
   * connections. An interrupt aborts those calls, but does not shorten the wait for their abandoned
   * writes.
   */
  public void close() {
    List<PendingCall> remaining;
    synchronized (this) {
      isClosed = true;
      remaining = List.copyOf(calls);
    }
    threads.loop.execute(() -> {
      remaining.forEach(PendingCall::stopRetrying);
      terminateIfIdle();
    });
    try {
      threads.loop.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      remaining.forEach(PendingCall::cancel);
      terminated.join();
      Thread.currentThread().interrupt();
    }
  }

  private void terminateIfIdle() {
    synchronized (this) {
      if (!calls.isEmpty()) {
        return;
      }
    }
    try {
      transport.close();
    } finally {
      threads.shutDown();
      terminated.complete(null);
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /**
   * Returns whether any node has ever responded, so that connection failures are probably
   * temporary.
   */
  boolean hasReachedCluster() {
    return hasReachedCluster;
  }

  boolean hasFreeSlot() {
    return inFlight < settings.connections().maxInFlight();
  }

  /** Queues a call until a slot is free for {@link PendingCall#attempt}. */
  void awaitSlot(PendingCall call) {
    (call.attempts().isEmpty() ? waiting : waitingRetries).add(call);
  }

  /** Sends one attempt, which occupies a slot until {@link #onAttemptFinished}. */
  Exchange attempt(URI node, HttpCall call, Duration limit, Duration longest) {
    inFlight++;
    health.onAttemptStarted(node);
    return transport.send(node, call, limit, longest);
  }

  void onAttemptFinished(URI node, Exchange exchange, RetryPolicy.Verdict verdict) {
    inFlight--;
    hasReachedCluster |= !exchange.reply.isCompletedExceptionally();
    health.onAttemptFinished(node, exchange, verdict);
    if (verdict.blamesNode()) {
      ring.suspect();
    }
    for (Set<PendingCall> queue : List.of(waitingRetries, waiting)) {
      while (hasFreeSlot() && !queue.isEmpty()) {
        PendingCall next = queue.iterator().next();
        queue.remove(next);
        next.attempt();
      }
    }
  }

  /** Holds back new writes to these keys until the cancelled call is settled. */
  void onWriteCancelled(PendingCall call, List<Key> keys) {
    for (Key key : keys) {
      cancelledWrites.merge(
          key.object(),
          call,
          (a, b) -> a.timeUntilSettled().compareTo(b.timeUntilSettled()) > 0 ? a : b);
    }
    call.settled().thenRun(() -> keys.forEach(key -> cancelledWrites.remove(key.object(), call)));
  }

  boolean hasCancelledWrite(List<Key> keys) {
    return !cancelledWrites.isEmpty()
        && keys.stream().map(Key::object).anyMatch(cancelledWrites::containsKey);
  }

  void onCallFinished(PendingCall call) {
    waiting.remove(call);
    waitingRetries.remove(call);
  }

  synchronized void onCallSettled(PendingCall call) {
    calls.remove(call);
    if (isClosed) {
      threads.loop.execute(this::terminateIfIdle);
    }
  }
}
