package aitta.server.eventual.antientropy;

import aitta.server.eventual.antientropy.RangeExchanger.Task;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntSupplier;

/**
 * Queue of the exchanges that wait or run, with a limit on how many run at once. Those of replicas
 * that are catching up come first. Adding a waiting one again does nothing. Used by one thread.
 */
final class ExchangeQueue {
  private final IntSupplier concurrency;
  private final Set<Task> waiting = new LinkedHashSet<>();
  private final Set<Task> running = new HashSet<>();

  /**
   * @param concurrency how many may run at once; asked each time
   */
  ExchangeQueue(IntSupplier concurrency) {
    this.concurrency = concurrency;
  }

  void add(Task task) {
    waiting.add(task);
  }

  /** Takes the next exchange, which then counts as running. Null if none may begin now. */
  Task next() {
    if (running.size() >= concurrency.getAsInt()) {
      return null;
    }
    Task next = first(true);
    next = next == null ? first(false) : next;
    if (next != null) {
      waiting.remove(next);
      running.add(next);
    }
    return next;
  }

  private Task first(boolean catchUp) {
    for (Iterator<Task> tasks = waiting.iterator(); tasks.hasNext(); ) {
      Task task = tasks.next();
      if (task.catchUp() == catchUp && !running.contains(task)) {
        return task;
      }
    }
    return null;
  }

  void ended(Task task) {
    running.remove(task);
  }
}
