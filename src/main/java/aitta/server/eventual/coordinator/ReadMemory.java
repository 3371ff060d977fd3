package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.persistence.ByteBudget;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the memory that one read has reserved from the node's budget for reads. Not thread-safe.
 *
 * <p>The size of a value is not known in advance. The first request therefore has a size limit that
 * fits ordinary values, and an owner with a larger value returns a digest instead. The read then
 * raises the limit in steps, and waits at each step until it can reserve that much memory.
 */
public final class ReadMemory {
  /**
   * The memory budgets that all reads of a node share.
   *
   * @param first budget for the initial requests of reads; when it is exhausted, new requests use a
   *     smaller size limit
   * @param more budget for requests that are repeated with a larger size limit; when it is
   *     exhausted, these requests wait
   */
  public record Budgets(ByteBudget first, ByteBudget more) {
    /** Creates the two budgets, each with half of {@code bytes}. */
    public static Budgets of(long bytes) {
      return new Budgets(new ByteBudget(bytes / 2), new ByteBudget(bytes / 2));
    }
  }

  /** The size limit, in bytes, for the response to an initial request. */
  static final int FIRST = 1 << 20;

  /**
   * The size limit, in bytes, for the response to an initial request when the memory budget is
   * exhausted. Responses up to this size need no memory reservation.
   */
  static final int SMALL = 64 << 10;

  private static final int STEP = 4;
  private static final int LARGEST_STEP = 16 << 20;

  /**
   * Merged siblings can reach three times the size limit of a write, if owners A, B and C each
   * accepted a maximal write while partitioned.
   */
  private static final int MERGED_FACTOR = 3;

  /**
   * The size limit for one owner's response, and the memory reserved for that response.
   *
   * @param budget null if nothing is reserved
   */
  private record Reservation(int maxBytes, @Nullable ByteBudget budget, long bytes) {
    /** Shrinks the reservation to the actual size of the response, and releases the rest. */
    Reservation shrunk(long size) {
      long kept = budget == null ? 0 : Math.min(size, bytes);
      release(bytes - kept);
      return new Reservation(maxBytes, budget, kept);
    }

    void release(long some) {
      if (budget != null && some > 0) {
        budget.use(-some);
      }
    }
  }

  private final Budgets budgets;
  private final Map<NodeId, Reservation> reservations = new HashMap<>();
  private int exceededBytes; // The largest size limit that a value has exceeded in this read, or 0.

  ReadMemory(Budgets budgets) {
    this.budgets = budgets;
  }

  /**
   * Reserves memory for the next response of a node.
   *
   * @return the size limit for the response in bytes, or 0 if not enough memory is available now
   */
  int reserve(NodeId node) {
    Reservation reservation;
    if (exceededBytes == 0) {
      boolean hasRoom = budgets.first().reserve(FIRST);
      reservation =
          hasRoom
              ? new Reservation(FIRST, budgets.first(), FIRST)
              : new Reservation(SMALL, null, 0);
    } else {
      boolean isLast = exceededBytes >= LARGEST_STEP;
      int most = isLast ? Integer.MAX_VALUE : Math.min(LARGEST_STEP, exceededBytes * STEP);
      long room = isLast ? (long) MERGED_FACTOR * LARGEST_STEP : most;
      if (!budgets.more().reserve(room)) {
        return 0;
      }
      reservation = new Reservation(most, budgets.more(), room);
    }
    Reservation before = reservations.put(node, reservation);
    if (before != null) {
      before.release(before.bytes());
    }
    return reservation.maxBytes();
  }

  /**
   * Shrinks a node's reservation to the size of its response, and records whether the value
   * exceeded the size limit.
   */
  void replied(NodeId from, PeerMessage.PeerResponse reply) {
    Reservation reservation = reservations.get(from);
    if (reservation != null) {
      long size = reply instanceof PeerMessage.DataReply data ? data.siblings().valueBytes() : 0;
      reservations.put(from, reservation.shrunk(size));
      if (reply instanceof PeerMessage.DigestReply || isTooLarge(reply)) {
        exceededBytes = Math.max(exceededBytes, reservation.maxBytes());
      }
    }
  }

  /** Returns whether a node refused because its value exceeds the request's size limit. */
  static boolean isTooLarge(PeerMessage.PeerResponse reply) {
    return reply instanceof PeerMessage.Refused refused
        && refused.reason() == PeerMessage.Reason.TOO_LARGE;
  }

  /** Releases all memory that this read has reserved. This method is idempotent. */
  void releaseAll() {
    reservations.values().forEach(reservation -> reservation.release(reservation.bytes()));
    reservations.clear();
  }
}
