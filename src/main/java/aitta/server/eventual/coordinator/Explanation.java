package aitta.server.eventual.coordinator;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.ExplainedReplica;
import aitta.server.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the versions of a key from each owner and fallback node without merging them, so that a
 * user can see why a read returns what it does.
 */
public final class Explanation {

  private Explanation() {}

  /**
   * Asks every reachable owner for its replica of the key, and every reachable node for its hints.
   *
   * @return a future that completes within {@code timeoutMillis} with the owners in preference
   *     order, followed by the hint holders; the siblings are null for a node that did not respond
   */
  public static CompletableFuture<List<ExplainedReplica>> of(
      Peers peers, Route route, Key key, int timeoutMillis) {
    List<CompletableFuture<ExplainedReplica>> answers = new ArrayList<>();
    for (NodeId owner : route.owners()) {
      answers.add(
          route.reachable().contains(owner)
              ? peers
                  .request(owner, id -> new EventualMessage.Fetch(id, key, true), timeoutMillis)
                  .thenApply(reply -> replica(owner, true, reply))
              : CompletableFuture.completedFuture(replica(owner, true, null)));
    }
    // Owners are asked for hints too, because an owner may hold hints for the other owners.
    Stream.concat(route.owners().stream(), route.fallbacks().stream())
        .filter(route.reachable()::contains)
        .forEach(node ->
            answers.add(
                peers
                    .request(
                        node,
                        id -> new EventualMessage.FetchHint(id, key, route.owners(), true),
                        timeoutMillis)
                    .thenApply(reply -> replica(node, false, reply))));
    return Stages.all(answers)
        .thenApply(all ->
            all.stream()
                .filter(one -> one.owner() || !route.isOwner(one.node()) || hasVersions(one))
                .toList());
  }

  private static ExplainedReplica replica(
      NodeId node, boolean owner, PeerMessage.@Nullable PeerResponse reply) {
    return reply instanceof EventualMessage.DataReply data
        ? new ExplainedReplica(node, owner, data.siblings(), data.caughtUp())
        : new ExplainedReplica(node, owner, null, true);
  }

  private static boolean hasVersions(ExplainedReplica replica) {
    return replica.siblings() != null && !replica.siblings().isEmpty();
  }
}
