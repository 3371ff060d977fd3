package aitta.server.strong.routing;

import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.request.PeerHealth;
import aitta.server.support.clock.NodeClock;

/** The services and caches that a node uses to route requests on strong buckets. Thread-safe. */
public record RoutingContext(
    Peers peers, NodeClock clock, Route.Routes routes, PeerHealth health, LeaderCache leaders) {}
