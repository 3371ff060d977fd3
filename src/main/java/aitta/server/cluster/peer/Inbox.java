package aitta.server.cluster.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Messages to an actor. Those that come before it has looked at the first arrive together, so that
 * it can write them as one event, and messages become cheaper the busier a node is. None waits for
 * others.
 *
 * <p>Keeps the order of messages from one thread. Safe for use by many threads.
 */
public final class Inbox<M> {
  /** Limit of messages that arrive together; others have their turn in between. */
  static final int MAX = 256;

  private final ActorRef<M> actor;
  private final M arrived;
  private List<M> waiting = new ArrayList<>();

  /**
   * @param arrived makes the message that has the actor {@link #take} the others
   */
  public Inbox(ActorRef<M> actor, Function<Inbox<M>, M> arrived) {
    this.actor = actor;
    this.arrived = arrived.apply(this);
  }

  /** The actor, for messages that shall arrive alone. */
  public ActorRef<M> actor() {
    return actor;
  }

  public void tell(M message) {
    boolean isTold;
    synchronized (this) {
      // Told more than once, since an actor that restarts can miss it.
      isTold = waiting.size() % MAX == 0;
      waiting.add(message);
    }
    if (isTold) {
      actor.tell(arrived);
    }
  }

  /** Takes the messages that have come. For the actor, each time it is told that there are some. */
  public List<M> take() {
    List<M> all;
    synchronized (this) {
      all = waiting;
      waiting = new ArrayList<>(all.subList(Math.min(MAX, all.size()), all.size()));
      if (waiting.isEmpty()) {
        return all;
      }
    }
    actor.tell(arrived);
    return all.subList(0, MAX);
  }
}
