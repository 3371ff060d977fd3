package aitta.server.support.concurrent;

import com.typesafe.config.Config;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;
import scala.runtime.BoxedUnit;

/**
 * Threads of a dispatcher that begin all tasks in the order in which they came. Created by Pekko,
 * for a dispatcher whose {@code executor} names this class: one thread a processor, within {@code
 * fair-pool.threads-min} and {@code threads-max}.
 *
 * <p>The threads of Pekko's usual fork-join pool prefer tasks that they have made themselves. On a
 * busy node, what sockets, timers and the journal hand in then waits for seconds. In one queue, a
 * task that sends to a peer also finds more to send together.
 *
 * <p>Pekko's own {@code thread-pool-executor} has one queue, too. But while a node starts, actors
 * wait for extensions that wait for other actors, and could hold all of its threads. Here another
 * thread takes the place of one that waits so.
 */
public final class FairPool extends ExecutorServiceConfigurator {
  private final int threads;

  public FairPool(Config dispatcher, DispatcherPrerequisites prerequisites) {
    super(dispatcher, prerequisites);
    int processors = Runtime.getRuntime().availableProcessors();
    threads =
        Math.min(
            dispatcher.getInt("fair-pool.threads-max"),
            Math.max(dispatcher.getInt("fair-pool.threads-min"), processors));
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    ThreadFactory named =
        factory instanceof MonitorableThreadFactory own
            ? own.withName(own.name() + "-" + id)
            : factory;
    return () -> new Threads(threads, named);
  }

  /** Its queue has each actor once at most; what else comes is bounded where it comes from. */
  private static final class Threads extends ThreadPoolExecutor implements BlockContext {
    Threads(int count, ThreadFactory factory) {
      super(count, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
      setThreadFactory(worker -> factory.newThread(() -> runReportingWaits(worker)));
    }

    private void runReportingWaits(Runnable worker) {
      BlockContext.withBlockContext(
          this,
          () -> {
            worker.run();
            return BoxedUnit.UNIT;
          });
    }

    @Override
    public <T> T blockOn(Function0<T> waiting, CanAwait permission) {
      addThread();
      try {
        return waiting.apply();
      } finally {
        removeThread();
      }
    }

    private synchronized void addThread() {
      setMaximumPoolSize(getCorePoolSize() + 1);
      setCorePoolSize(getMaximumPoolSize());
    }

    private synchronized void removeThread() {
      setCorePoolSize(getCorePoolSize() - 1);
      setMaximumPoolSize(getCorePoolSize());
    }
  }
}
