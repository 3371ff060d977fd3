package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;

/**
 * This node's vote for the first ring. The vote stays on disk until the node has a ring, and
 * prevents the node from voting for another proposer.
 */
public record RingVote(NodeId proposer, String ring) {}
