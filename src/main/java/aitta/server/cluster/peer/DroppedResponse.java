package aitta.server.cluster.peer;

import aitta.core.request.Outcome;
import aitta.server.cluster.peer.message.PeerMessage;

/**
 * The small notice that replaces a response for which the {@link SendWindow} has no room. The
 * response cannot wait, because nothing holds memory for it. Its request has been executed, so the
 * requester repeats the request only if that is safe.
 */
public final class DroppedResponse {
  private static final String WHY = "the link between two nodes had no room for a large response";

  private DroppedResponse() {}

  /** Returns the notice. A forwarded request is not refused, which would deny its effect. */
  public static PeerMessage.PeerResponse noticeFor(PeerMessage.PeerResponse dropped) {
    return dropped instanceof PeerMessage.Forwarded || dropped instanceof PeerMessage.InProgress
        ? new PeerMessage.Forwarded(
            dropped.id(), new Outcome.QuorumNotMet(1, 0, WHY + "; it may have been done"))
        : new PeerMessage.Refused(dropped.id(), PeerMessage.Reason.OVERLOADED, WHY);
  }

  public static boolean isNotice(PeerMessage.PeerResponse response) {
    return noticeFor(response).equals(response);
  }
}
