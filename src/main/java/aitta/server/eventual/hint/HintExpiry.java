package aitta.server.eventual.hint;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.OpenRequests;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.hint.HintedHandoff.ExpiryReplied;
import java.util.HashSet;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Finds hints that exceed the maximum age, and asks the owners of their range whether they have the
 * hinted versions. Used by {@link HintedHandoff}.
 *
 * <p>A hint is dropped once its versions are on a majority of the owners, or in this node's own
 * replica. Anti-entropy then spreads the versions to the remaining owners. One other owner is not
 * enough, because the hint may have counted towards the write quorum.
 */
final class HintExpiry {
  /**
   * A hint that exceeds the maximum age and is waiting for the owners to confirm that they have its
   * versions.
   *
   * @param holders the owners that have confirmed so far
   */
  record Expired(HintId id, Siblings siblings, int majority, Set<NodeId> holders) {}

  private static final int REPLY_TIMEOUT_MILLIS = 5_000;
  private static final long MAX_READ_BYTES = 16L << 20;
  private static final byte[] START = new byte[0];

  private final HintSetup setup;
  private final HintRows rows;
  private final ActorRef<ExpiryReplied> replyTo;
  private final OpenRequests<Expired> open;
  private byte[] after = START;
  private long readBytes;

  /**
   * Creates the expiry check.
   *
   * @param replyTo receives the owners' responses
   */
  HintExpiry(HintSetup setup, HintRows rows, ActorRef<ExpiryReplied> replyTo) {
    this.setup = setup;
    this.open = new OpenRequests<>(setup.peers());
    this.rows = rows;
    this.replyTo = replyTo;
  }

  /**
   * Abandons unanswered requests, and queries the owners about the next batch of hints that exceed
   * the maximum age.
   */
  void advance() {
    giveUp();
    readBytes = 0;
    byte[] last =
        rows.scan(
            after == START ? START : HintRows.successor(after),
            null,
            (id, hint, bytes) -> {
              readBytes += bytes;
              if (exceedsMaxAge(hint)) {
                ask(id, hint.siblings());
              }
              return open.byId().size() < setup.throttling().get().batchCount()
                  && readBytes < MAX_READ_BYTES;
            });
    after = last == null ? START : last;
  }

  /**
   * Returns whether both the hint and its newest version exceed the maximum age. A recent write
   * that was merged into an old hint may rely on that hint for its write quorum.
   */
  private boolean exceedsMaxAge(Hint hint) {
    long newest =
        Math.max(hint.sinceMillis(), HybridTime.millis(hint.siblings().highestTimestamp()));
    return setup.clock().millis() - newest > setup.limits().maxAge().toMillis();
  }

  private void ask(HintId id, Siblings siblings) {
    ReplicaSet replicaSet = setup.targets().replicaSetOf(id.key());
    Expired expired = new Expired(id, siblings, replicaSet.majority(), new HashSet<>());
    long requestId = open.add(expired, replyTo, ExpiryReplied::new);
    EventualMessage.Fetch fetch =
        new EventualMessage.Fetch(requestId, id.key(), false, replicaSet.epoch());
    for (NodeId owner : replicaSet.owners()) {
      if (setup.targets().isReachable(owner)) {
        setup.peers().ask(owner, fetch, REPLY_TIMEOUT_MILLIS);
      }
    }
  }

  /**
   * Records an owner's response about an old hint.
   *
   * @return the hint if it can now be deleted, otherwise null
   */
  @Nullable Expired replied(NodeId from, PeerMessage.PeerResponse reply) {
    Expired expired = open.byId().get(reply.id());
    if (expired == null
        || !(reply instanceof EventualMessage.DigestReply digested)
        || !digested.caughtUp()
        || !digested.digest().includes(expired.siblings().digest())) {
      return null;
    }
    expired.holders().add(from);
    boolean isSafe =
        expired.holders().size() >= expired.majority() || from.equals(setup.peers().self());
    return isSafe ? open.close(reply.id()) : null;
  }

  void giveUp() {
    open.closeAll();
  }
}
