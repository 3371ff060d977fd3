package aitta.server.persistence;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Commands that a parent actor holds back while its event-sourced child persists. They would
 * otherwise wait in the child's stash, where Pekko drops them silently if the stash overflows or
 * the child stops. Here the parent can refuse them instead. Only the parent uses this object.
 */
public final class CommandQueue<C> {
  /** The most commands that wait for one actor. */
  public static final int CAPACITY = 4096;

  private record Entry<C>(C command, long bytes) {}

  private final ByteBudget budget;
  private final List<Entry<C>> entries = new ArrayList<>();

  /**
   * @param budget is charged for the commands while they wait
   */
  public CommandQueue(ByteBudget budget) {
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
    budget.use(bytes);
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
    entries.removeIf(
        entry -> {
          boolean isRemoved = matches.test(entry.command());
          if (isRemoved) {
            removed.add(entry.command());
            budget.use(-entry.bytes());
          }
          return isRemoved;
        });
    return removed;
  }
}
