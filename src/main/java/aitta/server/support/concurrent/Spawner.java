package aitta.server.support.concurrent;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Spawns long-lived actors. The implementation decides what happens when one of them fails. */
public interface Spawner {
  <T> ActorRef<T> spawn(Behavior<T> behavior, String name);

  /**
   * Returns a spawner that creates children of {@code parent} and restarts them after a failure.
   * The restart is immediate, because Pekko drops messages if too many arrive during a backoff, and
   * their senders would get no response. Only the parent actor may use the spawner, while it
   * handles a message.
   */
  static Spawner restarting(ActorContext<?> parent) {
    return new Spawner() {
      @Override
      public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        return parent.spawn(
            Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()), name);
      }
    };
  }
}
