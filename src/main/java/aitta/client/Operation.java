package aitta.client;

import aitta.client.error.NoAnswerException;
import aitta.client.transport.CompletionStages;
import aitta.client.transport.Dispatcher;
import aitta.client.transport.HttpCall;
import aitta.client.transport.HttpReply;
import aitta.client.transport.PendingCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future of one method of the API, which makes one or more calls in turn. To cancel or complete
 * it from outside, as {@code orTimeout} does, aborts the current call and prevents further ones.
 *
 * <p>The step after each response may run application code: the listener, a merge function, or
 * dependent stages. It therefore never runs on the event loop, but on the caller's executor or on a
 * thread that waits for this future, whichever is first. A waiting thread thus depends on no pool.
 */
final class Operation<T> extends CompletableFuture<T> implements CompletionStages.Writing {
  private static final Runnable OVER = () -> {};

  private final Caller caller;
  private final Map<String, String> headers;
  private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
  private final List<PendingCall> calls = new ArrayList<>(1); // guarded by itself
  private volatile boolean isOver;
  private boolean hasWritten;

  Operation(Caller caller, Map<String, String> headers) {
    this.caller = caller;
    this.headers = headers;
  }

  Dispatcher dispatcher() {
    return caller.dispatcher();
  }

  CompletableFuture<HttpReply> send(HttpCall call, Duration delay) {
    return send(call, delay, dispatcher().deadline(call));
  }

  /** Makes the next call; see {@link Dispatcher#send}. */
  CompletableFuture<HttpReply> send(HttpCall call, Duration delay, Duration deadline) {
    if (isOver) {
      return failedFuture(new CancellationException());
    } else if (caller.isInterrupted()) {
      return failedFuture(
          new NoAnswerException(
              "interrupted before a request was sent", hasWritten, new InterruptedException()));
    }
    PendingCall pending;
    try {
      pending = startUnlessOver(call.withHeaders(headers), delay, deadline);
    } catch (IllegalArgumentException | CancellationException e) {
      return failedFuture(e);
    }
    if (hasWritten && pending.isRejected()) {
      // The rejection alone would suggest that nothing was sent.
      return pending
          .result()
          .exceptionallyCompose(rejection ->
              failedFuture(
                  new NoAnswerException(
                      "stopped after an earlier write: " + rejection.getMessage(),
                      true,
                      rejection)));
    }
    hasWritten |= !call.isRead();
    Executor executor =
        pending.result().isCompletedExceptionally() ? Runnable::run : this::schedule;
    return pending
        .result()
        .whenCompleteAsync((reply, failure) -> caller.report(call, pending, failure), executor);
  }

  /** The lock keeps a call from starting after {@link #cancel} has returned. */
  private PendingCall startUnlessOver(HttpCall call, Duration delay, Duration deadline) {
    synchronized (calls) {
      if (isOver) {
        throw new CancellationException();
      }
      PendingCall pending = dispatcher().send(call, delay, deadline);
      calls.removeIf(earlier -> earlier.settled().isDone());
      calls.add(pending);
      return pending;
    }
  }

  private List<PendingCall> calls() {
    synchronized (calls) {
      return List.copyOf(calls);
    }
  }

  @Override
  public CompletableFuture<?> settled() {
    return allOf(calls().stream().map(PendingCall::settled).toArray(CompletableFuture<?>[]::new));
  }

  Duration timeUntilSettled() {
    return calls().stream()
        .map(PendingCall::timeUntilSettled)
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  /** Runs the last step once no attempt of this operation can replace a newer write. */
  void whenSettled(Runnable step) {
    CompletableFuture<?> settled = settled();
    if (settled.isDone()) {
      step.run();
    } else {
      settled.thenRunAsync(step, this::schedule);
    }
  }

  private void schedule(Runnable step) {
    steps.add(step);
    offer(step);
  }

  private void offer(Runnable step) {
    (isOver ? dispatcher().callbacks() : caller.executor())
        .execute(() -> {
          if (steps.remove(step)) {
            step.run();
          }
        });
  }

  private void stop() {
    synchronized (calls) {
      if (isOver) {
        return;
      }
      isOver = true;
      calls.forEach(PendingCall::cancel);
    }
    steps.stream().filter(step -> !step.equals(OVER)).forEach(this::offer);
    steps.add(OVER);
  }

  @Override
  public boolean complete(T value) {
    stop();
    return super.complete(value);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    stop();
    return super.completeExceptionally(failure);
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    stop();
    return super.cancel(mayInterrupt);
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    runSteps(Long.MAX_VALUE);
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return super.get(runSteps(unit.toNanos(timeout)), TimeUnit.NANOSECONDS);
  }

  @Override
  public T join() {
    try {
      runSteps(Long.MAX_VALUE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The executor takes over.
    }
    return super.join();
  }

  /** Runs steps until the operation is over or the time is up, and returns the nanoseconds left. */
  private long runSteps(long nanos) throws InterruptedException {
    long start = System.nanoTime();
    long left = nanos;
    while (!isOver && left > 0) {
      Runnable step = steps.poll(left, TimeUnit.NANOSECONDS);
      if (OVER.equals(step)) {
        steps.add(OVER); // Other threads may be waiting too.
      } else if (step != null) {
        step.run();
      }
      left = nanos - (System.nanoTime() - start);
    }
    return left;
  }
}
