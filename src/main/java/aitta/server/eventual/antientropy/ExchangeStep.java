package aitta.server.eventual.antientropy;

import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import java.util.function.LongFunction;

/** Next step that an {@link ExchangeRound} wants done. */
public sealed interface ExchangeStep {
  /**
   * Ask the replica of that side; the answer goes to {@link ExchangeRound#replied}.
   *
   * @param question makes the question for the id under which its reply comes
   */
  record Ask(int tag, ExchangeSide side, LongFunction<PeerMessage.Question> question)
      implements ExchangeStep {}

  /** End of the exchange; always the last step. */
  sealed interface End extends ExchangeStep {}

  /**
   * Each side has all that the other one had when it was looked at.
   *
   * @param own status of this node's replica at the beginning
   * @param peer status of the other one then
   * @param inSync whether the last look found no difference
   */
  record Completed(ReplicaStatus own, ReplicaStatus peer, boolean inSync) implements End {}

  /**
   * Nothing was joined, since the replica of that side missed tombstone garbage collections, and
   * may hold what was deleted. It has to be dropped and rebuilt.
   *
   * @param incarnation of that replica
   * @param collections number of the last collection on the other side
   */
  record OldReplica(ExchangeSide side, long incarnation, long collections) implements End {}

  /** The peer has no replica of the range. */
  record NoReplica(String reason) implements End {}

  /** The exchange was broken off; what it stored so far stays. */
  record Failed(String reason) implements End {}
}
