package aitta.server.cluster.request;

import aitta.core.model.NodeId;
import aitta.core.version.Siblings;

/**
 * What one node holds of a key, for explaining the result of a read.
 *
 * @param owner false for hints that the node holds for owners
 * @param siblings null if the node did not respond
 * @param caughtUp whether a strict read may count the node
 */
public record ExplainedReplica(NodeId node, boolean owner, Siblings siblings, boolean caughtUp) {}
