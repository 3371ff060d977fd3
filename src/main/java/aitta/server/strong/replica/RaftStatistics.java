package aitta.server.strong.replica;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** What the logs of a node do. Safe for use by many threads. */
public final class RaftStatistics {
  private final Map<Integer, Integer> led = new ConcurrentHashMap<>(); // with their open requests
  private final LongAdder decided = new LongAdder();
  private final LongAdder judged = new LongAdder();

  /** Notes that this node leads a range, and how many requests are not answered there. */
  void leads(int range, int open) {
    led.put(range, open);
  }

  void leadsNot(int range) {
    led.remove(range);
  }

  void decided(int entries) {
    decided.add(entries);
  }

  public void judged(int requests) {
    judged.add(requests);
  }

  /** Ranges that this node leads. */
  public Set<Integer> led() {
    return Set.copyOf(led.keySet());
  }

  /** Requests that the leaders here have not answered. */
  public long openCount() {
    return led.values().stream().mapToLong(open -> open).sum();
  }

  /** Entries whose decision this node has learned since its start. */
  public long decidedCount() {
    return decided.sum();
  }

  /** Requests that were judged here since the start. */
  public long judgedCount() {
    return judged.sum();
  }
}
