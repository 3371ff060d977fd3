package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.function.Consumer;

/** Answers questions of peers and of this node itself. */
public interface LocalHandlers {
  /**
   * Calls {@code reply} once, or never if {@code deadlineNanos} passes first.
   *
   * @param from node that asks
   * @param deadlineNanos on this node's monotonic clock
   */
  void answer(
      NodeId from,
      PeerMessage.Question question,
      long deadlineNanos,
      Consumer<PeerMessage.Reply> reply);
}
