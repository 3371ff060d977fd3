package aitta.server.eventual.antientropy;

import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import java.util.function.LongFunction;

/** An action that the actor running an {@link ExchangeRound} must take next. */
public sealed interface ExchangeStep {
  /**
   * Sends a request to one of the two replicas. The response must be passed to {@link
   * ExchangeRound#replied} with this tag.
   *
   * @param request creates the request for a given request id
   */
  record SendRequest(int tag, ExchangeSide side, LongFunction<PeerMessage.PeerRequest> request)
      implements ExchangeStep {}

  /** The result of the exchange, which is always its last step. */
  sealed interface End extends ExchangeStep {}

  /**
   * The exchange succeeded: each replica now has all versions that the other replica had at the
   * start.
   *
   * @param own status of this node's replica at the start
   * @param peer status of the peer's replica at the start
   * @param inSync whether the last comparison found no difference
   */
  record Completed(ReplicaStatus own, ReplicaStatus peer, boolean inSync) implements End {}

  /**
   * The exchange merged nothing, because one replica has missed rounds of tombstone garbage
   * collection and could resurrect deleted keys. That replica must be rebuilt.
   *
   * @param side identifies the outdated replica
   * @param incarnation incarnation of the outdated replica
   * @param collections number of the last round that the other replica has applied
   */
  record OldReplica(ExchangeSide side, long incarnation, long collections) implements End {}

  /**
   * One replica has missed rounds of tombstone garbage collection that the other, which is catching
   * up, cannot supply. A third owner may still keep them.
   */
  record RoundsMissing(ExchangeSide behind, ReplicaStatus peer) implements End {}

  /** The peer has no replica of the range. */
  record NoReplica(String reason) implements End {}

  /** The exchange was aborted. The repairs that it has already stored remain. */
  record Failed(String reason) implements End {}
}
