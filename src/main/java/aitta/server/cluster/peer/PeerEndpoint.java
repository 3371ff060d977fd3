package aitta.server.cluster.peer;

import aitta.core.codec.MalformedException;
import aitta.core.codec.Rope;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Account;
import aitta.server.support.throttle.LoadSensor;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * The two actors that receive messages from peers. {@link #NAME} receives ordinary messages. {@link
 * #BULK_NAME} receives the chunks of large messages, which use a separate Artery channel.
 */
public final class PeerEndpoint {
  public static final String NAME = "gate";
  public static final String BULK_NAME = "bulk";

  private static final Duration MAX_UNFINISHED_AGE = Duration.ofSeconds(60);

  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(2);

  private enum Sweep {
    INSTANCE
  }

  private PeerEndpoint() {}

  /**
   * Creates the actor that decodes bundles of ordinary messages and passes them to {@code
   * receiver}. It reports the load of the peers that respond to {@code load}.
   */
  public static Behavior<Bundle> create(Consumer<Envelope> receiver, LoadSensor load) {
    return Behaviors.receive((context, bundle) -> {
      Consumer<Envelope> counting =
          envelope -> {
            if (envelope.message() instanceof PeerMessage.PeerResponse) {
              load.onResponse(bundle.isSenderBusy());
            }
            receiver.accept(envelope);
          };
      bundle.messages().forEach(bytes -> take(counting, bytes, context.getLog()));
      return Behaviors.same();
    });
  }

  private static void take(Consumer<Envelope> receiver, Rope message, Logger log) {
    try {
      receiver.accept(PeerFormat.decode(message));
    } catch (MalformedException e) {
      log.error("Dropped a malformed message from a peer: {}", e.getMessage());
    }
  }

  /**
   * Creates the actor that reassembles chunked messages and passes them to {@code receiver}.
   *
   * @param storing the account that counts the incomplete messages
   */
  public static Behavior<Chunk> createBulk(
      Consumer<Envelope> receiver, NodeClock clock, Account storing) {
    Chunks chunks = new Chunks(storing.newPermit(), MAX_UNFINISHED_AGE.toNanos());
    Behavior<Object> reassembly =
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(Sweep.INSTANCE, SWEEP_INTERVAL);
          return Behaviors.receive((context, message) -> {
            if (message instanceof Chunk chunk) {
              Rope whole = chunks.add(chunk, clock.nanos());
              if (whole != null) {
                take(receiver, whole, context.getLog());
              }
            } else {
              chunks.dropOld(clock.nanos());
            }
            return Behaviors.same();
          });
        });
    return reassembly.narrow();
  }
}
