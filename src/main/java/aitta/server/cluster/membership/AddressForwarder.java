package aitta.server.cluster.membership;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Keeps a node discoverable at its configured address while it runs on a fallback port. Seed lists
 * name only configured addresses, so peers would otherwise have no way to find the node.
 *
 * <p>This is the guardian of a second actor system, which listens on the configured port and is no
 * cluster member. It passes each {@link Membership.Probe} to the node's own membership actor. That
 * actor responds from the fallback port, and its response names its address.
 */
public final class AddressForwarder {
  private AddressForwarder() {}

  /**
   * Returns the guardian's behavior.
   *
   * @param membership delivers a probe to the node's membership actor; it must be thread-safe
   */
  public static Behavior<Void> create(Consumer<Membership.Probe> membership) {
    return Behaviors.setup(
        context -> {
          context.spawn(
              Behaviors.receive(Object.class)
                  .onMessage(
                      Membership.Probe.class,
                      probe -> {
                        membership.accept(probe);
                        return Behaviors.same();
                      })
                  .build(),
              Membership.NAME);
          return Behaviors.empty();
        });
  }
}
