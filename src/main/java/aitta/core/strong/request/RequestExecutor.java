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
 * Executes requests on strong buckets, at the leader of their range. The changes of several
 * requests are committed together as one Raft log entry.
 */
@FunctionalInterface
public interface RequestExecutor {
  /** Maximum run time of a request on a worker thread. */
  Duration MAX_RUN_TIME = Duration.ofSeconds(5);

  /**
   * Executes a request. The result may depend only on the stored objects and on {@link
   * ObjectStore#millis}.
   *
   * @param n the number of owners of the range
   * @return the response, which is sent once all changes that it depends on are committed
   * @throws SlowRequestException if the request must be run with {@link #runOnWorker} instead
   */
  Outcome run(Request request, ObjectStore objects, int n);

  /**
   * Splits a pipeline of Redis commands into one request per command. The leader runs as many of
   * them as fit into one Raft log entry, in order, and responds with their concatenated replies.
   * {@link #run} and {@link #runOnWorker} run only the first command of a pipeline.
   *
   * @return at least one request; just {@code request} if it is not a pipeline
   */
  default List<Request> split(Request request) {
    return List.of(request);
  }

  /**
   * Executes a long-running request on a worker thread, as soon as one is free.
   *
   * @param objects used exclusively by the worker thread until the request finishes
   * @param around wraps the execution on the worker thread. It may roll the request back and return
   *     another outcome
   * @param done always called exactly once on the worker thread. The outcome is null after {@link
   *     WorkerExecution#stop}
   */
  default WorkerExecution runOnWorker(
      Request request,
      ObjectStore objects,
      Function<Supplier<Outcome>, Outcome> around,
      Consumer<Outcome> done) {
    throw new UnsupportedOperationException("this executor does not support long-running requests");
  }

  /** A handle to a request that runs on a worker thread. Implementations are thread-safe. */
  interface WorkerExecution {
    /** Returns whether a worker thread has started to execute the request. */
    boolean hasBegun();

    /** Aborts the request. None of its changes will be committed. */
    void stop();

    /**
     * Responds to a request that concerns the running request and need not wait for it, such as
     * {@code SCRIPT KILL}. Returns null for any other request.
     */
    Outcome respondTo(Request other);
  }

  /**
   * Publishes the notifications of a committed log entry. It is called in commit order and must not
   * block.
   *
   * @param notices may be empty
   * @param then sends the responses to the clients. It must be called once and promptly, from any
   *     thread
   */
  default void publish(List<Notice> notices, Runnable then) {
    then.run();
  }
}
