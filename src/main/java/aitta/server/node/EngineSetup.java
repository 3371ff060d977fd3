package aitta.server.node;

import aitta.core.strong.request.RequestExecutor;
import aitta.server.cluster.engine.Retention;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.support.concurrent.Supervision;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * The parts from which {@link EngineWiring} assembles the storage engines.
 *
 * @param guardian the context of the actor that becomes the parent of all engine actors
 * @param shared the clock, the transport to other nodes, and the owners of each range
 * @param executor runs requests on the ranges that this node leads
 */
public record EngineSetup(
    ActorContext<?> guardian,
    SharedContext shared,
    EngineDisk disk,
    ClusterMetadata metadata,
    EngineLimits limits,
    RequestExecutor executor,
    Instrumentation instrumentation) {
  /** Spawns an actor that restarts after a failure. */
  <T> ActorRef<T> spawn(Behavior<T> behavior, String name, Props dispatcher) {
    return spawn(behavior, Supervision::restarting, name, dispatcher);
  }

  <T> ActorRef<T> spawn(
      Behavior<T> behavior, UnaryOperator<Behavior<T>> supervision, String name, Props dispatcher) {
    return guardian.spawn(
        instrumentation.supervised(behavior, supervision),
        name,
        instrumentation.dispatcher(dispatcher));
  }

  RandomGenerator random(Instrumentation.RandomUse use) {
    return instrumentation.random(use, shared.random());
  }

  SharedContext shared(Instrumentation.RandomUse use) {
    return new SharedContext(shared.clock(), random(use), shared.peers(), shared.owners());
  }

  Retention retention() {
    return new Retention(
        limits.replicas().tombstones().grace(),
        () -> metadata.backupInterval().filter(every -> !disk.isFull()),
        metadata::backedUpRound);
  }
}
