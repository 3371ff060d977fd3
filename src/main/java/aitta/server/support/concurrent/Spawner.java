package aitta.server.support.concurrent;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Spawns long-lived actors. The implementation decides what happens when one of them fails. */
public interface Spawner {
  <T> ActorRef<T> spawn(Behavior<T> behavior, String name);

  /**
   * Returns a spawner that creates children of {@code parent} and restarts them after a failure.
   * Only the parent actor may use the spawner, while it handles a message.
   */
  static Spawner restarting(ActorContext<?> parent) {
    return new Spawner() {
      @Override
      public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        return parent.spawn(Supervision.restarting(behavior), name);
      }
    };
  }
}
