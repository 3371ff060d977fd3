package aitta.server.cluster.request;

import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a key that one node stores, used to explain the result of a read.
 *
 * @param owner true if the data comes from an owner's replica, false if it comes from hints
 * @param siblings the stored versions, or null if the node did not respond
 * @param caughtUp whether the node counts towards a strict read quorum
 */
public record ExplainedReplica(
    NodeId node, boolean owner, @Nullable Siblings siblings, boolean caughtUp) {}
