package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import aitta.server.support.throttle.RateLimiter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The state that all anti-entropy exchanges of a node share. This class is thread-safe. */
public final class SharedTransfers {
  /** The memory suffices for this many pieces: two for each of two exchanges. */
  private static final int PIECES = 4;

  /** Background work gets one part in this many of an account. */
  private static final int BACKGROUND_SHARE = 4;

  /** The memory of one piece, from its request until it is stored. Not thread-safe. */
  final class PieceMemory {
    private final Permit ofShare = share.newPermit();
    private final Permit ofAccount = storing.newPermit();

    /** Like {@link Permit#acquireOrWait}. A piece waits only for other pieces. */
    boolean acquireOrWait(long bytes, Runnable onGranted) {
      return ofShare.acquireOrWait(bytes, onGranted);
    }

    long bytes() {
      return ofShare.bytes();
    }

    /** Frees what the piece does not need, and counts the rest against the node's account. */
    void arrived(long bytes) {
      ofShare.shrinkTo(bytes);
      ofAccount.adjust(bytes);
    }

    void release() {
      ofShare.release();
      ofAccount.release();
    }
  }

  private final Account storing;
  private final Account share;
  private final long maxPieceBytes;
  private final Map<NodeId, LinkProgress> links = new ConcurrentHashMap<>();
  // For each range, the peers of the queued and running exchanges that make its replica catch up.
  private final Map<Integer, Set<NodeId>> catchUps = new HashMap<>();

  /**
   * Creates the state of a node that has run no exchange yet.
   *
   * @param storing the account from which pieces draw, up to a quarter of its capacity. A single
   *     key that is larger than that is fetched while no other piece is
   * @param maxPieceBytes the size limit for a piece with several keys
   */
  public SharedTransfers(Account storing, long maxPieceBytes) {
    this.storing = storing;
    this.share = new Account("range copies", storing.capacity() / BACKGROUND_SHARE);
    this.maxPieceBytes = Math.min(maxPieceBytes, share.capacity() / PIECES);
  }

  LinkProgress linkTo(NodeId node) {
    return links.computeIfAbsent(node, absent -> new LinkProgress());
  }

  PieceMemory newPieceMemory() {
    return new PieceMemory();
  }

  /** Returns the size of a piece that suits the link, the rate limit and the memory. */
  long pieceBytes(NodeId source, long bytesPerSecond) {
    long ofRate =
        Math.max(LinkProgress.MIN_PIECE_BYTES, bytesPerSecond / RateLimiter.BURSTS_PER_SECOND);
    return Math.min(linkTo(source).pieceBytes(), Math.min(ofRate, maxPieceBytes));
  }

  synchronized void catchUpRequested(RangeExchanger.Task task) {
    catchUps.computeIfAbsent(task.range(), range -> new HashSet<>()).add(task.peer());
  }

  synchronized void catchUpEnded(RangeExchanger.Task task) {
    Set<NodeId> peers = catchUps.get(task.range());
    if (peers != null && peers.remove(task.peer()) && peers.isEmpty()) {
      catchUps.remove(task.range());
    }
  }

  /**
   * Returns whether to refuse an exchange that another node starts, because this node is about to
   * fetch the range's data itself. Both exchanges would otherwise move the same keys. A replica
   * that is not caught up is never refused, so two such replicas cannot wait for each other.
   */
  public synchronized boolean isRedundant(RangeMessage.Compare compare) {
    return compare.mine().caughtUp() && catchUps.containsKey(compare.range());
  }
}
