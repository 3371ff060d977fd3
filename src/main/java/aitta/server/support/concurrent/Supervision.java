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

/** Restarts actors and repeats timed actions after failures. */
public final class Supervision {
  private static final Logger LOG = LoggerFactory.getLogger(Supervision.class);

  /** Dispatcher for actors that may block on the disk. */
  public static final DispatcherSelector STORAGE =
      DispatcherSelector.fromConfig("aitta.storage-dispatcher");

  private static final BackoffSupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2);

  private Supervision() {}

  /** Restarts an actor after a failure, with increasing delays. Its children are stopped. */
  public static <T> Behavior<T> restarting(Behavior<T> behavior) {
    return Behaviors.supervise(behavior).onFailure(RESTART);
  }

  /** Restarts an actor after a failure; its children go on, as others know them. */
  public static <T> Behavior<T> restartingAlone(Behavior<T> behavior) {
    return Behaviors.supervise(behavior).onFailure(RESTART.withStopChildren(false));
  }

  /**
   * Repeats an action, also after failures, and never twice at once. The action may block on the
   * disk.
   */
  public static Cancellable every(ActorSystem<?> system, Duration interval, Runnable action) {
    return system
        .scheduler()
        .scheduleWithFixedDelay(
            interval, interval, () -> attempt(action), system.dispatchers().lookup(STORAGE));
  }

  private static void attempt(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      LOG.error("A repeated action has failed, and is tried again", e);
    }
  }
}
