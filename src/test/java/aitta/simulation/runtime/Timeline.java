package aitta.simulation.runtime;

import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;

/**
 * Simulated time: a queue of future events and a queue of tasks that are ready to run. The single
 * thread that drives the timeline executes the work of all nodes.
 */
public final class Timeline {
  /**
   * A task that is scheduled for a future time. Events with the same time run in the order in which
   * they were scheduled.
   */
  static final class Event implements Cancellable, Comparable<Event> {
    private final long at;
    private final long number;
    private Runnable what;

    private Event(long at, long number, Runnable what) {
      this.at = at;
      this.number = number;
      this.what = what;
    }

    @Override
    public boolean cancel() {
      boolean first = what != null;
      what = null;
      return first;
    }

    @Override
    public boolean isCancelled() {
      return what == null;
    }

    @Override
    public int compareTo(Event other) {
      int order = Long.compare(at, other.at);
      return order != 0 ? order : Long.compare(number, other.number);
    }
  }

  private static final Map<Integer, Timeline> ALL = new ConcurrentHashMap<>();
  private static final AtomicInteger LAST = new AtomicInteger();

  private final int id = LAST.incrementAndGet();
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Queue<Runnable> ready = new ConcurrentLinkedQueue<>();
  private final Map<String, NodeExecutor> lanes = new ConcurrentHashMap<>();
  private long now;
  private long number;
  private long steps;

  Timeline() {
    ALL.put(id, this);
  }

  /**
   * Returns the timeline with this id. Pekko plugins read the id from their actor system's
   * configuration.
   */
  static Timeline of(int id) {
    return ALL.get(id);
  }

  int id() {
    return id;
  }

  NodeExecutor lane(String node) {
    return lanes.computeIfAbsent(node, name -> new NodeExecutor(ready::add));
  }

  /** Returns the simulated time since the beginning of the run, in ns. */
  public long now() {
    return now;
  }

  /** Returns the number of tasks and events that have run so far. */
  public long steps() {
    return steps;
  }

  public synchronized Event at(long nanos, Runnable what) {
    Event event = new Event(Math.max(nanos, now), number++, what);
    events.add(event);
    return event;
  }

  public Event after(long nanos, Runnable what) {
    return at(now + nanos, what);
  }

  /** Runs all ready tasks, without advancing the time. */
  public void drain() {
    for (Runnable next = ready.poll(); next != null; next = ready.poll()) {
      steps++;
      next.run();
    }
  }

  /**
   * Calls {@code made} while a helper thread runs the ready tasks. The helper thread is needed to
   * create an actor system, because the creation blocks until the system's own actors have started.
   * Do not call this during a simulation run.
   */
  <T> T whileDraining(Supplier<T> made) {
    AtomicBoolean done = new AtomicBoolean();
    Thread helper =
        new Thread(() -> {
          while (!done.get()) {
            drain();
            Thread.onSpinWait();
          }
        });
    helper.start();
    try {
      return made.get();
    } finally {
      done.set(true);
      join(helper);
      drain();
    }
  }

  private static void join(Thread helper) {
    try {
      helper.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Runs all events scheduled up to {@code nanos}, and advances the time to that point. */
  public void runUntil(long nanos) {
    drain();
    while (!events.isEmpty() && events.peek().at <= nanos) {
      Event event = events.poll();
      Runnable what = event.what;
      if (what != null) {
        now = event.at;
        event.what = null;
        steps++;
        what.run();
        drain();
      }
    }
    now = Math.max(now, nanos);
  }

  /** Removes all events and starts at time 0 again, for the next run. */
  public void reset() {
    drain();
    events.clear();
    now = 0;
    number = 0;
    steps = 0;
  }

  void close() {
    ALL.remove(id);
  }
}
