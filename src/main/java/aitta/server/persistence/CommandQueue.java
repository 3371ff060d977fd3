package aitta.server.persistence;

import aitta.server.support.memory.Permit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Buffers commands in a parent actor while its event-sourced child persists. The commands would
 * otherwise wait in the child's stash, where Pekko drops them silently if the stash overflows or
 * the child stops. With this queue, the parent can reject them instead. Not thread-safe.
 */
public final class CommandQueue<C> {
  /** The maximum number of queued commands per actor. */
  public static final int CAPACITY = 4096;

  private record Entry<C>(C command, long bytes) {}

  private final Permit budget;
  private final List<Entry<C>> entries = new ArrayList<>();

  /**
   * Creates an empty queue.
   *
   * @param budget the memory budget that is charged for commands while they are queued
   */
  public CommandQueue(Permit budget) {
    this.budget = budget;
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns whether the parent has to refuse further requests. */
  public boolean isFull() {
    return entries.size() >= CAPACITY;
  }

  public void add(C command, long bytes) {
    entries.add(new Entry<>(command, bytes));
    budget.adjust(bytes);
  }

  /** Returns the waiting commands, oldest first. */
  public List<C> toList() {
    return entries.stream().map(Entry::command).toList();
  }

  /** Removes and returns all commands, oldest first. */
  public List<C> removeAll() {
    return removeIf(command -> true);
  }

  /** Removes and returns the matching commands, oldest first. */
  public List<C> removeIf(Predicate<C> matches) {
    List<C> removed = new ArrayList<>();
    entries.removeIf(entry -> {
      boolean isRemoved = matches.test(entry.command());
      if (isRemoved) {
        removed.add(entry.command());
        budget.adjust(-entry.bytes());
      }
      return isRemoved;
    });
    return removed;
  }
}
