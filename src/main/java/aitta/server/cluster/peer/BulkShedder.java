package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.support.throttle.HeapPressure;
import java.util.function.BiConsumer;

/**
 * Sheds large replication messages while the heap is nearly full. Only the bulk {@link
 * PeerEndpoint} uses this class, so small messages are not affected. Not thread-safe.
 *
 * <p>A write completes when A and B have stored it, so nothing slows the clients down to the pace
 * of the third owner C. If C is slower, its copies pile up in the mailboxes and Raft logs of all
 * its ranges. C catches up later, through hints, anti-entropy and Raft's retransmissions.
 *
 * @param respond sends a response to a peer
 */
public record BulkShedder(HeapPressure heap, BiConsumer<NodeId, PeerMessage.PeerResponse> respond) {
  /**
   * Refuses a write, or drops a Raft message or snapshot chunk, if the heap is nearly full.
   *
   * @return whether the message was shed; if not, the caller must deliver it
   */
  public boolean shed(Envelope envelope) {
    PeerMessage message = envelope.message();
    boolean isWrite =
        message instanceof EventualMessage.Store || message instanceof EventualMessage.StoreHint;
    boolean isResent =
        message instanceof StrongMessage.RaftPayload
            || message instanceof StrongMessage.ObjectsPage
            || message instanceof StrongMessage.RowsPage;
    if (!(isWrite || isResent) || !heap.isHigh()) {
      return false;
    }
    if (isWrite) {
      respond.accept(
          envelope.from(),
          message.refusal(PeerMessage.Reason.OVERLOADED, "the Java heap is nearly full"));
    }
    return true;
  }
}
