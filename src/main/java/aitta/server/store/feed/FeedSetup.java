package aitta.server.store.feed;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.support.memory.Account;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The dependencies and limits shared by all feeds of a node. This record is thread-safe.
 *
 * @param requests sends a request to a node
 * @param eventualOwners the reachable owners of a range, in order of preference for eventual
 *     buckets
 * @param strongOwners all reachable owners of a range, the preferred leader first
 * @param epochs the epoch of a range's replica set
 * @param nodes all reachable nodes, including this one
 * @param strong whether a bucket is strong
 * @param latest whether the conflict policy of a bucket is {@code latest}
 * @param max maximum number of open feeds
 * @param memory the account for changes that have not yet been delivered to clients
 * @param stall how long a range may have no responding owner before its feeds are aborted
 */
public record FeedSetup(
    SharedContext shared,
    Peers.Requests requests,
    IntFunction<List<NodeId>> eventualOwners,
    IntFunction<List<NodeId>> strongOwners,
    IntUnaryOperator epochs,
    Supplier<Set<NodeId>> nodes,
    Predicate<String> strong,
    Predicate<String> latest,
    int max,
    Account memory,
    Duration stall,
    FeedStatistics statistics) {}
