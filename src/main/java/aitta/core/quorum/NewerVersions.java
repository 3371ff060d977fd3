package aitta.core.quorum;

import aitta.core.model.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects owners that hold a newer version of a {@code latest} bucket than the one being written.
 *
 * <p>Each owner is considered once, and once more after it has caught up, when it knows all writes
 * that were acknowledged before this one began. Newer versions that arrive later are concurrent,
 * and either may win. Writers of one key therefore do not keep outbidding each other.
 */
final class NewerVersions {
  private record Response(NodeId owner, boolean caughtUp) {}

  private final Set<Response> considered = new HashSet<>();

  /** Whether the owner is considered now, and holds a newer version than {@code timestamp}. */
  boolean isAt(WriteRound.Stored reply, long timestamp) {
    return considered.add(new Response(reply.from(), reply.caughtUp()))
        && reply.newestTimestamp() > timestamp;
  }
}
