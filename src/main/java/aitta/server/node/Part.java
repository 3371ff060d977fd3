package aitta.server.node;

import aitta.server.cluster.NodeContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Part of a node that is created anew for each actor system.
 *
 * <p>{@link #start} is called once, on the thread of the guardian, so it may spawn actors. {@link
 * #stop} is called only after {@code start}, while the actor system still runs; {@link #close}
 * always, after its end.
 */
public interface Part {
  /** Setups with which the actor system is created. */
  default List<Setup> setups() {
    return List.of();
  }

  /** Pekko settings derived from the node's settings. They override pekko.conf. */
  default Map<String, Object> pekkoSettings() {
    return Map.of();
  }

  /** Starts the part. Completes when the part is in service; a failure ends the process. */
  CompletionStage<Done> start(ActorContext<?> guardian, NodeContext context);

  /** Stops accepting work. Completes when open work is finished; the caller limits the time. */
  CompletionStage<Done> stop();

  /** Releases files and native memory. */
  void close();
}
