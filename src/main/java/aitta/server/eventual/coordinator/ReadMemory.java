package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.persistence.ByteBudget;
import java.util.HashMap;
import java.util.Map;

/**
 * Memory that one read takes of what all reads of a node may have. How much an owner has is not
 * known before: at first it may send an ordinary value, and sends a digest in place of more. Then
 * the read asks for more, step by step, each time once there is room for it. For one thread.
 */
public final class ReadMemory {
  /**
   * Limits for all reads of a node.
   *
   * @param first for first answers; past it they are small
   * @param more for all further ones; past it they wait
   */
  public record Budgets(ByteBudget first, ByteBudget more) {
    /**
     * @param bytes of both together
     */
    public static Budgets of(long bytes) {
      return new Budgets(new ByteBudget(bytes / 2), new ByteBudget(bytes / 2));
    }
  }

  /** Bytes that an owner may send at first. */
  static final int FIRST = 1 << 20;

  /** The same where there is no room for as much. Not counted. */
  static final int SMALL = 64 << 10;

  private static final int STEP = 4;
  private static final int LARGEST_STEP = 16 << 20;

  /**
   * Joined siblings may be three times the limit of a write: A, B and C each took one while
   * partitioned.
   */
  private static final int MERGED_FACTOR = 3;

  /**
   * What an owner may send, and what is reserved for it.
   *
   * @param budget null where nothing is reserved
   */
  private record Share(int maxBytes, ByteBudget budget, long bytes) {
    /** Keeps what has come, and returns the rest. */
    Share shrunk(long size) {
      long kept = budget == null ? 0 : Math.min(size, bytes);
      giveBack(bytes - kept);
      return new Share(maxBytes, budget, kept);
    }

    void giveBack(long some) {
      if (some > 0) {
        budget.use(-some);
      }
    }
  }

  private final Budgets budgets;
  private final Map<NodeId, Share> shares = new HashMap<>();
  private int exceededBytes; // largest limit that an owner has exceeded

  ReadMemory(Budgets budgets) {
    this.budgets = budgets;
  }

  /**
   * Bytes that a node may send next.
   *
   * @return 0 if there is no room for so much now
   */
  int next(NodeId node) {
    Share share;
    if (exceededBytes == 0) {
      boolean hasRoom = budgets.first().reserve(FIRST);
      share = hasRoom ? new Share(FIRST, budgets.first(), FIRST) : new Share(SMALL, null, 0);
    } else {
      boolean isLast = exceededBytes >= LARGEST_STEP;
      int most = isLast ? Integer.MAX_VALUE : Math.min(LARGEST_STEP, exceededBytes * STEP);
      long room = isLast ? (long) MERGED_FACTOR * LARGEST_STEP : most;
      if (!budgets.more().reserve(room)) {
        return 0;
      }
      share = new Share(most, budgets.more(), room);
    }
    Share before = shares.put(node, share);
    if (before != null) {
      before.giveBack(before.bytes());
    }
    return share.maxBytes();
  }

  /** Counts what has come in place of what was reserved for it. */
  void replied(NodeId from, PeerMessage.Reply reply) {
    Share share = shares.get(from);
    if (share != null) {
      long size = reply instanceof PeerMessage.DataReply data ? data.siblings().valueBytes() : 0;
      shares.put(from, share.shrunk(size));
      if (reply instanceof PeerMessage.DigestReply || isTooLarge(reply)) {
        exceededBytes = Math.max(exceededBytes, share.maxBytes());
      }
    }
  }

  /** Whether a node says that it has more than it may send. */
  static boolean isTooLarge(PeerMessage.Reply reply) {
    return reply instanceof PeerMessage.Refused refused
        && refused.reason() == PeerMessage.Reason.TOO_LARGE;
  }

  /** Returns all. Idempotent. */
  void giveBack() {
    shares.values().forEach(share -> share.giveBack(share.bytes()));
    shares.clear();
  }
}
