package aitta.core.strong.request;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.Notice;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs requests on strong buckets, at the leader of their range. What they change is decided as one
 * entry, together with what others change.
 */
@FunctionalInterface
public interface RequestExecutor {
  /** Longest time for a request in a thread of its own. */
  Duration LONGEST = Duration.ofSeconds(5);

  /**
   * Runs a request. Looks at nothing but the objects and their time.
   *
   * @param n owners of the range
   * @return the answer, given once all that it rests on is decided
   * @throws TakesLongException if it has to be run {@link #runAside}
   */
  Outcome run(Request request, ObjectStore objects, int n);

  /**
   * Splits a pipeline into one request per command. The leader runs as many of them as fit, in
   * order, and responds with their concatenated replies. {@link #run} and {@link #runAside} run
   * only the first command of a pipeline.
   *
   * @return at least one request; just {@code request} if it is not a pipeline
   */
  default List<Request> split(Request request) {
    return List.of(request);
  }

  /**
   * Runs a request in a thread of its own, as soon as there is one.
   *
   * @param objects which that thread alone uses until the end
   * @param around given the work in that thread; does it, or undoes it and has another outcome
   * @param done called once by that thread, in any case; the outcome is null after {@link
   *     Aside#stop}
   */
  default Aside runAside(
      Request request,
      ObjectStore objects,
      Function<Supplier<Outcome>, Outcome> around,
      Consumer<Outcome> done) {
    throw new UnsupportedOperationException("no request takes long here");
  }

  /** Request in a thread of its own. Safe for use by many threads. */
  interface Aside {
    /** Whether it has got its thread. */
    boolean hasBegun();

    /** Stops it, whatever it has done: its changes will not be decided. */
    void stop();

    /** Answers another request if that is about this one, and need not wait for it; else null. */
    Outcome answer(Request other);
  }

  /**
   * Tells others of what was decided. Called in the order of the decisions; must not block.
   *
   * @param notices perhaps none
   * @param then answers who asked for it; to be called once, soon, by any thread
   */
  default void tell(List<Notice> notices, Runnable then) {
    then.run();
  }
}
