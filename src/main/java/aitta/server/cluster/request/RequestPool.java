package aitta.server.cluster.request;

import aitta.core.model.Key;
import aitta.server.support.concurrent.Spawner;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/**
 * The {@link RequestActor}s of one storage engine. Each actor serves a contiguous interval of the
 * ring, so requests for one range stay in order while other ranges run in parallel. The sender
 * selects the actor, which saves a hop through a router.
 */
public record RequestPool(List<ActorRef<RequestActor.Command>> actors) {
  private static final int SLICES = 1 << 16;

  public RequestPool {
    actors = List.copyOf(actors);
  }

  /** Spawns {@code size} actors, which are named {@code name-0}, {@code name-1} and so on. */
  public static RequestPool spawn(
      Spawner spawner, Behavior<RequestActor.Command> behavior, String name, int size) {
    return new RequestPool(
        IntStream.range(0, size).mapToObj(i -> spawner.spawn(behavior, name + "-" + i)).toList());
  }

  public ActorRef<RequestActor.Command> actorFor(Key key) {
    return actors.get(key.range(SLICES) * actors.size() / SLICES);
  }
}
