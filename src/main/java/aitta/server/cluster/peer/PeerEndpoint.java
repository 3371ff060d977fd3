package aitta.server.cluster.peer;

import aitta.core.codec.MalformedException;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * The two actors that receive messages from peers: {@link #NAME} for ordinary ones, {@link
 * #BULK_NAME} for the pieces of large ones, which travel on a channel of their own.
 */
public final class PeerEndpoint {
  public static final String NAME = "gate";
  public static final String BULK_NAME = "bulk";

  private static final long MAX_UNFINISHED_BYTES = 128L << 20;
  private static final Duration MAX_UNFINISHED_AGE = Duration.ofSeconds(60);

  private PeerEndpoint() {}

  /** Actor for ordinary messages. */
  public static Behavior<Bundle> create(Consumer<Envelope> receiver) {
    return Behaviors.receive(
        (context, bundle) -> {
          bundle.messages().forEach(bytes -> take(receiver, bytes, context.getLog()));
          return Behaviors.same();
        });
  }

  private static void take(Consumer<Envelope> receiver, byte[] message, Logger log) {
    try {
      receiver.accept(PeerFormat.decode(message));
    } catch (MalformedException e) {
      log.error("Cannot read a message of a bundle: {}", e.getMessage());
    }
  }

  /** Actor for the pieces of large messages. */
  public static Behavior<Chunk> createBulk(Consumer<Envelope> receiver, NodeClock clock) {
    Chunks chunks = new Chunks(MAX_UNFINISHED_BYTES, MAX_UNFINISHED_AGE.toNanos());
    return Behaviors.receive(
        (context, chunk) -> {
          byte[] whole = chunks.add(chunk, clock.nanos());
          if (whole != null) {
            try {
              receiver.accept(PeerFormat.decode(whole));
            } catch (MalformedException e) {
              context
                  .getLog()
                  .error("Cannot read a large message from {}: {}", chunk.from(), e.getMessage());
            }
          }
          return Behaviors.same();
        });
  }
}
