package aitta.server.cluster.control;

import aitta.api.MissingNode;
import java.util.List;
import java.util.SortedMap;

/**
 * The responses to a request that was sent to all members of the cluster.
 *
 * @param byNode the responses by node id
 * @param missing the other members, sorted by id
 */
public record NodeResponses<T>(SortedMap<String, T> byNode, List<MissingNode> missing) {}
