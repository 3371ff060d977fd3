package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.request.CoordinatorStatistics;
import aitta.server.cluster.request.PeerHealth;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;

/**
 * Dependencies shared by all coordinators of a node.
 *
 * @param hedgeAfterMin minimum time without an answer after which a read asks one more node
 * @param fallbackAfter time without an answer from an owner after which a write goes to a fallback
 *     node
 * @param reads memory for the values of all reads under way
 */
public record CoordinatorContext(
    NodeId self,
    Peers peers,
    NodeClock clock,
    Route.Routes routes,
    VersionAssigner assigner,
    PeerHealth health,
    Duration hedgeAfterMin,
    Duration fallbackAfter,
    CoordinatorStatistics statistics,
    ReadMemory.Budgets reads) {}
