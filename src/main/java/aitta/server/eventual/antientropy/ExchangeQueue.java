package aitta.server.eventual.antientropy;

import aitta.server.eventual.antientropy.RangeExchanger.Task;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues anti-entropy exchanges and limits how many run concurrently. Exchanges for replicas that
 * are catching up have priority. Exchanges of one range run serially, because they would otherwise
 * fetch the same keys from several owners. Adding an exchange that is already queued has no effect.
 * Not thread-safe.
 */
final class ExchangeQueue {
  private final IntSupplier concurrency;
  private final Set<Task> waiting = new LinkedHashSet<>();
  private final Set<Task> running = new HashSet<>();

  /**
   * Creates an empty queue.
   *
   * @param concurrency maximum number of concurrent exchanges; read on every use, so it may change
   */
  ExchangeQueue(IntSupplier concurrency) {
    this.concurrency = concurrency;
  }

  void add(Task task) {
    waiting.add(task);
  }

  /**
   * Removes the next exchange from the queue and marks it as running. Returns null if no exchange
   * may start now.
   */
  @Nullable Task next() {
    if (running.size() >= concurrency.getAsInt()) {
      return null;
    }
    Task next = first(true).or(() -> first(false)).orElse(null);
    if (next != null) {
      waiting.remove(next);
      running.add(next);
    }
    return next;
  }

  private Optional<Task> first(boolean catchUp) {
    return waiting.stream()
        .filter(task -> task.catchUp() == catchUp)
        .filter(task -> running.stream().noneMatch(other -> other.range() == task.range()))
        .findFirst();
  }

  void ended(Task task) {
    running.remove(task);
  }
}
