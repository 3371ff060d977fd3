package aitta.server.cluster.peer;

import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.concurrent.Supervision;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Starts responders. A responder is a local actor that serves as the {@code replyTo} for all
 * requests from one peer, and forwards each response to that peer.
 *
 * <p>Responders are needed because a request between nodes carries an id instead of an actor path.
 * The id is shorter, and it stays valid when the message passes through a relay.
 */
@FunctionalInterface
public interface Responders {
  /**
   * Starts a responder that passes each response to {@code send}. This method may be called on any
   * thread.
   */
  ActorRef<PeerMessage.PeerResponse> start(Consumer<PeerMessage.PeerResponse> send);

  /** Returns responders that live as long as the actor system. */
  static Responders in(ActorSystem<?> system) {
    AtomicInteger count = new AtomicInteger();
    return send ->
        system.systemActorOf(
            Supervision.restarting(responder(send)),
            "responder-" + count.incrementAndGet(),
            Props.empty());
  }

  private static Behavior<PeerMessage.PeerResponse> responder(
      Consumer<PeerMessage.PeerResponse> send) {
    return Behaviors.receiveMessage(response -> {
      send.accept(response);
      return Behaviors.same();
    });
  }
}
