package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import java.util.function.Consumer;

/**
 * Takes the messages of a {@link PeerEndpoint}, which peers can reach before the node has opened
 * its data. Until then, requests for which a client waits are refused, so that their senders turn
 * to another node at once. Other messages are dropped. This class is thread-safe.
 */
public final class PeerInbox implements Consumer<Envelope> {
  private volatile Consumer<Envelope> receiver;

  /** Creates an inbox that sends its refusals through {@code transport}. */
  public PeerInbox(NodeId self, PeerTransport transport) {
    receiver =
        envelope -> {
          PeerMessage request = envelope.message();
          if (request.id() != 0 && servesClient(request)) {
            PeerMessage refusal =
                request.refusal(PeerMessage.Reason.STARTING, "node " + self + " is starting");
            // A start time of 0 keeps this message out of the delay estimate for later ones.
            transport.send(envelope.from(), new Envelope(self, 0, 0, 0, refusal));
          }
        };
  }

  private static boolean servesClient(PeerMessage message) {
    return message instanceof StrongMessage.ForwardToLeader
        || message instanceof EventualMessage.Forward
        || message instanceof EventualMessage.ReplicaRequest
        || message instanceof EventualMessage.HintRequest
        || message instanceof ListingMessage.ListRows;
  }

  /** Passes all later messages to {@code next}. */
  public void open(Consumer<Envelope> next) {
    receiver = next;
  }

  @Override
  public void accept(Envelope envelope) {
    receiver.accept(envelope);
  }
}
