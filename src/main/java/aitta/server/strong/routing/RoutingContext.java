package aitta.server.strong.routing;

import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.request.PeerHealth;
import aitta.server.support.clock.NodeClock;

/** What all requests on strong buckets share on one node. Thread-safe. */
public record RoutingContext(
    Peers peers, NodeClock clock, Route.Routes routes, PeerHealth health, Leaders leaders) {}
