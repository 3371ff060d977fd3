package aitta.core.strong.request;

import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.Meter;
import aitta.core.strong.row.Notice;
import aitta.core.strong.row.RefusedError;
import aitta.core.strong.row.RerunError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes requests on strong buckets, at the leader of their range. The changes of several
 * requests are committed together as one Raft log entry. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface RequestExecutor {

  /**
   * Executes a request. The result may depend only on the stored objects and on {@link
   * ObjectStore#millis}.
   *
   * @param n the number of owners of the range
   * @return the response, which is sent once all changes that it depends on are committed
   * @throws RerunError if the transaction's meter has stopped the request, which may run again
   * @throws RefusedError if the meter has stopped the request for good, unless the executor has a
   *     response for that case
   */
  Outcome run(Request request, ObjectStore objects, int n);

  /**
   * Splits a pipeline of Redis commands into one request per command. The leader runs as many of
   * them as fit into one Raft log entry, in order, and responds with their concatenated replies.
   * {@link #run} runs only the first command of a pipeline.
   *
   * @return at least one request; just {@code request} if it is not a pipeline
   */
  default List<Request> split(Request request) {
    return List.of(request);
  }

  /**
   * Responds to a request that concerns a long-running request and must not wait for it, such as
   * {@code SCRIPT KILL}. Returns null for any other request.
   *
   * @param meter the meter of {@code running}, which another thread is executing
   */
  default @Nullable Outcome respondDuring(Request running, Meter meter, Request other) {
    return null;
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
