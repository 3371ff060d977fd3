package aitta.core.quorum;

import aitta.core.model.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects owners that hold a newer version than the one being written to a last-write-wins ({@code
 * latest}) bucket.
 *
 * <p>Each owner's response is considered once, and once more after that owner has caught up,
 * because only then does it know all writes that were acknowledged before this one began. Newer
 * versions that arrive later are concurrent, and either version may win. This keeps concurrent
 * writers of one key from raising their timestamps forever.
 */
final class NewerVersions {
  private record Response(NodeId owner, boolean caughtUp) {}

  private final Set<Response> considered = new HashSet<>();

  /**
   * Returns whether the response reports a version newer than {@code timestamp}. Returns false if
   * this owner has already responded in the same catch-up state.
   */
  boolean reportsNewerThan(WriteRound.Stored reply, long timestamp) {
    return considered.add(new Response(reply.from(), reply.caughtUp()))
        && reply.newestTimestamp() > timestamp;
  }
}
