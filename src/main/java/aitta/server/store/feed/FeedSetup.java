package aitta.server.store.feed;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.PeerMessage;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the feeds of a node have in common. Safe for use by many threads.
 *
 * @param requests sends a request to a node
 * @param eventualOwners reachable owners of a range, the best one to read eventual buckets from
 *     first
 * @param strongOwners all reachable owners of a range, the preferred leader first
 * @param epochs epoch of a range's replica set
 * @param nodes all nodes that can be reached, this one included
 * @param strong whether a bucket is strong
 * @param latest whether the conflict policy of a bucket is {@code latest}
 * @param max feeds that may be open at the same time
 * @param maxBytes of changes on their way to clients
 * @param stall time without an answer for a range after which its feeds are cut
 */
public record FeedSetup(
    SharedContext shared,
    Requests requests,
    IntFunction<List<NodeId>> eventualOwners,
    IntFunction<List<NodeId>> strongOwners,
    IntUnaryOperator epochs,
    Supplier<Set<NodeId>> nodes,
    Predicate<String> strong,
    Predicate<String> latest,
    int max,
    long maxBytes,
    Duration stall,
    FeedStatistics statistics) {
  /** See {@link Peers#request}. The simulation runs the timeouts on its own clock. */
  public interface Requests {
    CompletionStage<PeerMessage.Reply> request(
        NodeId to, LongFunction<PeerMessage.Question> question, int millis);
  }
}
