package aitta.server.node;

import aitta.server.cluster.NodeContext;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * A data plane without data. Like the real one, it records in the data directory that it has run.
 *
 * @param onStart observes the node at the moment when it opens its data
 */
record IdleDataPlane(Consumer<NodeContext> onStart) implements Part {
  @Override
  public CompletionStage<Done> start(ActorContext<?> guardian, NodeContext context) {
    onStart.accept(context);
    try {
      context.directory().markRangesMade();
    } catch (IOException e) {
      return CompletableFuture.failedStage(e);
    }
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  @Override
  public CompletionStage<Done> stop() {
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  @Override
  public void close() {}
}
