package aitta.server.eventual.hint;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.hint.HintedHandoff.ExpiryReplied;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Finds hints past their age and asks the owners of their range for the version. A hint is dropped
 * once a majority of the owners has it, or this node as an owner: anti-entropy brings it to the
 * others. Another owner alone is not enough, as the hint may have counted towards w. Used by {@link
 * HintedHandoff}.
 */
final class HintExpiry {
  /**
   * A hint past its age, with a question to the owners under way.
   *
   * @param missing owners that must still say that they have it
   */
  record Expired(HintId id, Siblings siblings, int missing) {
    private Expired confirmed() {
      return new Expired(id, siblings, missing - 1);
    }
  }

  private static final int REPLY_TIMEOUT_MILLIS = 5_000;
  private static final long MAX_READ_BYTES = 16L << 20;
  private static final byte[] START = new byte[0];

  private final HintSetup setup;
  private final HintRows rows;
  private final ActorRef<ExpiryReplied> replyTo;
  private final Map<Long, Expired> open = new HashMap<>();
  private byte[] after = START;
  private long readBytes;

  /**
   * @param replyTo receives the owners' responses
   */
  HintExpiry(HintSetup setup, HintRows rows, ActorRef<ExpiryReplied> replyTo) {
    this.setup = setup;
    this.rows = rows;
    this.replyTo = replyTo;
  }

  /** Asks about the next few hints past their age, and gives up unanswered questions. */
  void advance() {
    giveUp();
    readBytes = 0;
    byte[] last =
        rows.walk(
            after == START ? START : HintRows.successor(after),
            null,
            (id, hint, bytes) -> {
              readBytes += bytes;
              if (isPastItsAge(hint)) {
                ask(id, hint.siblings());
              }
              return open.size() < setup.throttling().get().batchCount()
                  && readBytes < MAX_READ_BYTES;
            });
    after = last == null ? START : last;
  }

  /**
   * A write that joins an old hint relies on it as one of its w copies, so the newest version has
   * to be old too.
   */
  private boolean isPastItsAge(Hint hint) {
    long newest =
        Math.max(hint.sinceMillis(), HybridTime.millis(hint.siblings().highestTimestamp()));
    return setup.clock().millis() - newest > setup.limits().maxAge().toMillis();
  }

  private void ask(HintId id, Siblings siblings) {
    long question = setup.peers().open(replyTo, ExpiryReplied::new);
    ReplicaSet replicaSet = setup.targets().replicaSetOf(id.key());
    open.put(question, new Expired(id, siblings, replicaSet.majority()));
    PeerMessage.Fetch fetch = new PeerMessage.Fetch(question, id.key(), false, replicaSet.epoch());
    for (NodeId owner : replicaSet.owners()) {
      if (setup.targets().isReachable(owner)) {
        setup.peers().ask(owner, fetch, REPLY_TIMEOUT_MILLIS);
      }
    }
  }

  /**
   * @param from an owner; each one replies once
   * @return the hint, if it can go now; else null
   */
  Expired replied(NodeId from, PeerMessage.Reply reply) {
    Expired expired = open.get(reply.id());
    boolean has =
        expired != null
            && reply instanceof PeerMessage.DigestReply digested
            && digested.caughtUp()
            && digested.digest().includes(expired.siblings().digest());
    if (!has) {
      return null;
    }
    if (expired.missing() > 1 && !from.equals(setup.peers().self())) {
      open.put(reply.id(), expired.confirmed());
      return null;
    }
    setup.peers().close(reply.id());
    return open.remove(reply.id());
  }

  void giveUp() {
    open.keySet().forEach(setup.peers()::close);
    open.clear();
  }
}
