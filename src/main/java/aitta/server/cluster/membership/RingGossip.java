package aitta.server.cluster.membership;

import aitta.server.cluster.membership.view.RingRegistry;
import aitta.server.cluster.membership.view.RingState;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;

/**
 * Spreads rings among the nodes of a cluster through Pekko Distributed Data. All callbacks run in
 * the actor that owns this object.
 */
final class RingGossip<T> {
  /** Limit for telling other nodes of a change before it is reported as made. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  /**
   * Limit for the local replicator. The actor fails after it, so it is long enough for a slow
   * machine.
   */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final ActorContext<T> context;
  private final Function<Runnable, T> message;
  private final ReplicatorMessageAdapter<T, RingRegistry> replicator;

  /**
   * @param message wraps a callback in a message of the actor, which runs it
   * @param news told of all known rings whenever they change
   */
  RingGossip(ActorContext<T> context, Function<Runnable, T> message, Consumer<RingRegistry> news) {
    this.context = context;
    this.message = message;
    replicator =
        new ReplicatorMessageAdapter<>(
            context, DistributedData.get(context.getSystem()).replicator(), PATIENCE);
    replicator.subscribe(
        RingRegistry.KEY,
        response ->
            message.apply(
                () -> {
                  if (response instanceof Replicator.Changed<RingRegistry> changed) {
                    news.accept(changed.get(RingRegistry.KEY));
                  }
                }));
  }

  /** Spreads the ring to all nodes, without waiting for them. */
  void spread(RingState ring) {
    spread(ring, Replicator.writeLocal(), told -> {});
  }

  /**
   * Spreads the ring to all nodes of the cluster.
   *
   * @param then told whether all of them have it; the others get it later
   */
  void tellAll(RingState ring, Consumer<Boolean> then) {
    spread(ring, new Replicator.WriteAll(WAIT), then);
  }

  /**
   * Spreads the ring to at least one other node.
   *
   * @param then told whether another node has it
   */
  void tellAnother(RingState ring, Consumer<Boolean> then) {
    spread(ring, new Replicator.WriteTo(2, WAIT), then); // this node counts as one
  }

  private void spread(
      RingState ring, Replicator.WriteConsistency consistency, Consumer<Boolean> then) {
    replicator.askUpdate(
        replyTo ->
            new Replicator.Update<>(
                RingRegistry.KEY,
                RingRegistry.EMPTY,
                consistency,
                replyTo,
                registry -> registry.with(ring)),
        response -> message.apply(() -> then.accept(isTold(response))));
  }

  private boolean isTold(Replicator.UpdateResponse<RingRegistry> response) {
    boolean told = response instanceof Replicator.UpdateSuccess<RingRegistry>;
    if (response instanceof Replicator.UpdateTimeout<RingRegistry>) {
      context.getLog().info("Some nodes do not have the newest ring yet");
    } else if (!told) {
      context.getLog().warn("Cannot spread the ring: {}", response);
    }
    return told;
  }

  /**
   * Reads what this node knows now.
   *
   * @param found told the known rings, if there are any
   * @param then run after that
   */
  void look(Consumer<RingRegistry> found, Runnable then) {
    replicator.askGet(
        replyTo -> new Replicator.Get<>(RingRegistry.KEY, Replicator.readLocal(), replyTo),
        response ->
            message.apply(
                () -> {
                  if (response instanceof Replicator.GetSuccess<RingRegistry> known) {
                    found.accept(known.get(RingRegistry.KEY));
                  }
                  then.run();
                }));
  }
}
