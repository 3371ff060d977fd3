package aitta.simulation;

import aitta.server.node.Instrumentation;
import aitta.server.support.concurrent.Spawner;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Lets the engines' actors stop when they fail, so that their parent can report the failure. A
 * restart would hide the bug, and its random backoff would make the run nondeterministic.
 */
class Unsupervised implements Instrumentation {
  private final ActorContext<?> parent;

  Unsupervised(ActorContext<?> parent) {
    this.parent = parent;
  }

  @Override
  public <T> Behavior<T> supervised(Behavior<T> behavior, UnaryOperator<Behavior<T>> supervision) {
    return behavior;
  }

  @Override
  public Props dispatcher(Props usual) {
    return Props.empty();
  }

  @Override
  public Spawner requestActors(Spawner usual) {
    return new Spawner() {
      @Override
      public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        return parent.spawn(behavior, name);
      }
    };
  }
}
