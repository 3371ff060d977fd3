package aitta.server.support.concurrent;

import java.time.Duration;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps actors and periodic tasks running after they fail. */
public final class Supervision {
  private static final Logger LOG = LoggerFactory.getLogger(Supervision.class);

  /** Dispatcher for actors that may block on the disk. */
  public static final DispatcherSelector STORAGE =
      DispatcherSelector.fromConfig("aitta.storage-dispatcher");

  private static final BackoffSupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2);

  private Supervision() {}

  /**
   * Wraps a behavior so that its actor restarts with exponential backoff after a failure. The
   * restart stops the actor's children.
   */
  public static <T> Behavior<T> restarting(Behavior<T> behavior) {
    return Behaviors.supervise(behavior).onFailure(RESTART);
  }

  /**
   * Wraps a behavior so that its actor restarts after a failure but keeps its children, because
   * other actors hold references to them.
   */
  public static <T> Behavior<T> restartingKeepingChildren(Behavior<T> behavior) {
    return Behaviors.supervise(behavior).onFailure(RESTART.withStopChildren(false));
  }

  /**
   * Runs an action periodically, even after it has thrown an exception. Runs never overlap. The
   * action may block on disk I/O.
   */
  public static Cancellable every(ActorSystem<?> system, Duration interval, Runnable action) {
    return every(system, STORAGE, interval, action);
  }

  /** Runs a periodic action on the given dispatcher. */
  public static Cancellable every(
      ActorSystem<?> system, DispatcherSelector dispatcher, Duration interval, Runnable action) {
    return system
        .scheduler()
        .scheduleWithFixedDelay(
            interval, interval, () -> attempt(action), system.dispatchers().lookup(dispatcher));
  }

  private static void attempt(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      LOG.error("A periodic task failed and will run again at its next interval", e);
    }
  }
}
