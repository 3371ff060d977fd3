package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;

/**
 * Vote of this node for the first ring. It stays on disk until the ring is there, and keeps the
 * node from joining a ring of another proposer.
 */
public record RingVote(NodeId proposer, String ring) {}
