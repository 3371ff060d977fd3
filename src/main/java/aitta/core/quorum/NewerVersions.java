package aitta.core.quorum;

import aitta.core.model.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects owners that hold a newer version than the one being written to a last-write-wins ({@code
 * latest}) bucket. The coordinator then repeats the write with a higher timestamp.
 *
 * <p>At most two responses of each owner are considered: one while the owner is catching up, and
 * one after it has caught up. A caught-up owner knows all writes that were acknowledged before this
 * write began. Any newer version that it receives later is concurrent with this write, so either
 * may win. Ignoring such versions keeps concurrent writers from raising their timestamps forever.
 */
final class NewerVersions {
  private record Response(NodeId owner, boolean caughtUp) {}

  private final Set<Response> considered = new HashSet<>();

  /**
   * Returns whether the response reports a version newer than {@code timestamp}. A repeated
   * response from the same owner yields false, unless that owner has caught up in between.
   */
  boolean reportsNewerThan(WriteRound.Stored reply, long timestamp) {
    return considered.add(new Response(reply.from(), reply.caughtUp()))
        && reply.newestTimestamp() > timestamp;
  }
}
