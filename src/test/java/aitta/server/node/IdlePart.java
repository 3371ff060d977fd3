package aitta.server.node;

import aitta.server.cluster.NodeContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** A part that does nothing, for a node without a front end or a data plane. */
public enum IdlePart implements Part {
  INSTANCE;

  @Override
  public CompletionStage<Done> start(ActorContext<?> guardian, NodeContext context) {
    return stop();
  }

  @Override
  public CompletionStage<Done> stop() {
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  @Override
  public void close() {}
}
