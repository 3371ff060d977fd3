package aitta.server.strong.replica;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongConsumer;

/** Readers who wait until the table has the effects of an entry. For the log's thread. */
final class AppliedEntries {
  private record Waiting(long index, Runnable then) {}

  private final Deque<Waiting> waiting = new ArrayDeque<>(); // by index
  private long onDisk;

  /**
   * @param applied index of the last entry whose effects the table has
   */
  AppliedEntries(long applied) {
    onDisk = applied;
  }

  /**
   * Runs {@code then} once the table has all entries up to {@code index}, no less than before.
   *
   * @param millis the log's time now, which it is given: a later entry may put off an end
   */
  void await(long index, long millis, LongConsumer then) {
    waiting.add(new Waiting(index, () -> then.accept(millis)));
    reached(onDisk);
  }

  /** Reports what the table has now. */
  void reached(long index) {
    onDisk = index;
    while (!waiting.isEmpty() && waiting.peek().index() <= index) {
      waiting.remove().then().run();
    }
  }
}
